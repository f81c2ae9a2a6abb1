import { describe, expect, test } from "vitest";
import { flightProgress, spanProgress } from "./flightProgress.ts";

const CROSS_US = 600;
const flight = {
  sentAtUs: 1_000,
  arrivesAtUs: 3_000,
  lostAtUs: null,
  heldAtUs: null,
  movesFromUs: 1_000,
  movesFromFraction: 0,
};
const lost = { ...flight, lostAtUs: 2_000 };
const held = { ...flight, heldAtUs: 1_500 };

describe("flightProgress", () => {
  test("is null before the message is sent and after it arrives", () => {
    expect(flightProgress(flight, 999, CROSS_US)).toBeNull();
    expect(flightProgress(flight, 3_000, CROSS_US)).toBeNull();
  });

  test("moves at constant speed", () => {
    expect(flightProgress(flight, 1_000, CROSS_US)).toEqual({ fraction: 0, lost: false });
    expect(flightProgress(flight, 2_500, CROSS_US)).toEqual({ fraction: 0.75, lost: false });
  });

  test("stops where the message was lost while the loss marker is shown", () => {
    expect(flightProgress(lost, 1_500, CROSS_US)).toEqual({ fraction: 0.25, lost: false });
    expect(flightProgress(lost, 2_000, CROSS_US)).toEqual({ fraction: 0.5, lost: true });
    expect(flightProgress(lost, 2_599, CROSS_US)).toEqual({ fraction: 0.5, lost: true });
    expect(flightProgress(lost, 2_600, CROSS_US)).toBeNull();
  });

  test("keeps showing the loss marker past the scheduled arrival time", () => {
    expect(flightProgress(lost, 3_500, 2_000)).toEqual({ fraction: 0.5, lost: true });
  });

  test("stays in place while the message is held", () => {
    expect(flightProgress(held, 1_250, CROSS_US)).toEqual({ fraction: 0.125, lost: false });
    expect(flightProgress(held, 9_000, CROSS_US)).toEqual({ fraction: 0.25, lost: false });
  });

  test("resumes from the same position on release", () => {
    const released = { ...flight, arrivesAtUs: 6_500, movesFromUs: 5_000, movesFromFraction: 0.25 };
    expect(flightProgress(released, 5_000, CROSS_US)?.fraction).toBe(0.25);
    expect(flightProgress(released, 5_500, CROSS_US)?.fraction).toBe(0.5);
    expect(flightProgress({ ...released, lostAtUs: 6_000 }, 6_100, CROSS_US)?.fraction).toBe(0.75);
  });

  test("handles a held message that is then lost", () => {
    const both = { ...held, lostAtUs: 5_000 };
    expect(flightProgress(both, 4_999, CROSS_US)).toEqual({ fraction: 0.25, lost: false });
    expect(flightProgress(both, 5_000, CROSS_US)?.lost).toBe(true);
  });
});

describe("spanProgress", () => {
  test("rises from 0 to 1 and is clamped", () => {
    expect(spanProgress(100, 200, 50)).toBe(0);
    expect(spanProgress(100, 200, 150)).toBe(0.5);
    expect(spanProgress(100, 200, 900)).toBe(1);
  });

  test("is 1 for an empty span", () => {
    expect(spanProgress(100, 100, 0)).toBe(1);
  });
});
