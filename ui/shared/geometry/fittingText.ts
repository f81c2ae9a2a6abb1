const LETTER_WIDTH = 5.6;

/** Truncates text with an ellipsis, which SVG cannot do itself. Assumes an average character width. */
export function fittingText(text: string, width: number): string {
  const letters = Math.max(1, Math.floor(width / LETTER_WIDTH));
  return text.length <= letters ? text : `${text.slice(0, letters - 1).trimEnd()}…`;
}
