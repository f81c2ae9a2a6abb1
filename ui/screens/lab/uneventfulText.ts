import type { PageState } from "../../page.ts";

/** Says that the last action has had no consequence; null if it has had one. */
export function uneventfulText({ world, followed, selection }: PageState): string | null {
  // The sentence ignores what a group's scene shows.
  if (world?.timeline?.isUneventful !== true || selection?.kind === "group") return null;
  return followed === null
    ? "No leader, ISR or topic has changed since."
    : "The leader has not changed since.";
}
