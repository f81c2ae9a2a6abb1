import { describe, expect, test } from "vitest";
import { SPEEDS, speedAtStep, speedStep, speedText } from "./speedSteps.ts";

describe("speed steps", () => {
  test("every listed speed maps to its own step", () => {
    SPEEDS.forEach((speed, step) => {
      expect(speedStep(speed)).toBe(step);
      expect(speedAtStep(step)).toBe(speed);
    });
  });

  test("a speed between two steps rounds to the nearer step on a logarithmic scale", () => {
    expect(speedAtStep(speedStep(0.3))).toBe(0.25);
    expect(speedAtStep(speedStep(0.004))).toBe(0.005);
  });

  test("an out-of-range step is clamped", () => {
    expect(speedAtStep(-1)).toBe(0.001);
    expect(speedAtStep(99)).toBe(10);
  });

  test("speeds are formatted relative to real time", () => {
    expect(SPEEDS.map(speedText)).toEqual([
      "1/1000",
      "1/500",
      "1/200",
      "1/100",
      "1/50",
      "1/20",
      "1/10",
      "1/4",
      "1/2",
      "1×",
      "2×",
      "5×",
      "10×",
    ]);
  });
});
