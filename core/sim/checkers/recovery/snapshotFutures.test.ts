import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { SnapshotStore } from "../../../wal/index.ts";
import { splitChance } from "../../chance.ts";
import { failureOf } from "./scratchDisk.ts";
import { playSnapshots } from "./snapshotFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function failures(futureCount: number): string[] {
  const chance = splitChance(1, "futures", 0, 0);
  return Array.from({ length: futureCount }).flatMap(() => failureOf(playSnapshots, chance) ?? []);
}

test("the shipped snapshot store passes", () => {
  expect(failures(scaled(50))).toEqual([]);
});

test("finds a store that keeps the snapshots of a deleted group", () => {
  vi.spyOn(SnapshotStore.prototype, "forget").mockReturnValue();
  expect(failures(20).join()).toContain("whether the store is idle would be true");
});
