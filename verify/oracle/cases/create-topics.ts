import { assigned, counted, create, shape, VALIDATE_ONLY } from "../steps/admin.ts";
import { entries } from "../steps/configs.ts";
import type { Struct } from "../protocol/codec.ts";
import { send, settle } from "../steps/steps.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import { metadata, topic } from "../steps/topics.ts";

/** "$t" expands to ten characters. */
function nameOfLength(length: number): string {
  return `$t${"x".repeat(length - 10)}`;
}

/** The topic is not created. */
function rejected(requested: Struct): Steps {
  return [create([requested]), shape(requested["name"])];
}

function numbered(...indexes: number[]): Struct {
  const assignments = indexes.map((partitionIndex) => ({ partitionIndex, brokerIds: [1] }));
  return { ...assigned("$t"), assignments };
}

function replicasPerBroker({ topics: [{ partitions }] }: Struct): Struct {
  const count = (brokers: number[]): number[] =>
    [1, 2, 3].map((id) => brokers.filter((broker) => broker === id).length);
  return {
    replicas: count(partitions.flatMap((one: Struct) => one["replicaNodes"])),
    preferredLeaders: count(partitions.map((one: Struct) => one["replicaNodes"][0])),
  };
}

const SMALL_TOPICS = Array.from({ length: 16 }, (_, at) => `$t${at}`);
const SHOWN_CONFIGS = new Set(["retention.ms", "cleanup.policy", "max.message.bytes"]);

export default {
  plain: [create([counted("$t", 3, 3)]), shape("$t")],
  "broker-defaults": [create([counted("$t", -1, -1)])],
  "default-partitions": [create([counted("$t", -1, 2)]), shape("$t")],
  "zero-partitions": rejected(counted("$t", 0)),
  "negative-partitions": rejected(counted("$t", -2)),
  "zero-replicas": rejected(counted("$t", 1, 0)),
  "negative-replicas": rejected(counted("$t", 1, -2)),
  "zero-partitions-and-replicas": rejected(counted("$t", 0, 0)),
  "more-replicas-than-brokers": rejected(counted("$t", 1, 4)),
  "no-topics": [create([])],

  assigned: [create([assigned("$t", [1, 2], [3, 1])]), settle, metadata("$t")],
  "assigned-out-of-order": [create([numbered(1, 0)]), shape("$t")],
  "assigned-unknown-broker": rejected(assigned("$t", [1, 9])),
  "assigned-negative-broker": rejected(assigned("$t", [-1])),
  "assigned-broker-twice": rejected(assigned("$t", [1, 1])),
  "assigned-no-broker": rejected(assigned("$t", [])),
  "assigned-unevenly": rejected(assigned("$t", [1, 2], [3])),
  "assigned-from-partition-one": rejected(numbered(1)),
  "assigned-with-gap": rejected(numbered(0, 2)),
  "assigned-partition-twice": rejected(numbered(0, 0)),
  "assigned-and-counted": [
    rejected({ ...assigned("$t", [1]), ...counted("$t") }),
    rejected({ ...assigned("$t", [1]), numPartitions: 1 }),
    rejected({ ...assigned("$t", [1]), replicationFactor: 1 }),
  ],

  "name-249-characters": [create([counted(nameOfLength(249))]), shape(nameOfLength(249))],
  "name-250-characters": [create([counted(nameOfLength(250))])],
  "name-with-space": [create([counted("$t a")])],
  "name-with-other-characters": [create(["$t/a", "$t:a", "$té"].map((name) => counted(name)))],
  "name-empty-or-dots": [
    create(
      ["", ".", ".."].map((name) => counted(name)),
      VALIDATE_ONLY,
    ),
  ],
  "name-of-metadata-log": [create([counted("__cluster_metadata")], VALIDATE_ONLY)],
  "name-collides-dot-underscore": [topic("$t.a"), rejected(counted("$t_a"))],
  exists: [topic("$t"), create([counted("$t")]), create([counted("$t")], VALIDATE_ONLY)],
  "exists-and-invalid": [topic("$t"), create([counted("$t", 0, 9)])],
  "named-twice": [create([counted("$t"), counted("$u"), counted("$t")]), shape("$t"), shape("$u")],
  "good-and-bad": [create([counted("$t"), counted("$u", 1, 9)]), shape("$t"), shape("$u")],

  "validate-only": [create([counted("$t", 2, 2)], VALIDATE_ONLY), shape("$t")],
  "validate-only-invalid": [create([counted("$t", 1, 4), assigned("$u", [9])], VALIDATE_ONLY)],
  "validate-only-3000-partitions": [create([counted("$t", 3_000)], VALIDATE_ONLY)],
  "validate-only-10001-partitions": [create([counted("$t", 10_001), counted("$u")], VALIDATE_ONLY)],
  versions: [2, 3, 4, 5, 6].map((version) =>
    create([counted(`$t${version}`, 2, 2), counted("$u", 0)], { version }),
  ),
  "timeout-zero": [create([counted("$t")], { request: { timeoutMs: 0 } })],
  "at-every-broker": [1, 2, 3].map((to) => create([counted(`$t${to}`)], { to })),

  "spreads-replicas": [
    create([counted("$t", 12, 2)]),
    settle,
    metadata("$t", { show: replicasPerBroker }),
  ],
  "spreads-small-topics": [
    SMALL_TOPICS.map((name) => create([counted(name)], { quiet: true })),
    settle,
    send(
      "Metadata",
      12,
      { topics: SMALL_TOPICS.map((name) => ({ name })), allowAutoTopicCreation: false },
      {
        show: ({ topics }) => ({
          severalLeaders:
            new Set(topics.map((one: Struct) => one["partitions"][0].leaderId)).size > 1,
        }),
      },
    ),
  ],
  "returns-id": [create([assigned("$t", [1])]), settle, metadata("$t")],
  "returns-configs": [{}, VALIDATE_ONLY].map((options, at) =>
    create([{ ...counted(`$t${at}`), configs: entries({ "retention.ms": "3600000" }) }], {
      ...options,
      show: ({ topics }) => topics[0].configs.filter(({ name }: Struct) => SHOWN_CONFIGS.has(name)),
    }),
  ),
} satisfies Cases;
