import { GLOSSARY } from "./glossary.ts";

/** A span of text and its glossary term; `word` is null for plain text. */
export interface Piece {
  readonly text: string;
  readonly word: string | null;
}

/** Longer terms come first, so that "min ISR" wins over "ISR". */
const PATTERNS = GLOSSARY.map(({ word, pattern = `${word}s?` }) => ({ word, pattern }))
  .filter(({ pattern }) => pattern !== "")
  .sort((a, b) => b.word.length - a.word.length);
const ANY = new RegExp(
  `(?<![\\w-])(?:${PATTERNS.map(({ pattern }) => `(${pattern})`).join("|")})(?![\\w=-])`,
);

/** Splits a sentence at glossary terms. Only the first occurrence of each term is marked. */
export function glossaryWords(text: string): readonly Piece[] {
  const pieces: Piece[] = [];
  const found = new Set<string>();
  let plain = "";
  let rest = text;
  for (let match = ANY.exec(rest); match !== null; match = ANY.exec(rest)) {
    const [matched, ...groups] = match;
    const { word } = PATTERNS[groups.findIndex((group) => group !== undefined)]!;
    plain += rest.slice(0, match.index);
    rest = rest.slice(match.index + matched.length);
    if (found.has(word)) plain += matched;
    else {
      if (plain !== "") pieces.push({ text: plain, word: null });
      pieces.push({ text: matched, word });
      plain = "";
      found.add(word);
    }
  }
  plain += rest;
  return plain === "" ? pieces : [...pieces, { text: plain, word: null }];
}
