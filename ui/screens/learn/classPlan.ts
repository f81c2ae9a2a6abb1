import type { LessonTitle } from "../lesson/lesson.ts";
import { FIRST_VISIT } from "./firstVisit.ts";

/** One segment of a class. Its minutes include the discussion. */
type PlannedPart = readonly [name: string, minutes: number, how: string];

interface ClassPlan {
  readonly minutes: number;
  readonly about: string;
  readonly parts: readonly PlannedPart[];
}

export interface PlanRow extends LessonTitle {
  /** The teaching format; "" if there is no suggestion. */
  readonly how: string;
}

const TOGETHER = "together, on the projector";
const VOTE = "predict by a show of hands";
const PAIRS = "in pairs, with the exercise";

export const CLASS_PLANS: readonly ClassPlan[] = [
  {
    minutes: 45,
    about: "Raft: elections, replication and safety.",
    parts: [
      [FIRST_VISIT.name, 5, TOGETHER],
      ["a-leader-is-elected", 7, VOTE],
      ["the-life-of-an-entry", 8, VOTE],
      ["a-leader-without-a-majority", 9, PAIRS],
      ["the-last-common-entry", 7, VOTE],
      ["the-election-restriction", 9, PAIRS],
    ],
  },
  {
    minutes: 90,
    about: "Raft up to Figure 8, then replication in Kafka.",
    parts: [
      [FIRST_VISIT.name, 5, TOGETHER],
      ["a-leader-is-elected", 7, VOTE],
      ["the-life-of-an-entry", 8, VOTE],
      ["a-leader-without-a-majority", 9, PAIRS],
      ["the-last-common-entry", 7, VOTE],
      ["the-election-restriction", 8, PAIRS],
      ["copies-are-not-enough", 10, TOGETHER],
      ["save-first-then-answer", 6, VOTE],
      ["the-high-watermark", 7, VOTE],
      ["what-acks-all-waits-for", 7, VOTE],
      ["failover-and-acks", 9, PAIRS],
      ["any-leader-at-any-price", 7, VOTE],
    ],
  },
];

export const plannedLessons = ({ parts }: ClassPlan): readonly string[] =>
  parts.map(([name]) => name);

/** The schedule for these lessons: a plan's if they are exactly its lessons, and otherwise their own durations. */
export function planRows(lessons: readonly LessonTitle[]): readonly PlanRow[] {
  const names = lessons.map(({ name }) => name).join();
  const plan = CLASS_PLANS.find((known) => plannedLessons(known).join() === names);
  return lessons.map((lesson, at) => {
    const [, minutes = lesson.minutes, how = ""] = plan?.parts[at] ?? [];
    return { ...lesson, minutes, how };
  });
}

export const totalMinutes = (rows: readonly LessonTitle[]): number =>
  rows.reduce((sum, { minutes }) => sum + minutes, 0);
