import type { Struct } from "../protocol/codec.ts";
import { admin, placement, shape, VALIDATE_ONLY } from "../steps/admin.ts";
import type { AdminOptions } from "../steps/admin.ts";
import type { Cases, Step, Steps } from "../steps/steps.ts";
import { batch, filledTopic, listOffsets, produce, topic } from "../steps/topics.ts";

function total(name: string, count: number, replicas?: number[][]): Struct {
  return { name, count, assignments: replicas?.map((brokerIds) => ({ brokerIds })) ?? null };
}

function grow(topics: readonly Struct[], options?: AdminOptions): Step {
  return admin("CreatePartitions", 3, { topics }, options);
}

/** Requests `count` partitions for a topic that has two, with two replicas each. */
function fromTwoTo(count: number, replicas?: number[][], options?: AdminOptions): Steps {
  return [
    topic("$t", { partitions: 2 }),
    grow([total("$t", count, replicas)], options),
    shape("$t"),
  ];
}

export default {
  more: fromTwoTo(4),
  same: fromTwoTo(2),
  fewer: fromTwoTo(1),
  negative: fromTwoTo(-1),
  assigned: [fromTwoTo(3, [[3, 1]]), placement("$t")],
  "assigned-other-replica-count": fromTwoTo(3, [[3]]),
  "assigned-unknown-broker": fromTwoTo(3, [[1, 9]]),
  "assigned-broker-twice": fromTwoTo(3, [[1, 1]]),
  "assigned-no-broker": fromTwoTo(3, [[]]),
  "assigned-too-few": fromTwoTo(4, [[1, 2]]),
  "assigned-too-many": fromTwoTo(3, [
    [1, 2],
    [2, 3],
  ]),
  "assigned-none": fromTwoTo(3, []),
  "validate-only": fromTwoTo(3, undefined, VALIDATE_ONLY),
  "validate-only-invalid": fromTwoTo(3, [[1, 9]], VALIDATE_ONLY),
  "unknown-topic": [grow([total("$t", 2), total("$t a", 2)])],
  "no-topics": [grow([])],
  "named-twice": [topic("$t"), grow([total("$t", 2), total("$t", 3)]), shape("$t")],
  "good-and-bad": [topic("$t"), grow([total("$t", 2), total("$unknown", 2)]), shape("$t")],
  "versions-and-brokers": [
    topic("$t"),
    [0, 1, 2].map((version) => grow([total("$t", version + 2)], { version, to: version + 1 })),
    shape("$t"),
  ],
  "keeps-records": [
    filledTopic("$t"),
    grow([total("$t", 2, [[3, 1]])]),
    listOffsets("$t", -1),
    listOffsets("$t", -1, { partition: 1, to: 3, until: { errorCode: "NONE" } }),
    produce("$t", batch(1), { partition: 1, to: 3 }),
  ],
} satisfies Cases;
