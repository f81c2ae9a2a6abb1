import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { scaled } from "../../../core/base/testScale.contract.ts";
import { axisSpanUs, placeBands, placeLabels, placeMarks, runScale } from "./runScale.ts";

describe("the time bar's axis", () => {
  test("starts at its minimum and grows in steps, with room after the run", () => {
    const spanOf = (seconds: number) => axisSpanUs(seconds * 1e6, 10e6) / 1e6;
    expect([0, 4, 9.9, 14, 61, 7_200].map(spanOf)).toEqual([10, 10, 15, 15, 80, 8_000]);
  });

  test("converts between positions and times, clamped to the run", () => {
    const scale = runScale(0, 10_000_000, 1000);
    expect(scale.invert(scale(3_141_592))).toBeCloseTo(3_141_592);
    expect(scale.invert(-50)).toBe(0);
    expect(scale.invert(5_000)).toBe(10_000_000);
  });
});

describe("placeLabels", () => {
  test("moves a label aside for a more important one, and drops one that would leave its tick", () => {
    const labels = [500, 505, 570].map((x) => ({ x, width: 90 }));
    expect(placeLabels(labels, 1000)).toEqual([455, null, 561]);
  });

  test("keeps labels within the track", () => {
    const labels = [2, 998].map((x) => ({ x, width: 90 }));
    expect(placeLabels(labels, 1000)).toEqual([0, 910]);
  });
});

describe("the time bar of a long run", () => {
  const scale = runScale(0, 1_800_000_000, 1120);

  test("has at most one band per pixel and no gaps", () => {
    const cuts = fc.uniqueArray(fc.integer({ min: 1, max: 1_799_999_999 }), { maxLength: 4_000 });
    fc.assert(
      fc.property(cuts, (moments) => {
        const starts = [0, ...moments.toSorted((a, b) => a - b)];
        const bands = starts.map((fromUs, at) => ({
          fromUs,
          toUs: starts[at + 1] ?? null,
          term: at,
          leader: at % 2 === 0 ? null : "n1",
        }));
        const placed = placeBands(bands, scale);
        expect(placed.length).toBeLessThanOrEqual(1121);
        let x = 0;
        for (const band of placed) {
          expect(band.x).toBeCloseTo(x, 6);
          x = band.x + band.width;
        }
        expect(x).toBeCloseTo(1120, 6);
      }),
      { numRuns: scaled(30) },
    );
  });

  test("has no overlapping marks and never hides a fault", () => {
    const marks = [
      { atUs: 1_000_000_000, label: "n1 leads term 1", tone: "ok" },
      { atUs: 1_000_100_000, label: "n1 lost power", tone: "bad" },
      { atUs: 1_000_200_000, label: "n2 leads term 2", tone: "ok" },
      { atUs: 1_700_000_000, label: "cut healed", tone: "plain" },
    ] as const;
    expect(placeMarks(marks, scale).map(({ label }) => label)).toEqual([
      "n1 lost power",
      "cut healed",
    ]);
  });
});
