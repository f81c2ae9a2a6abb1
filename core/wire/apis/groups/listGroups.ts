import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, list, message, since, string, struct } from "../../schema.ts";

/** Lists the groups that one broker coordinates. Send it to every broker to find all groups. */
export interface ListGroupsRequest {
  readonly api: "listGroups";
  /** The group states to list; empty lists all. */
  readonly statesFilter: readonly string[];
  readonly typesFilter: readonly string[];
}
/** The broker's groups that match both filters. */
export interface ListGroupsResponse {
  readonly api: "listGroups";
  readonly errorCode: ErrorCode;
  readonly groups: readonly {
    readonly groupId: string;
    readonly protocolType: string;
    readonly groupState: string;
    readonly groupType: string;
  }[];
}

export const listGroups: Api<ListGroupsRequest, ListGroupsResponse> = {
  key: 16,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 3,
  request: message({
    statesFilter: since(4, list(string)),
    typesFilter: since(5, list(string)),
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    errorCode: int16,
    groups: list(
      struct({
        groupId: string,
        protocolType: string,
        groupState: since(4, string),
        groupType: since(5, string),
      }),
    ),
  }),
};
