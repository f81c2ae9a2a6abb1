import type { PageState, Selection } from "../../../page.ts";
import { useView } from "../../../pageContext.ts";
import { useIsPhone } from "../../../shared/layout.ts";

export const TABS = ["clients", "admin", "events"] as const;
export type Tab = (typeof TABS)[number];

const TAB_OF: Partial<Record<Selection["kind"], Tab>> = {
  clients: "clients",
  faults: "clients",
  requests: "clients",
  admin: "admin",
  events: "events",
  messages: "events",
};

/** Tools leave the board visible, except for the space-time diagram and a request's bytes. */
export function showsBoard({ selection, inspected }: PageState): boolean {
  if (selection === null) return true;
  if (selection.kind === "requests") return inspected === null;
  return selection.kind !== "messages" && selection.kind in TAB_OF;
}

/** The sheet's open tab; null while the sheet is closed. */
export function useTab(): Tab | null {
  const isPhone = useIsPhone();
  return useView((state) => {
    const { selection, cutDraft, embed } = state;
    // The nodes to isolate are picked on the ring.
    if (selection === null || cutDraft !== null) return null;
    const hasRoom =
      showsBoard(state) || (embed === null && (!isPhone || selection.kind === "messages"));
    return hasRoom ? (TAB_OF[selection.kind] ?? null) : null;
  });
}
