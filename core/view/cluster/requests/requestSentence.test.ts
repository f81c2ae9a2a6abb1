import { expect, test } from "vitest";
import { nodeId, offset } from "../../../base/ids.ts";
import type { RequestOutcome, RequestRecord } from "../../../sim/index.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { AdminCommand } from "../../../wire/index.ts";
import { RequestViews } from "./requestView.ts";

type Response = Extract<RequestOutcome, { kind: "answered" }>;

const OK: Response = {
  kind: "answered",
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  baseOffset: -1,
  leaderHint: nodeId(0),
  highWatermark: -1,
  records: [],
  result: { columns: [], rows: [[]], facts: [{ name: "leaders elected", value: 0 }] },
};

const viewOf = (facts: RequestRecord["facts"], outcome: RequestOutcome = OK) =>
  new RequestViews().view({
    id: 1,
    client: 1,
    operation: 1,
    attempt: 1,
    node: nodeId(2),
    facts,
    sentAtUs: 0,
    endedAtUs: null,
    outcome,
    frames: null,
  });

const topic = "orders";
const partition = { topic, partition: 0 };

const COMMANDS: {
  readonly [Kind in AdminCommand["kind"]]: readonly [
    fields: Omit<Extract<AdminCommand, { kind: Kind }>, "kind">,
    done: string,
  ];
} = {
  clusterStatus: [{}, "reported the cluster's status"],
  health: [{}, "reported the cluster's health"],
  listNodes: [{}, "listed the nodes"],
  listPartitions: [{ topic: null }, "listed the partitions of all topics"],
  isrStatus: [{ topic }, "listed the ISRs of orders"],
  partitionInfo: [partition, "described orders-0"],
  addNode: [{ node: nodeId(4), address: "n4:9092" }, "added n4 to the cluster"],
  removeNode: [{ node: nodeId(3) }, "removed n3 from the cluster"],
  reassign: [
    { ...partition, replicas: [4, 2].map(nodeId) },
    "accepted the move of orders-0 to n4 and n2",
  ],
  rebalance: [{}, "started 1 move to rebalance the partitions"],
  alterIsr: [{ ...partition, replicas: [1].map(nodeId) }, "accepted n1 as the ISR of orders-0"],
  electPreferredLeaders: [{ topic }, "elected no preferred leaders"],
  createPartitions: [{ topic, partitionCount: 6 }, "expanded orders to 6 partitions"],
  alterTopic: [
    { topic, minInsyncReplicas: 1, uncleanLeaderElection: false },
    "changed the settings of orders",
  ],
  deleteTopic: [{ topic }, "deleted topic orders"],
};

test.each(Object.entries(COMMANDS))("words the result of %s", (kind, [fields, done]) => {
  const command = { kind, ...fields } as AdminCommand;
  expect(viewOf({ kind: "admin", command })).toMatchObject({ text: done, sentence: `n2 ${done}.` });
});

test.each<[RequestRecord["facts"], string]>([
  [
    { kind: "fetch", ...partition, fetchOffset: offset(0) },
    "n2 returned no records from orders-0.",
  ],
  [{ kind: "initProducerId" }, "n2 assigned a producer ID."],
  [{ kind: "group", api: "joinGroup", group: "g" }, "n2 handled JoinGroup for group g."],
])("words the result of %j", (facts, sentence) => {
  expect(viewOf(facts).sentence).toBe(sentence);
});

test.each<[RequestOutcome, string]>([
  [OK, "n2 created topic 注文."],
  [{ kind: "waiting" }, "The client is waiting for n2 to create topic 注文."],
  [
    { kind: "unanswered", reason: "closed" },
    "n2 did not respond to the request to create topic 注文.",
  ],
  [
    { ...OK, errorCode: ErrorCode.NOT_CONTROLLER, leaderHint: nodeId(1) },
    "n2 could not create topic 注文: n1 is the controller.",
  ],
  [
    { ...OK, errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: "The name is invalid." },
    "n2 could not create topic 注文: The name is invalid.",
  ],
  [
    { ...OK, errorCode: ErrorCode.REQUEST_TIMED_OUT },
    "The request to create topic 注文 timed out on n2.",
  ],
])("words each outcome of a request (%#)", (outcome, sentence) => {
  const creation = { topic: "注文", partitionCount: 1, replicationFactor: 1 };
  expect(viewOf({ kind: "createTopics", ...creation }, outcome).sentence).toBe(sentence);
});
