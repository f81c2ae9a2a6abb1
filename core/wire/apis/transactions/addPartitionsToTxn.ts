import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, grouped, int16, int32, int64, list, message, optional } from "../../schema.ts";
import { since, string, struct, until } from "../../schema.ts";

/** Clients use versions 0 to 3. Later versions are for brokers, and have only `transactions` (KIP-890). */
export interface AddPartitionsToTxnRequest {
  readonly api: "addPartitionsToTxn";
  readonly transactionalId: string;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly partitions: readonly TransactionPartition[];
  readonly transactions?: readonly AddedPartitions[];
}
/** A partition that a transaction writes to, and that gets a marker when the transaction ends. */
export interface TransactionPartition {
  readonly topic: string;
  readonly partition: number;
}
/** One transaction's partitions in the batched form of the request, which brokers send from version 4 on. */
export interface AddedPartitions {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Only checks that the partitions are in the transaction. */
  readonly verifyOnly: boolean;
  readonly partitions: readonly TransactionPartition[];
}
/** One outcome per partition. Only one of the two lists is used, depending on the version. */
export interface AddPartitionsToTxnResponse {
  readonly api: "addPartitionsToTxn";
  /** Up to version 3. */
  readonly partitions: readonly TransactionPartitionResult[];
  /** From version 4 on. */
  readonly transactions?: readonly {
    readonly transactionalId: string;
    readonly partitions: readonly TransactionPartitionResult[];
  }[];
}
/** The outcome of adding one partition to a transaction, or of writing its marker. */
export interface TransactionPartitionResult extends TransactionPartition {
  readonly errorCode: ErrorCode;
}

export const PARTITIONS = grouped({ topic: string }, { partition: int32 }, true);
export const PARTITION_RESULTS = grouped({ topic: string }, { partition: int32, errorCode: int16 });

const transaction = struct({
  transactionalId: string,
  producerId: int64,
  producerEpoch: int16,
  verifyOnly: bool,
  partitions: PARTITIONS,
});
const result = struct({ transactionalId: string, partitions: PARTITION_RESULTS });

export const addPartitionsToTxn: Api<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> = {
  key: 24,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 3,
  request: message({
    transactions: since(4, optional(list(transaction))),
    transactionalId: until(3, string),
    producerId: until(3, optional(int64)),
    producerEpoch: until(3, optional(int16)),
    partitions: until(3, PARTITIONS),
  }),
  response: message({
    _throttleTimeMs: int32,
    _errorCode: since(4, int16),
    transactions: since(4, optional(list(result))),
    partitions: until(3, PARTITION_RESULTS),
  }),
};
