import type { RunMarkView, WorldView } from "@chronik/core/view";
import { phrase } from "../partition/picture.ts";
import type { LaneEvent, TimeRange } from "./Lanes.tsx";

/** The axis and the ticks that all timelines of partitions share. */

export type LaneMark = Omit<RunMarkView, "kind">;

const SECOND_US = 1_000_000;
/** Marks that are closer than this share of the axis have one tick. */
const MARKS_APART = 1 / 40;

/** The axis grows in steps, so that the bars seldom move. */
export function growingRange(firstUs: number, nowUs: number): TimeRange {
  const fromUs = firstUs - (firstUs % SECOND_US);
  let stepUs = 2 * SECOND_US;
  while (nowUs - fromUs > 8 * stepUs) stepUs *= 2;
  return [fromUs, fromUs + stepUs * Math.max(3, Math.ceil((nowUs - fromUs) / stepUs))];
}

/** The faults, the user's other changes, and a scene's `own` marks. */
export function eventsOf(
  { run, nodes }: Pick<WorldView, "run" | "nodes">,
  [fromUs, toUs]: TimeRange,
  own: readonly LaneMark[] = [],
): readonly LaneEvent[] {
  const all = [...run.marks.filter(({ kind }) => kind !== "election"), ...own];
  const ticks: LaneMark[][] = [];
  for (const mark of all.toSorted((one, other) => one.atUs - other.atUs)) {
    if (mark.atUs < fromUs) continue;
    const last = ticks.at(-1);
    if (last && mark.atUs - last[0]!.atUs < MARKS_APART * (toUs - fromUs)) last.push(mark);
    else ticks.push([mark]);
  }
  return ticks.map((marks) => {
    const { atUs, tone, predicate, label } = marks.find((one) => one.tone === "bad") ?? marks[0]!;
    const same = marks.filter((one) => one.predicate === predicate);
    const subjects = [...new Set(same.flatMap((one) => one.subjects))];
    const rack = nodes[subjects[0] ?? ""]?.rack;
    const isRack =
      rack != null &&
      subjects.length > 1 &&
      Object.values(nodes).every((one) => (one.rack === rack) === subjects.includes(one.name));
    const subject = isRack ? `rack ${rack}` : subjects.join(", ");
    const whole = `${subject} ${predicate}`.trim();
    const isOfNodes = subjects.some((name) => name in nodes);
    const texts = [same.length === 1 ? label : whole, whole, isOfNodes ? subject : predicate];
    return { atUs, words: phrase(tone === "bad" ? "bad" : "quiet", ...new Set(texts)) };
  });
}
