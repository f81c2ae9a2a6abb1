import { afterEach, expect, test, vi } from "vitest";
import { ReadyLoop } from "../../../broker/consensus/readyLoop.ts";
import { SnapshotSends } from "../../../broker/consensus/snapshotSends.ts";
import { Snapshots } from "../../../broker/consensus/snapshots.ts";
import { RaftStore } from "../../../broker/storage/raftStore.ts";
import { RecoveredGroup } from "../../../broker/storage/recoveredGroup.ts";
import { splitChance } from "../../chance.ts";
import { playScratchRuns } from "./scratchRuns.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(seedCount: number): string | undefined {
  for (let seed = 1; seed <= seedCount; seed++) {
    const breach = playScratchRuns(splitChance(seed, "scratch", 0, 0));
    if (breach !== null) return breach.text;
  }
  return undefined;
}

test("the shipped code passes", () => {
  expect(firstFailure(1)).toBeUndefined();
});

test.each<[string, () => { mockReturnValue(result: undefined): unknown }]>([
  ["obsolete WAL segments", () => vi.spyOn(RaftStore.prototype, "release")],
  ["the last synced record", () => vi.spyOn(RaftStore.prototype, "markerWritten")],
  ["idle", () => vi.spyOn(Snapshots.prototype, "storeFree")],
  ["acknowledged entry", () => vi.spyOn(RecoveredGroup.prototype, "entry")],
  ["a snapshot's receiver", () => vi.spyOn(SnapshotSends.prototype, "tick")],
  ["the successor", () => vi.spyOn(ReadyLoop.prototype, "transferLeadership")],
])('broken code fails with "%s"', (text, spy) => {
  spy().mockReturnValue(undefined);
  expect(firstFailure(3)).toContain(text);
});
