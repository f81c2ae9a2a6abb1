import type { ReactNode } from "react";
import { openOverlay } from "../../controls/gesture/overlay.ts";

interface WordProps {
  /** The term as spelled in the glossary. */
  readonly of: string;
  readonly children: ReactNode;
}

/** A glossary term that shows its definition when clicked. */
export function Word({ of, children }: WordProps) {
  return (
    <button
      type="button"
      className="term-word"
      onClick={({ currentTarget }) =>
        openOverlay({
          kind: "define",
          word: of,
          at: currentTarget.getBoundingClientRect(),
        })
      }
    >
      {children}
    </button>
  );
}
