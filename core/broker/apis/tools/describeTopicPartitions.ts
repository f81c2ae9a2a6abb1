import { required } from "../../../base/assert.ts";
import { listedEligible } from "../../../metadata/eligible.ts";
import { partitionKey } from "../../../metadata/index.ts";
import { ErrorCode, errorResponse } from "../../../wire/index.ts";
import type { ClientResponse, MetadataTopic, RequestOf } from "../../../wire/index.ts";
import { TOPIC_OPERATIONS } from "../cluster/allowedOperations.ts";
import { describeTopic } from "../cluster/describedTopic.ts";
import type { ServingContext } from "../servingContext.ts";

/** Kafka's default for max.request.partition.size.limit. */
const PAGE_PARTITIONS_MAX = 2_000;

/** Describes topics in the order of their names, one page of partitions at a time (KIP-966). */
export function describeTopicPartitionsResponse(
  context: ServingContext,
  request: RequestOf<"describeTopicPartitions">,
): ClientResponse {
  const { api, cursor, responsePartitionLimit } = request;
  const { metadata } = context.state;
  const isAll = request.topics.length === 0;
  const names = new Set(isAll ? metadata.topics.keys() : request.topics.map(({ topic }) => topic));
  if (cursor !== null && (cursor.partition < 0 || !(isAll || names.has(cursor.topic)))) {
    return errorResponse(request, ErrorCode.INVALID_REQUEST);
  }
  const topics: MetadataTopic[] = [];
  let left = Math.max(1, Math.min(responsePartitionLimit, PAGE_PARTITIONS_MAX));
  for (const topic of [...names].filter((name) => name >= (cursor?.topic ?? "")).sort()) {
    if (left === 0) return { api, topics, nextCursor: { topic, partition: 0 } };
    const described = describeTopic(context, topic);
    if (isAll && described.errorCode !== ErrorCode.NONE) continue;
    const start = topic === cursor?.topic ? cursor.partition : 0;
    const end = start + left;
    // Unlike in Metadata, a partition without a leader has no error.
    const partitions = described.partitions.slice(start, end).map((one) => {
      const partition = required(
        metadata.partitions.get(partitionKey(topic, one.partition)),
        "a described partition exists",
      );
      // The metadata keeps a lost disk as long as no other replica can take over.
      const eligibleLeaderReplicas = listedEligible(metadata, partition).filter(
        (node) => !context.controller.hasLostDisk(node),
      );
      return { ...one, errorCode: ErrorCode.NONE, eligibleLeaderReplicas };
    });
    topics.push({ ...described, partitions, topicAuthorizedOperations: TOPIC_OPERATIONS });
    if (end < described.partitions.length)
      return { api, topics, nextCursor: { topic, partition: end } };
    left -= partitions.length;
  }
  return { api, topics, nextCursor: null };
}
