/** A span of a lesson's text. */
export interface Span {
  readonly kind: "plain" | "code" | "record";
  readonly text: string;
}

const MARKUP = /`([^`]+)`|\[([a-z])\]/g;
const NO_BREAK_SPACE = "\u{a0}";
/** A number and its unit, as in "30 s". */
const BEFORE_UNIT = /(?<=\d) (?=(?:µs|ms|s|min|bytes?|[KM]i?B)\b)/g;
/** A noun and its number, as in "entry 12" or "kill -9". */
const BEFORE_NUMBER =
  /(?<=\b(?:entry|entries|index|term|offset|epoch|partition|step|figure|section|kill)) (?=-?\d)/gi;

/** Splits a lesson's text at `code` and at record chips such as [a], and prevents bad line breaks. */
export function parseSpans(text: string): readonly Span[] {
  const spans: Span[] = [];
  const addPlain = (plain: string): void => {
    if (plain !== "") spans.push({ kind: "plain", text: unbroken(plain) });
  };
  let end = 0;
  for (const { 0: matched, 1: code, 2: record = "", index } of text.matchAll(MARKUP)) {
    addPlain(text.slice(end, index));
    spans.push(
      code === undefined ? { kind: "record", text: record } : { kind: "code", text: code },
    );
    end = index + matched.length;
  }
  addPlain(text.slice(end));
  return spans;
}

const unbroken = (text: string): string =>
  text.replace(BEFORE_UNIT, NO_BREAK_SPACE).replace(BEFORE_NUMBER, NO_BREAK_SPACE);

/** A lesson's text without its markup, for labels and titles. */
export const withoutMarkup = (text: string): string => text.replace(MARKUP, "$1$2");
