import { expect, test } from "vitest";
import { glossaryWords } from "./glossaryWords.ts";

/** Returns the sentence with each clickable term in brackets. */
const marked = (text: string): string =>
  glossaryWords(text)
    .map((piece) => (piece.word === null ? piece.text : `[${piece.text}|${piece.word}]`))
    .join("");

test("marks each glossary term in a sentence once", () => {
  expect(marked("It has not heard from a majority for an election timeout.")).toBe(
    "It has not heard from a [majority|majority] for an [election timeout|election timer].",
  );
  expect(marked("acks=all: every in-sync replica has it; the ISR is n1.")).toBe(
    "[acks=all|acks]: every [in-sync replica|ISR] has it; the ISR is n1.",
  );
  expect(marked("With min ISR 2 no ISR is smaller.")).toBe(
    "With [min ISR|min ISR] 2 no [ISR|ISR] is smaller.",
  );
});

test("leaves other words alone", () => {
  for (const text of ["", "You cut it during a write.", "It is ready, and determined."]) {
    expect(marked(text)).toBe(text);
  }
});
