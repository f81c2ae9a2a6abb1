import type { Api } from "../../api.ts";
import { bool, int16, int32, int64, int8, list, message, since, struct } from "../../schema.ts";
import { PARTITION_RESULTS, PARTITIONS } from "./addPartitionsToTxn.ts";
import type { TransactionPartition, TransactionPartitionResult } from "./addPartitionsToTxn.ts";

/** Sent by a transaction coordinator, or by a tool that aborts a hanging transaction (KIP-664). */
export interface WriteTxnMarkersRequest {
  readonly api: "writeTxnMarkers";
  readonly markers: readonly TxnMarker[];
}
/** The outcome of a transaction, which each listed partition appends as a control batch. */
export interface TxnMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** False aborts the transaction. */
  readonly committed: boolean;
  readonly partitions: readonly TransactionPartition[];
  readonly coordinatorEpoch: number;
  /** 2 if the transaction has its own epoch (KIP-890), so that the marker's epoch is one higher. */
  readonly transactionVersion: number;
}
/** One outcome per producer and partition; there is no top-level error. */
export interface WriteTxnMarkersResponse {
  readonly api: "writeTxnMarkers";
  readonly markers: readonly {
    readonly producerId: number;
    readonly partitions: readonly TransactionPartitionResult[];
  }[];
}

export const writeTxnMarkers: Api<WriteTxnMarkersRequest, WriteTxnMarkersResponse> = {
  key: 27,
  minVersion: 1,
  maxVersion: 2,
  flexibleSince: 1,
  request: message({
    markers: list(
      struct({
        producerId: int64,
        producerEpoch: int16,
        committed: bool,
        partitions: PARTITIONS,
        coordinatorEpoch: int32,
        transactionVersion: since(2, int8),
      }),
    ),
  }),
  response: message({
    markers: list(struct({ producerId: int64, partitions: PARTITION_RESULTS })),
  }),
};
