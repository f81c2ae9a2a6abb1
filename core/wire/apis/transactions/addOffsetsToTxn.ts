import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, int64, message, optional, string } from "../../schema.ts";

/** Adds a group's offsets to a transaction. Send it to the transaction coordinator before TxnOffsetCommit. */
export interface AddOffsetsToTxnRequest {
  readonly api: "addOffsetsToTxn";
  readonly transactionalId: string;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly groupId: string;
}
/** Retry after CONCURRENT_TRANSACTIONS, which means that the previous transaction is still ending. */
export interface AddOffsetsToTxnResponse {
  readonly api: "addOffsetsToTxn";
  readonly errorCode: ErrorCode;
}

export const addOffsetsToTxn: Api<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> = {
  key: 25,
  minVersion: 0,
  maxVersion: 4,
  flexibleSince: 3,
  request: message({
    transactionalId: string,
    producerId: optional(int64),
    producerEpoch: optional(int16),
    groupId: string,
  }),
  response: message({ _throttleTimeMs: int32, errorCode: int16 }),
};
