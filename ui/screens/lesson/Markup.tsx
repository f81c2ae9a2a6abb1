import { Fragment } from "react";
import { wholeWords, withGlossary } from "../../shared/glyph/ExplainedText.tsx";
import { parseSpans } from "./spans.ts";

interface MarkupProps {
  readonly text: string;
  /** Makes glossary terms clickable, which is not allowed inside a button, label or link. */
  readonly hasGlossary?: boolean;
}

/** A lesson's text, with `code` in code font and [a] as a record chip. */
export function Markup({ text, hasGlossary = false }: MarkupProps) {
  return parseSpans(text).map((span, at) => {
    if (span.kind === "plain") {
      return (
        <Fragment key={at}>
          {hasGlossary ? withGlossary(span.text) : wholeWords(span.text)}
        </Fragment>
      );
    }
    return span.kind === "code" ? (
      <code key={at} className="inline-code">
        {span.text}
      </code>
    ) : (
      <span key={at} className="record-chip" data-record={span.text}>
        {span.text}
      </span>
    );
  });
}
