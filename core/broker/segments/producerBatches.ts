import { ByteReader, ByteWriter } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { StoredBatch } from "../replicas/storedBatch.ts";
import type { SequencedBatch } from "../replicas/sequencedBatch.ts";
import { hasTransaction, readTransaction, writeTransaction } from "./transactionField.ts";

const BYTES = Symbol("producerBatches");

/**
 * Returns an equal entry that keeps its `producerBatches` encoded. An entry lists several batches for each
 * transactional producer, and as objects they would fill the heap although they are rarely read.
 */
export function packed(entry: StoredBatch): StoredBatch {
  if (!hasTransaction(entry.producerBatches ?? [])) return entry;
  const { producerBatches = [], ...rest } = entry;
  const writer = new ByteWriter("little");
  writeProducers(writer, producerBatches, true);
  return Object.defineProperties(rest, {
    [BYTES]: { value: writer.take() },
    producerBatches: { get: unpack, enumerable: true },
  });
}

function unpack(this: { readonly [BYTES]: Uint8Array }): readonly SequencedBatch[] {
  return readProducers(new ByteReader(this[BYTES], "little"), this[BYTES].length, true);
}

/** See `segmentIndexFile.ts` for the format. */
export function writeProducers(
  writer: ByteWriter,
  producerBatches: readonly SequencedBatch[],
  withTransactions: boolean,
): void {
  for (const batch of producerBatches) {
    writer.i64(batch.producerId);
    writer.i16(batch.producerEpoch);
    writer.i32(batch.baseSequence);
    writer.u32(batch.recordCount);
    writer.i64(batch.baseOffset);
    writer.i64(batch.lastOffset);
    if (withTransactions) writeTransaction(writer, batch);
  }
}

export function readProducers(
  reader: ByteReader,
  end: number,
  withTransactions: boolean,
): readonly SequencedBatch[] {
  const batches: SequencedBatch[] = [];
  while (reader.position < end) {
    batches.push({
      producerId: reader.i64(),
      producerEpoch: reader.i16(),
      baseSequence: reader.i32(),
      recordCount: reader.u32(),
      baseOffset: offset(reader.i64()),
      lastOffset: offset(reader.i64()),
      ...(withTransactions && readTransaction(reader)),
    });
  }
  return batches;
}
