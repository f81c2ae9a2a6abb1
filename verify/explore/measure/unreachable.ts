/**
 * Why no run takes certain branches: each reason with its files, or files and functions (`FILE#NAME`), under `core`.
 * These branches still count against the coverage.
 */
const REASONS: Readonly<Record<string, readonly string[]>> = {
  "The branch is an assertion.": [
    "raft/log/log.ts#maybeAppend",
    "raft/log/log.ts#nextCommittedEntries",
    "raft/log/log.ts#acceptApplying",
    "raft/log/unstable.ts#slice",
    "raft/progress.ts#sentEntries",
    "broker/consensus/readyLoop.ts##runStage",
    "broker/replicas/replicaLog.ts#append",
    "broker/replicas/replicaLog.ts##checkReplacement",
    "broker/storage/recover.ts#replay",
    "broker/replicas/replicaLog.ts#truncate",
  ],
  "The branch handles a value that its type allows to be missing, but that is always present here.":
    [
      "raft/membership/tracker.ts#groupCommitted",
      "wal/recordFormat.ts#u32At",
      "wal/snapshotStore.ts#constructor",
      "wal/walWriter.ts#constructor",
      "wal/walWriter.ts##nextRemoval",
      "wal/walWriter.ts#releaseBefore",
      "broker/consensus/groupReads.ts#run",
      "broker/consensus/metadataState.ts##configured",
      "broker/controller/controller.ts##areRacksKnown",
      "broker/controller/elector.ts#smallerIsr",
      "broker/groups/consumer/downgrade.ts",
      "broker/groups/consumer/offsetFencing.ts#checkConsumerCommit",
      "broker/groups/consumer/upgrade.ts",
      "broker/groups/group.ts##assign",
      "broker/groups/group.ts##endPhase",
      "broker/groups/group.ts#store",
      "broker/groups/groupMembers.ts#load",
      "broker/groups/groupMembers.ts#selectProtocol",
      "broker/groups/groupResponses.ts",
      "broker/replicas/transactionIndex.ts##abortedAt",
      "broker/replicas/transactionIndex.ts#firstOffsetOf",
      "broker/transactions/markerSender.ts##send",
      "broker/replicas/partitions.ts#applied",
      "broker/replicas/partitions.ts##drop",
      "broker/replicas/producerCheckpoint.ts#truncate",
    ],
  "The callers rule this case out first.": [
    "raft/log/log.ts#append",
    "raft/membership/changer.ts",
    "broker/storage/recoveredGroup.ts#entry",
  ],
  "Only other releases or programs write such files.": [
    "wal/recordFormat.ts",
    "broker/replicas/storedBatch.ts#storedBatch",
  ],
  "Only other releases write such records, because no client can write to an internal topic.": [
    "broker/groups/consumer/records.ts",
    "broker/groups/loadGroups.ts",
    "broker/groups/offsetsRecord.ts",
    "broker/transactions/transactionRecord.ts",
  ],
  "Only a program that calls the library directly does this.": [
    "wal/logScan.ts#generation",
    "broker/replicas/producerStates.ts#constructor",
  ],
  "The simulator always passes its controls, disk marks and shared bytes, and never a Raft trace.":
    [
      "broker/consensus/readyLoop.ts#constructor",
      "broker/consensus/readyLoop.ts##readControls",
      "broker/controller/members.ts##isHeld",
    ],
  "The simulator rejects an action for a member or group that does not exist.": [
    "broker/groups/consumer/consumerGroup.ts#expire",
    "broker/groups/consumer/consumerGroup.ts#requestRebalance",
    "broker/groups/group.ts#expire",
    "broker/groups/group.ts#requestRebalance",
    "broker/groups/groupCoordinator.ts#find",
  ],
  "A producer ID changes only after 32,767 epochs, each of which takes a request and a write.": [
    "broker/transactions/transactionShard.ts#expire",
  ],
  "This takes thousands of records, ids or producers, or megabytes of log, which no run has time to write.":
    [
      "broker/storage/walStorage.ts##lastBeforeTrailing",
      "broker/transactions/transactionCoordinator.ts",
      "broker/transactions/transactionShard.ts#load",
    ],
  "Only a Storage that is corrupt, or that changes during a call, causes this.": [
    "raft/raft.ts",
    "raft/sending.ts#maybeSendAppend",
  ],
  "Only a leader calls it, and a node cannot campaign while a snapshot is pending.": [
    "raft/log/log.ts#snapshot",
  ],
  "The internal topics return none of the other errors of a produce request.": [
    "broker/coordinator/shardLog.ts",
  ],
  "Only an unclean election of the offsets topic mixes a group's records, and it waives the invariants for groups.":
    ["broker/groups/consumer/consumerGroup.ts#load"],
};

/** The reason for each file or function. */
export const UNREACHABLE: ReadonlyMap<string, string> = new Map(
  Object.entries(REASONS).flatMap(([reason, places]) =>
    places.map((place) => [`core/${place}`, reason] as const),
  ),
);
