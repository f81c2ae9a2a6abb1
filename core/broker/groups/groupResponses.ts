import { ErrorCode } from "../../wire/errorCode.ts";
import type { JoinGroupResponse, SyncGroupResponse } from "../../wire/index.ts";
import type { GroupMembers, Member } from "./groupMembers.ts";
import type { GroupView } from "./groupView.ts";

/** Only the leader gets the subscriptions, because it computes the assignment. */
export function joinGroupResponse(
  { generation: generationId, protocolType, protocolName }: GroupView,
  members: GroupMembers,
  memberId: string,
  leader: string | null = members.leader,
): JoinGroupResponse {
  return {
    api: "joinGroup",
    errorCode: ErrorCode.NONE,
    generationId,
    protocolType,
    protocolName,
    leader: leader ?? "",
    skipAssignment: false,
    memberId,
    members: memberId === leader ? members.metadataFor(protocolName ?? "") : [],
  };
}

export function syncGroupResponse(
  { protocolType, protocolName }: GroupView,
  { assignment }: Member,
): SyncGroupResponse {
  return { api: "syncGroup", errorCode: ErrorCode.NONE, protocolType, protocolName, assignment };
}
