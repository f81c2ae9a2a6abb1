import type { LessonTitle } from "../lesson/lesson.ts";

/** The introduction. No chapter lists it, but a class link or a plan may. */
export const FIRST_VISIT: LessonTitle = {
  name: "first-visit",
  title: "First visit",
  about: "A short tour of a Raft cluster.",
  minutes: 4,
};
