import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, list, message, nullable, optional, since } from "../../schema.ts";
import { string, struct } from "../../schema.ts";

/** Deletes groups without members, and their committed offsets. Send it to their coordinator. */
export interface DeleteGroupsRequest {
  readonly api: "deleteGroups";
  readonly groups: readonly string[];
}
/** One outcome per group. A group that still has members gets NON_EMPTY_GROUP. */
export interface DeleteGroupsResponse {
  readonly api: "deleteGroups";
  readonly groups: readonly {
    readonly groupId: string;
    readonly errorCode: ErrorCode;
    readonly errorMessage?: string | null;
  }[];
}

export const deleteGroups: Api<DeleteGroupsRequest, DeleteGroupsResponse> = {
  key: 42,
  minVersion: 0,
  maxVersion: 3,
  flexibleSince: 2,
  request: message({ groups: list(string) }),
  response: message({
    _throttleTimeMs: int32,
    groups: list(
      struct({
        groupId: string,
        errorCode: int16,
        errorMessage: since(3, optional(nullable(string))),
      }),
    ),
  }),
};
