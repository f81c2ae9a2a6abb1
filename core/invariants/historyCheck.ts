import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { cached } from "../base/maps.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import { decodeCompressedBatch } from "../wire/codecs.ts";
import type { RecordBatch } from "../wire/index.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import { isMissing, textOf, valueName } from "../clients/records.ts";
import type {
  AcknowledgedRecord,
  CommittedOffset,
  History,
  ReadRun,
  Seek,
  StaleRead,
} from "../clients/history.ts";
import type { ReplicaLog } from "../broker/index.ts";
import { CommittedData } from "./committedData.ts";
import { policyOf } from "./partition/topicPolicy.ts";
import type { Process } from "../machines/node/process.ts";

/** A record in a leader's log. */
interface LoggedRecord {
  readonly offset: number;
  readonly key: string;
  /** The name of a generated record, such as "c2-17"; null if its batch was not read. */
  readonly value: string | null;
  /** Set if the record was deleted or removed by compaction. */
  readonly isGone?: true;
  /** Set for a marker, and for a record of an aborted or open transaction. */
  readonly isHidden?: true;
  /** Set if compaction may remove the record, which another replica may already have done. */
  readonly isSuperseded?: true;
}

/** The leader's log for each partition that has a leader, with records keyed by offset. */
export type Logs = ReadonlyMap<PartitionKey, ReadonlyMap<number, LoggedRecord>>;

/**
 * The differences between the client history and the final logs. All lists are empty if every guarantee held.
 */
export interface HistoryReport {
  /**
   * Acknowledged records that are missing from their offset. Whether that is a violation depends on `acks`.
   */
  readonly lost: readonly AcknowledgedRecord[];
  /** Generated records that appear in a log more than once. */
  readonly duplicates: readonly Duplicate[];
  /** Records with the same key that are not in the order in which their idempotent producer sent them. */
  readonly reordered: readonly Reordered[];
  /** Records that a consumer read but that are not in the log. */
  readonly unsafeReads: readonly UnsafeRead[];
  /** Reads that do not continue from the consumer's previous read or seek. */
  readonly gaps: readonly Gap[];
  /** Groups that resumed from before their committed offset. */
  readonly lostCommits: readonly LostCommit[];
  readonly staleReads: readonly StaleRead[];
}
interface Duplicate {
  readonly key: PartitionKey;
  readonly value: string;
  readonly offsets: readonly number[];
  readonly idempotent: boolean;
}
interface Reordered {
  readonly key: PartitionKey;
  readonly recordKey: string;
  readonly first: string;
  readonly second: string;
}
interface UnsafeRead {
  readonly client: number;
  readonly key: PartitionKey;
  readonly offset: number;
  readonly value: string;
  readonly atUs: number;
}
interface Gap {
  readonly client: number;
  readonly key: PartitionKey;
  readonly expected: number;
  readonly found: number;
  readonly atUs: number;
}
interface LostCommit {
  readonly group: string;
  readonly key: PartitionKey;
  readonly committed: CommittedOffset;
  readonly found: Seek;
}

const GENERATED = /^c(\d+)-(\d+)$/;

/** Checks only the partitions in `logs`, so deleted topics are exempt. */
export function checkHistory(history: History, logs: Logs): HistoryReport {
  const idempotent = new Set(
    [...history.acknowledged, ...history.unacknowledged]
      .filter((record) => record.idempotent)
      .map(({ value }) => value),
  );
  return {
    lost: lostRecords(history, logs),
    duplicates: duplicatesIn(logs, idempotent),
    reordered: reorderedIn(logs, idempotent),
    unsafeReads: unsafeReads(history.reads, logs),
    gaps: gapsIn(history, logs),
    lostCommits: lostCommits(history),
    staleReads: history.staleReads,
  };
}

/** Returns the readable batches of a node's log. */
type ReadBatches = (log: ReplicaLog, node: NodeId) => readonly RecordBatch[];

const batchesInMemory: ReadBatches = ({ batches }) =>
  batches.flatMap(({ bytes }) => {
    const decoded = bytes === null ? null : decodeCompressedBatch(bytes);
    return decoded?.ok === true ? [decoded.batch] : [];
  });

/** The logs of the current leaders, according to the running node with the most recent metadata. */
export function logsOf(processes: readonly Process[], read = batchesInMemory): Logs {
  const logs = new Map<PartitionKey, ReadonlyMap<number, LoggedRecord>>();
  const broker = mostUpToDateBroker(processes);
  if (broker === null) return logs;
  const { metadata, config } = broker;
  for (const [key, { topic, leader }] of metadata.partitions) {
    if (leader === NO_NODE) continue;
    const process = processes.find(({ node }) => node === leader);
    const held = process?.state === "running" ? process.broker?.replicas.get(key) : undefined;
    if (held === undefined) continue;
    const { cleans, compacts } = policyOf(metadata.topics.get(topic), config);
    logs.set(key, recordsOf(held, read(held, leader), cleans && compacts));
  }
  return logs;
}

function recordsOf(
  { batches, logStartOffset }: ReplicaLog,
  readable: readonly RecordBatch[],
  compacts: boolean,
): ReadonlyMap<number, LoggedRecord> {
  const records = new Map<number, LoggedRecord>();
  for (let offset = 0; offset < logStartOffset; offset++) {
    records.set(offset, { offset, key: "", value: null, isGone: true });
  }
  for (const { baseOffset, lastOffset, recordCount } of batches) {
    const isCompacted = recordCount <= lastOffset - baseOffset;
    for (let offset = Math.max(baseOffset, logStartOffset); offset <= lastOffset; offset++) {
      const gone = isCompacted ? ({ isGone: true } as const) : {};
      records.set(offset, { offset, key: "", value: null, ...gone });
    }
  }
  const committed = new CommittedData(readable);
  for (const { offset, key, value } of readable.flatMap((batch) => batch.records)) {
    if (offset < logStartOffset) continue;
    const visible = committed.byOffset.get(offset);
    records.set(offset, {
      offset,
      key: textOf(key),
      value: visible?.value ?? valueName(textOf(value)),
      ...(visible === undefined && { isHidden: true }),
      ...(visible && compacts && committed.isSuperseded(visible) && { isSuperseded: true }),
    });
  }
  return records;
}

/** Whether a correct consumer may never receive this record. */
export function maySkip(record: LoggedRecord | undefined): boolean {
  return record?.isGone ?? record?.isHidden ?? record?.isSuperseded ?? false;
}

/** Acknowledged records that are missing from the acknowledged offset. */
export function lostRecords({ acknowledged }: History, logs: Logs): readonly AcknowledgedRecord[] {
  return acknowledged.filter((record) => {
    const { topic, partition, offset, value } = record;
    const log = logs.get(partitionKey(topic, partition));
    if (log === undefined) return false;
    if (offset < 0)
      return ![...log.values()].some((held) => held.isGone === true || held.value === value);
    // Any records before the start of the log have been deleted.
    const [first = 0] = log.keys();
    return offset >= first && isMissing(value, log.get(offset));
  });
}

function duplicatesIn(logs: Logs, idempotent: ReadonlySet<string>): Duplicate[] {
  const duplicates: Duplicate[] = [];
  for (const [key, log] of logs) {
    const offsets = new Map<string, number[]>();
    for (const { offset, value } of log.values()) {
      if (value === null || !GENERATED.test(value)) continue;
      cached(offsets, value, () => []).push(offset);
    }
    for (const [value, at] of offsets) {
      if (at.length === 1) continue;
      duplicates.push({ key, value, offsets: at, idempotent: idempotent.has(value) });
    }
  }
  return duplicates;
}

function reorderedIn(logs: Logs, idempotent: ReadonlySet<string>): Reordered[] {
  const reordered: Reordered[] = [];
  for (const [key, log] of logs) {
    const last = new Map<string, string>();
    for (const { key: recordKey, value } of log.values()) {
      if (value === null || !idempotent.has(value)) continue;
      const { client, number } = originOf(value);
      const row = `${client} ${recordKey}`;
      const before = last.get(row);
      if (before !== undefined && originOf(before).number > number) {
        reordered.push({ key, recordKey, first: before, second: value });
      }
      last.set(row, value);
    }
  }
  return reordered;
}

function unsafeReads(reads: readonly ReadRun[], logs: Logs): UnsafeRead[] {
  return reads.flatMap(({ client, topic, partition, firstOffset, values, atUs }) => {
    const key = partitionKey(topic, partition);
    const log = logs.get(key);
    if (log === undefined) return [];
    return values.flatMap((value, at) => {
      const offset = firstOffset + at;
      return isMissing(value, log.get(offset)) ? [{ client, key, offset, value, atUs }] : [];
    });
  });
}

function gapsIn({ reads, seeks }: History, logs: Logs): Gap[] {
  const gaps: Gap[] = [];
  const expected = new Map<string, number>();
  let nextSeek = 0;
  const seekUntil = (atUs: number): void => {
    for (let seek = seeks[nextSeek]; seek !== undefined && seek.atUs <= atUs;) {
      const { client, topic, partition, offset } = seek;
      expected.set(`${client} ${partitionKey(topic, partition)}`, offset);
      seek = seeks[++nextSeek];
    }
  };
  for (const { client, topic, partition, firstOffset, values, atUs } of reads) {
    seekUntil(atUs);
    const key = partitionKey(topic, partition);
    const row = `${client} ${key}`;
    let next = expected.get(row) ?? 0;
    while (next < firstOffset && maySkip(logs.get(key)?.get(next))) next++;
    if (next !== firstOffset) gaps.push({ client, key, expected: next, found: firstOffset, atUs });
    expected.set(row, firstOffset + values.length);
  }
  return gaps;
}

/**
 * An OffsetFetch must return at least the offset that was committed before it was sent. A group whose
 * consumer was reset to an earlier offset is exempt, because it may have committed that offset. So is one whose
 * offsets were being reset, unless the reset's commit had been acknowledged.
 */
function lostCommits({ commits, seeks, operations }: History): LostCommit[] {
  const resets = operations.filter(({ reset }) => reset !== undefined);
  const mayBeReset = ({ group, topic, askedAtUs, atUs }: Seek): boolean =>
    resets.some(
      ({ reset, state, startedAtUs, endedAtUs }) =>
        reset!.group === group &&
        reset!.topic === topic &&
        startedAtUs <= atUs &&
        (state !== "done" || askedAtUs <= endedAtUs!),
    );
  const lost: LostCommit[] = [];
  const latest = new Map<string, CommittedOffset>();
  const rewound = new Set<string>();
  const events = [
    ...commits.map((commit) => ({ atUs: commit.atUs, commit })),
    ...seeks.map((seek) => ({
      atUs: seek.cause === "committed" ? seek.askedAtUs : seek.atUs,
      seek,
    })),
  ].sort((a, b) => a.atUs - b.atUs);
  for (const event of events) {
    const { group, topic, partition } = "commit" in event ? event.commit : event.seek;
    const key = partitionKey(topic, partition);
    const row = `${group} ${key}`;
    if ("commit" in event) latest.set(row, event.commit);
    else if (event.seek.cause === "outOfRange" || event.seek.cause === "truncated")
      rewound.add(row);
    else if (group !== null) {
      const committed = latest.get(row);
      const isBefore = committed !== undefined && event.seek.offset < committed.offset;
      if (isBefore && !rewound.has(row) && !mayBeReset(event.seek))
        lost.push({ group, key, committed, found: event.seek });
    }
  }
  return lost;
}

/** The client and sequence number of a generated record. */
function originOf(value: string): { readonly client: number; readonly number: number } {
  const [, client, number] = GENERATED.exec(value) ?? [];
  return { client: Number(client), number: Number(number) };
}
