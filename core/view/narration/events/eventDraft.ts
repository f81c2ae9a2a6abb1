import type { EventView } from "../../model/event.ts";
import type { RichText, Tone } from "../../model/text.ts";

/** An event's description, without its id and timestamp. */
export type EventDraft = Pick<EventView, "what" | "why" | "tone" | "importance" | "series">;

export function draft(importance: 1 | 2, tone: Tone, what: RichText, why: RichText): EventDraft {
  return { what, why, tone, importance };
}
