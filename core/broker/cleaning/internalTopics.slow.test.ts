import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { commit } from "../groups/testing/groupRequests.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../replicas/internalTopic.ts";
import { CleanedTopic, DAY_MS } from "../testing/cleanedTopic.ts";
import { responseTo } from "../testing/clusterRequests.ts";

type Options = Readonly<Record<string, string>>;

const SEGMENT = { "segment.bytes": "1000" };
const UNCLEAN = { "unclean.leader.election.enable": "true" };
const WRITES = 120;

/** Each of these overwrites one key of its topic. */
const WRITERS = {
  [OFFSETS_TOPIC]: (cluster: CleanedTopic, value: number, id = 1) =>
    responseTo(cluster, commit([value]), id).partitions[0]!.errorCode,
  [TRANSACTIONS_TOPIC]: (cluster: CleanedTopic) => {
    const producer = { transactionalId: "id", producerId: -1, producerEpoch: -1 };
    const request = { api: "initProducerId", transactionTimeoutMs: 1_000, ...producer } as const;
    return responseTo(cluster, request, 1).errorCode;
  },
};

function committedOffset(cluster: CleanedTopic, id = 1): number {
  const groups = [{ groupId: "g", partitions: [{ topic: "orders", partition: 0 }] }];
  const response = responseTo(cluster, { api: "offsetFetch", groups }, id);
  return response.groups[0]!.partitions[0]!.committedOffset;
}

describe.each([OFFSETS_TOPIC, TRANSACTIONS_TOPIC] as const)("%s stays small", (topic) => {
  function expectSmall(options: Options, config: Partial<BrokerConfig> = {}): void {
    const cluster = new CleanedTopic({}, config, 1);
    cluster.createTopic(topic, 1, 1, 1, { ...SEGMENT, ...options });
    for (let count = 0; count < WRITES; count++) {
      expect(WRITERS[topic](cluster, count)).toBe(ErrorCode.NONE);
      cluster.runMs(300);
    }
    cluster.restartAll();
    expect(cluster.broker(1).replicas.get(`${topic}-0`)!.batches.length).toBeLessThan(WRITES / 3);
    if (topic === OFFSETS_TOPIC) expect(committedOffset(cluster)).toBe(WRITES - 1);
  }

  test.each<Options>([
    UNCLEAN,
    { "cleanup.policy": "delete" },
    { "min.compaction.lag.ms": `${DAY_MS}` },
    { "min.cleanable.dirty.ratio": "1" },
    { "segment.bytes": "100" },
  ])("with %j", (options) => expectSmall(options));

  test("with broker-wide defaults that would delete, keep or change its records", () => {
    const topicDefaults = {
      ...UNCLEAN,
      "cleanup.policy": "delete",
      "retention.ms": "1",
      "retention.bytes": "1",
      "min.compaction.lag.ms": `${DAY_MS}`,
      "min.cleanable.dirty.ratio": "1",
      "segment.ms": "1",
      "compression.type": "gzip",
      "message.timestamp.type": "LogAppendTime",
    };
    expectSmall({}, { topicDefaults });
  });
});

test("after an unclean election inside a merged batch, both replicas have the new leader's offsets", () => {
  const cluster = new CleanedTopic({}, {}, 5);
  const key = `${OFFSETS_TOPIC}-0`;
  const replicas = cluster.ids.filter((id) => id !== cluster.controller.id).slice(0, 2);
  cluster.createTopic(OFFSETS_TOPIC, 1, 2, 1, { ...SEGMENT, ...UNCLEAN });
  const place = { topic: OFFSETS_TOPIC, partition: 0, replicas: replicas.map(nodeId) };
  cluster.administer(cluster.controller.id, { kind: "reassign", ...place });
  cluster.runMs(3_000);
  const { leader } = cluster.controller.metadata.partitions.get(key)!;
  const behind = replicas.find((id) => id !== leader)!;
  for (let count = 0; count < 40; count++) {
    if (count === 5) {
      cluster.kill(behind);
      cluster.runMs(4_000);
    }
    WRITERS[OFFSETS_TOPIC](cluster, count, leader);
  }
  cluster.runMs(3_000);
  expect(cluster.broker(leader).replicas.get(key)!.batches[0]!.lastOffset).toBeGreaterThan(5);
  cluster.kill(leader);
  cluster.restart(behind);
  cluster.runMs(5_000);
  cluster.restart(leader);
  cluster.runMs(5_000);
  cluster.restart(leader);
  cluster.runMs(3_000);
  expect(committedOffset(cluster, behind)).toBe(4);
  cluster.kill(behind);
  cluster.runMs(5_000);
  expect(committedOffset(cluster, leader)).toBe(4);
});
