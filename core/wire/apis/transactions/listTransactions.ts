import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  int16,
  int32,
  int64,
  list,
  message,
  nullable,
  since,
  string,
  struct,
} from "../../schema.ts";
import { optional, withDefault } from "../../schema.ts";

/** Lists the transactional ids that one broker coordinates (KIP-664). An empty filter matches all. */
export interface ListTransactionsRequest {
  readonly api: "listTransactions";
  readonly stateFilters: readonly string[];
  readonly producerIdFilters?: readonly number[];
  /** Lists only transactions that started more than this many milliseconds ago; -1 or absent lists all. */
  readonly durationFilter?: number;
  readonly transactionalIdPattern?: string | null;
}
/** The matching ids, and the names in `stateFilters` that are not transaction states. */
export interface ListTransactionsResponse {
  readonly api: "listTransactions";
  readonly errorCode: ErrorCode;
  readonly unknownStateFilters: readonly string[];
  readonly transactionStates?: readonly {
    readonly transactionalId: string;
    readonly producerId: number;
    readonly transactionState: string;
  }[];
}

export const listTransactions: Api<ListTransactionsRequest, ListTransactionsResponse> = {
  key: 66,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 0,
  request: message({
    stateFilters: list(string),
    producerIdFilters: optional(list(int64)),
    durationFilter: since(1, optional(withDefault(-1, int64))),
    transactionalIdPattern: since(2, optional(nullable(string))),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    unknownStateFilters: list(string),
    transactionStates: optional(
      list(struct({ transactionalId: string, producerId: int64, transactionState: string })),
    ),
  }),
};
