import type { Intent } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";
import { Clock } from "../../controls/time/Clock.tsx";
import type { LessonIntent, LessonState } from "./lesson.ts";
import { Link } from "./Link.tsx";
import { afterExercise, playOrPause, SKIP } from "./primaryAction.ts";
import type { PrimaryAction } from "./primaryAction.ts";
import { TaskLink } from "./TaskLink.tsx";

interface LinksProps {
  readonly lesson: LessonState;
  readonly primary: PrimaryAction | null;
  /** Whether the primary action has its button; otherwise it is a link. */
  readonly hasButton: boolean;
  /** Whether the timeline, which has its own play button and clock, is shown. */
  readonly hasTimeline: boolean;
  /** Shows the texts that did not fit. */
  readonly onMore: () => void;
}

/** A lesson's secondary actions. */
export function Links({ lesson, primary, hasButton, hasTimeline, onMore }: LinksProps) {
  const { dispatch } = usePage();
  const isPaused = useView(({ playback }) => playback.mode === "paused");
  const isEmbedded = useView(({ embed }) => embed !== null);
  const canGoBack = useView(({ script }) => script?.canGoBack);
  const { canReplay, code, exercise, takeaway } = lesson;
  const [task] = lesson.tasks;
  const isTrying = exercise !== null && !exercise.isDone && exercise.failure === null;
  const isNearEnd = exercise === null ? takeaway !== null : !exercise.isDone;
  const next = afterExercise(lesson);
  const hasExperiment = lesson.experiment !== null;
  const offersNext = (hasExperiment || !isEmbedded) && isNearEnd && next.label !== primary?.label;
  const link = ({ label, intents }: { label: string; intents: readonly Intent[] }) => (
    <Link onPress={() => intents.forEach(dispatch)}>{label}</Link>
  );
  const toLesson = (label: string, intent: LessonIntent) =>
    link({ label, intents: [{ kind: "lesson", intent }] });
  return (
    <div className="lesson-links">
      {canGoBack ? toLesson("Back", { kind: "back" }) : null}
      {canReplay ? toLesson("Replay", { kind: "replay" }) : null}
      {lesson.phase === "watch" && primary !== SKIP ? link(SKIP) : null}
      {isTrying && !hasTimeline && !lesson.isManual ? (
        <span className="clock">
          {link(playOrPause(isPaused))}
          <Clock />
        </span>
      ) : null}
      {isTrying ? toLesson("Start over", { kind: "retry" }) : null}
      {code === null || isTrying
        ? null
        : toLesson("Show code", { kind: "showCode", isShown: true })}
      {exercise?.isDone === true && task !== undefined ? (
        <TaskLink task={task} label={task.kind === "bug" ? "See the bug" : "Write the code"} />
      ) : null}
      <span className="more">
        <Link onPress={onMore}>Full text</Link>
      </span>
      {hasButton || primary === null ? null : link(primary)}
      {offersNext ? (
        <span className="end">{link(hasExperiment ? { ...next, label: "Experiment" } : next)}</span>
      ) : null}
    </div>
  );
}
