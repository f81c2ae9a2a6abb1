import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, bytes, int16, int32, list, message, nullable, since, string } from "../../schema.ts";
import { optional, struct, withDefault } from "../../schema.ts";
import { OPERATIONS_NOT_ASKED } from "../metadata.ts";

/** Describes groups of the classic protocol. Send it to their coordinator. */
export interface DescribeGroupsRequest {
  readonly api: "describeGroups";
  readonly groups: readonly string[];
  /** Default: false. */
  readonly includeAuthorizedOperations?: boolean;
}
/** One entry per requested group, each with its own error code. */
export interface DescribeGroupsResponse {
  readonly api: "describeGroups";
  readonly groups: readonly DescribedGroup[];
}
/** A group's state and members. Subscriptions and assignments are in the clients' own encoding. */
export interface DescribedGroup {
  readonly errorCode: ErrorCode;
  readonly errorMessage?: string | null;
  readonly groupId: string;
  /** A state such as "Stable" or "Empty"; "Dead" if the group does not exist. */
  readonly groupState: string;
  readonly protocolType: string;
  /** The name of the assignment strategy, while the group is stable. */
  readonly protocolData: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly clientId: string;
    readonly clientHost: string;
    readonly memberMetadata: Uint8Array;
    readonly memberAssignment: Uint8Array;
  }[];
  /** The authorized operations, as a bit set (KIP-430). Default: `OPERATIONS_NOT_ASKED`. */
  readonly authorizedOperations?: number;
}

export const describeGroups: Api<DescribeGroupsRequest, DescribeGroupsResponse> = {
  key: 15,
  minVersion: 0,
  maxVersion: 6,
  flexibleSince: 5,
  request: message({
    groups: list(string),
    includeAuthorizedOperations: since(3, optional(bool)),
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    groups: list(
      struct({
        errorCode: int16,
        errorMessage: since(6, optional(nullable(string))),
        groupId: string,
        groupState: string,
        protocolType: string,
        protocolData: string,
        members: list(
          struct({
            memberId: string,
            groupInstanceId: since(4, nullable(string)),
            clientId: string,
            clientHost: string,
            memberMetadata: bytes,
            memberAssignment: bytes,
          }),
        ),
        authorizedOperations: since(3, optional(withDefault(OPERATIONS_NOT_ASKED, int32))),
      }),
    ),
  }),
};
