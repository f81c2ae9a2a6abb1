import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NodeClock } from "./nodeClock.ts";

test("a clock running at 100 percent shows the simulated time", () => {
  const clock = new NodeClock();
  expect(clock.shownUs(1_234_567)).toBe(1_234_567);
  expect(clock.worldUs(1_234_567)).toBe(1_234_567);
  expect(clock.spanUs(100_000)).toBe(100_000);
});

test("a clock running at half speed shows half the elapsed time, and its ticks take twice as long", () => {
  const clock = new NodeClock();
  clock.setPercent(50, 1_000_000);
  expect(clock.shownUs(3_000_000)).toBe(2_000_000);
  expect(clock.spanUs(100_000)).toBe(200_000);
  clock.setPercent(200, 3_000_000);
  expect(clock.shownUs(4_000_000)).toBe(4_000_000);
  expect(clock.worldUs(4_000_000)).toBe(4_000_000);
});

test("a clock never goes backward at any rate, and worldUs inverts shownUs", () => {
  const steps = fc.array(
    fc.record({ afterUs: fc.nat(5_000_000), percent: fc.integer({ min: 10, max: 1_000 }) }),
    { maxLength: 12 },
  );
  fc.assert(
    fc.property(steps, (all) => {
      const clock = new NodeClock();
      let worldUs = 0;
      let shownUs = 0;
      for (const { afterUs, percent } of all) {
        worldUs += afterUs;
        const next = clock.shownUs(worldUs);
        expect(next).toBeGreaterThanOrEqual(shownUs);
        shownUs = next;
        // A fast clock skips some values, and a slow clock repeats them.
        const backUs = clock.worldUs(shownUs);
        expect(Math.abs(backUs - worldUs)).toBeLessThanOrEqual(10);
        clock.setPercent(percent, worldUs);
        expect(clock.shownUs(worldUs)).toBe(shownUs);
      }
    }),
  );
});
