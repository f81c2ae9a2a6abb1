import { ErrorCode } from "../../wire/index.ts";
import type { DescribedConsumerGroup, RequestOf, ResponseOf } from "../../wire/index.ts";
import { describeConsumerGroup } from "../groups/consumer/describe.ts";
import { heartbeatConsumer, notFound } from "../groups/consumer/heartbeat.ts";
import type { Origin } from "../outbox.ts";
import type { GroupApiContext } from "./apiContext.ts";
import { GROUP_OPERATIONS } from "./cluster/allowedOperations.ts";

/** The authorized operations of a group that were not requested. */
const NOT_REQUESTED = -0x8000_0000;

export function consumerGroupHeartbeat(
  { groups: coordinator, out }: GroupApiContext,
  origin: Origin,
  request: RequestOf<"consumerGroupHeartbeat">,
): void {
  heartbeatConsumer(coordinator, origin, request, (response) => out.respond(origin, response));
}

/** A client falls back to DescribeGroups for the groups that are not found. */
export function consumerGroupDescribeResponse(
  { groups: coordinator }: GroupApiContext,
  request: RequestOf<"consumerGroupDescribe">,
): ResponseOf<"consumerGroupDescribe"> {
  const authorizedOperations = request.includeAuthorizedOperations
    ? GROUP_OPERATIONS
    : NOT_REQUESTED;
  const groups = request.groups.map((groupId): DescribedConsumerGroup => {
    const shard = groupId === "" ? ErrorCode.INVALID_GROUP_ID : coordinator.shardOf(groupId);
    if (typeof shard === "number") return failed(groupId, shard, null);
    const group = shard.groups.get(groupId);
    if (group?.type === "consumer")
      return { ...describeConsumerGroup(group), authorizedOperations };
    return failed(groupId, ErrorCode.GROUP_ID_NOT_FOUND, notFound(groupId, group !== undefined));
  });
  return { api: request.api, groups };
}

function failed(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): DescribedConsumerGroup {
  const nothing = {
    groupState: "",
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: "",
    members: [],
  };
  return { errorCode, errorMessage, groupId, ...nothing, authorizedOperations: NOT_REQUESTED };
}
