import type { RichText, Tone } from "../../model/text.ts";

/** An event's description, without its id and timestamp. */
export interface EventDraft {
  readonly what: RichText;
  readonly why: RichText;
  readonly tone: Tone;
  readonly importance: 1 | 2;
  readonly series?: string;
}

export function draft(importance: 1 | 2, tone: Tone, what: RichText, why: RichText): EventDraft {
  return { what, why, tone, importance };
}
