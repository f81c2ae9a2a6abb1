import { describe, expect, test } from "vitest";
import type { ChapterState } from "../lesson/lesson.ts";
import { totalMinutes, planRows } from "./classPlan.ts";
import { listLessons, summarizeProgress } from "./summary.ts";

const lesson = (name: string, title: string, minutes = 3) => ({ name, title, about: "", minutes });
const chapters: readonly ChapterState[] = [
  {
    title: "Elections",
    about: "",
    lessons: [
      lesson("two-ask-at-once", "Two ask at once"),
      lesson("the-old-leader-returns", "The old leader returns"),
    ],
  },
  {
    title: "Break it",
    about: "",
    lessons: [lesson("make-two-nodes-disagree", "Make two nodes disagree", 0)],
  },
];

const course = listLessons(chapters, null);

describe("a class list", () => {
  test("keeps its order, and leaves out lessons that do not exist", () => {
    const names = ["the-old-leader-returns", "gone", "first-visit", "two-ask-at-once"];
    const plan = planRows(listLessons(chapters, names));
    expect(plan.map(({ title }) => title)).toEqual([
      "The old leader returns",
      "First visit",
      "Two ask at once",
    ]);
    expect(totalMinutes(plan)).toBe(10);
  });
});

describe("the index summary", () => {
  test("counts only the listed lessons that are done", () => {
    const progress = {
      "first-visit": "done",
      "two-ask-at-once": "begun",
      "make-two-nodes-disagree": "done",
    } as const;
    expect(summarizeProgress(course, progress).doneCount).toBe(1);
  });

  test("suggests a lesson in progress, or else the first unopened one", () => {
    const nextOf = (progress: Parameters<typeof summarizeProgress>[1]) =>
      summarizeProgress(course, progress).next?.name;
    expect(nextOf({})).toBe("two-ask-at-once");
    expect(nextOf({ "make-two-nodes-disagree": "begun" })).toBe("make-two-nodes-disagree");
    expect(nextOf({ "two-ask-at-once": "done" })).toBe("the-old-leader-returns");
  });

  test("suggests nothing when all lessons are done", () => {
    const progress = Object.fromEntries(
      chapters.flatMap(({ lessons }) => lessons.map(({ name }) => [name, "done" as const])),
    );
    expect(summarizeProgress(course, progress).next).toBeNull();
  });
});
