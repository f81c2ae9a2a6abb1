import { joinBytes, sizeOfParts } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { Steps } from "../../base/steps.ts";
import { listedFile } from "../../wal/disk.ts";
import type { DiskImage, PartedImage } from "../../wal/disk.ts";
import { BATCH_HEADER_BYTES } from "../../wire/index.ts";
import type { HeldBatch, StoredBatch } from "../replicas/storedBatch.ts";
import { indexEntriesOf } from "./joinedBatches.ts";
import { openBatches } from "./sealedBatches.ts";
import { HEADER_BYTES_MAX } from "./segmentFile.ts";
import type { PartitionSegmentHeader } from "./segmentFile.ts";
import {
  decodeIndex,
  encodeIndexEntries,
  encodeIndexHeader,
  indexFileName,
  isLastOf,
} from "./segmentIndexFile.ts";

/** The number of bytes read and verified per step. It is increased for larger batches. */
const STEP_BYTES = 1_048_576;

/** The point in the log at which a segment's batches must continue. */
export interface SegmentPlace {
  readonly firstOffset: Offset;
  /** The leader epoch of the previous batch; undefined if there is none. */
  readonly epoch: number | undefined;
  /** Batches from this offset onward are read individually instead of from the index. */
  readonly cutTo: number;
  /** True if this log's batches are never evicted from memory. */
  readonly staysInMemory: boolean;
  /** True if the batches that are read remain in memory for now, although the segment gets an index. */
  readonly isHeld: boolean;
}

/** The result of reading a segment. */
export interface SegmentContents {
  readonly batches: readonly StoredBatch[];
  /** The problem found after the last valid batch; null if there is none. */
  readonly problem: string | null;
  /** The index to write for the segment; absent if its index is up to date or it needs none. */
  readonly newIndex?: Uint8Array | undefined;
}

/** The prefix of a segment that has been read or taken from its index. */
interface Known {
  readonly batches: StoredBatch[];
  endOffset: Offset;
  epoch: number | undefined;
  /** The byte position at which the prefix ends. */
  position: number;
  /** The chunks of the prefix's index. */
  readonly index: Uint8Array[];
  /** True if the index file on disk already has exactly this content. */
  isIndexed: boolean;
}

/**
 * Recovers a segment from its index, reading only the part that the index does not cover.
 *
 * An index is only a hint: anything it lacks is read from the segment and then added to it. Indexes are
 * therefore never synced, and a missing, torn or corrupt one is harmless. An index that describes batches its
 * segment does not hold would be harmful, but no crash can cause such an index to be trusted:
 * - An entry is written only after its batches are durable, so a crash never leaves a segment shorter than
 *   its index.
 * - A segment can be truncated, or removed and recreated after an unclean election, while its index stays.
 *   The last indexed batch is then no longer at its position: a different batch at that offset would have a
 *   different leader epoch, which the entry's checksum covers. If that batch matches, so do all
 *   earlier ones, because replicas agree on everything before a batch that they share.
 * - Only compaction changes what precedes a batch. The old index is therefore durably removed before the
 *   compacted segment replaces the old one, and the new index is written once the new name is durable.
 *
 * A read that finds corruption removes the segment's index, so that the next startup scans the segment and
 * rejects the disk.
 */
export class IndexedSegment {
  /** The first bytes of the file, which include the segment header. */
  readonly head: Uint8Array;
  readonly sizeBytes: number;
  readonly #image: DiskImage;
  readonly #file: string;

  constructor(image: DiskImage, file: string) {
    this.#image = image;
    this.#file = file;
    this.head = readPart(image, file, 0, HEADER_BYTES_MAX);
    this.sizeBytes = sizeOf(image, file);
  }

  *read(header: PartitionSegmentHeader, place: SegmentPlace): Steps<SegmentContents> {
    const segmentHeader = this.head.subarray(0, header.sizeBytes);
    const known: Known = {
      batches: [],
      endOffset: place.firstOffset,
      epoch: place.epoch,
      position: header.sizeBytes,
      index: [encodeIndexHeader(segmentHeader)],
      isIndexed: false,
    };
    const index = this.#image.get(indexFileName(this.#file));
    if (index !== undefined && !place.staysInMemory) {
      this.#readIndex(index, segmentHeader, place, known);
    }
    yield;
    const problem = yield* this.#readRest(place, known);
    const needsIndex = !known.isIndexed && !place.staysInMemory;
    const newIndex = needsIndex ? joinBytes(known.index) : undefined;
    return { batches: known.batches, problem, newIndex };
  }

  /** Takes the index entries that can be trusted. */
  #readIndex(
    index: Uint8Array,
    segmentHeader: Uint8Array,
    { cutTo }: SegmentPlace,
    known: Known,
  ): void {
    const found = decodeIndex(index, segmentHeader);
    if (found === null) return;
    const endsAt = segmentHeader.length + found.sizeBytes;
    const last = readPart(this.#image, this.#file, endsAt - found.lastBytes, BATCH_HEADER_BYTES);
    if (endsAt > this.sizeBytes || !isLastOf(found, last)) return;
    let { endOffset, epoch = 0, position } = known;
    for (const entry of found.entries) {
      const isNext = entry.baseOffset === endOffset && entry.leaderEpoch >= epoch;
      if (!isNext || entry.lastOffset >= cutTo) break;
      known.batches.push(entry);
      endOffset = offset(entry.lastOffset + 1);
      epoch = entry.leaderEpoch;
      position += entry.sizeBytes;
    }
    const indexEnd = found.ends[known.batches.length - 1];
    if (indexEnd === undefined) return;
    Object.assign(known, { endOffset, epoch, position, isIndexed: indexEnd === index.length });
    known.index.push(index.subarray(sizeOfParts(known.index), indexEnd));
  }

  /**
   * Reads the unindexed remainder of the segment. Returns the problem found after the last valid batch, or
   * null.
   */
  *#readRest(place: SegmentPlace, known: Known): Steps<string | null> {
    let stepBytes = STEP_BYTES;
    while (known.position < this.sizeBytes) {
      const isRest = known.position + stepBytes >= this.sizeBytes;
      const part = readPart(this.#image, this.#file, known.position, stepBytes);
      const { batches, problem } = openBatches(part, 0, known.endOffset, known.epoch);
      this.#take(batches, known, place);
      if (problem !== null && isRest) {
        // Repeat the check on the whole file, so that the error reports the absolute position.
        const whole = listedFile(this.#image, this.#file);
        return openBatches(whole, known.position, known.endOffset, known.epoch).problem;
      }
      // The next batch is larger than one step.
      if (batches.length === 0) stepBytes *= 2;
      yield;
    }
    return null;
  }

  #take(
    batches: readonly HeldBatch[],
    known: Known,
    { cutTo, staysInMemory, isHeld }: SegmentPlace,
  ): void {
    const last = batches.at(-1);
    if (last === undefined) return;
    known.endOffset = offset(last.lastOffset + 1);
    known.epoch = last.leaderEpoch;
    for (const { sizeBytes } of batches) known.position += sizeBytes;
    if (staysInMemory || isHeld) for (const batch of batches) known.batches.push(batch);
    if (staysInMemory) return;
    known.isIndexed = false;
    const isKept = ({ lastOffset }: StoredBatch): boolean => lastOffset < cutTo;
    for (const side of [batches.filter(isKept), batches.filter((batch) => !isKept(batch))]) {
      const entries = indexEntriesOf(side);
      known.index.push(encodeIndexEntries(entries));
      if (!isHeld) for (const { entry } of entries) known.batches.push(entry);
    }
  }
}

/** Whether these segments must all be read for lack of an index, and then fit into this many bytes of memory. */
export function fitUnindexed(
  image: DiskImage,
  files: readonly string[],
  memoryBytes: number,
): boolean {
  let leftBytes = memoryBytes;
  return files.every(
    (file) => (leftBytes -= sizeOf(image, file)) >= 0 && !image.has(indexFileName(file)),
  );
}

function sizeOf(image: DiskImage, file: string): number {
  return isParted(image) ? image.sizeOf(file) : listedFile(image, file).length;
}

function isParted(image: DiskImage): image is PartedImage {
  return "read" in image;
}

function readPart(image: DiskImage, file: string, position: number, sizeBytes: number): Uint8Array {
  if (isParted(image)) return image.read(file, position, sizeBytes);
  return listedFile(image, file).subarray(position, position + sizeBytes);
}
