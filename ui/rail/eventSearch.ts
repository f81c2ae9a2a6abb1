import type { EventView } from "@chronik/core/view";
import { plainText } from "../shared/glyph/Rich.tsx";

/** The events that contain all of the words, ignoring case and order. */
export function eventsWith(text: string, events: readonly EventView[]): readonly EventView[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return events;
  return events.filter((event) => {
    const sentence = `${plainText(event.what)} ${plainText(event.why)}`.toLowerCase();
    return words.every((word) => sentence.includes(word));
  });
}
