import { expect, test } from "vitest";
import { SAMPLE_US, Trend } from "./trend.ts";

/** The seconds, out of a minute, at which a backlog counts as rising while 10 records per second are written. */
function risingSeconds(reachedAt: (second: number) => number, isWorkKnown = true): number[] {
  const trend = new Trend();
  const seconds = Array.from({ length: 60e6 / SAMPLE_US }, (_, at) => (at * SAMPLE_US) / 1e6);
  return seconds.filter((second) => {
    trend.add({ written: 10 * second, reached: Math.floor(reachedAt(second)) }, isWorkKnown);
    return trend.isRising;
  });
}

test.each([
  [5, 5],
  [9, 19],
])(
  "a group that gets through %i of 10 records per second is reported after %i s",
  (rate, afterS) => {
    const seconds = risingSeconds((second) => rate * second);
    expect(seconds[0]).toBeLessThanOrEqual(afterS);
    expect(seconds.length).toBe(2 * (60 - seconds[0]!));
  },
);

test("the saw tooth of a commit every five seconds is no rise", () => {
  expect(risingSeconds((second) => 50 * Math.floor(second / 5), false)).toEqual([]);
});

test("the rise ends soon after the group starts to catch up", () => {
  const seconds = risingSeconds((second) => (second < 30 ? 5 * second : 150 + 12 * (second - 30)));
  expect(seconds.at(-1)).toBeLessThan(34);
});
