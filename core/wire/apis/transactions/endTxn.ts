import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  bool,
  int16,
  int32,
  int64,
  message,
  optional,
  since,
  string,
  withDefault,
} from "../../schema.ts";

/** Commits or aborts the producer's open transaction. Send it to the transaction coordinator. */
export interface EndTxnRequest {
  readonly api: "endTxn";
  readonly transactionalId: string;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  /** False aborts the transaction. */
  readonly committed: boolean;
}
/** Success means that the outcome is decided. Consumers see it once the markers have been written. */
export interface EndTxnResponse {
  readonly api: "endTxn";
  readonly errorCode: ErrorCode;
  /** From version 5 on, the id and epoch for the next transaction (KIP-890). */
  readonly producerId?: number;
  readonly producerEpoch?: number;
}

export const endTxn: Api<EndTxnRequest, EndTxnResponse> = {
  key: 26,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 3,
  request: message({
    transactionalId: string,
    producerId: optional(int64),
    producerEpoch: optional(int16),
    committed: bool,
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    producerId: since(5, optional(withDefault(-1, int64))),
    producerEpoch: since(5, optional(withDefault(-1, int16))),
  }),
};
