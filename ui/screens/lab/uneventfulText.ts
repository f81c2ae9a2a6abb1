import type { PageState } from "../../page.ts";

/** Says that the last action has had no consequence; null if it has had one. */
export function uneventfulText({ world, followed }: PageState): string | null {
  if (world?.timeline?.isUneventful !== true) return null;
  return followed === null
    ? "No leader, ISR or topic has changed since."
    : "The leader has not changed since.";
}
