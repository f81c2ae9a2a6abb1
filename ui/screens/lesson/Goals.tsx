import { Icon } from "../../shared/glyph/Icon.tsx";
import type { ExerciseState } from "./lesson.ts";
import { Markup } from "./Markup.tsx";

/** An exercise's checklist, which follows the run. */
export function Goals({ exercise: { goals, failure } }: { exercise: ExerciseState }) {
  const current = failure === null ? goals.findIndex(({ isReached }) => !isReached) : -1;
  return (
    <ol className="goals" aria-label="Goals" aria-live="polite" data-lesson-text>
      {goals.map(({ text, isReached }, at) => (
        <li
          key={text}
          data-reached={isReached}
          aria-current={at === current ? "step" : undefined}
          aria-atomic="true"
        >
          <i>{isReached ? <Icon name="check" /> : null}</i>
          <span>
            {isReached ? <span className="hidden-text">Done: </span> : null}
            <Markup text={text} />
          </span>
        </li>
      ))}
    </ol>
  );
}
