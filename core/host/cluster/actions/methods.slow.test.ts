import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { World } from "../../../sim/index.ts";
import { startCluster } from "../../cluster.ts";
import type { Cluster } from "../../cluster.ts";
import { clusterForTest } from "../../testing/clusterForTest.ts";
import { replayFile } from "../../testing/replayFile.ts";

/** A condition that must hold without any waiting. */
const NOW = { timeoutMs: 0 };

async function worldOf(cluster: Cluster): Promise<World> {
  let found!: World;
  await cluster.waitFor((world) => Boolean((found = world)));
  return found;
}

test("shutDown resolves when the broker has handed over its partitions and stopped", async () => {
  const cluster = await clusterForTest({ topics: ["orders"] });
  await cluster.waitFor("orders-0 leader=n1 isrSize=3");
  await cluster.shutDown(1);
  await cluster.waitFor("n1 state=crashed", NOW);
  await cluster.waitFor("orders-0 leader=n2 isr=(n2 n3)", NOW);
  await cluster.restart(1);
  await cluster.waitFor("orders-0 isrSize=3", NOW);
});

describe("restart", () => {
  test("resolves when the broker has rejoined its ISRs, so a rolling restart needs no waits", async () => {
    const topics = { orders: { partitions: 2 }, ledger: { replicationMode: "raft" } } as const;
    const cluster = await clusterForTest({ topics });
    await cluster.startProducer({ client: 2, topic: "orders", recordsPerSecond: 200 });
    for (const broker of [1, "n2", 3] as const) {
      await cluster.kill(broker);
      if (broker !== 3) await cluster.waitFor("orders-0 isrSize=2");
      await cluster.restart(broker);
      await cluster.waitFor("orders-0 isr=(n1 n2 n3) leader!=none", NOW);
      await cluster.waitFor("orders-1 isr=(n1 n2 n3) leader!=none", NOW);
    }
    await cluster.stopClient({ client: 2, crash: false });
    expect((await worldOf(cluster)).clients).toHaveLength(1);
  });

  test("does not wait without a majority, or behind a network partition", async () => {
    const cluster = await clusterForTest({ topics: ["orders"] });
    await cluster.powerCut();
    await cluster.restart(1);
    await cluster.waitFor("cluster controller=none", NOW);
    await cluster.restart(2);
    await cluster.waitFor("cluster controller!=none", NOW);
    await cluster.waitFor("orders-0 isrSize=2");
    await cluster.cut("n3");
    await cluster.restart(3);
    await cluster.waitFor("orders-0 isr=(n1 n2)", NOW);
  });

  test("waits for a wiped disk to be replaced", async () => {
    const cluster = await clusterForTest({ topics: ["orders"] });
    await cluster.wipeDisk(2);
    await cluster.restart(2);
    expect((await worldOf(cluster)).processes[1]?.broker?.generation).toBe(1);
    await cluster.waitFor("orders-0 isr=(n1 n2 n3)", NOW);
  });

  test("rejects if the log is corrupt, and repair then brings the broker back", async () => {
    const cluster = await clusterForTest({ topics: ["orders"] });
    await cluster.kill(3);
    await cluster.flipBit({ node: "n3", file: "wal-00000000000000000001.log", byte: 200 });
    await expect(cluster.restart(3)).rejects.toThrow(/^n3 failed to start\. .*checksum is wrong/);
    await cluster.repair(3);
    await cluster.waitFor("cluster voters=(n1 n2 n3)", NOW);
    await cluster.waitFor("orders-0 isr=(n1 n2 n3)", NOW);
  });

  test("does not reject if the test ends first", async () => {
    const cluster = await startCluster({ brokers: 1 });
    await cluster.kill(1);
    const restarted = cluster.restart(1);
    await cluster.stop();
    await expect(restarted).resolves.toBeUndefined();
    await expect(cluster.restart(1)).rejects.toThrow("The cluster was stopped.");
  });
});

test("powerOn resolves when the partitions have leaders", async () => {
  const cluster = await clusterForTest({ brokers: 1, topics: ["orders"] });
  await cluster.powerCut();
  await cluster.powerOn();
  await cluster.waitFor("orders-0 leader=n1", NOW);
  await cluster.waitFor("n1 role=leader", NOW);
});

test("membership changes resolve when they are committed, and replay", async () => {
  const cluster = await clusterForTest();
  expect(await cluster.addLearner()).toBe(4);
  await cluster.waitFor("raft learners=n4", NOW);
  await cluster.promote("n4");
  await cluster.waitFor("cluster voters=(n1 n2 n3 n4)", NOW);
  expect(await cluster.addNode()).toBe(5);
  await cluster.kill(4);
  await cluster.removeNode(4);
  await cluster.waitFor("cluster voters=(n1 n2 n3 n5)", NOW);
  await expect(cluster.restart(4)).rejects.toThrow("n4 was removed from the cluster.");

  const folder = await mkdtemp(join(tmpdir(), "chronik-members-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { traceHash } = await cluster.save(join(folder, "run.jsonl"));
  expect((await replayFile(join(folder, "run.jsonl"))).traceHash()).toBe(traceHash);
});

test("admin, snapshot and readMetadata resolve to their outcome", async () => {
  const cluster = await clusterForTest({ topics: ["orders"] });
  await cluster.admin({
    command: { kind: "createPartitions", topic: "orders", partitionCount: 2 },
  });
  const { rows } = await cluster.admin({ command: { kind: "listPartitions", topic: "orders" } });
  expect(rows).toHaveLength(2);
  const missing = cluster.admin({ command: { kind: "deleteTopic", topic: "payments" } });
  await expect(missing).rejects.toThrow(/^admin\(\) failed\. .*payments/);
  await cluster.snapshot(1);
  expect((await worldOf(cluster)).processes[0]?.broker?.lastSnapshot?.index).toBeGreaterThan(1);
  expect(await cluster.readMetadata({ node: "n2", mode: "readIndex" })).toContain("orders");
});

test("readRecord resolves to the last record of a partition in raft mode", async () => {
  const cluster = await clusterForTest();
  await cluster.createTopic({ topic: "orders", configs: { "replication.mode": "raft" } });
  const read = { node: "n2", mode: "readIndex", raftGroup: "orders-0" } as const;
  expect(await cluster.readRecord({ ...read, mode: "local" })).toBeNull();
  for (const value of ["1", "2"]) await cluster.produce({ topic: "orders", value });
  expect(await cluster.readRecord(read)).toEqual({ offset: 1, key: null, value: "2" });
  await expect(cluster.readRecord({ ...read, raftGroup: "users-0" })).rejects.toThrow(
    "There is no Raft group users-0.",
  );
});

test("produce and restart do not wait for the learners of a move", async () => {
  const topics = { orders: { replicationFactor: 1, replicationMode: "raft" } } as const;
  const cluster = await clusterForTest({ brokers: 5, topics });
  expect(await cluster.leaderOf("orders", 0)).toBe(1);
  for (const node of [4, 5]) await cluster.kill(node);
  await cluster.act({ kind: "setVoters", raftGroup: "orders-0", nodes: [4, 5] });
  await cluster.waitFor(
    ({ majority }) => majority[0]?.metadata.partitions.get("orders-0")?.replicas.length === 3,
  );
  await cluster.produce({ topic: "orders", value: "1" });
  await cluster.restart(4);
});

test("invalid arguments are rejected by name", async () => {
  const cluster = await clusterForTest();
  const cases: readonly (readonly [Promise<unknown>, string])[] = [
    // @ts-expect-error -- A link has two ends.
    [cluster.setLink({}), 'setLink(): from is required, and must be a broker, such as 2 or "n2".'],
    // @ts-expect-error -- The field is misspelled.
    [cluster.setLink({ from: 1, to: 2, cut: true }), 'unknown option "cut". Did you mean "isCut"?'],
    // @ts-expect-error -- This is not a broker.
    [cluster.kill("broker1"), 'kill(): expected a broker, such as 2 or "n2", not "broker1".'],
    // @ts-expect-error -- The broker is missing.
    [cluster.kill(), "kill(): node is required"],
    [cluster.kill("n7"), "There is no n7; the brokers are n1 to n3."],
    // @ts-expect-error -- The kind is misspelled.
    [cluster.act({ kind: "kil", node: 1 }), 'unknown action kind "kil". Did you mean "kill"?'],
    // @ts-expect-error -- The field would make the saved run unreadable.
    [cluster.act({ kind: "kill", node: 1, force: true }), 'act(): unknown option "force".'],
    // @ts-expect-error -- The command is misspelled.
    [cluster.admin({ command: { kind: "listNode" } }), 'Did you mean "listNodes"?'],
    // @ts-expect-error -- The option is misspelled.
    [cluster.leaderOf("orders", 0, { timeout: 5 }), 'Did you mean "timeoutMs"?'],
  ];
  await Promise.all(cases.map(([call, message]) => expect(call).rejects.toThrow(message)));
});

test("an action on a message is recorded with a selector instead of the ID", async () => {
  const cluster = await clusterForTest();
  const world = await worldOf(cluster);
  const find = () => world.flights().findLast(({ payload }) => payload.kind === "raft");
  await cluster.waitFor(() => find() !== undefined);
  const { id, from, to } = find()!;
  await cluster.dropMessage({ message: id });
  expect(world.run.actions.at(-1)).toMatchObject({
    kind: "dropMessage",
    message: { from: from.name, to: to.name, type: expect.stringMatching(/^Msg/) },
  });
});

test("simulated clients take Kafka's settings, and change them while they run", async () => {
  const cluster = await clusterForTest({ topics: ["orders"] });
  const world = await worldOf(cluster);
  const probeOf = (id: number) => world.clients.find(({ client }) => client === id);
  const consumer = { client: 3, topic: "orders", group: "billing" };
  await cluster.startProducer({ client: 2, topic: "orders", hotKeyPercent: 50 });
  await cluster.startConsumer({ ...consumer, workMs: 1, commit: "after" });
  await cluster.setLoad({ client: 2, recordsPerSecond: 5 });
  await cluster.setWork({ client: 3, workMs: 2 });
  await cluster.stopClient({ client: 3, crash: true });
  await cluster.restartClient({ client: 3, maxPollRecords: 7 });
  expect(probeOf(2)).toMatchObject({ load: { recordsPerSecond: 5, hotKeyPercent: 50 } });
  expect(probeOf(3)).toMatchObject({ tuning: { workMs: 2, commit: "after", maxPollRecords: 7 } });

  await expect(cluster.restartClient({ client: 3, workMs: -1 })).rejects.toThrow("0 to 600000");
  // @ts-expect-error -- The option is misspelled.
  await expect(cluster.startConsumer({ ...consumer, workMS: 1 })).rejects.toThrow('"workMs"?');
});
