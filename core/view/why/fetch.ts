import type { Delivery } from "../../sim/index.ts";
import { readBatchHeader, splitBatches } from "../../wire/recordBatch.ts";
import type { TopicPartition } from "../narration/richText.ts";
import type { EventOf, Past } from "./past.ts";
import type { Expectation } from "./silence.ts";

export const isAbout = (one: TopicPartition, other: TopicPartition): boolean =>
  one.topic === other.topic && one.partition === other.partition;

/** A node's latest knowledge of a partition's leader. */
export const knownLeader = (past: Past, node: number, place: TopicPartition): LeaderChange | null =>
  past.lastOn(node, "partitionLeaderChanged", ({ event }) => isAbout(event, place));

type LeaderChange = EventOf<"partitionLeaderChanged">;

/** The fetches with which a follower confirms records to its leader. */
export function fetches(follower: number, leader: number): Expectation {
  return {
    from: follower,
    to: leader,
    noun: "fetch",
    matches: ({ flight: { payload } }) =>
      payload.kind === "request" && payload.request.api === "fetch",
    prompts: ({ flight: { payload } }) =>
      payload.kind === "response" && payload.response.api === "fetch",
    stalls: ["down", "paused", "fullDisk"],
  };
}

/** The offset from which a follower's request fetches a partition, or -1. */
export function fetchOffset({ flight: { payload } }: Delivery, place: TopicPartition): number {
  if (payload.kind !== "request" || payload.request.api !== "fetch") return -1;
  return payload.request.partitions.find((one) => isAbout(one, place))?.fetchOffset ?? -1;
}

/** Whether a fetch response has the batch that starts at this offset. */
export function carriesOffset(
  { flight: { payload } }: Delivery,
  place: TopicPartition,
  offset: number,
): boolean {
  if (payload.kind !== "response" || payload.response.api !== "fetch") return false;
  const records = payload.response.partitions.find((one) => isAbout(one, place))?.records;
  const split = records === undefined || records.length === 0 ? null : splitBatches(records);
  return (
    split?.ok === true &&
    split.batches.some((batch) => readBatchHeader(batch)?.baseOffset === offset)
  );
}
