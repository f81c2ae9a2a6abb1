import type { LessonState } from "./lesson.ts";

/** A lesson's progress: one dash per question, and one for the exercise. */
export function Steps({ lesson: { step, stepCount } }: { lesson: LessonState }) {
  const label = step === stepCount ? "Exercise" : `Question ${step + 1} of ${stepCount}`;
  return (
    <span className="lesson-steps" role="img" aria-label={label} title={label}>
      {Array.from({ length: stepCount + 1 }, (_, at) => (
        <i key={at} className={at < step ? "done" : at === step ? "here" : ""} />
      ))}
    </span>
  );
}
