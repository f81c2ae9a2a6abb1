import { useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";
import { flushSync } from "react-dom";
import type { WorldView } from "@chronik/core/view";
import { letterOf } from "../../lesson/answers.ts";
import type { LessonState } from "../../lesson/lesson.ts";
import { Markup } from "../../lesson/Markup.tsx";
import { usePage } from "../../../pageContext.ts";
import { FIRST_VISIT } from "../firstVisit.ts";
import { Checklist, PaperQuestion, Statement } from "./PaperQuestion.tsx";
import { PaperSheet } from "./PaperSheet.tsx";
import type { SheetTitle } from "./PaperSheet.tsx";
import { PaperTakeaway } from "./PaperTakeaway.tsx";
import { StillScene } from "./StillScene.tsx";

interface Captured {
  readonly lesson: LessonState;
  readonly world: WorldView;
}

/**
 * Replaces a lesson's screen on paper: a page for the question, and one for whatever followed it. It is
 * rendered only while the browser prints, so it costs nothing otherwise.
 */
export function PrintedLesson(): ReactNode {
  const { store } = usePage();
  const asked = useRef<Captured | null>(null);
  const [pages, setPages] = useState<readonly Captured[]>([]);
  useEffect(() => {
    const keep = (): void => {
      const { lesson, world } = store.getState();
      if (lesson?.phase === "predict" && world !== null) asked.current = { lesson, world };
    };
    keep();
    return store.subscribe(keep);
  }, [store]);
  useEffect(() => {
    const draw = (): void => {
      const { lesson, world } = store.getState();
      if (lesson === null || world === null) return;
      // The browser captures the page as soon as this handler returns.
      flushSync(() => setPages(pagesToPrint({ lesson, world }, asked.current)));
    };
    const clear = (): void => setPages([]);
    addEventListener("beforeprint", draw);
    addEventListener("afterprint", clear);
    return () => {
      removeEventListener("beforeprint", draw);
      removeEventListener("afterprint", clear);
    };
  }, [store]);
  if (pages.length === 0) return null;
  return (
    <div className="paper printed-lesson">
      {pages.map((page) =>
        page.lesson.phase === "predict" ? (
          <QuestionPage key="question" {...page} />
        ) : (
          <OutcomePage key="outcome" {...page} />
        ),
      )}
    </div>
  );
}

function pagesToPrint(now: Captured, asked: Captured | null): readonly Captured[] {
  const { name, step, phase } = now.lesson;
  const isSameStep = asked?.lesson.name === name && asked.lesson.step === step;
  return [
    ...(isSameStep ? [asked] : []),
    ...(phase === "result" || phase === "exercise" ? [now] : []),
  ];
}

function QuestionPage({ lesson, world }: Captured): ReactNode {
  const { question, scene } = lesson;
  if (question === null) return null;
  const answers = question.answers.map((text) => ({ text }));
  return (
    <PaperSheet lesson={printedTitle(lesson)} corner="Question">
      <PaperQuestion
        asked={{ situation: lesson, question: question.text, answers, scene, world }}
      />
    </PaperSheet>
  );
}

function OutcomePage({ lesson, world }: Captured): ReactNode {
  const { question, verdict, takeaway, exercise, scene } = lesson;
  return (
    <PaperSheet lesson={printedTitle(lesson)} corner={exercise === null ? "Answer" : "Exercise"}>
      {question === null || verdict === null ? null : (
        <h3>
          <Markup
            text={`${question.text} ${letterOf(verdict.answer)}. ${question.answers[verdict.answer]}`}
          />
        </h3>
      )}
      <Statement sentence={lesson.sentence} reason={lesson.reason} />
      <StillScene scene={scene} world={world} />
      {exercise === null ? null : <Checklist items={exercise.goals.map(({ text }) => text)} />}
      {takeaway === null ? null : <PaperTakeaway takeaway={takeaway} />}
    </PaperSheet>
  );
}

const printedTitle = (lesson: LessonState): SheetTitle =>
  lesson.title === "" ? FIRST_VISIT : lesson;
