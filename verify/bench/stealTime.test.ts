import { expect, test } from "vitest";
import { watchStealTime } from "./stealTime.ts";

const stat = (idle: number, steal: number): string =>
  `cpu  10 0 10 ${idle} 0 0 0 ${steal} 0 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n`;

test("returns the fraction of CPU time stolen since measurement started", () => {
  const texts = [stat(100, 7), stat(175, 32)];
  const taken = watchStealTime(() => texts.shift() ?? "");
  expect(taken()).toBe(0.25);
});

test("returns 0 if the system does not report steal time", () => {
  expect(watchStealTime(() => "")()).toBe(0);
  const texts = ["cpu  1 2 3\n", "cpu  2 2 4\n"];
  expect(watchStealTime(() => texts.shift() ?? "")()).toBe(0);
});
