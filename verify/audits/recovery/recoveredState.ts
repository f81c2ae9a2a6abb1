/** Compares what recovery returns with a disk's synced records, and with the memory of the running broker. */
import { equalBytes, NO_BYTES } from "../../../core/base/bytes.ts";
import { index } from "../../../core/base/ids.ts";
import type { Broker, ReplicaLog } from "../../../core/broker/index.ts";
import type { StoredBatch } from "../../../core/broker/replicas/storedBatch.ts";
import type { SequencedBatch } from "../../../core/broker/replicas/sequencedBatch.ts";
import { decodePartitionSnapshot } from "../../../core/broker/storage/partitionSnapshot.ts";
import type { Recovered } from "../../../core/broker/storage/recover.ts";
import type { WalStorage } from "../../../core/broker/storage/walStorage.ts";
import { confStateOf, MemoryStorage, NO_LIMIT_BYTES } from "../../../core/raft/index.ts";
import type { Entry, Snapshot } from "../../../core/raft/index.ts";
import { isConfChange } from "../../../core/raft/message.ts";
import type { Evidence } from "../../../core/invariants/checker.ts";
import type { SyncedGroup, SyncedLog } from "../../../core/invariants/protocol/syncedLog.ts";

/** The text of the result completes "the broker would recover ...". */
export function wrongRecovery(
  { groups, logs }: Recovered,
  broker: Broker,
  synced: SyncedLog,
): Evidence | null {
  const partitions = [...(broker.raftPartitions?.groups.values() ?? [])];
  for (const group of new Set([...groups.keys(), ...synced.groups])) {
    const found = groups.get(group)?.storage ?? new MemoryStorage(confStateOf([]));
    const member = partitions.find((one) => one.group === group);
    const own = group === 0 ? broker.storage : member?.loop.storage;
    let text = wrongLog(found, synced.group(group)) ?? (own ? wrongContents(found, own) : null);
    if (member !== undefined && found.snapshot().metadata.index > 0) {
      const isCurrent = found.snapshot().metadata.index === member.state.appliedIndex;
      const log = logs.get(member.key);
      text ??= wrongPartition(found.snapshot(), log, member.state.log, isCurrent);
    }
    if (text === null) continue;
    const name = group === 0 ? "the metadata log" : (member?.key ?? `Raft group ${group}`);
    return { text: `${name} ${text}`, partition: member?.key };
  }
  for (const [partition, own] of broker.replicas) {
    const found = logs.get(partition);
    if (own.group > 0) continue;
    const text = wrongReplica(found?.topicId === own.topicId ? found : undefined, own, synced);
    if (text !== null) return { text: `${partition} ${text}`, partition };
  }
  return null;
}

/** A snapshot's file is durable before the WAL refers to it, and replaces a log that conflicts with it. */
function wrongLog(found: MemoryStorage, synced: SyncedGroup): string | null {
  const snapshot = found.snapshot().metadata;
  const isReplaced =
    snapshot.index > synced.snapshotIndex && synced.termAt(snapshot.index) !== snapshot.term;
  const last = isReplaced ? snapshot.index : synced.lastIndex;
  if (found.lastIndex() !== last) return `up to index ${found.lastIndex()} instead of ${last}`;
  const { term = 0, vote = 0 } = found.initialState().hardState ?? {};
  const due = snapshot.term > synced.term ? { term: snapshot.term, vote: 0 } : synced;
  if (term !== due.term) return `with term ${term} instead of ${due.term}`;
  if (vote !== due.vote) return `with vote ${vote} instead of ${due.vote} in term ${term}`;
  const wrong = entriesOf(found).find((one) => (synced.termAt(one.index) ?? one.term) !== one.term);
  return wrong === undefined ? null : `with the wrong term in entry ${wrong.index}`;
}

function wrongContents(found: MemoryStorage, own: WalStorage): string | null {
  const commit = found.initialState().hardState?.commit ?? 0;
  // A membership change proves that the previous one is committed.
  const proven = entriesOf(found).filter(isConfChange).at(-2)?.index ?? 0;
  const known = Math.max(own.initialState().hardState?.commit ?? 0, proven);
  if (commit > known) return `with commit index ${commit} instead of ${known}`;
  const [snapshot, kept] = [found.snapshot(), own.snapshot()];
  const at = snapshot.metadata.index;
  if (at > 0 && at === kept.metadata.index) {
    const isSame = describe(snapshot) === describe(kept) && equalBytes(snapshot.data, kept.data);
    if (!isSame) return `with a different snapshot at index ${at}`;
  }
  const held = entriesOf(own);
  const wrong = entriesOf(found).find((one) => {
    const other = held[one.index - own.firstIndex()];
    return other?.term === one.term && !isSameEntry(one, other);
  });
  return wrong === undefined ? null : `with different contents in entry ${wrong.index}`;
}

function describe({ metadata: { term, confState } }: Snapshot): string {
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = confState;
  return [term, voters, learners, votersOutgoing, learnersNext, autoLeave].join(";");
}

export function isSameEntry({ type, data, context = NO_BYTES }: Entry, other: Entry): boolean {
  const isSame = equalBytes(data, other.data) && equalBytes(context, other.context ?? NO_BYTES);
  return type === other.type && isSame;
}

export function entriesOf(storage: MemoryStorage | WalStorage): readonly Entry[] {
  const [first, last] = [storage.firstIndex(), storage.lastIndex()];
  const entries = last < first ? [] : storage.entries(first, index(last + 1), NO_LIMIT_BYTES);
  return typeof entries === "string" ? [] : entries;
}

/** A partition in "raft" mode consists of its segments and its group's snapshot. */
function wrongPartition(
  { data }: Snapshot,
  found: ReplicaLog | undefined,
  own: ReplicaLog,
  isCurrent: boolean,
): string | null {
  const { segmentsEnd, producers } = decodePartitionSnapshot(data);
  const log = found?.group === own.group ? found : undefined;
  const end = log?.logEndOffset ?? 0;
  if (end !== segmentsEnd) return `with segments up to offset ${end} instead of ${segmentsEnd}`;
  const listed = (batches: readonly SequencedBatch[] | null): string | undefined =>
    batches?.map(sequenceOf).sort().join();
  if (isCurrent && listed(producers) !== listed(own.producers.batches))
    return "with a different producer state";
  return wrongBatches(log, own, segmentsEnd);
}

function wrongReplica(
  found: ReplicaLog | undefined,
  own: ReplicaLog,
  synced: SyncedLog,
): string | null {
  const due = synced.endOf(own);
  const end = found?.logEndOffset ?? 0;
  // A follower that starts over at the leader's log start offset records that in a segment file.
  const isRestarted = due === 0 && end <= own.logStartOffset;
  if (end !== due && !isRestarted) return `up to offset ${end} instead of ${due}`;
  const highWatermark = found?.highWatermark ?? 0;
  const { durableEndOffset = 0, flushedEndOffset = 0 } = found ?? {};
  if (durableEndOffset !== end)
    return `as durable up to offset ${durableEndOffset} instead of ${end}`;
  const stored = Math.max(synced.highWatermarkOf(own), flushedEndOffset);
  if (highWatermark !== stored) return `with high watermark ${highWatermark} instead of ${stored}`;
  const isWhole = own.durableEndOffset === end && end > own.firstOffset;
  if (isWhole && highWatermark > own.highWatermark)
    return `with high watermark ${highWatermark}, although its own is ${own.highWatermark}`;
  return wrongBatches(found, own, own.durableEndOffset);
}

/** Checks the batches between the log start offset and `end`. Either log may have joined or compacted some. */
function wrongBatches(found: ReplicaLog | undefined, own: ReplicaLog, end: number): string | null {
  const batches = found?.batches ?? [];
  let at = 0;
  for (const batch of own.batches) {
    const { lastOffset } = batch;
    if (lastOffset < own.logStartOffset || lastOffset >= end) continue;
    while ((batches[at]?.lastOffset ?? Infinity) < lastOffset) at++;
    const other = batches[at];
    if (other === undefined || other.baseOffset > lastOffset) return `without offset ${lastOffset}`;
    const isSame = agree(batch, other, lastOffset < own.flushedEndOffset);
    if (!isSame) return `with a different batch at offset ${lastOffset}`;
  }
  return null;
}

function agree(one: StoredBatch, other: StoredBatch, isFlushed: boolean): boolean {
  if (one.leaderEpoch !== other.leaderEpoch) return false;
  const isWhole = ({
    baseOffset,
    lastOffset,
    recordCount,
    producerBatches,
  }: StoredBatch): boolean =>
    producerBatches === undefined && recordCount > lastOffset - baseOffset;
  if (!isWhole(one) || !isWhole(other)) return true;
  if (sequenceOf(one) !== sequenceOf(other)) return false;
  // Compaction changes a flushed batch when it gives its tombstones a delete horizon.
  return (
    isFlushed || one.bytes === null || other.bytes === null || equalBytes(one.bytes, other.bytes)
  );
}

function sequenceOf(batch: SequencedBatch): string {
  const { producerId, producerEpoch, baseSequence, baseOffset, lastOffset, transaction } = batch;
  const part =
    typeof transaction === "object"
      ? [transaction.isCommit, transaction.coordinatorEpoch]
      : transaction;
  return [producerId, producerEpoch, baseSequence, baseOffset, lastOffset, part].join(";");
}
