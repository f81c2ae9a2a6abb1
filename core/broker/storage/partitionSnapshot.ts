import { assert } from "../../base/assert.ts";
import { ByteReader, ByteWriter, joinBytes } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { SequencedBatch } from "../replicas/sequencedBatch.ts";
import { hasTransaction, readTransaction, writeTransaction } from "../segments/transactionField.ts";

/**
 * A snapshot of a partition's Raft group. It holds the batches that are not in the partition's segments. A
 * snapshot sent to another node also holds the flushed batches that the node lacks, unless they were copied
 * ahead of it (`IncomingCopy`).
 *
 * Recovery is correct after a power failure at any point. Everything below `segmentsEnd` was durable in
 * segments when the snapshot was taken, and the segment that ends there is kept as long as the snapshot
 * exists. The log up to the snapshot's index therefore consists of the segments up to `segmentsEnd`, followed
 * by `batches`. Later entries stay in the WAL until there is a newer snapshot. Anything in the segments
 * beyond `segmentsEnd` is truncated and flushed again.
 */
export interface PartitionSnapshot {
  /**
   * 0 if the snapshot is self-contained. The log then starts with `batches`, and earlier records were
   * deleted.
   */
  readonly segmentsEnd: Offset;
  /** See `ReplicaLog.series`. */
  readonly series: number;
  /**
   * The idempotent producer state, which must outlive the records because every member uses it to detect
   * retries and to fence producers. Null in version 1, where the log has all batches and the state is derived from them.
   */
  readonly producers: readonly SequencedBatch[] | null;
  /** The concatenated batches. */
  readonly batches: Uint8Array;
}

/** Not a valid offset, so it cannot be confused with the first field of version 1. */
const VERSION_2 = -2;
const VERSION_3 = -3;
const SERIES = -4;

/**
 * The format is little-endian. Version 1 consists of the last line only. Version 3 starts with -3, and ends
 * each of the producers' batches with the field of `writeTransaction`. A series other than 0 precedes any
 * version as -4 i64 | series u32.
 *
 *     -2 i64 | count u32
 *     | (producer id i64 | epoch i16 | base sequence i32 | base offset i64 | record count i32)...
 *     | segments end i64 | batches
 */
export function encodePartitionSnapshot(
  segmentsEnd: Offset,
  producers: PartitionSnapshot["producers"],
  batches: readonly Uint8Array[],
  series = 0,
): Uint8Array {
  const head = new ByteWriter("little");
  if (series > 0) {
    head.i64(SERIES);
    head.u32(series);
  }
  if (producers !== null) {
    const withTransactions = hasTransaction(producers);
    head.i64(withTransactions ? VERSION_3 : VERSION_2);
    head.u32(producers.length);
    for (const batch of producers) {
      const { producerId, producerEpoch, baseSequence, baseOffset, lastOffset } = batch;
      head.i64(producerId);
      head.i16(producerEpoch);
      head.i32(baseSequence);
      head.i64(baseOffset);
      head.i32(lastOffset + 1 - baseOffset);
      if (withTransactions) writeTransaction(head, batch);
    }
  }
  head.i64(segmentsEnd);
  return joinBytes([head.peek(), ...batches]);
}

/**
 * The returned batches are a view of `data`.
 *
 * @throws InvariantError if `data` cannot be decoded. That is a bug, because its checksum was valid.
 */
export function decodePartitionSnapshot(data: Uint8Array): PartitionSnapshot {
  const reader = new ByteReader(data, "little");
  const tag = reader.i64();
  const series = tag === SERIES ? reader.u32() : 0;
  const first = tag === SERIES ? reader.i64() : tag;
  const producers =
    first === VERSION_2 || first === VERSION_3 ? readProducers(reader, first) : null;
  const segmentsEnd = offset(producers === null ? first : reader.i64());
  assert(!reader.failed && segmentsEnd >= 0, "a partition snapshot has the end of the segments");
  return { segmentsEnd, series, producers, batches: data.subarray(reader.position) };
}

function readProducers(reader: ByteReader, version: number): readonly SequencedBatch[] {
  const producers: SequencedBatch[] = [];
  for (let left = reader.u32(); left > 0 && !reader.failed; left--) {
    const batch = {
      producerId: reader.i64(),
      producerEpoch: reader.i16(),
      baseSequence: reader.i32(),
      baseOffset: offset(reader.i64()),
      recordCount: reader.i32(),
      ...(version === VERSION_3 && readTransaction(reader)),
    };
    producers.push({ ...batch, lastOffset: offset(batch.baseOffset + batch.recordCount - 1) });
  }
  return producers;
}
