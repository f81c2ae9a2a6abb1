import { expect, test } from "vitest";
import type { ClusterRequest } from "../faults/methods.ts";
import { planSchedules } from "./schedules.ts";
import type { Schedule } from "./schedules.ts";

function plan(count: number, request: Partial<ClusterRequest>, brokerCount = 3): Schedule[] {
  const defaults = { api: "Produce", clientId: "shop", topics: ["orders"], groups: [], acks: -1 };
  const requests = Array.from(
    { length: count },
    () => ({ ...defaults, ...request }) as ClusterRequest,
  );
  return planSchedules({ runs: [requests, requests], brokerCount, failoverMs: 1_500 });
}

test("every Produce request gets each fault once, starting with the middle, the first and the last", () => {
  const calls = plan(9, {})
    .filter((faults) => faults.length === 1 && faults[0]!.effect === "killBroker")
    .map((faults) => faults[0]!.onCall);
  expect(calls).toEqual([5, 1, 9, 3, 7, 2, 4, 6, 8]);
});

test("a pair comes after both of its faults, but before the last single fault of a long test", () => {
  const schedules = plan(100, {});
  const seen = new Set<unknown>();
  for (const faults of schedules) {
    if (faults.length === 1) seen.add(faults[0]);
    else expect(faults.filter((fault) => seen.has(fault))).toHaveLength(2);
  }
  expect(schedules.findIndex(({ length }) => length === 2)).toBeLessThan(100);
});

test("a leader is isolated early only without acks=all, and never if it is alone", () => {
  const rank = (schedules: readonly Schedule[]): number =>
    schedules.findIndex(([fault]) => fault!.effect === "isolateBroker");
  expect(rank(plan(5, { acks: 1 }))).toBeLessThan(3);
  expect(rank(plan(5, { acks: -1 }))).toBeGreaterThan(10);
  expect(rank(plan(5, { acks: 1 }, 1))).toBe(-1);
});

test("Fetch requests after the last record get no faults", () => {
  expect(plan(5, { api: "Fetch", acks: null, recordBytes: 0 })).toEqual([]);
});
