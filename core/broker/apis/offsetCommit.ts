import { LONG_MAX } from "../../wire/int64.ts";
import { ErrorCode, NO_TOPIC_ID } from "../../wire/index.ts";
import type { OffsetCommitRequest, TxnOffsetCommitRequest } from "../../wire/index.ts";
import { checkConsumerCommit } from "../groups/consumer/offsetFencing.ts";
import type { Sender } from "../groups/group.ts";
import type { GroupCoordinator } from "../groups/groupCoordinator.ts";
import type { CommittedOffset } from "../groups/groupView.ts";
import { isStorable } from "../groups/offsetsRecord.ts";
import type { TransactionalProducer } from "../groups/offsetsTopic.ts";
import type { AnyGroup } from "../groups/shard.ts";
import { clientOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import type { GroupApiContext } from "./apiContext.ts";
import {
  checkPartitions,
  TOPIC_ID_VERSION,
  withUnknownFirst,
} from "./partitions/offsetPartitions.ts";

type Partition = TxnOffsetCommitRequest["partitions"][number];

/** The fields that OffsetCommit and TxnOffsetCommit share. */
interface Commit extends Sender {
  readonly groupId: string;
  readonly partitions: readonly Partition[];
  readonly retentionTimeMs?: number;
  /** Whether the request's version has the errors of KIP-848. */
  readonly hasMemberEpochs: boolean;
  readonly producer?: TransactionalProducer;
}

/** The maximum length of a committed offset's metadata (offset.metadata.max.bytes). */
const METADATA_CHARS_MAX = 4_096;
const MEMBER_EPOCH_VERSION = 9;
const DEFAULT_RETENTION = -1;

/** Commits the offsets of existing partitions, and responds once they are replicated. */
export function offsetCommit(
  context: GroupApiContext,
  origin: Origin,
  request: OffsetCommitRequest,
): void {
  const { apiVersion } = clientOf(origin);
  const hasTopicIds = apiVersion >= TOPIC_ID_VERSION;
  const { partitions, respond } = prepareCommit(context, origin, request, hasTopicIds);
  if (partitions.length === 0) return respond(ErrorCode.NONE);
  const hasMemberEpochs = apiVersion >= MEMBER_EPOCH_VERSION;
  commitOffsets(context.groups, { ...request, partitions, hasMemberEpochs }, respond);
}

/** Returns the partitions that exist, with their topic ids, and a function that responds with the result of committing them. */
export function prepareCommit(
  { groups: coordinator, out }: GroupApiContext,
  origin: Origin,
  request: OffsetCommitRequest | TxnOffsetCommitRequest,
  hasTopicIds: boolean,
): { readonly partitions: readonly Partition[]; readonly respond: (errorCode: ErrorCode) => void } {
  const { api } = request;
  const { known, unknown, emptyTopics } = checkPartitions<Partition>(
    coordinator.topic,
    request,
    hasTopicIds,
  );
  const respond = (errorCode: ErrorCode): void => {
    const results = known.map((one) => {
      const { topic, topicId = NO_TOPIC_ID, partition } = one;
      const own = isMetadataShort(one) ? ErrorCode.NONE : ErrorCode.OFFSET_METADATA_TOO_LARGE;
      return { topic, topicId, partition, errorCode: errorCode || own };
    });
    out.respond(origin, { api, partitions: withUnknownFirst(unknown, results), emptyTopics });
  };
  // A topic may be deleted or recreated while a transaction is verified, and must not pass the offset on.
  const partitions = known.map((one) => {
    return {
      ...one,
      topicId: coordinator.topic.topicIdOf(one.topic, one.partition) ?? NO_TOPIC_ID,
    };
  });
  return { partitions, respond };
}

/** Checks that the sender may commit for the group, and writes the offsets. */
export function commitOffsets(
  coordinator: GroupCoordinator,
  commit: Commit,
  respond: (errorCode: ErrorCode) => void,
): void {
  const { groupId, producer } = commit;
  const shard = isStorable(groupId) ? coordinator.shardOf(groupId) : ErrorCode.INVALID_GROUP_ID;
  if (typeof shard === "number") return respond(shard);
  const complete = (errorCode: ErrorCode, offsets: readonly CommittedOffset[] = []): void => {
    respond(errorCode);
    // The offsets of a transaction are committed by its marker.
    if (producer !== undefined) return;
    coordinator.emit?.({ kind: "offsetsCommitted", groupId, offsets, errorCode });
  };
  const offsets = commit.partitions.filter(isMetadataShort).map((one): CommittedOffset => {
    const { topic, partition, committedOffset, committedLeaderEpoch = -1, metadata } = one;
    return {
      topic,
      partition,
      committedOffset,
      committedLeaderEpoch,
      metadata: metadata ?? "",
      topicId: one.topicId ?? null,
      ...timestampsOf(commit, shard.nowMs),
    };
  });
  const existing = shard.groups.get(groupId);
  const rejection = checkSender(existing, commit, offsets);
  if (rejection !== ErrorCode.NONE) return complete(rejection);
  const group = existing ?? shard.create(groupId);
  if (offsets.length === 0) return complete(ErrorCode.NONE);
  const records = offsets.map((value) => {
    coordinator.expiry.schedule(group, value);
    const { topic, partition } = value;
    return { kind: "offset", groupId, topic, partition, value } as const;
  });
  const isAppended = shard.write(group, records, (errorCode) => complete(errorCode, offsets), {
    producer,
  });
  if (existing === undefined && !isAppended) shard.groups.delete(groupId);
}

function checkSender(
  group: AnyGroup | undefined,
  commit: Commit,
  offsets: readonly CommittedOffset[],
): ErrorCode {
  const { generationId, hasMemberEpochs, producer } = commit;
  const isTransactional = producer !== undefined;
  if (group?.type === "consumer") {
    return checkConsumerCommit(group, commit, offsets, { isTransactional, hasMemberEpochs });
  }
  if (group !== undefined) return group.checkCommit(commit, isTransactional);
  // Only a consumer that assigns partitions to itself creates a group by committing.
  if (generationId < 0) return ErrorCode.NONE;
  return hasMemberEpochs ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
}

function isMetadataShort({ metadata }: Partition): boolean {
  return (metadata?.length ?? 0) <= METADATA_CHARS_MAX;
}

function timestampsOf(
  { retentionTimeMs = DEFAULT_RETENTION }: Commit,
  commitTimestampMs: number,
): Pick<CommittedOffset, "commitTimestampMs" | "expireTimestampMs"> {
  if (retentionTimeMs === DEFAULT_RETENTION) return { commitTimestampMs };
  const expireTimestampMs = Math.min(commitTimestampMs + retentionTimeMs, LONG_MAX);
  return { commitTimestampMs, expireTimestampMs };
}
