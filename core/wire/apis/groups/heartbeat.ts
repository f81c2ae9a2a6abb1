import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, message, nullable, since, string } from "../../schema.ts";

/** Renews the session of a member of a classic group. Send it well within the session timeout. */
export interface HeartbeatRequest {
  readonly api: "heartbeat";
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}
/** REBALANCE_IN_PROGRESS means that the member must join again. */
export interface HeartbeatResponse {
  readonly api: "heartbeat";
  readonly errorCode: ErrorCode;
}

export const heartbeat: Api<HeartbeatRequest, HeartbeatResponse> = {
  key: 12,
  minVersion: 0,
  maxVersion: 4,
  flexibleSince: 4,
  request: message({
    groupId: string,
    generationId: int32,
    memberId: string,
    groupInstanceId: since(3, nullable(string)),
  }),
  response: message({ _throttleTimeMs: since(1, int32), errorCode: int16 }),
};
