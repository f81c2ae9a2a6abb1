import { useCallback, useEffect, useState } from "react";
import { copied } from "../../shared/clipboard.ts";

/** The result of a copy attempt. */
export interface CopiedText {
  readonly text: string;
  /** A description of the text, such as "Class link". */
  readonly what: string;
  /** False if the browser denied clipboard access. */
  readonly isCopied: boolean;
}

export interface Copier {
  /** The last attempt; null if there was none or its notice has expired. */
  readonly last: CopiedText | null;
  readonly copy: (text: string, what: string) => void;
  readonly forget: () => void;
}

const SHOWN_MS = 4_000;

export function useCopy(): Copier {
  const [last, setLast] = useState<CopiedText | null>(null);
  const copy = useCallback((text: string, what: string): void => {
    void copied(text).then((isCopied) => setLast({ text, what, isCopied }));
  }, []);
  const forget = useCallback((): void => setLast(null), []);
  useEffect(() => {
    if (last?.isCopied !== true) return;
    const timer = setTimeout(forget, SHOWN_MS);
    return () => clearTimeout(timer);
  }, [last, forget]);
  return { last, copy, forget };
}
