import { expect, test } from "vitest";
import { codecOf, readBatchHeader } from "../wire/recordBatch.ts";
import { checkHistory, logsOf } from "../invariants/historyCheck.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { World } from "./world.ts";

test.each([
  ["gzip", 1, "isr"],
  ["zstd", 4, "raft"],
] as const)(
  "a topic with compression.type=%s stores codec %i in %s mode, and its records can be read",
  (type, codec, replicationMode) => {
    const world = new World({
      seed: 1,
      options: { ...DEFAULT_RUN_OPTIONS, nodeCount: 1 },
      actions: [],
    });
    const topic = "orders";
    const sizes = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
    const configs = `compression.type=${type}`;
    world.act({ kind: "createTopic", topic, ...sizes, replicationMode, configs });
    world.runUntil(3_000_000);
    world.act({ kind: "produce", topic, partition: 0, key: "k", value: "pear", acks: -1, node: 1 });
    world.act({ kind: "startConsumer", client: 2, topic, group: null });
    world.runUntil(4_000_000);

    expect(world.violation).toBeNull();
    const { batches } = world.processes[0]!.broker!.replicas.get("orders-0")!;
    expect(batches.map(({ bytes }) => codecOf(readBatchHeader(bytes!)!))).toEqual([codec]);
    expect(world.history.reads).toMatchObject([{ values: ["pear"] }]);
    const logs = logsOf(world.processes);
    expect(logs.get("orders-0")!.get(0)).toMatchObject({ value: "pear" });
    expect(checkHistory(world.history, logs)).toMatchObject({ lost: [], unsafeReads: [] });
  },
);
