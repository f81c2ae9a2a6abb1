import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { OffsetDeleteRequest, OffsetDeleteResponse } from "../../wire/index.ts";
import { tombstones } from "../groups/shard.ts";
import { CONSUMER_PROTOCOL } from "../groups/subscriptions.ts";
import type { Origin } from "../outbox.ts";
import type { GroupApiContext } from "./apiContext.ts";
import { checkPartitions, withUnknownFirst } from "./partitions/offsetPartitions.ts";

/**
 * Deletes committed offsets, except those of topics that a member subscribes to (KIP-496). Responds
 * once the tombstones are replicated.
 */
export function offsetDelete(
  { groups: coordinator, out }: GroupApiContext,
  origin: Origin,
  request: OffsetDeleteRequest,
): void {
  const { api, groupId } = request;
  const reject = (errorCode: ErrorCode): void =>
    out.respond(origin, { api, errorCode, partitions: [] });
  const shard = groupId === "" ? ErrorCode.INVALID_GROUP_ID : coordinator.shardOf(groupId);
  if (typeof shard === "number") return reject(shard);
  const group = shard.groups.get(groupId);
  if (group === undefined) return reject(ErrorCode.GROUP_ID_NOT_FOUND);
  if (group.state !== "empty" && group.protocolType !== CONSUMER_PROTOCOL) {
    return reject(ErrorCode.NON_EMPTY_GROUP);
  }
  const { known, unknown, emptyTopics } = checkPartitions(coordinator.topic, request, false);
  const results = known.map(({ topic, partition }): OffsetDeleteResponse["partitions"][number] => {
    const isInUse = group.isSubscribedTo(topic);
    const errorCode = isInUse ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
    return { topic, partition, errorCode };
  });
  const complete = (errorCode: ErrorCode): void => {
    if (errorCode !== ErrorCode.NONE) return reject(errorCode);
    const partitions = withUnknownFirst(unknown, results);
    out.respond(origin, { api, errorCode, partitions, emptyTopics });
  };
  const committed = group.offsetStore.latest();
  const deleted = results
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    .flatMap(({ topic, partition }) => committed.get(partitionKey(topic, partition)) ?? []);
  // The tombstones of an earlier request may not be replicated yet.
  if (deleted.length === 0) shard.log.afterWrites(complete);
  else shard.write(group, tombstones(groupId, new Set(deleted)), complete);
}
