import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, bytes, int16, int32, list, message, nullable, since, string } from "../../schema.ts";
import { struct, withDefault } from "../../schema.ts";

/** Joins a classic group; a new member sends an empty `memberId`. The response waits for the other members. */
export interface JoinGroupRequest {
  readonly api: "joinGroup";
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  /** Version 0 has no such field and uses the session timeout. */
  readonly rebalanceTimeoutMs: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string;
  readonly protocols: readonly { readonly name: string; readonly metadata: Uint8Array }[];
  readonly reason: string | null;
}
/** The new generation, after which every member sends a SyncGroup. Only the `leader` receives `members`. */
export interface JoinGroupResponse {
  readonly api: "joinGroup";
  readonly errorCode: ErrorCode;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly metadata: Uint8Array;
  }[];
}

export const joinGroup: Api<JoinGroupRequest, JoinGroupResponse> = {
  key: 11,
  minVersion: 0,
  maxVersion: 9,
  flexibleSince: 6,
  request: message({
    groupId: string,
    sessionTimeoutMs: int32,
    rebalanceTimeoutMs: since(1, withDefault(-1, int32)),
    memberId: string,
    groupInstanceId: since(5, nullable(string)),
    protocolType: string,
    protocols: list(struct({ name: string, metadata: bytes })),
    reason: since(8, nullable(string)),
  }),
  response: message({
    _throttleTimeMs: since(2, int32),
    errorCode: int16,
    generationId: int32,
    protocolType: since(7, nullable(string)),
    protocolName: nullable(string, 7),
    leader: string,
    skipAssignment: since(9, bool),
    memberId: string,
    members: list(
      struct({ memberId: string, groupInstanceId: since(5, nullable(string)), metadata: bytes }),
    ),
  }),
};

/** Version 0 uses the session timeout as the rebalance timeout. */
export function withRebalanceTimeout(request: JoinGroupRequest, version: number): JoinGroupRequest {
  return version > 0 ? request : { ...request, rebalanceTimeoutMs: request.sessionTimeoutMs };
}
