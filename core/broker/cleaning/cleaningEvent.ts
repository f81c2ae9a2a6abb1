import type { Offset } from "../../base/ids.ts";

/** Events from retention and compaction. */
export type CleaningEvent =
  /** The leader proposes a later log start offset because of this topic option. */
  | {
      readonly kind: "recordsExpired";
      readonly topic: string;
      readonly partition: number;
      readonly toOffset: Offset;
      readonly option: "retention.ms" | "retention.bytes";
    }
  /** This replica's log start offset moved to `to`, because of retention or a DeleteRecords request. */
  | {
      readonly kind: "logStartMoved";
      readonly topic: string;
      readonly partition: number;
      readonly from: Offset;
      readonly to: Offset;
    }
  /** Segments below the log start offset were removed from this broker's disk. */
  | {
      readonly kind: "segmentsDeleted";
      readonly topic: string;
      readonly partition: number;
      readonly fromOffset: Offset;
      readonly toOffset: Offset;
      readonly segmentCount: number;
      readonly sizeBytes: number;
    }
  /** Closed segments were compacted to the latest record of each key. */
  | {
      readonly kind: "segmentsCompacted";
      readonly topic: string;
      readonly partition: number;
      readonly fromOffset: Offset;
      readonly toOffset: Offset;
      readonly recordsBefore: number;
      readonly recordsAfter: number;
      readonly bytesBefore: number;
      readonly bytesAfter: number;
      /** The offsets that have lost their records, each range from its first offset up to its end. */
      readonly removed?: readonly (readonly [from: number, to: number])[];
    };
