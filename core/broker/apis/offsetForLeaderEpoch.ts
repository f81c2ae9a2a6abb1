import { ErrorCode } from "../../wire/index.ts";
import type {
  OffsetForLeaderEpochPartition,
  OffsetForLeaderEpochPartitionResponse,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../wire/index.ts";
import { endOfEpochIn, ledLogFor } from "./partitions/ledLog.ts";
import type { ServingContext } from "./servingContext.ts";

const UNKNOWN = { leaderEpoch: -1, endOffset: -1 } as const;

/** Returns the end offsets of leader epochs for the partitions that this broker leads (KIP-101, KIP-320). */
export function offsetForLeaderEpochResponse(
  context: ServingContext,
  { partitions, emptyTopics }: OffsetForLeaderEpochRequest,
): OffsetForLeaderEpochResponse {
  return {
    api: "offsetForLeaderEpoch",
    partitions: partitions.map((requested) => findEpochEnd(context, requested)),
    emptyTopics,
  };
}

function findEpochEnd(
  context: ServingContext,
  { topic, partition, currentLeaderEpoch, leaderEpoch }: OffsetForLeaderEpochPartition,
): OffsetForLeaderEpochPartitionResponse {
  const led = ledLogFor(context, topic, partition, currentLeaderEpoch);
  if (typeof led === "number") return { topic, partition, errorCode: led, ...UNKNOWN };
  const end = endOfEpochIn(led, leaderEpoch);
  const found = end === null ? UNKNOWN : { leaderEpoch: end.epoch, endOffset: end.endOffset };
  return { topic, partition, errorCode: ErrorCode.NONE, ...found };
}
