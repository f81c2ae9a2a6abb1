import { mkdtemp, rm } from "node:fs/promises";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import type { ConsumerConfig, Message } from "kafkajs";
import { describe, expect, onTestFinished, test } from "vitest";
import { coordinatorsOf } from "../../../actions/groupActions.ts";
import type { World } from "../../../sim/index.ts";
import { startCluster } from "../../cluster.ts";
import type { Cluster, ClusterOptions } from "../../cluster.ts";
import { replayFile } from "../../testing/replayFile.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

async function started(options: ClusterOptions = {}): Promise<{ cluster: Cluster; world: World }> {
  const cluster = await startCluster({ topics: { orders: {} }, ...options });
  onTestFinished(() => cluster.stop());
  let world: World | undefined;
  await cluster.waitFor((seen) => Boolean((world = seen)));
  return { cluster, world: world! };
}

/** kafkajs stamps each record with the machine's time. */
async function send({ brokers }: Cluster, ...messages: Message[]): Promise<void> {
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages });
  await producer.disconnect();
}

async function valuesIn(cluster: Cluster): Promise<(string | null)[]> {
  return (await cluster.records("orders")).map(({ value }) => value?.toString() ?? null);
}

interface Member {
  /** Closes the member's sockets without leaving the group. */
  crash(): void;
  /** Stops the member's requests, but leaves its sockets open. */
  freeze(): void;
}

/** Resolves once the consumer has joined the group "billing". */
async function joinGroup(
  { brokers }: Cluster,
  clientId: string,
  config: Partial<ConsumerConfig> = {},
): Promise<Member> {
  const sockets: Socket[] = [];
  let isCrashed = false;
  const kafka = new Kafka({
    brokers,
    clientId,
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
    socketFactory: ({ host, port, onConnect }) => {
      const socket = connect({ host, port }, onConnect);
      if (isCrashed) socket.destroy(new Error("crashed"));
      sockets.push(socket);
      return socket;
    },
  });
  const consumer = kafka.consumer({
    groupId: "billing",
    heartbeatInterval: 50,
    maxWaitTimeInMs: 50,
    retry: { retries: 2, initialRetryTime: 10, restartOnFailure: () => Promise.resolve(false) },
    ...config,
  });
  const crash = (): void => {
    isCrashed = true;
    for (const socket of sockets) socket.destroy(new Error("crashed"));
  };
  onTestFinished(crash);
  const joined = new Promise((resolve, reject) => {
    consumer.on(consumer.events.GROUP_JOIN, resolve);
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
  });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await Promise.all([consumer.run({ eachMessage: () => Promise.resolve() }), joined]);
  return { crash, freeze: () => sockets.forEach((socket) => socket.cork()) };
}

const groupIn = (world: World) => coordinatorsOf("billing", world.processes)[0]?.view;
const membersIn = (world: World) => [...(groupIn(world)?.members.values() ?? [])];
const clientsIn = (world: World): string[] => membersIn(world).map(({ clientId }) => clientId);

describe("advanceTime", () => {
  test("applies a week of retention, and spares what clients send afterwards", async () => {
    const configs = { "message.timestamp.before.max.ms": HOUR_MS };
    const { cluster } = await started({ topics: { orders: { configs } } });
    await send(cluster, { value: "old" });
    await cluster.advanceTime(6 * DAY_MS);
    await send(cluster, { value: "newer" });
    expect(await valuesIn(cluster)).toEqual(["old", "newer"]);

    // As in Kafka, a segment expires with its newest record.
    const nowMs = await cluster.advanceTime(7 * DAY_MS + 1_000);
    expect(Math.abs(nowMs - Date.now() - 13 * DAY_MS)).toBeLessThan(5_000);
    expect(await valuesIn(cluster)).toEqual([]);
    await send(cluster, { value: "new" });
    await cluster.advanceTime(6 * DAY_MS);
    expect(await valuesIn(cluster)).toEqual(["new"]);
    await cluster.advanceTime(2 * DAY_MS);
    expect(await valuesIn(cluster)).toEqual([]);
  });

  test("keeps the age of records across a restart, whichever clock stamped them", async () => {
    const { cluster } = await started({ brokers: 1, topics: { orders: { partitions: 2 } } });
    const timestamp = String(await cluster.advanceTime(30 * DAY_MS));
    await send(cluster, { value: "a", partition: 0 }, { value: "b", partition: 1, timestamp });
    await cluster.advanceTime(4 * DAY_MS);
    await cluster.kill(1);
    await cluster.advanceTime(2 * DAY_MS);
    await cluster.restart(1);
    await cluster.advanceTime(0);
    expect((await valuesIn(cluster)).map(String).sort()).toEqual(["a", "b"]);
    await cluster.advanceTime(2 * DAY_MS);
    expect(await valuesIn(cluster)).toEqual([]);
  });

  test("compacts after the lag, and removes tombstones after their retention", async () => {
    const configs = {
      "cleanup.policy": "compact",
      "segment.ms": HOUR_MS,
      "min.compaction.lag.ms": 3 * HOUR_MS,
    };
    const { cluster } = await started({ topics: { orders: { configs } } });
    const history: Message[] = [
      { key: "a", value: "1" },
      { key: "b", value: "2" },
      { key: "a", value: "3" },
      { key: "b", value: null },
    ];
    await send(cluster, ...history);
    await cluster.advanceTime(2 * HOUR_MS);
    expect(await valuesIn(cluster)).toEqual(["1", "2", "3", null]);
    await cluster.advanceTime(2 * HOUR_MS);
    expect(await valuesIn(cluster)).toEqual(["3", null]);
    await send(cluster, ...history);
    await cluster.advanceTime(2 * DAY_MS);
    expect(await valuesIn(cluster)).toEqual(["3"]);
  });

  test("waits for the successor of a leader that was just killed", async () => {
    const { cluster } = await started();
    await send(cluster, { value: "old" });
    await cluster.kill(await cluster.leaderOf("orders"));
    await cluster.advanceTime(8 * DAY_MS);
    expect(await valuesIn(cluster)).toEqual([]);
  });

  test("keeps a live member, and expires a dead one with its group's offsets, also in a replay", async () => {
    const { cluster, world } = await started();
    await send(cluster, { value: "order" });
    const member = await joinGroup(cluster, "worker", { heartbeatInterval: 20_000 });
    await cluster.waitFor(() => groupIn(world)?.offsets.size === 1);
    await cluster.advanceTime(8 * DAY_MS);
    expect(groupIn(world)).toMatchObject({ generation: 1, state: "stable", offsets: { size: 1 } });

    member.crash();
    await cluster.advanceTime(20_000);
    expect(clientsIn(world)).toEqual(["worker"]);
    await cluster.advanceTime(20_000);
    expect(groupIn(world)).toMatchObject({ state: "empty", offsets: { size: 1 } });
    await cluster.advanceTime(8 * DAY_MS);
    expect(groupIn(world)).toBeUndefined();

    const folder = await mkdtemp(join(tmpdir(), "chronik-time-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const { traceHash } = await cluster.save(join(folder, "run.jsonl"));
    expect((await replayFile(join(folder, "run.jsonl"))).traceHash()).toBe(traceHash);
  });

  test("expires a member that hangs, although another one has the same client id", async () => {
    const { cluster, world } = await started({ topics: { orders: { partitions: 2 } } });
    await joinGroup(cluster, "worker");
    const { memberId } = membersIn(world)[0]!;
    (await joinGroup(cluster, "worker")).freeze();
    const frozenAtUs = world.nowUs;
    await cluster.waitFor(({ nowUs }) => nowUs > frozenAtUs + 150_000);
    await cluster.advanceTime(60_000);
    expect(membersIn(world)).toMatchObject([{ memberId }]);
  });

  test("rejects anything but a whole number of milliseconds", async () => {
    const { cluster } = await started({ brokers: 1 });
    for (const ms of [-1, 1.5, "1h", undefined, Infinity]) {
      await expect(cluster.advanceTime(ms as number)).rejects.toThrow(
        "advanceTime(): ms must be a whole number",
      );
    }
  });
});

test("only an explicit retention.ms deletes records that are older than the cluster", async () => {
  const configs = { "retention.ms": 7 * DAY_MS };
  for (const [orders, values] of [
    [{}, ["old"]],
    [{ configs }, []],
  ] as const) {
    const { cluster } = await started({ brokers: 1, topics: { orders } });
    await send(cluster, { value: "old", timestamp: "1000" });
    await cluster.advanceTime(0);
    expect(await valuesIn(cluster)).toEqual(values);
  }
});

describe("a group", () => {
  test("loses the member that expireMember names, and reassigns on rebalance", async () => {
    const { cluster, world } = await started({ topics: { orders: { partitions: 2 } } });
    await joinGroup(cluster, "first");
    (await joinGroup(cluster, "second")).crash();
    await expect(cluster.expireMember("billing", "third")).rejects.toThrow(
      /has no member "third". Its members are first-.*, second-/,
    );
    await expect(cluster.rebalance("billing", { timeoutMs: 300 })).rejects.toThrow(
      /still rebalancing, and waits for .*second-/,
    );
    expect(await cluster.expireMember("billing", "second")).toEqual([
      expect.stringMatching(/^second-/),
    ]);
    expect(clientsIn(world)).toEqual(["first"]);

    await cluster.waitFor(() => groupIn(world)?.state === "stable");
    const generation = groupIn(world)!.generation + 1;
    expect(await cluster.rebalance("billing")).toEqual({ generation });
    expect(groupIn(world)).toMatchObject({ generation, state: "stable" });
    await expect(cluster.rebalance("biling")).rejects.toThrow('coordinates a group "biling"');
  });

  test("accepts a session timeout of 1 s only if the minimum is lowered", async () => {
    const { cluster, world } = await started({ brokers: 1, groups: { minSessionTimeoutMs: 1 } });
    await joinGroup(cluster, "worker", { sessionTimeout: 1_000 });
    expect(membersIn(world)).toMatchObject([{ sessionTimeoutMs: 1_000 }]);
    for (const groups of [{}, { sessionTimeoutMs: 2_000 }]) {
      const strict = await started({ brokers: 1, groups });
      await expect(joinGroup(strict.cluster, "worker", { sessionTimeout: 1_000 })).rejects.toThrow(
        "session timeout is not within the range",
      );
    }
  });

  test.each([{ sessionTimeoutMs: 400 }, { rebalanceTimeoutMs: 200 }])(
    "replaces a crashed member sooner with %o",
    async (groups) => {
      const { cluster, world } = await started({ brokers: 1, groups });
      (await joinGroup(cluster, "first")).crash();
      await joinGroup(cluster, "second");
      expect(clientsIn(world)).toEqual(["second"]);
    },
  );

  test("rejects contradictory or misspelled options", async () => {
    await expect(
      startCluster({ groups: { minSessionTimeoutMs: 2_000, maxSessionTimeoutMs: 1_000 } }),
    ).rejects.toThrow("minSessionTimeoutMs (2000) must not exceed maxSessionTimeoutMs (1000)");
    await expect(startCluster({ groups: { sessionTimeout: 1 } as never })).rejects.toThrow(
      'Did you mean "sessionTimeoutMs"?',
    );
  });
});
