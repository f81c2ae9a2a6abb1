/**
 * Why no run takes certain branches. A key is a file, or a file and a function (`FILE#NAME`). These branches still
 * count against the coverage.
 */
export const UNREACHABLE: Readonly<Record<string, string>> = {
  "core/raft/membership/changer.ts":
    "A leader validates each change before it appends it, and a host stores only valid configurations.",
  "core/raft/membership/quorum.ts#describe": "Only etcd's data files print this chart.",
  "core/raft/log/log.ts#maybeAppend":
    "Only a broken leader sends an entry that conflicts with a committed one.",
  "core/raft/log/log.ts#appliedTo": "Only a host that breaks the contract reports such an index.",
  "core/raft/log/log.ts#nextCommittedEntries": "The branch is an assertion.",
  "core/raft/log/log.ts#acceptApplying": "The branch is an assertion.",
  "core/raft/log/unstable.ts#slice": "The branch is an assertion.",
  "core/raft/raft.ts":
    "Only a corrupt Storage has an invalid configuration, or commits beyond its log.",
  "core/raft/readOnly.ts": "A follower returns only the contexts that its leader has sent.",
  "core/broker/coordinator/partitionOfKey.ts":
    "Only an earlier release creates an offsets topic without a hash, and only a crafted id has the lowest hash.",
  "core/broker/coordinator/shardLog.ts#coordinatorError":
    "The internal topics return none of the other errors of a produce request.",
  "core/broker/groups/offsetsRecord.ts":
    "Only earlier releases wrote the other formats, and no client can write a malformed record to the offsets topic.",
  "core/broker/groups/consumer/records.ts":
    "Only the coordinator writes these records, so each has a known type and all of its fields.",
  "core/broker/groups/consumer/downgrade.ts":
    "A classic member is admitted only if it shares a protocol with all others.",
  "core/broker/groups/loadGroups.ts":
    "Only earlier releases wrote offsets without a topic id, and recovery stops at a corrupt batch.",
  "core/broker/groups/groupResponses.ts":
    "A group that has formed a generation has a leader and a protocol.",
  "core/broker/transactions/transitions.ts":
    "A producer ID changes only after 32,767 epochs, each of which takes a request and a write; a run ends before that.",
  "core/broker/transactions/transactionRecord.ts":
    "Only the coordinator writes to its topic, so no record has another format.",
  "core/broker/transactions/transactionShard.ts#load":
    "Loading takes several ticks only beyond 4,000 records, and only the coordinator writes to its topic.",
  "core/broker/transactions/transactionShard.ts#expire":
    "An abort needs a new producer ID only after 32,767 epochs.",
  "core/broker/transactions/transactionCoordinator.ts":
    "Loading and expiry take several ticks only beyond 4,000 records or 2,000 ids, which no run has time to write.",
  "core/broker/transactions/markerSender.ts##send":
    "A broker that leads a partition is in the metadata.",
  "core/broker/replicas/transactionIndex.ts##abortedAt": "The index is inside the array.",
  "core/broker/replicas/transactionIndex.ts#firstOffsetOf": "The collection is not empty.",
  "core/broker/controller/brokerLifecycle.ts":
    "A node always passes its disk marks, and a simulated monotonic clock never restarts below a registered incarnation.",
  "core/broker/controller/controller.ts##areRacksKnown":
    "Every member has an entry in the metadata.",
  "core/broker/controller/elector.ts#smallerIsr": "Every ISR member has an entry in the metadata.",
  "core/broker/controller/members.ts##isHeld": "The simulator always gives its brokers controls.",
  "core/wal/logScan.ts#read":
    "Only other releases write these headers, and a run's segments are too short for recovery to pause in one.",
  "core/wal/logScan.ts##segmentMismatch":
    "Only version 1 of the format has segments without an owner.",
  "core/wal/logScan.ts##readRecord": "Only other releases write records in these formats.",
  "core/wal/logScan.ts##recordMismatch":
    "Only a faulty writer starts a segment without a valid logStart record.",
  "core/wal/recoverWal.ts#readLogStart":
    "Only version 1 of the format starts a segment without a valid logStart record.",
  "core/wal/recordFormat.ts":
    "Only other releases write these formats, and a header's bytes are within the file.",
  "core/wal/recordPayload.ts":
    "Only other releases write these formats, and a broker's entries have no context.",
  "core/wal/segmentHeader.ts":
    "Only other releases and programs write these headers and file names.",
  "core/wal/snapshotFile.ts#decodeSnapshot":
    "Only other releases and programs write such a file with a valid checksum.",
  "core/wal/snapshotFile.ts#findSnapshots": "A broker reads the snapshots of all groups.",
  "core/wal/walIndex.ts#firstIndex": "Only the library's users call it.",
  "core/broker/storage/partitionSnapshot.ts":
    "Only earlier releases wrote snapshots without producers.",
  "core/broker/storage/recoveredGroup.ts#entry":
    "The WAL's scan rejects a gap first, and a broker's entries have no context.",
  "core/broker/storage/walStorage.ts##lastBeforeTrailing":
    "The entries up to a new snapshot are in memory, and a run's entries total less than 4 MiB.",
  "core/broker/replicas/replicaLog.ts#batchSince":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts#batchWithMaxTimestamp":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts##readable":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts#offsetForTimestamp":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts#maxTimestamp":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts#firstSince":
    "Only the deprecated lookups by time call it, which no request uses.",
  "core/broker/replicas/replicaLog.ts##checkReplacement": "The branches are assertions.",
};
