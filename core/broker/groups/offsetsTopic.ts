import type { GroupHash, OtherOptions, TopicMetadata } from "../../metadata/index.ts";
import type { AddedPartitions, ErrorCode } from "../../wire/index.ts";
import type { CoordinatorTopic } from "../coordinator/coordinatorTopic.ts";

/** The group coordinator's access to the offsets topic and the cluster metadata. */
export interface OffsetsTopic extends CoordinatorTopic {
  /** The hash that `partitionOfKey` uses, fixed when the topic was created. */
  readonly groupHash: GroupHash | null;
  /** How long the offsets of an unused group are kept (offsets.retention.minutes). Default: 7 days. */
  readonly retentionMs?: number | undefined;
  /** By name. The map is replaced whenever a topic changes. */
  readonly topics: ReadonlyMap<string, Pick<TopicMetadata, "topicId" | "partitionCount">>;
  /** Returns the topic's id, or null if the topic or the partition does not exist. */
  topicIdOf(topic: string, partition: number): string | null;
  /** Returns null if no topic has this id. */
  topicNameOf(topicId: string): string | null;
  /** The dynamic configs of a group. */
  configsOf(groupId: string): OtherOptions;
  /**
   * Checks that a partition is part of a producer's open transaction, or adds it (KIP-890). Without an error,
   * `done` may append the producer's records.
   */
  verify(
    partition: number,
    transaction: Omit<AddedPartitions, "partitions">,
    done: (errorCode: ErrorCode) => void,
  ): void;
}

export type TransactionalProducer = Pick<AddedPartitions, "producerId" | "producerEpoch">;
