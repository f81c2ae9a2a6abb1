import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, int64, list, message, optional, string, struct } from "../../schema.ts";
import { PARTITIONS } from "./addPartitionsToTxn.ts";
import type { TransactionPartition } from "./addPartitionsToTxn.ts";

/** Requests the state of transactional ids (KIP-664). Send it to their coordinator. */
export interface DescribeTransactionsRequest {
  readonly api: "describeTransactions";
  readonly transactionalIds: readonly string[];
}
/** One entry per requested id. Check its `errorCode` before you read the optional fields. */
export interface DescribeTransactionsResponse {
  readonly api: "describeTransactions";
  readonly transactionStates: readonly {
    readonly errorCode: ErrorCode;
    readonly transactionalId: string;
    readonly transactionState?: string;
    readonly transactionTimeoutMs?: number;
    /** -1 if no transaction has started. */
    readonly transactionStartTimeMs?: number;
    readonly producerId?: number;
    readonly producerEpoch?: number;
    /** Once the transaction has ended, the partitions that still lack their marker. */
    readonly partitions?: readonly TransactionPartition[];
  }[];
}

export const describeTransactions: Api<DescribeTransactionsRequest, DescribeTransactionsResponse> =
  {
    key: 65,
    minVersion: 0,
    maxVersion: 0,
    flexibleSince: 0,
    request: message({ transactionalIds: list(string) }),
    response: message({
      _throttleTimeMs: int32,
      transactionStates: list(
        struct({
          errorCode: int16,
          transactionalId: string,
          transactionState: optional(string),
          transactionTimeoutMs: optional(int32),
          transactionStartTimeMs: optional(int64),
          producerId: optional(int64),
          producerEpoch: optional(int16),
          partitions: optional(PARTITIONS),
        }),
      ),
    }),
  };
