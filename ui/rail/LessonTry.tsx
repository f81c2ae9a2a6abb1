import { Answers } from "../screens/lesson/Answers.tsx";
import { Goals } from "../screens/lesson/Goals.tsx";
import { headingOf } from "../screens/lesson/heading.ts";
import type { LessonState } from "../screens/lesson/lesson.ts";
import { Markup } from "../screens/lesson/Markup.tsx";
import { primaryAction } from "../screens/lesson/primaryAction.ts";
import { PrimaryButton } from "../screens/lesson/PrimaryButton.tsx";
import { withoutMarkup } from "../screens/lesson/spans.ts";
import { Steps } from "../screens/lesson/Steps.tsx";
import { useView } from "../pageContext.ts";

/** The lesson at the top of the sidebar: its open question, its exercise, or its current text. */
export function LessonTry({ lesson }: { lesson: LessonState }) {
  const isPaused = useView(({ playback }) => playback.mode === "paused");
  const title = lesson.title === "" ? "First visit" : withoutMarkup(lesson.title);
  const { exercise } = lesson;
  const question = lesson.phase === "predict" ? lesson.question : null;
  const { text, grade, outcome } = headingOf(lesson);
  const primary = primaryAction(lesson, { isPaused, isProjected: false });
  const heading = question?.text ?? (grade === null ? exercise?.task : undefined) ?? text;
  const detail = outcome || (exercise?.failure ?? exercise?.hint ?? "");
  return (
    <section className="try told-here" aria-label={title}>
      <p className="place small quiet">
        <span className="cut-short">{title}</span>
        <Steps lesson={lesson} />
      </p>
      <h2>
        <Markup text={heading} />
      </h2>
      {question === null ? null : <Answers question={question} />}
      {exercise === null ? null : <Goals exercise={exercise} />}
      {detail === "" ? null : (
        <p className="text">
          <Markup text={detail} />
        </p>
      )}
      {primary === null ? null : <PrimaryButton action={primary} shortcut={null} />}
    </section>
  );
}
