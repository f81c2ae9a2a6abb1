import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { Generations } from "../../broker/consensus/generations.ts";
import { MetadataReads } from "../../broker/consensus/metadataReads.ts";
import { MetadataState } from "../../broker/consensus/metadataState.ts";
import { ReadyLoop } from "../../broker/consensus/readyLoop.ts";
import { Snapshots } from "../../broker/consensus/snapshots.ts";
import { SnapshotSends } from "../../broker/consensus/snapshotSends.ts";
import { BrokerLifecycle } from "../../broker/controller/brokerLifecycle.ts";
import { Controller } from "../../broker/controller/controller.ts";
import { Members } from "../../broker/controller/members.ts";
import { ShardLog } from "../../broker/coordinator/shardLog.ts";
import { GroupRecords } from "../../broker/groups/consumer/groupRecords.ts";
import { PatternMatches } from "../../broker/groups/consumer/patternMatches.ts";
import { Group } from "../../broker/groups/group.ts";
import { GroupMembers } from "../../broker/groups/groupMembers.ts";
import { OffsetExpiry } from "../../broker/groups/offsetExpiry.ts";
import * as offsetsRecord from "../../broker/groups/offsetsRecord.ts";
import { IsrKeeper } from "../../broker/replicas/isr.ts";
import { LedPartition } from "../../broker/replicas/ledPartition.ts";
import { Partitions } from "../../broker/replicas/partitions.ts";
import * as partitionSnapshot from "../../broker/storage/partitionSnapshot.ts";
import { RaftStore } from "../../broker/storage/raftStore.ts";
import { RecoveredGroup } from "../../broker/storage/recoveredGroup.ts";
import { RecoveredReplicas } from "../../broker/storage/recoveredReplicas.ts";
import { WalStorage } from "../../broker/storage/walStorage.ts";
import { BrokerCalls } from "../../broker/transactions/brokerCalls.ts";
import { MarkerSender } from "../../broker/transactions/markerSender.ts";
import { TransactionCoordinator } from "../../broker/transactions/transactionCoordinator.ts";
import { TransactionShard } from "../../broker/transactions/transactionShard.ts";
import { JointConfig, MemoryStorage, RawNode } from "../../raft/index.ts";
import { Inflights } from "../../raft/inflights.ts";
import { Progress } from "../../raft/progress.ts";
import { ReadOnly } from "../../raft/readOnly.ts";
import { SnapshotStore, WalWriter } from "../../wal/index.ts";
import { WalIndex } from "../../wal/walIndex.ts";
import { splitChance } from "../chance.ts";
import { Explorer, judge, shrink } from "../explore/index.ts";
import { failureOf } from "./componentRun.ts";
import { COMPONENTS } from "./components.ts";
import type { ComponentName } from "./components.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(name: ComponentName, runCount: number): string | null {
  let failure: string | null = null;
  for (let seed = 0; seed < runCount; seed++)
    failure ??= failureOf(COMPONENTS[name].run, splitChance(seed, name, 0, 0));
  return failure;
}

test.each(Object.keys(COMPONENTS) as ComponentName[])("the shipped %s passes", (name) => {
  expect(firstFailure(name, scaled(4))).toBeNull();
});

/** A method that does nothing but return `result`, and the expected failure. */
type Bug = readonly [owner: object, method: string, failure: RegExp, result?: unknown];

const BUGS: Readonly<Record<ComponentName, readonly Bug[]>> = {
  raftNode: [
    [RawNode.prototype, "campaign", /the status/],
    [Progress.prototype, "sentCommit", /the messages to/],
    [ReadOnly.prototype, "takeConfirmed", /the pending read/, []],
  ],
  raftParts: [
    [JointConfig.prototype, "voteResult", /the votes of/, "pending"],
    [Inflights.prototype, "add", /a window/],
    [MemoryStorage.prototype, "compact", /a snapshot of a compacted entry/, "ok"],
    [RawNode.prototype, "advance", /an advance without/],
  ],
  wal: [
    [WalWriter.prototype, "retry", /the next operation/],
    [WalIndex.prototype, "compact", /the first index/],
    [WalIndex.prototype, "accepts", /instead of "damaged"|leaves a hole/, true],
  ],
  snapshotStore: [[SnapshotStore.prototype, "forget", /whether the store is idle would be true/]],
  replicaRecovery: [[RecoveredReplicas.prototype, "truncate", /recovered log|the cause for/]],
  partitionSnapshot: [
    [partitionSnapshot, "encodePartitionSnapshot", /a snapshot's/, new Uint8Array(8)],
  ],
  trailingEntries: [[WalStorage.prototype, "keepSnapshot", /the first entry after a snapshot/]],
  follower: [
    [RaftStore.prototype, "release", /obsolete WAL segments/],
    [RaftStore.prototype, "markerWritten", /the last synced record/],
    [Snapshots.prototype, "storeFree", /idle/],
    [RecoveredGroup.prototype, "entry", /acknowledged entry|out of range/],
  ],
  leader: [
    [SnapshotSends.prototype, "tick", /a snapshot's receiver/],
    [ReadyLoop.prototype, "transferLeadership", /the successor/],
  ],
  reads: [[MetadataReads.prototype, "messageHandled", /^the broker reported .*confirmedBy/]],
  replicas: [
    [Partitions.prototype, "followedOf", /a followed partition/],
    [Partitions.prototype, "epochsFollowed", /that is due/, 0],
    [IsrKeeper.prototype, "tick", /has lagged for too long/],
    [LedPartition.prototype, "missesTombstones", /tombstones/, false],
  ],
  controller: [
    [Controller.prototype, "tick", /has not proposed to fence/],
    [Members.prototype, "run", /with the Raft role/],
    [BrokerLifecycle.prototype, "sendHeartbeat", /the heartbeat of/],
    [Generations.prototype, "isStale", /message from disk/],
    [MetadataState.prototype, "restore", /outdated/],
  ],
  shard: [
    [ShardLog.prototype, "timeOutWrites", /instead of .*\d with COORDINATOR_NOT_AVAILABLE/],
    [ShardLog.prototype, "unload", /instead of .*\d with NOT_COORDINATOR/],
    [offsetsRecord, "isStorable", /misjudge whether a name/, true],
  ],
  classicGroup: [
    [GroupMembers.prototype, "selectProtocol", /instead of "sticky" as protocolName/, "range"],
    [Group.prototype, "unload", /did not respond to \w+Group with NOT_COORDINATOR/],
    [OffsetExpiry.prototype, "apply", /after its expiry|kept an expired group/],
  ],
  consumerGroup: [
    [GroupRecords.prototype, "deleteClassicGroup", /log has 1 instead of 0 for classicRecords/],
    [GroupRecords.prototype, "whenReplicated", /m0 is a member/],
  ],
  patterns: [[PatternMatches.prototype, "update", /the search for/, false]],
  transactionCoordinator: [
    [TransactionCoordinator.prototype, "resumeAll", /would hold request/],
    [TransactionShard.prototype, "expire", /would have \d+ records/],
  ],
  markers: [
    [BrokerCalls.prototype, "tick", /would not send the marker/],
    [MarkerSender.prototype, "stop", /needlessly|as a zombie/],
  ],
};

test.each(
  Object.entries(BUGS).flatMap(([name, bugs]) =>
    bugs.map(([owner, method, failure, result]) => ({ name, owner, method, failure, result })),
  ),
)("$name fails with a broken $method", ({ name, owner, method, failure, result }) => {
  vi.spyOn(owner as Record<string, () => unknown>, method).mockReturnValue(result);
  expect(firstFailure(name as ComponentName, 100)).toMatch(failure);
});

test("the explorer shrinks a failure to one component run, which replays", () => {
  vi.spyOn(Inflights.prototype, "add").mockReturnValue();
  const finding = new Explorer({ profile: "components", seed: 1 }).next()!;
  const { run, verdict } = [...shrink(finding)].at(-1) ?? finding;
  expect(verdict).toMatchObject({ kind: "safety", rule: "Components match their specifications" });
  expect(run.actions).toHaveLength(1);
  expect(judge(run, verdict.atUs).verdict).toEqual(verdict);
  vi.restoreAllMocks();
  expect(judge(run, verdict.atUs).verdict).toBeNull();
});
