import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  bytes,
  int16,
  int32,
  list,
  message,
  nullable,
  since,
  string,
  struct,
} from "../../schema.ts";

/** Follows a JoinGroup. The response waits until the group leader has sent the assignments. */
export interface SyncGroupRequest {
  readonly api: "syncGroup";
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  /** Empty unless the sender is the group leader. */
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[];
}
/** The member's own assignment, in the encoding that the group leader used. */
export interface SyncGroupResponse {
  readonly api: "syncGroup";
  readonly errorCode: ErrorCode;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Uint8Array;
}

export const syncGroup: Api<SyncGroupRequest, SyncGroupResponse> = {
  key: 14,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 4,
  request: message({
    groupId: string,
    generationId: int32,
    memberId: string,
    groupInstanceId: since(3, nullable(string)),
    protocolType: since(5, nullable(string)),
    protocolName: since(5, nullable(string)),
    assignments: list(struct({ memberId: string, assignment: bytes })),
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    errorCode: int16,
    protocolType: since(5, nullable(string)),
    protocolName: since(5, nullable(string)),
    assignment: bytes,
  }),
};
