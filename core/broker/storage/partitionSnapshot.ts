import { assert } from "../../base/assert.ts";
import { ByteReader, ByteWriter, joinBytes } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { SequencedBatch } from "../replicas/producerStates.ts";

/**
 * The snapshot of a partition's Raft group: the batches that are not in segments of the partition.
 * A snapshot for another node contains all batches that it lacks, because that node has other segments.
 *
 * Why recovery is correct after a power failure at any point: everything below `segmentsEnd` was
 * durable in segments when the snapshot was taken, and the segment that ends there stays while
 * the snapshot exists. So the log up to the snapshot's index consists of the segments up to
 * `segmentsEnd`, followed by `batches`. Later entries are in the WAL until there is a newer
 * snapshot. Whatever the segments hold beyond `segmentsEnd` is truncated and flushed again.
 */
export interface PartitionSnapshot {
  /** 0 if it relies on no segment: the log then begins with `batches`, and what came before was deleted. */
  readonly segmentsEnd: Offset;
  /**
   * The state of idempotent producers, which must outlive their records: every member decides by it what is a retry.
   * Null in version 1, whose logs have all batches, from which it is derived.
   */
  readonly producers: readonly SequencedBatch[] | null;
  /** The batches, one after the other. */
  readonly batches: Uint8Array;
}

/** No offset, which stands in its place in version 1. */
const VERSION_2 = -2;

/**
 * The format, little endian. Version 1 has only the last line.
 *
 *     -2 i64 | count u32 | (producer id i64 | epoch i16 | base sequence i32 | base offset i64 | record count i32)...
 *     | segments end i64 | batches
 */
export function encodePartitionSnapshot(
  segmentsEnd: Offset,
  producers: PartitionSnapshot["producers"],
  batches: readonly Uint8Array[],
): Uint8Array {
  const head = new ByteWriter("little");
  if (producers !== null) {
    head.i64(VERSION_2);
    head.u32(producers.length);
    for (const { producerId, producerEpoch, baseSequence, baseOffset, lastOffset } of producers) {
      head.i64(producerId);
      head.i16(producerEpoch);
      head.i32(baseSequence);
      head.i64(baseOffset);
      head.i32(lastOffset + 1 - baseOffset);
    }
  }
  head.i64(segmentsEnd);
  return joinBytes([head.peek(), ...batches]);
}

/**
 * The batches are a view of `data`.
 *
 * @throws InvariantError if `data` cannot be decoded: its checksum was correct.
 */
export function decodePartitionSnapshot(data: Uint8Array): PartitionSnapshot {
  const reader = new ByteReader(data, "little");
  const first = reader.i64();
  const producers = first === VERSION_2 ? readProducers(reader) : null;
  const segmentsEnd = offset(producers === null ? first : reader.i64());
  assert(!reader.failed && segmentsEnd >= 0, "a partition snapshot has the end of the segments");
  return { segmentsEnd, producers, batches: data.subarray(reader.position) };
}

function readProducers(reader: ByteReader): readonly SequencedBatch[] {
  const producers: SequencedBatch[] = [];
  for (let left = reader.u32(); left > 0 && !reader.failed; left--) {
    const batch = {
      producerId: reader.i64(),
      producerEpoch: reader.i16(),
      baseSequence: reader.i32(),
      baseOffset: offset(reader.i64()),
      recordCount: reader.i32(),
    };
    producers.push({ ...batch, lastOffset: offset(batch.baseOffset + batch.recordCount - 1) });
  }
  return producers;
}
