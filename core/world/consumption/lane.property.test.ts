import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { Lane } from "./lane.ts";
import { Peaks } from "./line.ts";
import { LogSummary } from "./logSummary.ts";
import { Ranges } from "./ranges.ts";
import { STROKES_MAX } from "./strokes.ts";

const range = fc.tuple(fc.nat(40), fc.nat(40));
const valuesOf = (ranges: readonly (readonly [number, number])[]) =>
  ranges.flatMap(([from, to]) => Array.from({ length: to - from }, (_, at) => from + at));

test("ranges behave like a set of integers", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), range)), range, (changes, asked) => {
      const [ranges, set] = [new Ranges(), new Set<number>()];
      for (const [isAdded, one] of changes) {
        ranges[isAdded ? "add" : "delete"](one);
        for (const value of valuesOf([one])) set[isAdded ? "add" : "delete"](value);
      }
      const values = valuesOf([asked]);
      expect(ranges.size).toBe(set.size);
      expect(values.filter((one) => ranges.has(one))).toEqual(values.filter((one) => set.has(one)));
      expect(valuesOf(ranges.within(asked))).toEqual(values.filter((one) => set.has(one)));
      expect(valuesOf(ranges.outside(asked))).toEqual(values.filter((one) => !set.has(one)));
    }),
  );
});

/** One owner after another works on a partition, commits before or after the end of that work, and crashes. */
function play(lives: readonly { work: number; commit: number; pauseUs: number }[]) {
  const log = new LogSummary("orders", 0, 0);
  log.appended({ leaderEpoch: 0, baseOffset: 0, lastOffset: 1_000_000 });
  const lane = new Lane(log, { isWorkKnown: true, harmed: () => {} });
  const times = new Map<number, number>();
  const startsUs = { repeat: [] as number[], skip: [] as number[] };
  const place = { client: 3, group: "g", topic: "orders", partition: 0 };
  let [atUs, committed] = [0, 0];
  for (const { work, commit, pauseUs } of lives) {
    atUs += pauseUs;
    lane.seek({ ...place, offset: committed, cause: "committed", askedAtUs: atUs, atUs });
    if (times.has(committed)) startsUs.repeat.push(atUs);
    for (let offset = committed; offset < committed + work; offset++) {
      const record = { fromOffset: offset, firstOffset: offset, keys: [""], values: [""] };
      const span = { startedAtUs: atUs, atUs: (atUs += 50_000) };
      lane.process({ ...place, ...record, ...span, topicId: "", leaderEpoch: 0 });
      times.set(offset, (times.get(offset) ?? 0) + 1);
    }
    const isNewlySkipped = valuesOf([[committed, committed + commit]]).some((at) => !times.has(at));
    if (isNewlySkipped) startsUs.skip.push(atUs);
    lane.commit(atUs, (committed += commit));
    lane.release({ ...place, partitions: [], cause: "crashed", atUs });
  }
  const repeated = [...times].filter(([, count]) => count > 1).map(([offset]) => offset);
  const skipped = valuesOf([[0, committed]]).filter((offset) => !times.has(offset));
  return { lane, startsUs, endUs: atUs, repeated, skipped };
}

const life = fc.record({
  work: fc.integer({ min: 1, max: 12 }),
  commit: fc.nat(14),
  pauseUs: fc.integer({ min: 1, max: 5_000_000 }),
});

test("the counts are exact, and thinning neither hides nor invents a repeat or a skip", () => {
  fc.assert(
    fc.property(fc.array(life, { maxLength: 150, size: "max" }), (lives) => {
      const { lane, startsUs, endUs, repeated, skipped } = play(lives);
      expect(valuesOf(lane.repeated.all)).toEqual(repeated.toSorted((a, b) => a - b));
      expect(valuesOf(lane.skipped.all)).toEqual(skipped);
      for (const kind of ["repeat", "skip"] as const) {
        const strokes = lane.strokes.all.filter((one) => one.kind === kind);
        expect(strokes.length).toBeLessThanOrEqual(STROKES_MAX);
        for (const { line, fromUs, untilUs, count } of strokes) {
          const drawn = valuesOf([[line.points[0]![1], line.last![1]]]);
          expect(kind === "skip" ? skipped : repeated).toEqual(expect.arrayContaining(drawn));
          expect(startsUs[kind]).toContain(fromUs);
          if (count > 1) expect(untilUs - fromUs).toBeLessThan(endUs / 4);
        }
        for (const atUs of startsUs[kind])
          expect(strokes.some(({ fromUs, untilUs }) => fromUs <= atUs && atUs <= untilUs)).toBe(
            true,
          );
      }
    }),
    { numRuns: scaled(15) },
  );
});

test("a lane stays small while its reader crashes every second for an hour", () => {
  const loop = Array.from({ length: 3_600 }, () => ({ work: 3, commit: 0, pauseUs: 1_000_000 }));
  const { lane } = play(loop);
  const repeats = lane.strokes.all.filter(({ kind }) => kind === "repeat");
  expect(repeats.reduce((sum, { count }) => sum + count, 0)).toBe(3_599);
  expect(lane.sizeBytes).toBeLessThan(20_000);
});

test("thinning keeps the slowest acknowledgment near its time", () => {
  const samples = fc.array(fc.tuple(fc.nat(2_000_000), fc.nat(9_999)), {
    maxLength: 600,
    size: "max",
  });
  fc.assert(
    fc.property(samples, (all) => {
      const peaks = new Peaks();
      let nowUs = 0;
      const added = all.map(([afterUs, value]) => [(nowUs += afterUs), value] as const);
      for (const one of added) peaks.add(...one);
      const nearUs = Math.max(500_000, nowUs / 16);
      const isCovered = ([atUs, value]: readonly [number, number]) =>
        peaks.points.some((peak) => peak[1] >= value && Math.abs(peak[0] - atUs) <= nearUs);
      expect(peaks.points.length).toBeLessThanOrEqual(64);
      expect(added.filter((one) => !isCovered(one))).toEqual([]);
    }),
    { numRuns: scaled(20) },
  );
});
