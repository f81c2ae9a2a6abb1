/** Metadata and DescribeTopicPartitions. */
import type { Struct } from "../../protocol/codec.ts";
import { send } from "../../steps/steps.ts";
import type { Cases, SendOptions, Step } from "../../steps/steps.ts";
import { topic } from "../../steps/topics.ts";

const named = (...names: string[]): Struct[] => names.map((name) => ({ name }));

function ask(
  version: number,
  topics: Struct[] | null,
  body: Struct = {},
  options: SendOptions = {},
): Step {
  const fields = { topics, ...(version >= 4 && { allowAutoTopicCreation: false }), ...body };
  return send("Metadata", version, fields, { omit: ["brokers"], ...options });
}

function page(names: string[], responsePartitionLimit: number, cursor: Struct | null = null): Step {
  const body = { topics: named(...names), responsePartitionLimit, cursor };
  return send("DescribeTopicPartitions", 0, body, { ordered: true });
}

const from = (topicName: string, partitionIndex: number): Struct => ({ topicName, partitionIndex });
const listsTopic: SendOptions = {
  show: ({ topics }, { resolve }) => topics.some(({ name }: Struct) => name === resolve("$t")),
};

export default {
  versions: [
    topic("$t"),
    [0, 1, 2, 5, 7, 8, 10, 12, 13].map((version) =>
      ask(version, named("$t"), {}, { omit: [], to: 3 }),
    ),
  ],
  "no-topics": ask(12, []),
  "all-topics": [topic("$t"), ask(12, null, {}, listsTopic), ask(0, [], {}, listsTopic)],
  "known-and-unknown": [topic("$t"), ask(12, named("$t", "$unknown"))],
  "invalid-names": [false, true].map((allowAutoTopicCreation) =>
    ask(12, named("not a name", "", ".."), { allowAutoTopicCreation }),
  ),
  "named-twice": [topic("$t"), ask(12, named("$t", "$t", "$unknown", "$unknown"))],
  "by-id": [
    topic("$t"),
    ask(
      12,
      [
        { name: null, topicId: "$t" },
        { name: null, topicId: "$unknown" },
      ],
      { includeTopicAuthorizedOperations: true },
    ),
  ],
  "id-hides-names": [
    topic("$t"),
    ask(12, [{ name: "$other", topicId: "$t" }, { name: "$unknown" }]),
  ],
  "id-before-v12": [topic("$t"), ask(11, [{ name: null, topicId: "$t" }])],
  "auto-create": [
    ask(12, named("$t"), { allowAutoTopicCreation: true }),
    ask(
      12,
      named("$t"),
      {},
      { until: { errorCode: "NONE" }, show: ({ topics }) => topics[0].partitions.length },
    ),
  ],
  "auto-create-v6": ask(6, named("$t"), { allowAutoTopicCreation: true }),
  "authorized-operations": [
    topic("$t"),
    ask(10, named("$t", "$unknown"), {
      includeTopicAuthorizedOperations: true,
      includeClusterAuthorizedOperations: true,
    }),
  ],
  pages: [
    topic("$a", { partitions: 3 }),
    topic("$b"),
    page(["$b", "$a"], 2),
    page(["$b", "$a"], 1, from("$a", 2)),
    page(["$b", "$a"], 5, from("$b", 0)),
    page(["$a"], 0),
    page(["$a"], 5, from("$a", 7)),
  ],
  "page-with-errors": [topic("$a"), page(["$a", "$a", "$unknown", "~ invalid"], 10)],
  "invalid-cursors": [page(["$a"], 5, from("$b", 0)), page(["$a"], 5, from("$a", -1))],
  "page-of-all-topics": [
    topic("$t"),
    send(
      "DescribeTopicPartitions",
      0,
      { responsePartitionLimit: 1, cursor: from("$t", 0) },
      { omit: ["nextCursor"] },
    ),
  ],
} satisfies Cases;
