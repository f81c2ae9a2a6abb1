import { ByteReader, ByteWriter, joinBytes } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { leaderEpoch, offset } from "../../base/ids.ts";
import type { SequencedBatch } from "../replicas/sequencedBatch.ts";
import type { StoredBatch } from "../replicas/storedBatch.ts";
import { BATCH_HEADER_BYTES } from "../../wire/index.ts";
import { packed, readProducers, writeProducers } from "./producerBatches.ts";
import { sealBatch } from "./segmentFile.ts";
import { hasTransaction } from "./transactionField.ts";

/**
 * A segment index consists of a header and one entry per batch or run of batches (`joinedBatches.ts`).
 * Numbers are little-endian.
 *
 *     magic u32 | version u32 | checksum of the segment's header u32 | crc32c u32 of the preceding bytes
 *
 *     entry size u32 | base offset i64 | last offset i64 | leader epoch i32 | record count u32
 *     | max timestamp i64 | size of the batches u32 | kind u8 (1: one batch, 2: a run)
 *     | size of the last batch u32 | crc32c of its header u32
 *     | for each of the producers' last batches: id i64, epoch i16, sequence i32, record count u32,
 *     base offset i64, last offset i64 | crc32c u32 of the entry
 *
 * If 4 is added to the kind, each of the producers' batches ends with the field of `writeTransaction`.
 */
const VERSION = 1;
/** The bytes "CHPI". */
const MAGIC = 0x4950_4843;
const HEADER_BYTES = 16;
const CHECKSUM_BYTES = 4;
const END = ".index";
const ENTRY_BYTES_MIN = 53;
const ONE_BATCH = 1;
const SEVERAL = 2;
const WITH_TRANSACTIONS = 4;
const NO_BATCHES: readonly SequencedBatch[] = [];
const NO_PRODUCER = { producerId: -1, producerEpoch: -1, baseSequence: -1 };

/** The input for one index entry, which covers one or more consecutive batches. */
export interface IndexEntry {
  /** The in-memory entry for these batches. */
  readonly entry: StoredBatch;
  /** The bytes of the last batch. */
  readonly last: Uint8Array;
}

/** A decoded index. */
interface FoundIndex {
  /** Each entry may cover several batches. */
  readonly entries: readonly StoredBatch[];
  /** The end position of each entry in the index file. */
  readonly ends: readonly number[];
  /** The total size of the indexed batches. */
  readonly sizeBytes: number;
  /** The size and header checksum of the last indexed batch. */
  readonly lastBytes: number;
  readonly lastHeaderCrc: number;
}

/** The name of a segment's index. It does not change when the segment is renamed to ".first.log". */
export function indexFileName(segment: string): string {
  return segment.replace(/(\.first)?\.log$/, END);
}

export function isIndexFile(file: string): boolean {
  return file.endsWith(END);
}

/** The index files whose segments no longer exist. */
export function leftoverIndexes(files: Iterable<string>): readonly string[] {
  const names = [...files];
  const known = new Set(names.filter((file) => !isIndexFile(file)).map(indexFileName));
  return names.filter((file) => isIndexFile(file) && !known.has(file));
}

/** `segmentHeader` must be complete, because it ends with its checksum. */
export function encodeIndexHeader(segmentHeader: Uint8Array): Uint8Array {
  const writer = new ByteWriter("little");
  writer.u32(MAGIC);
  writer.u32(VERSION);
  writer.bytes(segmentHeader.subarray(-CHECKSUM_BYTES));
  writer.u32(crc32c(writer.peek()));
  return writer.take();
}

export function encodeIndexEntries(entries: readonly IndexEntry[]): Uint8Array {
  return joinBytes(entries.map(encodeEntry));
}

function encodeEntry({ entry, last }: IndexEntry): Uint8Array {
  const { producerBatches = entry.producerId < 0 ? NO_BATCHES : [entry] } = entry;
  const writer = new ByteWriter("little");
  writer.u32(0);
  writer.i64(entry.baseOffset);
  writer.i64(entry.lastOffset);
  writer.i32(entry.leaderEpoch);
  writer.u32(entry.recordCount);
  writer.i64(entry.maxTimestampMs);
  writer.u32(entry.sizeBytes);
  const kind = entry.producerBatches === undefined ? ONE_BATCH : SEVERAL;
  const withTransactions = hasTransaction(producerBatches);
  writer.u8(withTransactions ? kind + WITH_TRANSACTIONS : kind);
  writer.u32(last.length);
  writer.u32(crc32c(last, 0, BATCH_HEADER_BYTES));
  writeProducers(writer, producerBatches, withTransactions);
  writer.patchU32(0, writer.size + CHECKSUM_BYTES);
  writer.u32(crc32c(writer.peek()));
  return writer.take();
}

/**
 * Decodes entries up to the first corrupt one. Returns null if there is no valid entry or the index belongs
 * to another segment.
 */
export function decodeIndex(index: Uint8Array, segmentHeader: Uint8Array): FoundIndex | null {
  const header = encodeIndexHeader(segmentHeader);
  if (header.some((byte, at) => index[at] !== byte)) return null;
  const found = { sizeBytes: 0, lastBytes: 0, lastHeaderCrc: 0 };
  const entries: StoredBatch[] = [];
  const ends: number[] = [];
  const reader = new ByteReader(index, "little", HEADER_BYTES);
  while (reader.remaining >= ENTRY_BYTES_MIN) {
    const at = reader.position;
    const endsAt = at + reader.u32();
    const crcAt = endsAt - CHECKSUM_BYTES;
    if (endsAt < at + ENTRY_BYTES_MIN || endsAt > index.length) break;
    const crc = new DataView(index.buffer, index.byteOffset + crcAt).getUint32(0, true);
    if (crc !== crc32c(index, at, crcAt)) break;
    const baseOffset = offset(reader.i64());
    const lastOffset = offset(reader.i64());
    const epoch = leaderEpoch(reader.i32());
    const recordCount = reader.u32();
    const maxTimestampMs = reader.i64();
    const sizeBytes = reader.u32();
    const kind = reader.u8();
    const isOneBatch = (kind & ONE_BATCH) !== 0;
    found.sizeBytes += sizeBytes;
    found.lastBytes = reader.u32();
    found.lastHeaderCrc = reader.u32();
    const producerBatches =
      reader.position < crcAt
        ? readProducers(reader, crcAt, (kind & WITH_TRANSACTIONS) !== 0)
        : NO_BATCHES;
    const producer = (isOneBatch ? producerBatches[0] : undefined) ?? NO_PRODUCER;
    const entry = {
      baseOffset,
      lastOffset,
      leaderEpoch: epoch,
      recordCount,
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      baseSequence: producer.baseSequence,
      maxTimestampMs,
      sizeBytes,
      bytes: null,
      sequence: 0,
      ...("transaction" in producer && { transaction: producer.transaction }),
    };
    entries.push(isOneBatch ? entry : packed(Object.assign(entry, { producerBatches })));
    ends.push(endsAt);
    reader.skip(CHECKSUM_BYTES);
  }
  return entries.length === 0 ? null : { ...found, entries, ends };
}

/** Whether these segment bytes are the header of the last indexed batch. */
export function isLastOf({ lastHeaderCrc }: FoundIndex, sealedHeader: Uint8Array): boolean {
  if (sealedHeader.length < BATCH_HEADER_BYTES) return false;
  const header = sealedHeader.slice();
  sealBatch(header, 0);
  return crc32c(header) === lastHeaderCrc;
}
