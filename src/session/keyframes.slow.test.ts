import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { threeBrokers } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import { Keyframes, KEYFRAMES_MAX } from "./keyframes.ts";
import type { Picture } from "./keyframes.ts";
import { openPage } from "./sessionPage.ts";

const picture = (nowUs: number): Picture => ({
  view: { nowUs, ...NOTHING } as unknown as WorldView,
  traceHash: String(nowUs),
  halted: false,
});

const NOTHING = {
  nodes: {},
  readies: {},
  logs: {},
  writtenLogs: {},
  partitionDetails: {},
  flights: [],
  writes: [],
  pending: [],
  partitions: {},
  clients: [],
};

const moment = fc.integer({ min: 0, max: 20_000_000 });

/** Adds a keyframe only to intervals that lack one, as the playhead does. */
function keyframesOf(moments: readonly number[]): { keyframes: Keyframes; kept: number[] } {
  const keyframes = new Keyframes();
  const kept: number[] = [];
  for (const us of moments) {
    if (!keyframes.wants(us)) continue;
    keyframes.add(picture(us));
    kept.push(us);
  }
  return { keyframes, kept };
}

test("finds the last keyframe before a time, and the nearest one", () => {
  fc.assert(
    fc.property(fc.array(moment, { maxLength: 60 }), fc.array(moment), (moments, queries) => {
      const { keyframes, kept } = keyframesOf(moments);
      for (const us of queries) {
        const before = kept.filter((one) => one <= us);
        expect(keyframes.before(us)?.view.nowUs ?? -1).toBe(Math.max(-1, ...before));
        const [nearest] = [...kept].sort(
          (one, other) => Math.abs(one - us) - Math.abs(other - us) || one - other,
        );
        expect(keyframes.nearest(us)?.view.nowUs).toBe(nearest);
      }
    }),
  );
});

test("a fork inherits earlier keyframes, and truncating a branch removes later ones", () => {
  fc.assert(
    fc.property(fc.array(moment, { maxLength: 60 }), moment, (moments, us) => {
      const { keyframes, kept } = keyframesOf(moments);
      const latest = Math.max(-1, ...kept.filter((one) => one < us));
      const branch = keyframes.forkedAt(us);
      expect(branch.before(Infinity)?.view.nowUs ?? -1).toBe(latest);
      branch.add(picture(us));
      expect(keyframes.before(Infinity)?.view.nowUs ?? -1).toBe(Math.max(-1, ...kept));
      keyframes.cut(us);
      expect(keyframes.before(Infinity)?.view.nowUs ?? -1).toBe(latest);
    }),
  );
});

describe("a long run", () => {
  test("opens with a keyframe for each hundredth, and gains more when it is replayed", () => {
    const page = openPage(threeBrokers(7), 200_000_000);
    const countKeyframes = (): number => {
      const shown = new Set();
      for (let toUs = 20_000_000; toUs < 60_000_000; toUs += 250_000) {
        page.ask({ kind: "scrub", toUs });
        expect(Math.abs(page.frame.nowUs - toUs)).toBeLessThan(1_200_000);
        shown.add(page.frame.nowUs);
      }
      return shown.size;
    };
    expect(countKeyframes()).toBeLessThanOrEqual(22);
    page.ask({ kind: "seek", toUs: 61_000_000 });
    expect(countKeyframes()).toBeGreaterThan(50);
  });

  test("keeps a bounded number of evenly spaced keyframes", () => {
    const keyframes = new Keyframes();
    const endUs = 1_800_000_000;
    for (let us = 0; us <= endUs; us += 20_000) if (keyframes.wants(us)) keyframes.add(picture(us));
    const moments = new Set<number>();
    for (let us = 0; us <= endUs; us += 100_000)
      moments.add(keyframes.before(us)?.view.nowUs ?? -1);
    expect(moments.size).toBeLessThanOrEqual(KEYFRAMES_MAX);
    expect(moments.size).toBeGreaterThan(KEYFRAMES_MAX / 3);
    const sorted = [...moments].sort((a, b) => a - b);
    const gaps = sorted.slice(1).map((us, at) => us - (sorted[at] ?? 0));
    expect(Math.max(...gaps)).toBeLessThanOrEqual(2 * Math.min(...gaps));
  });

  test("shares the keyframe limit among its branches", () => {
    const { keyframes, kept } = keyframesOf(Array.from({ length: 600 }, (_, at) => at * 500_000));
    expect(kept).toHaveLength(600);
    keyframes.shareWith(3);
    const left = kept.filter((us) => keyframes.before(us)?.view.nowUs === us);
    expect(left.length).toBeLessThanOrEqual(KEYFRAMES_MAX / 3);
    expect(left.length).toBeGreaterThanOrEqual(KEYFRAMES_MAX / 6);
  });

  test("keeps fewer keyframes for a large cluster, because each uses more memory", () => {
    const names = Array.from({ length: 600 }, (_, at) => `orders-${at}`);
    const partitions = (us: number): readonly [string, object][] =>
      names.map((name) => [name, { name, leader: `n${us}` }]);
    const countOf = (changes: boolean): number => {
      const keyframes = new Keyframes();
      const calm = Object.fromEntries(partitions(0));
      for (let us = 0; us < 300_000_000; us += 500_000) {
        const shown = changes ? Object.fromEntries(partitions(us)) : calm;
        const view = { nowUs: us, ...NOTHING, partitions: shown } as unknown as WorldView;
        keyframes.add({ ...picture(us), view });
      }
      let count = 0;
      let last = keyframes.before(Infinity);
      for (; last !== null; last = keyframes.before(last.view.nowUs - 1)) count++;
      return count;
    };
    expect(countOf(false)).toBe(600);
    const count = countOf(true);
    expect(count).toBeLessThan(350);
    expect(count).toBeGreaterThan(100);
  });
});

test("a keyframe omits disks, lookups, finished messages and most pending requests", () => {
  const flight = { lostAtUs: null, heldAtUs: null };
  const crowd = Array.from({ length: 500 }, () => ({ ...flight, arrivesAtUs: 900_000 }));
  const held = { ...flight, arrivesAtUs: 1_000, heldAtUs: 500 };
  const flights = [...crowd, { ...flight, arrivesAtUs: 899_999 }, held];
  const keyframes = new Keyframes();
  const view = {
    ...picture(1_000_000).view,
    disks: { n1: {} },
    diskBytes: { a: {} },
    writtenSizes: { n1: {} },
    acknowledgmentTimes: { "orders-0": [[1, 2]] },
    inspection: {},
    lookups: [{}],
    pending: Array.from({ length: 9 }, (_, id) => ({ id })),
    flights,
    writes: [{ endsAtUs: 899_999 }, { endsAtUs: 900_000 }],
  } as unknown as WorldView;
  keyframes.add({ ...picture(0), view });
  expect(keyframes.before(1_000_000)?.view).toEqual({
    nowUs: 1_000_000,
    nodes: {},
    readies: {},
    logs: {},
    writtenLogs: {},
    partitionDetails: {},
    writtenSizes: {},
    acknowledgmentTimes: {},
    writePaths: {},
    disks: {},
    diskBytes: {},
    inspection: null,
    flights: [...crowd.slice(-63), held],
    writes: [{ endsAtUs: 900_000 }],
    lookups: [],
    runDetails: [],
    pending: Array.from({ length: 8 }, (_, id) => ({ id })),
    partitions: {},
    clients: [],
  });
});
