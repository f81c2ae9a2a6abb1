import type { Intent } from "../../../page.ts";
import { letterOf } from "../answers.ts";
import type { LessonState } from "../lesson.ts";
import type { PrimaryAction } from "../primaryAction.ts";

interface Projected {
  readonly lesson: LessonState;
  readonly primary: PrimaryAction | null;
  /** Whether single-key shortcuts are enabled. */
  readonly hasLetters: boolean;
}

/** The intents for a key in projector mode, or null. Presentation remotes send PageUp and PageDown. */
export function projectorKey(
  key: string,
  { lesson, primary, hasLetters }: Projected,
): readonly Intent[] | null {
  switch (key) {
    case "Escape":
      return [{ kind: "navigate", to: { screen: "lesson", isProjected: false }, replaces: true }];
    case " ":
    case "Enter":
    case "PageDown":
      return primary?.intents ?? [];
    case "Backspace":
    case "PageUp":
      return lesson.canGoBack ? [{ kind: "lesson", intent: { kind: "back" } }] : null;
  }
  if (!hasLetters || lesson.phase !== "predict" || lesson.question === null) return null;
  const answer = lesson.question.answers.findIndex((_, at) => letterOf(at) === key.toUpperCase());
  return answer < 0 ? null : [{ kind: "lesson", intent: { kind: "choose", answer } }];
}

export const isWithin = ({ target }: KeyboardEvent, selector: string): boolean =>
  target instanceof Element && target.closest(selector) !== null;
