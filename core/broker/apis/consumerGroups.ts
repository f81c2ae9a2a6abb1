import { OPERATIONS_NOT_ASKED } from "../../wire/apis/metadata.ts";
import { undescribedGroup } from "../../wire/errorResponse.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { DescribedConsumerGroup, RequestOf, ResponseOf } from "../../wire/index.ts";
import { describeConsumerGroup } from "../groups/consumer/describe.ts";
import { heartbeatConsumer, notFound } from "../groups/consumer/heartbeat.ts";
import type { Origin } from "../outbox.ts";
import type { GroupApiContext } from "./apiContext.ts";
import { GROUP_OPERATIONS } from "./cluster/allowedOperations.ts";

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
    : OPERATIONS_NOT_ASKED;
  const groups = request.groups.map((groupId): DescribedConsumerGroup => {
    const shard = groupId === "" ? ErrorCode.INVALID_GROUP_ID : coordinator.shardOf(groupId);
    if (typeof shard === "number") return undescribedGroup(groupId, shard, null);
    const group = shard.groups.get(groupId);
    if (group?.type === "consumer")
      return { ...describeConsumerGroup(group), authorizedOperations };
    return undescribedGroup(
      groupId,
      ErrorCode.GROUP_ID_NOT_FOUND,
      notFound(groupId, group !== undefined),
    );
  });
  return { api: request.api, groups };
}
