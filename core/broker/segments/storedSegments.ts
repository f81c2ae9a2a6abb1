import { assert, required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { groupBy } from "../../base/maps.ts";
import type { Steps } from "../../base/steps.ts";
import type { DiskImage } from "../../wal/disk.ts";
import type { PartitionFile } from "../replicas/flushedPart.ts";
import { staysInMemory } from "../replicas/internalTopic.ts";
import type { StoredBatch } from "../replicas/storedBatch.ts";
import {
  groupOfFileName,
  isFirstFile,
  partitionFileName,
  prefixOfFileName,
  readPartitionSegmentHeader,
  seriesOfFileName,
} from "./segmentFile.ts";
import type { SegmentIdentity } from "./segmentFile.ts";
import { fitUnindexed, IndexedSegment } from "./indexedSegment.ts";

/** The disk that the segments must belong to. */
export type SegmentOwner = Pick<SegmentIdentity, "node" | "generation">;

/** The readable part of a log's segment files. */
export interface StoredSegments {
  /** Null if no header can be read. */
  readonly log: Pick<SegmentIdentity, "topic" | "topicId" | "partition"> | null;
  /** See `ReplicaLog.group`. */
  readonly group: number;
  readonly series: number;
  /** All file names in base offset order, including obsolete files. */
  readonly names: readonly string[];
  /** The files with readable batches. The last one may hold more than these batches. */
  readonly files: readonly PartitionFile[];
  readonly batches: readonly StoredBatch[];
  /** See `FlushedPart.newIndexes`. */
  readonly newIndexes: ReadonlyMap<PartitionFile, Uint8Array>;
  /** The problem found after the last readable batch; null if there is none. */
  readonly problem: string | null;
}

interface SegmentsFound extends StoredSegments {
  log: StoredSegments["log"];
  readonly files: PartitionFile[];
  readonly batches: StoredBatch[];
  readonly newIndexes: Map<PartitionFile, Uint8Array>;
}

/** The segments that a Raft group's snapshot relies on (`PartitionSnapshot`). */
export interface SegmentsEnd {
  readonly segmentsEnd: Offset;
  readonly series: number;
}

/** The context needed to read segment files. */
export interface ReadOptions {
  readonly owner: SegmentOwner;
  /** See `BrokerConfig.partitionMemoryBytes`. Default 0. */
  readonly memoryBytes?: number;
  /** The offset to which each log was truncated (`WalPart.cutTo`), by file prefix. */
  readonly cuts: ReadonlyMap<string, number>;
  /**
   * For each Raft group with a snapshot, the offset up to which the snapshot relies on the partition's
   * segments.
   */
  readonly segmentEnds: ReadonlyMap<number, SegmentsEnd>;
}

export function noSegments(names: readonly string[] = [], group = 0): SegmentsFound {
  return {
    log: null,
    group,
    series: seriesOfFileName(names[0] ?? ""),
    names,
    files: [],
    batches: [],
    newIndexes: new Map(),
    problem: null,
  };
}

/** Reads all segment files on a disk, grouped by their common prefix. */
export function* readStoredSegments(
  image: DiskImage,
  options: ReadOptions,
): Steps<Map<string, StoredSegments>> {
  // Base offsets are zero-padded, so sorting by name sorts by offset.
  const names = groupBy([...image.keys()].sort(), prefixOfFileName);
  const stored = new Map<string, StoredSegments>();
  for (const [prefix, files] of names) {
    if (prefix === null) continue;
    const group = groupOfFileName(required(files[0], "a log must have a file"));
    const cutTo =
      group === 0 ? options.cuts.get(prefix) : options.segmentEnds.get(group)?.segmentsEnd;
    const isHeld = fitUnindexed(image, files, options.memoryBytes ?? 0);
    stored.set(
      prefix,
      yield* readSegments(image, files, options.owner, { from: offset(0), cutTo, isHeld }),
    );
  }
  return stored;
}

/** Reads the sorted files of one log. They must start at offset `from`, unless one is marked as the first. */
export function* readSegments(
  image: DiskImage,
  names: readonly string[],
  owner: SegmentOwner,
  {
    from,
    cutTo = Infinity,
    isHeld = false,
  }: { readonly from: Offset; readonly cutTo?: number | undefined; readonly isHeld?: boolean },
): Steps<StoredSegments> {
  const found = noSegments(names, groupOfFileName(names[0] ?? ""));
  const { group } = found;
  // Files before the one marked as first were about to be removed.
  for (const file of names.slice(Math.max(0, names.findLastIndex(isFirstFile)))) {
    const source = new IndexedSegment(image, file);
    const problem = yield* readFile(file, source, owner, { from, cutTo, isHeld }, found);
    if (problem !== null) return { ...found, problem: `${file}: ${problem}` };
    // The remaining files are not part of the log, and an interrupted copy may have left many.
    if (group > 0 && offsetAfter(found.batches.at(-1)) >= cutTo) break;
  }
  return found;
}

/** Adds a file's batches to `found`. Returns the problem found after the last valid batch, or null. */
function* readFile(
  file: string,
  source: IndexedSegment,
  owner: SegmentOwner,
  {
    from,
    cutTo,
    isHeld,
  }: { readonly from: Offset; readonly cutTo: number; readonly isHeld: boolean },
  found: SegmentsFound,
): Steps<string | null> {
  const header = readPartitionSegmentHeader(source.head);
  if (typeof header === "string") return header;
  const { baseOffset, sizeBytes: headerBytes } = header;
  const log = (found.log ??= header);
  const before = found.batches.at(-1);
  // An earlier compacted segment already covers these offsets.
  if (baseOffset < offsetAfter(before) && !isFirstFile(file)) return null;
  const start = isFirstFile(file) ? baseOffset : from;
  const expected = before === undefined ? start : offsetAfter(before);
  const mistake = misplaced(header, log, owner);
  if (mistake !== null) return mistake;
  const { group, series } = found;
  const name = partitionFileName({ ...header, group, series }, baseOffset, isFirstFile(file));
  if (name !== file) return `it has the header of ${name}`;
  if (baseOffset !== expected) {
    return `it starts at offset ${baseOffset}, not ${expected}, so ${missingFile(found)}`;
  }
  const { batches, problem, newIndex } = yield* source.read(header, {
    firstOffset: expected,
    epoch: before?.leaderEpoch,
    cutTo,
    staysInMemory: staysInMemory(log.topic),
    isHeld,
  });
  if (batches.length > 0) {
    const { sizeBytes } = source;
    const read = {
      file,
      baseOffset,
      endOffset: offsetAfter(batches.at(-1)),
      headerBytes,
      sizeBytes,
    };
    found.files.push(read);
    for (const batch of batches) found.batches.push(batch);
    if (newIndex !== undefined) found.newIndexes.set(read, newIndex);
  }
  return problem;
}

/** Names the file that should continue the readable segments. */
export function missingFile({ log, group, series, names, files, batches }: StoredSegments): string {
  const end = offsetAfter(batches.at(-1));
  assert(log !== null, "an unreadable first header must be reported instead of a missing file");
  const next = partitionFileName({ ...log, group, series }, end);
  const last = files.at(-1)?.file;
  if (names.includes(next)) return `${next} is truncated`;
  if (last !== undefined) return `${last} is truncated or ${next} is missing`;
  const first = names.findLast(isFirstFile);
  if (first !== undefined) return `${first} is truncated`;
  return `the log's first segment (${next} or a *.first.log) is missing`;
}

/** Why a file does not belong to the log; null if it does. */
function misplaced(
  header: SegmentIdentity,
  log: NonNullable<StoredSegments["log"]>,
  owner: SegmentOwner,
): string | null {
  const { node, generation, topicId, partition } = header;
  if (node !== owner.node || generation !== owner.generation) return "it belongs to another disk";
  if (topicId !== log.topicId || partition !== log.partition)
    return "it belongs to another partition";
  return null;
}

function offsetAfter(last: StoredBatch | undefined): Offset {
  return offset((last?.lastOffset ?? -1) + 1);
}
