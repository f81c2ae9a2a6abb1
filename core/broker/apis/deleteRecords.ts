import { required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { partitionKey } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { DeleteRecordsPartition, DeleteRecordsRequest } from "../../wire/index.ts";
import type { BeginChange } from "../console/changes.ts";
import { noPartition } from "../console/partitionChanges.ts";
import { whileTopicExists } from "../console/topicChanges.ts";
import { done, proposing, rejected } from "../controller/change.ts";
import type { Change } from "../controller/change.ts";
import type { Origin } from "../outbox.ts";
import { isInternalTopic } from "../replicas/internalTopic.ts";
import { replicationTimeoutUs } from "../timeouts.ts";
import { otherOptionOf } from "../topicDefaults.ts";
import { outcomeOf, startAll } from "./changeOutcome.ts";
import { distinctPartitions } from "./partitions/distinctPartitions.ts";
import { ledLogFor } from "./partitions/ledLog.ts";
import type { ApiContext } from "./apiContext.ts";

/** The offset that means "up to the high watermark". */
const ALL = -1;

/** Advances the log start offsets of partitions that this broker leads (KIP-107). */
export function deleteRecords(
  context: ApiContext,
  origin: Origin,
  { api, partitions: listed, timeoutMs }: DeleteRecordsRequest,
): void {
  const { out, changes, config, state, partitions: replicas } = context;
  const requested = distinctPartitions(listed).map(({ item }) => item);
  const keys = requested.map(({ topic, partition }) => partitionKey(topic, partition));
  const begins = requested.map((one): BeginChange => {
    return (metadata) => {
      const start = newStart(context, one);
      if (typeof start !== "number") return () => rejected(start.errorCode, "");
      return whileTopicExists(
        metadata,
        one.topic,
        startAt(metadata, one.topic, one.partition, start),
      );
    };
  });
  const hasFollowers = keys.some(
    (key) => state.metadata.partitions.get(key)?.replicas.length !== 1,
  );
  const options = {
    // Kafka's timeout limits only the wait for followers, so it never fails a partition that has none.
    timeoutMs: hasFollowers ? timeoutMs : Math.max(timeoutMs, replicationTimeoutUs(config) / 1_000),
    // The leader need not be the controller.
    onAnyBroker: true,
  };
  startAll(changes, begins, options, (ends) => {
    const partitions = requested.map(({ topic, partition }, at) => {
      const { errorCode } = outcomeOf(required(ends[at], "Every partition has a result."));
      const start = replicas.logs.get(partitionKey(topic, partition))?.logStartOffset ?? -1;
      const isAccepted = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REQUEST_TIMED_OUT;
      const lowWatermark = isAccepted ? start : -1;
      return { topic, partition, lowWatermark, errorCode };
    });
    out.respond(origin, { api, partitions });
  });
}

/**
 * Completes when the log starts at `to`. The caller must be the leader, and all earlier records must be
 * committed.
 */
function startAt(before: ClusterMetadata, topic: string, partition: number, to: Offset): Change {
  const key = partitionKey(topic, partition);
  const first = before.partitions.get(key);
  return ({ partitions }) => {
    const found = partitions.get(key);
    if (first === undefined || found === undefined) return noPartition(topic, partition);
    if ((found.logStartOffset ?? 0) >= to) return done([{ name: "log start", value: to }]);
    const { leaderEpoch } = first;
    if (found.leaderEpoch !== leaderEpoch) {
      return rejected(ErrorCode.NOT_LEADER_OR_FOLLOWER, `The leader epoch of ${key} has changed.`);
    }
    const shape = { topic, partition, leaderEpoch, logStartOffset: to };
    const command = { kind: "deleteRecords", ...shape } as const;
    return proposing(
      `The new log start offset of ${key} is not committed yet.`,
      `start ${key}`,
      command,
      found,
    );
  };
}

/** Only committed records can be deleted. */
function newStart(
  context: ApiContext,
  { topic, partition, offset: requested }: DeleteRecordsPartition,
): Offset | { readonly errorCode: ErrorCode } {
  const led = ledLogFor(context, topic, partition, -1);
  if (isInternalTopic(topic) && led !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION };
  }
  if (typeof led === "number") return { errorCode: led };
  const metadata = context.state.metadata.topics.get(topic);
  const policy = otherOptionOf(metadata, context.config, "cleanup.policy") ?? "";
  // A compacted topic must keep the last value of every key, unless its policy also allows deletion.
  if (policy.includes("compact") && !policy.includes("delete")) {
    return { errorCode: ErrorCode.POLICY_VIOLATION };
  }
  const { highWatermark } = led.log;
  if (requested === ALL || requested > highWatermark) {
    // An earlier leader may have committed records beyond this leader's high watermark.
    if (!led.isHighWatermarkKnown) return { errorCode: ErrorCode.LEADER_NOT_AVAILABLE };
    if (requested === ALL) return highWatermark;
  }
  const isInLog = requested >= 0 && requested <= highWatermark;
  return isInLog ? offset(requested) : { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
}
