import { joinBytes } from "../../base/bytes.ts";
import type { DiskImage } from "../../wal/disk.ts";
import { withoutBytes } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/replicaLog.ts";
import { recoverCheckpoints } from "./compactionCheckpoint.ts";
import { IndexedSegment } from "./indexedSegment.ts";
import type { ToEntries } from "./indexedSegment.ts";
import { IndexWriter } from "./indexWriter.ts";
import { entryOf, runsOf } from "./joinedBatches.ts";
import {
  encodeIndexEntries,
  encodeIndexHeader,
  indexFileName,
  leftoverIndexes,
} from "./segmentIndexFile.ts";
import type { SegmentSource } from "./segmentSource.ts";

/**
 * Segment indexes let a restarted broker recover its partitions without reading every segment.
 *
 * An index is only a hint: anything it lacks is read from the segment and then added to it. Indexes are
 * therefore never synced, and a missing, torn or corrupt one is harmless. An index that describes batches its
 * segment does not hold would be harmful, but no crash can cause such an index to be trusted:
 * - An entry is written only after its batches are durable, so a crash never leaves a segment shorter than
 *   its index.
 * - A segment can be truncated, or removed and recreated after an unclean election, while its index stays.
 *   The last indexed batch is then no longer at its position: a different batch at that offset would have a
 *   different leader epoch, which the entry's checksum covers. If the same batch is there, so are all
 *   earlier ones, because replicas agree on everything before a batch that they share.
 * - Only compaction changes what precedes a batch. The old index is therefore durably removed before the
 *   compacted segment replaces the old one, and the new index is written once the new name is durable.
 *
 * A read that finds corruption removes the segment's index, so that the next startup scans the segment and
 * rejects the disk.
 */
export interface SegmentIndexes {
  /** Opens a segment for recovery. */
  open(image: DiskImage, segment: string): SegmentSource;
  /** The file name of a segment's index. */
  fileOf(segment: string): string;
  /** The index files that have no segment. */
  leftovers(files: Iterable<string>): readonly string[];
  createWriter(nextOperationId: () => number): IndexWriter;
  /** Encodes the index for a segment with this header and these batches. */
  encode(segmentHeader: Uint8Array, batches: readonly HeldBatch[]): Uint8Array;
  /** Reads the other startup hint, which records how far logs are compacted. */
  readonly recoverCheckpoints: typeof recoverCheckpoints;
}

const indexesOf = (toEntries: ToEntries): SegmentIndexes => ({
  open: (image, segment) => new IndexedSegment(image, segment, toEntries),
  fileOf: indexFileName,
  leftovers: leftoverIndexes,
  createWriter: (nextOperationId) => new IndexWriter(nextOperationId, toEntries),
  encode: (segmentHeader, batches) =>
    joinBytes([encodeIndexHeader(segmentHeader), encodeIndexEntries(toEntries(batches))]),
  recoverCheckpoints,
});

/** For brokers that keep one entry per batch. */
export const segmentIndexes: SegmentIndexes = /* @__PURE__ */ indexesOf((batches) =>
  batches.map((batch) => ({ entry: withoutBytes(batch), last: batch.bytes })),
);

/** For brokers with `BrokerConfig.joinBatches`. */
export const joinedSegmentIndexes: SegmentIndexes = /* @__PURE__ */ indexesOf((batches) =>
  runsOf(batches).map((run) => ({ entry: entryOf(run), last: (run.at(-1) ?? run[0]).bytes })),
);
