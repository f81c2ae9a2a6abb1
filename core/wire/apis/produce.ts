import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { currentLeader, nodeEndpoint } from "./leader.ts";
import type { CurrentLeader, NodeEndpoint } from "./leader.ts";
import { bytes, grouped, int16, int32, int64, list, message, nullable, since } from "../schema.ts";
import { optional, string, struct, tagged, until, uuid, withDefault } from "../schema.ts";

/** Appends one batch to each partition. Send it to their leader. */
export interface ProduceRequest {
  readonly api: "produce";
  readonly transactionalId: string | null;
  /**
   * 0: no response; 1: respond once the leader has persisted the records; -1 ("all"): once the whole ISR has.
   */
  readonly acks: number;
  readonly timeoutMs: number;
  readonly partitions: readonly ProducePartition[];
}
/** The batch for one partition. Build it with `encodeRecordBatch`. */
export interface ProducePartition {
  /** Empty when `topicId` is given instead (from version 13). */
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  /** One record batch, format v2. */
  readonly records: Uint8Array | null;
}
/** One outcome per partition; there is no top-level error. With acks=0, no response is sent. */
export interface ProduceResponse {
  readonly api: "produce";
  readonly partitions: readonly ProducePartitionResponse[];
  /** The addresses of the leaders in `currentLeader` (KIP-951). */
  readonly nodeEndpoints: readonly NodeEndpoint[];
}
/** The outcome for one partition. After a timeout, the batch may still have been stored. */
export interface ProducePartitionResponse {
  /** Empty when `topicId` is given instead (from version 13). */
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  readonly errorCode: ErrorCode;
  /** Offset of the first record, or -1 on error. */
  readonly baseOffset: number;
  /** The timestamp assigned by the broker if the topic uses LogAppendTime; otherwise -1 or absent. */
  readonly logAppendTimeMs?: number;
  readonly logStartOffset: number;
  readonly errorMessage: string | null;
  /** The records that caused the rejection of the batch (KIP-467). */
  readonly recordErrors?: readonly RecordError[];
  /** The current leader according to this broker (KIP-951), or null. */
  readonly currentLeader: CurrentLeader | null;
}
/** An invalid record, identified by its zero-based position in the batch. */
export interface RecordError {
  readonly batchIndex: number;
  readonly errorMessage: string | null;
}

const topic = { topic: until(12, string), topicId: since(13, optional(uuid)) };

/** Versions 0 to 2 carry legacy message sets instead of record batches. */
export const produce: Api<ProduceRequest, ProduceResponse> = {
  key: 0,
  minVersion: 0,
  maxVersion: 13,
  flexibleSince: 9,
  request: message({
    transactionalId: since(3, nullable(string)),
    acks: int16,
    timeoutMs: int32,
    partitions: grouped(topic, { partition: int32, records: nullable(bytes) }),
  }),
  response: message({
    partitions: grouped(topic, {
      partition: int32,
      errorCode: int16,
      baseOffset: int64,
      logAppendTimeMs: since(2, optional(withDefault(-1, int64))),
      logStartOffset: since(5, withDefault(-1, int64)),
      recordErrors: since(
        8,
        optional(list(struct({ batchIndex: int32, errorMessage: nullable(string) }))),
      ),
      errorMessage: since(8, nullable(string)),
      currentLeader: since(10, tagged(0, currentLeader)),
    }),
    _throttleTimeMs: since(1, int32),
    nodeEndpoints: since(10, tagged(0, list(nodeEndpoint))),
  }),
};
