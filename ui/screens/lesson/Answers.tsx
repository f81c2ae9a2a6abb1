import { useId } from "react";
import { usePage } from "../../pageContext.ts";
import { letterOf } from "./answers.ts";
import type { QuestionState } from "./lesson.ts";
import { Markup } from "./Markup.tsx";
import { withoutMarkup } from "./spans.ts";

/** The answers to an open question. On a projector, each has a letter that the class can call out. */
export function Answers({ question: { text, answers, chosen } }: { question: QuestionState }) {
  const { dispatch } = usePage();
  const group = useId();
  return (
    <div className="answers" role="radiogroup" aria-label={withoutMarkup(text)} data-lesson-text>
      {answers.map((words, answer) => (
        <label key={words}>
          <input
            type="radio"
            name={group}
            checked={chosen === answer}
            onChange={() => dispatch({ kind: "lesson", intent: { kind: "choose", answer } })}
          />
          <b className="answer-letter">{letterOf(answer)}</b>
          <span>
            <Markup text={words} />
          </span>
        </label>
      ))}
    </div>
  );
}
