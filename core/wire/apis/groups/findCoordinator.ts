import type { NodeId } from "../../../base/ids.ts";
import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { flat, int16, int32, int8, list, message, nullable, since, string } from "../../schema.ts";
import { struct, until } from "../../schema.ts";

/** The type of a key: a group id, a transactional id or a share partition key. */
export const CoordinatorType = { GROUP: 0, TRANSACTION: 1, SHARE: 2 } as const;

/** Finds the broker that coordinates each group id or transactional id. Any broker can respond. */
export interface FindCoordinatorRequest {
  readonly api: "findCoordinator";
  /** A `CoordinatorType`. */
  readonly keyType: number;
  /** Exactly one key before version 4. */
  readonly keys: readonly string[];
}
/** One address per key. Retry after COORDINATOR_NOT_AVAILABLE. */
export interface FindCoordinatorResponse {
  readonly api: "findCoordinator";
  readonly coordinators: readonly {
    /** Empty before version 4. */
    readonly key: string;
    readonly nodeId: NodeId | -1;
    readonly host: string;
    readonly port: number;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
  }[];
}

/** From this version on, a request can have several keys (KIP-699), and the field order changes. */
const KEYS_SINCE = 4;
const keys = list(string, KEYS_SINCE);

export const findCoordinator: Api<FindCoordinatorRequest, FindCoordinatorResponse> = {
  key: 10,
  minVersion: 0,
  maxVersion: 6,
  flexibleSince: 3,
  request: message({
    _onlyKey: until(KEYS_SINCE - 1, flat({ keys })),
    keyType: since(1, int8),
    _allKeys: since(KEYS_SINCE, flat({ keys })),
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    coordinators: list(
      struct({
        key: since(KEYS_SINCE, string),
        _errorFirst: until(
          KEYS_SINCE - 1,
          flat({ errorCode: int16, errorMessage: since(1, nullable(string)) }),
        ),
        nodeId: int32,
        host: string,
        port: int32,
        _errorLast: since(KEYS_SINCE, flat({ errorCode: int16, errorMessage: nullable(string) })),
      }),
      KEYS_SINCE,
    ),
  }),
};
