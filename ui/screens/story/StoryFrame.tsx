import type { ReactNode } from "react";
import { lazyWithFallback } from "../../shared/lazy.ts";
import { PrintedLesson } from "../learn/paper/PrintedLesson.tsx";
import { useView } from "../../pageContext.ts";

const LearnPage = lazyWithFallback(async () => (await import("../learn/LearnPage.tsx")).LearnPage);

interface StoryFrameProps {
  readonly bar: ReactNode;
  /** Shown unless the index replaces it. */
  readonly children: ReactNode;
}

/**
 * Shows a screen or the lesson index. The top bar comes last in the DOM, so that keyboards
 * and screen readers reach the content first.
 */
export function StoryFrame({ bar, children }: StoryFrameProps) {
  const showsLessons = useView((state) => state.showsLessons);
  return (
    <>
      {showsLessons ? <LearnPage /> : children}
      {bar}
      <PrintedLesson />
    </>
  );
}
