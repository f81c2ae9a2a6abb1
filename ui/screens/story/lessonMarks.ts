import type { RunMarkView, WorldView } from "@chronik/core/view";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { textWidth } from "../../scenes/marks/textWidth.ts";
import type { SceneKind } from "../../scenes/scene.ts";
import { plainMark, reworded } from "./runMarks.ts";

type Details = WorldView["runDetails"];

/** The marks that concern each scene, most important first. "main" selects the Lab's marks. */
const SUBJECTS: Record<SceneKind, readonly ("main" | Details[number]["subject"])[]> = {
  cluster: ["main", "election"],
  log: ["main", "log", "election"],
  partition: ["partition", "main", "record"],
  disk: ["main", "record"],
  ready: ["main", "election", "log"],
  transaction: ["main", "transaction"],
  group: ["group", "main"],
};
const TEXT_SIZE = 13;
const LABEL_GAP = 16;
/** Marks with the same predicate are merged if they are closer than this, in pixels. */
const MERGED_WITHIN = 40;

/** Whether the scene is about Raft. In the others, "elected" must mean the partition leader. */
export const isAboutRaft = (scene: SceneKind): boolean => SUBJECTS[scene].includes("election");

/** The marks that suit a scene, in groups from most to least important. */
export function marksFor(
  scene: SceneKind,
  marks: readonly RunMarkView[],
  details: Details,
): readonly (readonly RunMarkView[])[] {
  const elections = (isAboutRaft(scene) ? marks : [])
    .filter(({ kind }) => kind === "election")
    .map(plainMark);
  const faults = marks.filter(({ tone }) => tone === "bad" || tone === "warn");
  const recoveries = marks.filter(({ tone }) => tone === "plain");
  return SUBJECTS[scene].flatMap((wanted): readonly (readonly RunMarkView[])[] =>
    wanted === "main"
      ? [elections, faults, recoveries]
      : [details.filter(({ subject }) => subject === wanted)],
  );
}

/** The start and the end of each of a node's fsyncs, as far as they have happened. */
export function fsyncMarks(
  { writes, nowUs }: Pick<WorldView, "writes" | "nowUs">,
  node: string,
): readonly RunMarkView[] {
  return writes
    .filter((write) => write.node === node && write.sync)
    .flatMap(({ startedAtUs, endsAtUs, lost }): readonly RunMarkView[] => {
      const start = fsyncMark(startedAtUs, "fsync started");
      const hasReturned = !lost && endsAtUs <= nowUs;
      return hasReturned ? [start, fsyncMark(endsAtUs, "fsync returned")] : [start];
    });
}

function fsyncMark(atUs: number, label: string): RunMarkView {
  return { atUs, kind: "other", subjects: [], predicate: label, label, tone: "plain" };
}

export interface PlacedMark extends RunMarkView {
  /** The position of the tick. */
  readonly x: number;
  /** The label's extent. */
  readonly left: number;
  readonly right: number;
}

/** Labels as many marks as fit, by group and then newest first. Each label stays under its tick. */
export function placedMarks(
  groups: readonly (readonly RunMarkView[])[],
  scale: RunScale,
): readonly PlacedMark[] {
  const placed: PlacedMark[] = [];
  const fromUs = scale.atUs(0);
  for (const mark of groups.flatMap((group) => merged(group, scale).toReversed())) {
    if (mark.atUs < fromUs) continue;
    const x = scale.x(mark.atUs);
    const width = textWidth(mark.label, TEXT_SIZE);
    const before = placed.filter((other) => other.x <= x).map(({ right }) => right + LABEL_GAP);
    const after = placed.filter((other) => other.x > x).map(({ left }) => left - LABEL_GAP);
    const min = Math.max(0, x - width, ...before);
    const max = Math.min(scale.width - width, x, ...after.map((end) => end - width));
    if (min > max) continue;
    const left = Math.max(min, Math.min(max, x - width / 2));
    placed.push({ ...mark, x, left, right: left + width });
  }
  return placed;
}

/** Turns "a sent" and "b sent" into "a, b sent", for up to five subjects. */
function merged(marks: readonly RunMarkView[], scale: RunScale): readonly RunMarkView[] {
  const result: RunMarkView[] = [];
  for (const mark of marks) {
    const last = result.at(-1);
    const { atUs, predicate } = mark;
    const isClose = last !== undefined && scale.x(atUs) - scale.x(last.atUs) < MERGED_WITHIN;
    const subjects = [...new Set([...(last?.subjects ?? []), ...mark.subjects])];
    if (isClose && last.predicate === predicate && subjects.length <= 5) {
      result[result.length - 1] = reworded(mark, subjects, predicate);
    } else result.push(mark);
  }
  return result;
}

const SPANS_MS = [50, 100, 200, 500, 1e3, 2e3, 3e3, 5e3, 7.5e3, 10e3, 15e3, 20e3, 30e3, 60e3];

/** The end of an axis that starts at `fromUs`. It grows in steps, so that marks rarely move. */
export function axisEndUs(fromUs: number, simulatedUs: number): number {
  const neededMs = ((simulatedUs - fromUs) * 1.08) / 1e3;
  const spanMs = SPANS_MS.find((ms) => ms >= neededMs) ?? Math.ceil(neededMs / 60e3) * 60e3;
  return fromUs + spanMs * 1e3;
}
