import type { EventView } from "@chronik/core/view";
import { plainText } from "../../shared/glyph/Rich.tsx";

/** The events that contain all of the words, ignoring case and order. */
export function eventsWith(text: string, events: readonly EventView[]): readonly EventView[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return events;
  return events.filter((event) => {
    const sentence = `${plainText(event.what)} ${plainText(event.why)}`.toLowerCase();
    return words.every((word) => sentence.includes(word));
  });
}

/** Leaves out routine events, except for the newest one, which shows where the playhead is. */
export function keyEvents(events: readonly EventView[]): readonly EventView[] {
  return events.filter((event, at) => isKeyEvent(event) || at === events.length - 1);
}

export const isKeyEvent = ({ importance }: EventView): boolean => importance === 2;
