export interface TextStyle {
  readonly isStrong?: boolean | undefined;
  readonly isCode?: boolean | undefined;
}

export const STRONG: TextStyle = { isStrong: true };

/** Inter's advance widths in em, rounded up. */
function letterWidth(letter: string): number {
  if (" .,:;'’!|ijlI·".includes(letter)) return 0.28;
  if ("ftr()[]{}/-".includes(letter)) return 0.4;
  if ("mwMW…%→".includes(letter)) return 0.9;
  if (/[A-Z]/.test(letter)) return 0.7;
  return /[\d=+–]/.test(letter) ? 0.65 : 0.59;
}

/** Estimates a line's width without the DOM, so that layout can be a pure function. */
export function textWidth(text: string, size: number, style: TextStyle = {}): number {
  if (style.isCode) return Math.ceil(text.length * 0.61 * size);
  let ems = 0;
  for (const letter of text) ems += letterWidth(letter);
  return Math.ceil(ems * size * (style.isStrong ? 1.04 : 1));
}

/** The first of `texts` that fits, or "" if none does. List them from the longest to the shortest. */
export function firstFitting(
  texts: readonly string[],
  width: number,
  size: number,
  style: TextStyle = {},
): string {
  return texts.find((text) => textWidth(text, size, style) <= width) ?? "";
}

/** Breaks text into lines at spaces, which SVG cannot do itself. */
export function wrapped(
  text: string,
  width: number,
  size: number,
  style: TextStyle = {},
): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && textWidth(longer, size, style) <= width)
      lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
