import type { Offset } from "../../base/ids.ts";
import type { Marker } from "../../wire/recordBatch.ts";

/** A batch's producer fields and offsets. */
export interface SequencedBatch {
  /** -1 if the producer is not idempotent, as are `producerEpoch` and `baseSequence`. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 in a marker, which only its producer's epoch orders. */
  readonly baseSequence: number;
  /** May be lower than the number of records sent, because of compaction. */
  readonly recordCount: number;
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  /** Absent if the batch is not part of a transaction, or if compaction has emptied it. */
  readonly transaction?: "data" | Marker;
  /** For an entry that covers several flushed batches: those that determine the producers' state. */
  readonly producerBatches?: readonly SequencedBatch[];
}
