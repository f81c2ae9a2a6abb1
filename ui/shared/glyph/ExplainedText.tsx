import type { RichText } from "@chronik/core/view";
import { Fragment } from "react";
import type { ReactNode } from "react";
import { glossaryWords } from "../../controls/bar/glossaryWords.ts";
import { Rich } from "./Rich.tsx";
import { Word } from "./Word.tsx";

/** Text with clickable glossary terms. */
export function ExplainedText({ text }: { text: RichText }) {
  return <Rich text={text} plain={withGlossary} />;
}

/** A line may break after any button, so each term is tied to the punctuation that follows it. */
export function withGlossary(text: string): ReactNode {
  const pieces = glossaryWords(text);
  const tailOf = (at: number): string => {
    const next = pieces[at + 1];
    return pieces[at]?.word == null || next?.word !== null ? "" : /^[^ ]*/.exec(next.text)![0];
  };
  return pieces.map((piece, at) =>
    piece.word === null ? (
      <Fragment key={at}>{wholeWords(piece.text.slice(tailOf(at - 1).length))}</Fragment>
    ) : (
      <span key={at} className="unbroken">
        <Word of={piece.word}>{piece.text}</Word>
        {tailOf(at)}
      </span>
    ),
  );
}

/** Keeps a line from breaking inside "re-elected" or "orders-0". */
export function wholeWords(text: string): ReactNode {
  return text.split(/(\b\w+-\w+)/).map((part, at) =>
    at % 2 === 0 ? (
      part
    ) : (
      <span key={at} className="unbroken">
        {part}
      </span>
    ),
  );
}
