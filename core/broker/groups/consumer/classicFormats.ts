import {
  bytes,
  int32,
  list,
  message,
  nullable,
  since,
  string,
  struct,
} from "../../../wire/schema.ts";
import type { OffsetsTopic } from "../offsetsTopic.ts";
import { partitionId } from "./member.ts";
import type { PartitionId } from "./member.ts";
import { Versioned } from "./versioned.ts";

type NamedPartitions = readonly {
  readonly topic: string;
  readonly partitions: readonly number[];
}[];

export interface Subscription {
  readonly topicNames: readonly string[];
  readonly owned: NamedPartitions;
  readonly rackId: string | null;
}

const PARTITIONS = list(struct({ topic: string, partitions: list(int32) }));

/** The metadata in a consumer's JoinGroup request (ConsumerProtocolSubscription). */
export const SUBSCRIPTION: Versioned<Subscription> = new Versioned(
  message({
    topicNames: list(string),
    _userData: nullable(bytes),
    owned: since(1, PARTITIONS),
    _generation: since(2, int32),
    rackId: since(3, nullable(string)),
  }),
  false,
  3,
);

/** The assignment in a consumer's SyncGroup response (ConsumerProtocolAssignment). */
export const ASSIGNMENT: Versioned<{
  readonly topics: NamedPartitions;
  readonly userData: Uint8Array | null;
}> = new Versioned(message({ topics: PARTITIONS, userData: nullable(bytes) }), false);

/** Omits the partitions that do not exist. */
export function toPartitionIds(topics: OffsetsTopic, named: NamedPartitions): PartitionId[] {
  return named.flatMap(({ topic, partitions }) =>
    partitions.flatMap((partition) => {
      const topicId = topics.topicIdOf(topic, partition);
      return topicId === null ? [] : partitionId(topicId, partition);
    }),
  );
}
