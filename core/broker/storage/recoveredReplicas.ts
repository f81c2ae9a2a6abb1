import { assert } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { Steps } from "../../base/steps.ts";
import { NO_TOPIC_ID, partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { DiskImage } from "../../wal/disk.ts";
import type { OpenReplicaRecord, ProduceRecord, TruncateReplicaRecord } from "../../wal/index.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { FIRST_OFFSET, ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import type { StoredBatch } from "../replicas/storedBatch.ts";
import { firstOffsetsOf, groupSuffix, segmentPrefix, UNFINISHED } from "../segments/segmentFile.ts";
import { recoverCheckpoints } from "../segments/compactionCheckpoint.ts";
import { leftoverIndexes } from "../segments/segmentIndexFile.ts";
import { missingFile, noSegments, readStoredSegments } from "../segments/storedSegments.ts";
import type { SegmentOwner, SegmentsEnd, StoredSegments } from "../segments/storedSegments.ts";

/**
 * One log's records in the WAL. They may start at any offset, because WAL segments are removed once none of
 * their records is needed. Everything earlier is in the partition's segments.
 */
interface WalPart {
  readonly topic: string;
  readonly partition: number;
  topicId: string;
  /** The log is in its segments up to this offset; null until the first record. */
  start: number | null;
  /** The offset of each truncation, oldest first. After one to 0, the whole log is in the WAL and may start at any offset. */
  readonly cuts: Offset[];
  /** The last stored high watermark, or the lowest offset to which the log has been truncated since. */
  highWatermark: number;
  readonly batches: StoredBatch[];
  /** The offset of a record that is missing although later ones exist; null if there is none. */
  missing: number | null;
}

/** All of a node's logs, or the reason why they cannot be recovered. */
export type ReplicasFound =
  | {
      readonly ok: true;
      readonly logs: Map<PartitionKey, ReplicaLog>;
      /** Obsolete segment files. */
      readonly leftovers: readonly string[];
    }
  | { readonly ok: false; readonly sentence: string };

/**
 * Recovers a node's replicas from their segments and from their WAL records, in write order.
 *
 * Let S be the content of a log's segments, and W the result of replaying its WAL records from `start`, the
 * lowest offset that any of them touches. The WAL no longer needed the records below `start`, so they were
 * flushed and are in S. S may extend past `start` with batches that were flushed later, which match W, and
 * past `cutTo` with batches left over from a truncation, which are removed. A torn write at the end of S is
 * harmless, because W has the same batches.
 *
 * The log is therefore S up to `cutTo`, followed by the rest of W. It is corrupt only if there is a gap
 * between the two, if S cannot be read to its end and there is no W, or if the log ends before `highWatermark`.
 * Nothing is missing before the start of S, because segments of deleted records are removed.
 *
 * A Raft group's log has no WAL records of its own, so W is empty and `start` is the `segmentsEnd` of the
 * group's snapshot. The group appends the rest (`PartitionSnapshot`). Without a snapshot, its log starts
 * empty.
 */
export class RecoveredReplicas {
  readonly #parts = new Map<PartitionKey, WalPart>();

  /** Drops any records of a deleted topic with the same name. */
  open({ topic, partition, topicId, highWatermark }: OpenReplicaRecord): void {
    const key = partitionKey(topic, partition);
    const known = this.#parts.get(key);
    const part = known?.topicId === topicId ? known : emptyPart(topic, partition, topicId);
    part.highWatermark = highWatermark ?? part.highWatermark;
    this.#parts.set(key, part);
  }

  produce({ topic, partition, baseOffset, batch }: ProduceRecord, sequence: number): void {
    const part = this.#partOf(topic, partition);
    const end = part.batches.at(-1);
    const expected = end === undefined ? part.start : end.lastOffset + 1;
    const mayBegin = end === undefined && part.cuts.includes(FIRST_OFFSET);
    if (expected !== null && baseOffset > expected && !mayBegin) part.missing ??= expected;
    if (part.missing !== null) return;
    if (end === undefined) part.start = baseOffset;
    const header = readBatchHeader(batch);
    assert(header !== null, "only whole batches can be appended");
    part.batches.push(storedBatch(header, batch, sequence));
  }

  truncate({ topic, partition, toOffset }: TruncateReplicaRecord): void {
    const part = this.#partOf(topic, partition);
    const { batches, missing } = part;
    if (missing !== null && toOffset <= missing) part.missing = null;
    batches.length = batches.findLastIndex(({ lastOffset }) => lastOffset < toOffset) + 1;
    if (batches.length === 0) part.start = Math.min(part.start ?? toOffset, toOffset);
    part.cuts.push(toOffset);
    part.highWatermark = Math.min(part.highWatermark, toOffset);
  }

  /**
   * Combines the WAL records with the segments in `image`. For each Raft group with a snapshot, `segmentEnds`
   * gives the offset up to which the partition's log is in segments.
   */
  *finish(
    image: DiskImage,
    owner: SegmentOwner,
    segmentEnds: ReadonlyMap<number, SegmentsEnd> = NO_GROUPS,
    memoryBytes = 0,
  ): Steps<ReplicasFound> {
    const firstOffsets = firstOffsetsOf(image.keys());
    const cutOf = (part: WalPart): number => cutOffset(part, firstOffsets.get(segmentPrefix(part)));
    const cuts = new Map(
      [...this.#parts.values()].map((part) => [segmentPrefix(part), cutOf(part)]),
    );
    const stored = yield* readStoredSegments(image, { owner, memoryBytes, cuts, segmentEnds });
    const logs = new Map<PartitionKey, ReplicaLog>();
    const leftovers = [...image.keys()].filter((file) => file.endsWith(UNFINISHED));
    leftovers.push(...leftoverIndexes(image.keys()));
    for (const [key, part] of this.#parts) {
      const prefix = segmentPrefix(part);
      const log = yield* assemble(part, cutOf(part), stored.get(prefix) ?? noSegments(), leftovers);
      stored.delete(prefix);
      if (typeof log === "string") return { ok: false, sentence: log };
      logs.set(key, log);
    }
    const missing = new Map(segmentEnds);
    for (const [prefix, segments] of stored) {
      const { log: place, group, names, problem } = segments;
      const key = place === null ? prefix.slice(0, prefix.lastIndexOf(".")) : logKey(place);
      const needed = missing.get(group);
      const isNeeded = needed?.series === segments.series;
      const groupStart = isNeeded ? needed.segmentsEnd : 0;
      const start = group === 0 ? null : groupStart;
      if (isNeeded) missing.delete(group);
      // The WAL has a newer topic with this name, or the group was dropped or needs none of these segments.
      if (group === 0 ? logs.has(key) : start === 0) {
        leftovers.push(...names);
        continue;
      }
      if (place === null) return { ok: false, sentence: `${problem}.` };
      // Segments are released once a snapshot's file is durable, so the WAL may not show that it is lost.
      const first = segments.batches[0]?.baseOffset ?? FIRST_OFFSET;
      if (start !== null && start <= first) {
        const lost = `Raft group ${group}: its latest snapshot (*.snap) is missing or corrupt.`;
        const gap = `An older one needs record ${start - 1} of ${key}, but the segments start at offset ${first}.`;
        return { ok: false, sentence: `${lost} ${gap}` };
      }
      const part = { ...emptyPart(place.topic, place.partition, place.topicId), start };
      const log = yield* assemble(part, start ?? Infinity, segments, leftovers);
      if (typeof log === "string") return { ok: false, sentence: log };
      // Any WAL records under the name of a raft-mode partition belong to an earlier, deleted topic.
      logs.set(key, log);
    }
    for (const [group, { segmentsEnd: end, series }] of missing) {
      const files = `*${groupSuffix(group, series)}.*.log`;
      if (end > 0) return { ok: false, sentence: `Raft group ${group}: ${allMissing(files)}.` };
    }
    return { ok: true, logs, leftovers: recoverCheckpoints(image, logs.values(), leftovers) };
  }

  #partOf(topic: string, partition: number): WalPart {
    const key = partitionKey(topic, partition);
    // The part is missing if the record was written before topics had IDs.
    return cached(this.#parts, key, () => emptyPart(topic, partition, NO_TOPIC_ID));
  }
}

/** The number of batches appended to a log per recovery step. */
const STEP_BATCHES = 10_000;
const NO_GROUPS: ReadonlyMap<number, SegmentsEnd> = new Map();

function emptyPart(topic: string, partition: number, topicId: string): WalPart {
  const unknown = { start: null, highWatermark: 0, missing: null };
  return { topic, partition, topicId, batches: [], cuts: [], ...unknown };
}

/** The offset from which segment data may predate a truncation (`cutTo`). The first segment starts at `firstOffset`. */
function cutOffset({ cuts }: WalPart, firstOffset = 0): number {
  // Segments are removed only once the files reflect every truncation, so those in their range are done.
  const open = cuts.filter((to) => to === 0 || to > firstOffset);
  return open.reduce((lowest: number, to) => Math.min(lowest, to), Infinity);
}

function logKey({ topic, partition }: NonNullable<StoredSegments["log"]>): PartitionKey {
  return partitionKey(topic, partition);
}

function allMissing(files: string): string {
  return `all segment files (${files}) are missing`;
}

/** Returns the log, or the reason why the segments and WAL records do not form a complete one. */
function* assemble(
  { topic, partition, topicId, start, cuts, highWatermark, batches, missing }: WalPart,
  cutTo: number,
  segments: StoredSegments,
  leftovers: string[],
): Steps<ReplicaLog | string> {
  const { batches: stored, files: storedFiles, names, newIndexes, problem } = segments;
  const log = new ReplicaLog(topic, partition, topicId, segments);
  const lacks = (at: number): string => `Record ${at} of ${log.key} is missing from the log.`;
  if (missing !== null) return lacks(missing);
  if (start === null && problem !== null) return `${problem}.`;
  const kept = stored.filter(({ lastOffset }) => lastOffset < cutTo);
  const end = offset((kept.at(-1)?.lastOffset ?? -1) + 1);
  const rest = batches.filter(({ baseOffset }) => baseOffset >= end);
  // Records before the first segment were deleted, even if none of that segment's batches is kept.
  const known = kept.length === 0 ? (stored[0]?.baseOffset ?? end) : end;
  const hasGap = cutTo > 0 && Math.max(start ?? 0, rest[0]?.baseOffset ?? 0) > known;
  const isShort = Math.max(end, (rest.at(-1)?.lastOffset ?? -1) + 1) < highWatermark;
  if (hasGap || isShort) {
    if (names.length > 0) return `${problem ?? missingFile(segments)}. ${lacks(end)}`;
    return `${log.key}: ${allMissing(`${segmentPrefix(log)}.*.log`)}. ${lacks(end)}`;
  }
  log.beginAt((kept[0] ?? rest[0])?.baseOffset ?? FIRST_OFFSET);
  for (const [at, batch] of [...kept, ...rest].entries()) {
    log.append(batch);
    if (at % STEP_BATCHES === 0) yield;
  }
  const files = storedFiles.filter(({ baseOffset }) => baseOffset < end);
  const needed = new Set(files.map(({ file }) => file));
  for (const name of names) if (!needed.has(name)) leftovers.push(name);
  for (const [file, index] of newIndexes) log.flushed.newIndexes.set(file, index);
  log.flushed.recover(files, kept.length === 0 ? log.firstOffset : end);
  log.restoreTruncation(cuts.at(-1) ?? log.logEndOffset);
  // Everything that was recovered is durable, and only committed batches were flushed.
  log.makeDurable(Number.POSITIVE_INFINITY);
  log.restoreHighWatermark(offset(Math.max(highWatermark, log.flushedEndOffset)));
  return log;
}
