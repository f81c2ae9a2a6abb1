import type { RunOptions } from "@chronik/core/view";
import { expect, test } from "vitest";
import type { InitialTopic } from "../../page.ts";
import { draftError, nextTopic, withTimeouts } from "./clusterDraft.ts";
import type { ClusterDraft } from "./clusterDraft.ts";

const ORDERS: InitialTopic = { topic: "orders", partitionCount: 12, replicationFactor: 3 };
const ZONES: ClusterDraft = { nodeCount: 6, rackCount: 3, controllerCount: 3, topics: [ORDERS] };

const withTopics = (...topics: Partial<InitialTopic>[]): Partial<ClusterDraft> => ({
  topics: topics.map((one) => ({ ...ORDERS, ...one })),
});

test.each<readonly [Partial<ClusterDraft>, string]>([
  [{ rackCount: 7 }, "The racks (7) must not exceed the brokers (6)."],
  [{ controllerCount: 7 }, "The controllers (7) must not exceed the brokers (6)."],
  [withTopics({ replicationFactor: 7 }), "The replicas of orders (7) must not exceed the brokers"],
  [withTopics({ minInsyncReplicas: 4 }), "The min ISR of orders (4) must not exceed its replicas"],
  [withTopics({}, { topic: "" }), "Topic 2: A topic name must be 1 to 249 letters"],
  [withTopics({ topic: "<b>" }), "Topic 1: A topic name must be"],
  [withTopics({ partitionCount: 101 }), "Topic 1: A topic must have 1 to 100 partitions."],
  [withTopics({ topic: "__consumer_offsets" }), "are for internal topics"],
  [withTopics({}, {}), "Two topics are named orders."],
  [withTopics({ topic: "a.b" }, { topic: "a_b" }), "a.b and a_b must differ in more than"],
])("%j is rejected with its cause", (change, cause) => {
  expect(draftError({ ...ZONES, ...change })).toContain(cause);
});

test("a cluster stays valid however many topics are added, starting with none", () => {
  let draft: ClusterDraft = { nodeCount: 2, rackCount: 0, controllerCount: undefined, topics: [] };
  for (let count = 0; count < 8; count++) {
    expect(draftError(draft)).toBeNull();
    draft = { ...draft, topics: [...draft.topics, nextTopic(draft)] };
  }
});

test("a new cluster gets Kafka's timeouts, and can return to the Lab's without losing other options", () => {
  const timeouts = {
    lab: { metadataMaxAgeUs: 3, logRetentionCheckIntervalMs: 5 },
    kafka: { metadataMaxAgeUs: 300, groupSessionTimeoutMs: 45 },
  };
  const presets = { defaults: { metadataMaxAgeUs: 300 } as RunOptions, timeouts };
  const own = { tickUs: 50, metadataMaxAgeUs: 7 };
  expect(withTimeouts(own, presets, false)).toEqual({ ...timeouts.lab, ...own });
  expect(withTimeouts(own, presets, true)).toEqual({ tickUs: 50, ...timeouts.kafka });
  // A run stores only the options that differ from the defaults.
  const stored = { tickUs: 50, groupSessionTimeoutMs: 45 };
  expect(withTimeouts(stored, presets, false)).toEqual({ tickUs: 50, ...timeouts.lab });
});
