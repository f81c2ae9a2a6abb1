import { plainText } from "@chronik/core/view/parts";
import type { PageState } from "../../page.ts";
import { hasTag } from "../../script.ts";
import { openingText } from "../../shared/openingText.ts";
import { isAsking, letterOf } from "../lesson/answers.ts";
import type { LessonState } from "../lesson/lesson.ts";
import { withoutMarkup } from "../lesson/spans.ts";
import { scriptOf } from "../notes/notes.ts";
import { endingOf } from "./EndingSlide.tsx";

/** The stage's words. A "plain" slide has only these, and the others add parts of the lesson. */
export interface Slide {
  readonly kind: "plain" | "question" | "outcome" | "takeaway" | "exercise" | "note";
  readonly headline: string;
  readonly reason: string;
  /** The question behind "Why?". */
  readonly subject?: string | undefined;
  readonly atUs?: number | undefined;
}

const plain = (headline: string, reason = ""): Slide => ({ kind: "plain", headline, reason });

export function slideOf(state: PageState): Slide {
  const { stage, sentence, selection, explanation, message, scenario, lesson } = state;
  const notes = scriptOf(state);
  const note = hasTag(state, "shown") ? notes?.list[notes.at] : undefined;
  // An answer to "Why?" replaces the note, unless the note is about it.
  if (note !== undefined && (selection?.kind !== "why" || note.select?.startsWith("why:")))
    return { kind: "note", headline: note.text, reason: "" };
  if (selection?.kind === "why")
    return plain(explanation?.title ?? "Why?", plainText(explanation?.answer ?? []));
  const ending = endingOf(state);
  if (ending !== null) return plain(ending.title);
  // A message's own headline could give away the answer.
  if (message !== null && message !== "missing" && !hasTag(state, "question"))
    return plain(plainText(message.headline));
  if (lesson !== null && !hasTag(state, "offScript")) return lessonSlide(lesson);
  if (sentence === null) return plain(openingText(scenario.title));
  const { what, why, subject } = sentence;
  const reason = stage?.suggestion ?? plainText(why);
  return { ...plain(plainText(what), reason), subject, atUs: state.sentenceAtUs };
}

function lessonSlide(lesson: LessonState): Slide {
  const { phase, sentence, reason, question, exercise, takeaway, why } = lesson;
  if (phase === "opening") return plain(openingText(lesson.title));
  if (lesson.isEnd && takeaway !== null)
    return { kind: "takeaway", headline: takeaway.text, reason: takeaway.note ?? "" };
  if (exercise?.isDone) return { kind: "exercise", headline: `Solved: ${sentence}`, reason };
  if (exercise !== null)
    return {
      kind: "exercise",
      headline: sentence,
      reason: exercise.failure ?? exercise.hint ?? "",
    };
  if (question === null) return plain(sentence, reason);
  if (isAsking(lesson)) return { kind: "question", headline: question.text, reason: "" };
  const { ref: subject, atUs } = why?.question ?? {};
  return { kind: "outcome", headline: sentence, reason, subject, atUs };
}

/** The slide for a screen reader, which does not notice that the text changes. */
export function announcementOf(
  { kind, headline, reason }: Slide,
  lesson: LessonState | null,
): string {
  const { question, verdict } = lesson ?? {};
  const answers = question?.answers.map((text, at) => `${letterOf(at)}: ${text}`) ?? [];
  const parts =
    kind === "question"
      ? [lesson?.sentence, lesson?.reason, headline, ...answers]
      : kind === "outcome" && verdict
        ? [`Answer ${answers[verdict.answer]}`, verdict.whyNot, headline, reason]
        : [headline, reason];
  return withoutMarkup(parts.filter(Boolean).join(" "));
}
