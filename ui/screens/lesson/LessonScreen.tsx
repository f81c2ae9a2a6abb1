import { useState } from "react";
import type { MouseEvent, ReactNode } from "react";
import { TWO_COLUMNS, WIDE } from "../../shared/breakpoints.ts";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import { useView } from "../../pageContext.ts";
import { Scene } from "../../scenes/Scene.tsx";
import { Answers } from "./Answers.tsx";
import { isAsking } from "./answers.ts";
import { CodePanel } from "./dialogs/CodePanel.tsx";
import { Comparison } from "./Comparison.tsx";
import { Advice, Conclusion, Explanation } from "./Explanation.tsx";
import { Headline } from "./Headline.tsx";
import { stepName } from "./heading.ts";
import { LabChoice } from "./LabChoice.tsx";
import type { LessonState } from "./lesson.ts";
import { LessonDialog } from "./dialogs/LessonDialog.tsx";
import { Links } from "./Links.tsx";
import { Place } from "./Place.tsx";
import { primaryAction } from "./primaryAction.ts";
import { PrimaryButton } from "./PrimaryButton.tsx";
import { Rounds } from "./Rounds.tsx";
import { WhyDialog } from "./dialogs/WhyDialog.tsx";
import { useFit } from "./fit/useFit.ts";

export interface LessonScreenProps {
  readonly lesson: LessonState;
  /** Whether the lesson has the window to itself, without the top bar and the timeline. */
  readonly isAlone: boolean;
  /** The site's menu, on a phone. */
  readonly menu: ReactNode;
  /** An experiment's sliders, and the plot that replaces the scene. */
  readonly sliders?: ReactNode;
  readonly plot?: ReactNode;
}

/** A lesson on any screen. The parts are always the same, and arrangements.css places them. */
export function LessonScreen({ lesson, isAlone, menu, sliders, plot }: LessonScreenProps) {
  const { name, phase, stepCount, sentence, reason, question, verdict, exercise } = lesson;
  const isPaused = useView(({ playback }) => playback.mode === "paused");
  const isEmbedded = useView(({ embed }) => embed !== null);
  const isExplaining = useView(({ selection }) => selection?.kind === "why");
  const arrangement = useArrangement();
  const primary = primaryAction(lesson, isPaused);
  const [isFullText, setFullText] = useState(false);
  const texts = [
    name,
    phase,
    sentence,
    reason,
    question,
    exercise,
    primary?.label,
    lesson.why?.title,
  ];
  // A prediction needs its reason, but a result on a small screen reads better without.
  const isSmall = arrangement === "below" || arrangement === "stacked";
  const priority = isSmall && phase === "result" && lesson.kept === undefined ? "type" : "words";
  const screen = useFit(priority, JSON.stringify([arrangement, isAlone, texts]));
  const endsFirstVisit = lesson.number === 0 && (exercise?.isDone ?? lesson.takeaway !== null);
  const offersLab = endsFirstVisit && !isEmbedded;
  const isFree = phase === "offScript" || (exercise?.isDone === false && exercise.failure === null);
  const hasRounds = lesson.isManual && isFree;
  const shortcut = primary?.isOptional === false ? "Enter" : null;
  return (
    <>
      <main
        ref={screen}
        className={`lesson lesson-${arrangement}${isAlone ? " lesson-alone" : ""}`}
        data-lesson={phase === "opening" ? undefined : name}
        data-phase={phase}
        data-step={stepName(lesson)}
        data-step-count={stepCount}
        aria-busy={lesson.wait === "simulating"}
        onClickCapture={ignoreDoubleClick}
      >
        <Place lesson={lesson} menu={menu} />
        <Headline lesson={lesson} />
        <div className="lesson-text">
          <Explanation lesson={lesson} />
        </div>
        <div className="lesson-next">
          {question === null ? null : isAsking(lesson) ? (
            <Answers question={question} />
          ) : phase === "watch" ? (
            <Comparison question={question} verdict={verdict} />
          ) : null}
          {exercise === null ? null : <Advice exercise={exercise} />}
          {hasRounds ? <Rounds /> : null}
          {sliders}
          <Conclusion lesson={lesson} />
          {primary === null || offersLab ? null : (
            <PrimaryButton action={primary} shortcut={shortcut} />
          )}
          {offersLab ? <LabChoice /> : null}
        </div>
        {plot ?? (
          <section
            className="lesson-scene"
            aria-label={lesson.scene.spec.kind === "cluster" ? "Cluster" : "Scene"}
          >
            {lesson.scene.before === null ? null : <Scene {...lesson.scene} />}
          </section>
        )}
        <Links
          lesson={lesson}
          primary={primary}
          hasButton={!offersLab}
          hasTimeline={!isAlone}
          onMore={() => setFullText(true)}
        />
      </main>
      {lesson.code?.isShown === true ? <CodePanel code={lesson.code} tasks={lesson.tasks} /> : null}
      {isExplaining ? <WhyDialog /> : null}
      {isFullText ? (
        <LessonDialog title={sentence} className="full-text" onClose={() => setFullText(false)}>
          <Explanation lesson={lesson} />
          <Conclusion lesson={lesson} />
        </LessonDialog>
      ) : null}
    </>
  );
}

/** Each click rearranges the buttons, so the second click of a double click would press another one. */
function ignoreDoubleClick(event: MouseEvent): void {
  const isInScene = event.target instanceof Element && event.target.closest(".lesson-scene");
  if (event.detail < 2 || isInScene) return;
  event.preventDefault();
  event.stopPropagation();
}

/** The text is beside the scene, below it in two columns, or stacked below it in one. */
function useArrangement(): "beside" | "below" | "stacked" {
  const isEmbedded = useView(({ embed }) => embed !== null);
  const isWide = useMedia(WIDE);
  const hasTwoColumns = useMedia(TWO_COLUMNS);
  if (isWide && !isEmbedded) return "beside";
  return hasTwoColumns ? "below" : "stacked";
}
