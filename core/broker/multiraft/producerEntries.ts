import { ByteReader, ByteWriter } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { readBatchHeader, rewriteBatchOffsets } from "../../wire/index.ts";
import type { BatchHeader } from "../../wire/index.ts";
import type { ProducerStates } from "../replicas/producerStates.ts";

// Every member of a partition's Raft group must forget a producer at the same entry, or the members would
// disagree on which batches are retries.

/** An expiry entry is a little-endian i64, so it is shorter than any batch. */
const EXPIRY_BYTES = 8;
/**
 * Releases up to 0.3.0 evicted producers beyond this number. Their entries must still have that effect, because
 * the offsets of later batches depend on it.
 */
const EVICTS_BEYOND = 10_000;
/** In the otherwise unused leader epoch of an entry's batch: the entry evicts no producer. */
const EVICTS_NONE = -0x4348_524b as LeaderEpoch;
/** The size of a producer with one batch in a `PartitionSnapshot`. */
const PRODUCER_BYTES = 26;

/** An entry that expires the producers whose last batch is before this offset. */
export function expiryEntry(end: Offset): Uint8Array {
  const writer = new ByteWriter("little");
  writer.i64(end);
  return writer.take();
}

/** The offset in an expiry entry; null for any other entry. */
export function readExpiryEntry(data: Uint8Array): Offset | null {
  return data.length === EXPIRY_BYTES ? offset(new ByteReader(data, "little").i64()) : null;
}

/** The entry for a batch. Marking costs a copy, so it is done only if the entry could otherwise evict. */
export function batchEntry(
  batch: Uint8Array,
  { states }: ProducerStates,
  unappliedCount: number,
): Uint8Array {
  const header = states.size + unappliedCount < EVICTS_BEYOND ? null : readBatchHeader(batch);
  if (header === null || header.producerId < 0) return batch;
  return rewriteBatchOffsets(batch, header.baseOffset, EVICTS_NONE);
}

/** Called after an entry's batch is appended. `header` is the one in the entry. */
export function evictIfUnmarked(producers: ProducerStates, header: BatchHeader): void {
  if (header.producerId < 0 || header.leaderEpoch === EVICTS_NONE) return;
  const { states, transactions } = producers;
  if (states.size - transactions.open.size > EVICTS_BEYOND) producers.forgetOldest();
}

/** The estimated size of the producers in a snapshot, once there are enough of them to make snapshots rarer. */
export function manyProducersBytes({ states }: ProducerStates): number {
  return states.size > EVICTS_BEYOND ? states.size * PRODUCER_BYTES : 0;
}
