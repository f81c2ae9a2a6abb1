import links from "virtual:task-links";
import type { LessonState } from "../../ui/screens/lesson/lesson.ts";
import { findLesson, LESSON_NAMES, LESSONS } from "./lessons.ts";

export type LessonPlace = Pick<LessonState, "title" | "number" | "lessonCount" | "next" | "tasks">;

/** A lesson's title, Workshop tasks and position: in the class list if that includes it, otherwise in the course. */
export function lessonPlace(name: string, classList: readonly string[] | null): LessonPlace {
  const names = classList?.includes(name) === true ? classList : LESSON_NAMES;
  const number = names.indexOf(name) + 1;
  const next = findLesson(names[number] ?? "");
  return {
    title: LESSONS.find((lesson) => lesson.name === name)?.title ?? "",
    number,
    lessonCount: names.length,
    next: next === undefined ? null : { name: next.name, title: next.title },
    tasks: links.flatMap(({ task, lessons }) => (lessons.includes(name) ? task : [])),
  };
}
