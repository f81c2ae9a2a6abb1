import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { DEFAULT_TOPIC_CONFIG } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { CreatableTopic } from "../../wire/index.ts";
import { DEFAULT_BROKER_CONFIG } from "../config.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../replicas/internalTopic.ts";
import { nodesOf, withTopic } from "../testing/metadataOf.ts";
import { defaultTopic, readCreatableTopic } from "./creatableTopic.ts";

const config = {
  ...DEFAULT_BROKER_CONFIG,
  id: nodeId(1),
  peers: [1, 2, 3].map(nodeId),
  random: () => 0,
  defaultPartitions: 4,
};
const metadata = withTopic(nodesOf(3), "taken", 1, 1);

function read(requested: Partial<CreatableTopic>) {
  const all: CreatableTopic = {
    topic: "t",
    partitionCount: 2,
    replicationFactor: 3,
    assignments: [],
    configs: [],
    ...requested,
  };
  return readCreatableTopic(all, metadata, config);
}

function assignments(...lists: readonly (readonly number[])[]): Partial<CreatableTopic> {
  return {
    partitionCount: -1,
    replicationFactor: -1,
    assignments: lists.map((ids, partition) => ({ partition, brokerIds: ids.map(nodeId) })),
  };
}

const withConfig = (name: string, value: string | null) => ({ configs: [{ name, value }] });

/** The longest string that a 16-bit length allows. */
const LONG = "n".repeat(32_767);

describe("a topic in a CreateTopics request", () => {
  test("uses the requested settings and falls back to the broker's defaults", () => {
    expect(read({})).toEqual({
      topic: "t",
      partitionCount: 2,
      replicationFactor: 3,
      assignment: null,
      config: {
        ...DEFAULT_TOPIC_CONFIG,
        minInsyncReplicas: 2,
        replicationMode: "isr",
        uncleanLeaderElection: false,
      },
      otherOptions: { "min.insync.replicas": "majority 2" },
    });
    const configs = [
      { name: "min.insync.replicas", value: "2" },
      { name: "replication.mode", value: "raft" },
      { name: "unclean.leader.election.enable", value: "true" },
    ];
    expect(read({ partitionCount: -1, replicationFactor: -1, configs })).toMatchObject({
      partitionCount: 4,
      replicationFactor: 3,
      config: { minInsyncReplicas: 2, replicationMode: "raft", uncleanLeaderElection: true },
    });
  });

  test("has its default replication factor capped at the node count", () => {
    const requested = {
      topic: "t",
      partitionCount: 1,
      replicationFactor: -1,
      assignments: [],
      configs: [],
    };
    expect(readCreatableTopic(requested, nodesOf(2), config)).toMatchObject({
      replicationFactor: 2,
    });
  });

  test("may list its replica assignments in any order", () => {
    const { assignments: listed = [], ...rest } = assignments([3, 1], [2, 3]);
    expect(read({ ...rest, assignments: listed.toReversed() })).toMatchObject({
      partitionCount: 2,
      replicationFactor: 2,
      assignment: [
        [3, 1],
        [2, 3],
      ],
    });
  });

  const refused: readonly [string, Partial<CreatableTopic>, keyof typeof ErrorCode, string][] = [
    [
      "an invalid name",
      { topic: "a/b" },
      "INVALID_TOPIC_EXCEPTION",
      '"a/b" is not a valid topic name.',
    ],
    ["an existing name", { topic: "taken" }, "TOPIC_ALREADY_EXISTS", "Topic taken already exists."],
    ["zero partitions", { partitionCount: 0 }, "INVALID_PARTITIONS", "got 0"],
    ["zero replicas", { replicationFactor: 0 }, "INVALID_REPLICATION_FACTOR", "got 0"],
    [
      "more replicas than nodes",
      { replicationFactor: 4 },
      "INVALID_REPLICATION_FACTOR",
      "The replication factor must be between 1 and the number of brokers (3), got 4.",
    ],
    [
      "both counts and assignments",
      { ...assignments([1]), partitionCount: 1 },
      "INVALID_REQUEST",
      "must be -1",
    ],
    [
      "a gap",
      { ...assignments([1]), assignments: [{ partition: 1, brokerIds: [nodeId(1)] }] },
      "INVALID_REPLICA_ASSIGNMENT",
      "Partition 0 is missing",
    ],
    [
      "replica lists of different lengths",
      assignments([1, 2], [1]),
      "INVALID_REPLICA_ASSIGNMENT",
      "t-1 needs 2 replicas, not 1.",
    ],
    [
      "an empty replica list",
      assignments([]),
      "INVALID_REPLICA_ASSIGNMENT",
      "t-0 needs at least one replica.",
    ],
    [
      "a duplicate node",
      assignments([1, 1]),
      "INVALID_REPLICA_ASSIGNMENT",
      "t-0 lists a replica twice.",
    ],
    [
      "an unknown node",
      assignments([1, 9]),
      "INVALID_REPLICA_ASSIGNMENT",
      "Node 9 is not a member",
    ],
    [
      "an unknown config",
      withConfig("cleanup.police", "compact"),
      "INVALID_CONFIG",
      '"cleanup.police"',
    ],
    [
      "an invalid number",
      withConfig("min.insync.replicas", "0"),
      "INVALID_CONFIG",
      'Invalid value "0" for topic config min.insync.replicas.',
    ],
    [
      "an invalid mode",
      withConfig("replication.mode", "paxos"),
      "INVALID_CONFIG",
      "replication.mode",
    ],
    [
      "an invalid boolean",
      withConfig("unclean.leader.election.enable", "yes"),
      "INVALID_CONFIG",
      "unclean",
    ],
    ["a missing value", withConfig("min.insync.replicas", null), "INVALID_CONFIG", '"null"'],
    [
      "raft mode for the offsets topic",
      { topic: "__consumer_offsets", ...withConfig("replication.mode", "raft") },
      "INVALID_CONFIG",
      "does not support replication.mode=raft",
    ],
  ];
  test.each(refused)("is rejected if it has %s", (_, requested, name, text) => {
    const { errorCode, errorMessage } = { errorCode: 0, errorMessage: "", ...read(requested) };
    expect(errorCode).toBe(ErrorCode[name]);
    expect(errorMessage).toContain(text);
  });

  test.each([
    ["topic name", { topic: LONG }],
    ["config", withConfig(LONG, "1")],
    ["value", withConfig("replication.mode", LONG)],
  ])("is rejected with a short error message if its %s is too long", (_, requested) => {
    const { errorMessage } = { errorMessage: "", ...read(requested) };
    expect(errorMessage).toMatch(/"n{100}\.\.\."/);
    expect(errorMessage.length).toBeLessThan(200);
  });

  test("cannot have Raft groups on a standalone node", () => {
    const requested = { topic: "t", partitionCount: 1, replicationFactor: 1, assignments: [] };
    const read = readCreatableTopic(
      { ...requested, ...withConfig("replication.mode", "raft") },
      nodesOf(1),
      { ...config, peers: [] },
    );
    expect(read).toMatchObject({ errorCode: ErrorCode.INVALID_CONFIG });
  });
});

test("automatically created topics inherit unclean elections, except the transactions topic", () => {
  const broker = { ...config, topicDefaults: { "unclean.leader.election.enable": "true" } };
  const allowsUnclean = (topic: string): boolean =>
    defaultTopic(topic, 1, metadata, broker).config.uncleanLeaderElection;
  expect(["orders", OFFSETS_TOPIC, TRANSACTIONS_TOPIC].map(allowsUnclean)).toEqual([
    true,
    true,
    false,
  ]);
});

test("a standalone node says why it rejects a topic that needs Raft", () => {
  const counts = { partitionCount: 1, replicationFactor: 1, assignments: [] };
  const requested = { topic: "t", ...counts, ...withConfig("replication.mode", "raft") };
  expect(readCreatableTopic(requested, nodesOf(1), { ...config, peers: [] })).toEqual({
    errorCode: ErrorCode.INVALID_CONFIG,
    errorMessage: expect.stringContaining("this node is standalone"),
  });
});
