import type { Api } from "../../api.ts";
import { ErrorCode } from "../../errorCode.ts";
import { int16, int32, list, message, nullable, since, string, struct } from "../../schema.ts";

/** Removes members from a classic group, so that it rebalances without waiting for their sessions to expire. */
export interface LeaveGroupRequest {
  readonly api: "leaveGroup";
  readonly groupId: string;
  /** Exactly one member before version 3. */
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly reason: string | null;
  }[];
}
/** The top-level error is the group's. From version 3 on, each member also has its own. */
export interface LeaveGroupResponse {
  readonly api: "leaveGroup";
  readonly errorCode: ErrorCode;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly errorCode: ErrorCode;
  }[];
}

/** From this version on, a request can have several members (KIP-345). */
const MEMBERS_SINCE = 3;

export const leaveGroup: Api<LeaveGroupRequest, LeaveGroupResponse> = {
  key: 13,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 4,
  request: message({
    groupId: string,
    members: list(
      struct({
        memberId: string,
        groupInstanceId: since(MEMBERS_SINCE, nullable(string)),
        reason: since(5, nullable(string)),
      }),
      MEMBERS_SINCE,
    ),
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    errorCode: int16,
    members: since(
      MEMBERS_SINCE,
      list(struct({ memberId: string, groupInstanceId: nullable(string), errorCode: int16 })),
    ),
  }),
};

/** Older versions have only a top-level error, which is the single member's error. */
export function withErrorOfMember(
  response: LeaveGroupResponse,
  version: number,
): LeaveGroupResponse {
  if (version >= MEMBERS_SINCE || response.errorCode !== ErrorCode.NONE) return response;
  return { ...response, errorCode: response.members[0]?.errorCode ?? ErrorCode.NONE };
}
