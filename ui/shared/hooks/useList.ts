import { isSameList } from "@chronik/core/view";
import { useRef } from "react";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";

/** Selects a list from the state and keeps its identity while its items are unchanged. */
export function useList<Item>(select: (state: PageState) => readonly Item[]): readonly Item[] {
  const kept = useRef<readonly Item[]>([]);
  return useView((state) => {
    const next = select(state);
    if (!isSameList(next, kept.current)) kept.current = next;
    return kept.current;
  });
}
