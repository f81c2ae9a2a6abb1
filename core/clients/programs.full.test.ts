import { describe, expect, test } from "vitest";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import { ErrorCode } from "../wire/index.ts";
import { checkHistory, logsOf } from "../invariants/historyCheck.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { ProducerSettings } from "./clientSide.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { threeBrokers } from "../run/scenario.ts";
import { createWorld } from "../world/world.ts";
import type { World } from "../world/world.ts";
import type { ConsumerProbe, ProducerProbe } from "./clientProbe.ts";

const READY_US = 4_000_000;

/** Creates a world with one topic, and helpers to start producers and consumers. */
function setUp(options: Partial<RunOptions> = {}, seed = 1) {
  const run = { ...threeBrokers(seed), options: { ...DEFAULT_RUN_OPTIONS, ...options } };
  const world = createWorld(run);
  world.runUntil(READY_US);
  const act = (body: ActionBody): void => expect(world.act(body)).toEqual({ ok: true });
  const wait = (us: number): void => world.runUntil(world.nowUs + us);
  const produce = (changes: Partial<ProducerSettings> = {}): void =>
    act({
      kind: "startProducer",
      client: 2,
      topic: "orders",
      recordsPerSecond: 20,
      acks: -1,
      idempotent: false,
      keyCount: 5,
      valueBytes: 10,
      ...changes,
    });
  const consume = (client: number, group: string | null): void =>
    act({ kind: "startConsumer", client, topic: "orders", group });
  const stop = (client: number, crash: boolean): void => act({ kind: "stopClient", client, crash });
  const producer = (client = 2) =>
    world.clients.find(
      (each): each is ProducerProbe => each.kind === "producer" && each.client === client,
    )!;
  const consumer = (client: number) =>
    world.clients.find(
      (each): each is ConsumerProbe => each.kind === "consumer" && each.client === client,
    )!;
  const report = () => checkHistory(world.history, logsOf(world.processes));
  return { world, act, wait, produce, consume, stop, producer, consumer, report };
}

const NOTHING_WRONG = {
  lost: [],
  duplicates: [],
  reordered: [],
  unsafeReads: [],
  gaps: [],
  lostCommits: [],
};

/** The generated values that these clients have read. */
function valuesRead(world: World, clients: readonly number[]): string[] {
  return world.history.reads.flatMap(({ client, values }) =>
    clients.includes(client) ? values : [],
  );
}

describe("a producer", { timeout: 60_000 }, () => {
  test("produces at its rate, and each record is acknowledged once", () => {
    const { world, wait, produce, stop, producer, report } = setUp();
    produce();
    wait(10_000_000);
    expect(producer().acknowledgedCount).toBeGreaterThan(180);
    expect(producer().acknowledgedCount).toBeLessThanOrEqual(200);
    stop(2, false);
    wait(1_000_000);
    expect(producer()).toBeUndefined();
    const values = world.history.acknowledged.map(({ value }) => value);
    expect(new Set(values).size).toBe(values.length);
    expect(values).toContain("c2-1");
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("sends each key to one partition, and spreads keyless records over all partitions", () => {
    const { world, wait, produce } = setUp();
    produce();
    produce({ client: 3, keyCount: 0 });
    wait(5_000_000);
    const partitions = (client: number, key: string | null): ReadonlySet<number> =>
      new Set(
        world.history.acknowledged
          .filter((each) => each.client === client && each.key === key)
          .map(({ partition }) => partition),
      );
    for (const key of ["k0", "k1", "k2", "k3", "k4"]) expect(partitions(2, key).size).toBe(1);
    expect(partitions(3, null)).toEqual(new Set([0, 1, 2]));
  });

  test("fills batches to their maximum size while it cannot send", () => {
    const { world, act, wait, produce } = setUp();
    produce({ recordsPerSecond: 200, keyCount: 1, batchRecords: 7 });
    wait(2_000_000);
    const counts = world.history.requests.flatMap(({ facts }) =>
      facts.kind === "produce" ? [facts.recordCount] : [],
    );
    expect(Math.max(...counts)).toBe(7);
    act({ kind: "stopClient", client: 2, crash: true });
  });

  test("fails over to a new leader, and writes no duplicates when idempotent", () => {
    const { world, act, wait, produce, stop, producer, report } = setUp();
    produce({ idempotent: true, recordsPerSecond: 50 });
    wait(3_000_000);
    for (const node of [1, 2, 3]) {
      act({ kind: "kill", node });
      wait(5_000_000);
      act({ kind: "restart", node });
      wait(5_000_000);
    }
    expect(producer().retryCount).toBeGreaterThan(0);
    stop(2, false);
    wait(5_000_000);
    expect(world.history.unacknowledged).toEqual([]);
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("may lose records with acks=1, and the history check detects the loss", () => {
    let lost = 0;
    for (let seed = 1; seed <= 12 && lost === 0; seed++) {
      const { act, wait, produce, report } = setUp({}, seed);
      produce({ acks: 1, recordsPerSecond: 100 });
      wait(1_000_000 + seed * 7_000);
      act({ kind: "kill", node: 1 });
      wait(6_000_000);
      act({ kind: "restart", node: 1 });
      wait(4_000_000);
      const found = report();
      lost += found.lost.length;
      expect(found.lost.every(({ acks }) => acks === 1)).toBe(true);
    }
    expect(lost).toBeGreaterThan(0);
  });

  test("reports records as failed after the delivery timeout", () => {
    const { world, act, wait, produce, producer } = setUp({ producerDeliveryTimeoutUs: 2_000_000 });
    produce();
    wait(1_000_000);
    act({ kind: "powerCut" });
    wait(8_000_000);
    expect(producer().failedCount).toBeGreaterThan(50);
    const failed = world.history.unacknowledged.filter(({ reason }) => reason === "failed");
    expect(failed).toHaveLength(producer().failedCount);
  });

  test("continues numbering its records after a restart", () => {
    const { world, wait, produce, stop } = setUp();
    produce();
    wait(2_000_000);
    stop(2, true);
    wait(1_000_000);
    const before = world.history.acknowledged.length + world.history.unacknowledged.length;
    produce();
    wait(2_000_000);
    const { acknowledged } = world.history;
    expect(acknowledged.at(-1)!.value).not.toBe(acknowledged[0]!.value);
    expect(new Set(acknowledged.map(({ value }) => value)).size).toBe(acknowledged.length);
    expect(acknowledged.length).toBeGreaterThan(before);
  });
});

describe("a consumer", { timeout: 60_000 }, () => {
  test("reads every partition in log order without a group", () => {
    const { world, wait, produce, consume, stop, consumer, report } = setUp();
    produce();
    wait(2_000_000);
    consume(3, null);
    wait(2_000_000);
    stop(2, false);
    wait(2_000_000);
    const read = valuesRead(world, [3]);
    expect(new Set(read)).toEqual(new Set(world.history.acknowledged.map(({ value }) => value)));
    expect(consumer(3).readCount).toBe(read.length);
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("fails over to a new leader", () => {
    const { world, act, wait, produce, consume, report } = setUp();
    produce({ idempotent: true });
    consume(3, null);
    wait(3_000_000);
    act({ kind: "kill", node: 1 });
    wait(8_000_000);
    const acknowledged = new Set(world.history.acknowledged.map(({ value }) => value));
    act({ kind: "restart", node: 1 });
    wait(3_000_000);
    expect(valuesRead(world, [3])).toEqual(expect.arrayContaining([...acknowledged]));
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("rewinds to the diverging offset after its leader loses records", () => {
    const { world, act, wait } = setUp();
    const topic = "risky";
    act({
      kind: "createTopic",
      topic,
      partitionCount: 1,
      replicationFactor: 2,
      minInsyncReplicas: 1,
      uncleanLeaderElection: true,
    });
    wait(2_000_000);
    act({ kind: "startConsumer", client: 3, topic, group: null });
    const send = (value: string): void =>
      act({ kind: "produce", node: null, topic, partition: 0, key: "k", value, acks: -1 });
    send("kept");
    wait(2_000_000);
    const metadata = () =>
      world.processes.find(({ broker }) => broker !== null)!.broker!.metadata.partitions;
    const { leader, replicas } = metadata().get(partitionKey(topic, 0))!;
    const follower = replicas.find((node) => node !== leader)!;
    act({ kind: "kill", node: follower });
    wait(4_000_000);
    send("lost");
    wait(2_000_000);
    // Without power, the leader would leave the next record to time out.
    act({ kind: "killProcess", node: leader });
    act({ kind: "restart", node: follower });
    wait(6_000_000);
    send("instead");
    wait(3_000_000);
    const { reads, seeks } = world.history;
    expect(reads.flatMap(({ values }) => values)).toEqual(["kept", "lost", "instead"]);
    expect(seeks.at(-1)).toMatchObject({ cause: "truncated", offset: 1 });
  });

  test("shares partitions with its group, so each record is read exactly once if nothing fails", () => {
    const { world, wait, produce, consume, consumer, report } = setUp();
    produce();
    consume(3, "g");
    consume(4, "g");
    wait(12_000_000);
    const owned = [3, 4].flatMap((client) =>
      consumer(client).assigned.map((each) => each.partition),
    );
    expect(owned.sort((a, b) => a - b)).toEqual([0, 1, 2]);
    expect(consumer(3).generation).toBe(consumer(4).generation);
    const read = valuesRead(world, [3, 4]);
    expect(new Set(read).size).toBe(read.length);
    expect(world.history.commits.length).toBeGreaterThan(5);
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("takes over a crashed member's partitions after the session timeout, resuming at the committed offsets", () => {
    const { world, wait, produce, consume, stop, consumer, report } = setUp();
    produce();
    consume(3, "g");
    consume(4, "g");
    wait(12_000_000);
    stop(3, true);
    wait(3_000_000);
    expect(consumer(4).assigned.length).toBeLessThan(3);
    wait(9_000_000);
    expect(consumer(4).assigned).toHaveLength(3);
    wait(2_000_000);
    const read = new Set(valuesRead(world, [3, 4]));
    const settledUs = world.nowUs - 1_000_000;
    const settled = world.history.acknowledged.filter(({ atUs }) => atUs < settledUs);
    for (const { value } of settled) expect(read).toContain(value);
    expect(report()).toMatchObject(NOTHING_WRONG);
  });

  test("sends LeaveGroup when it stops, so the others take over immediately without duplicates", () => {
    const { world, wait, produce, consume, stop, consumer } = setUp();
    produce();
    consume(3, "g");
    consume(4, "g");
    wait(12_000_000);
    stop(3, false);
    wait(4_000_000);
    expect(consumer(3)).toBeUndefined();
    expect(consumer(4).assigned).toHaveLength(3);
    const read = valuesRead(world, [3, 4]);
    expect(new Set(read).size).toBe(read.length);
  });

  test.each([1, 2, 3])("starts reading as a group member while node %i is down", (node) => {
    const { act, wait, produce, consume, consumer } = setUp();
    produce();
    act({ kind: "kill", node });
    wait(8_000_000);
    consume(3, "readers");
    wait(10_000_000);
    expect(consumer(3).readCount).toBeGreaterThan(100);
  });

  test("works with the protocol versions of older clients", () => {
    const { world, wait, produce, consume, report } = setUp({ classicClients: true });
    produce({ idempotent: true });
    consume(3, "g");
    consume(4, null);
    wait(12_000_000);
    expect(valuesRead(world, [3]).length).toBeGreaterThan(100);
    expect(valuesRead(world, [4]).length).toBeGreaterThan(100);
    expect(report()).toMatchObject(NOTHING_WRONG);
  });
});

test("producers and consumers discover new partitions when their metadata expires", () => {
  const { act, wait, produce, consume, consumer, report, world } = setUp({
    metadataMaxAgeUs: 5_000_000,
  });
  produce({ keyCount: 50 });
  consume(3, null);
  consume(4, "readers");
  wait(8_000_000);
  const command = { kind: "createPartitions", topic: "orders", partitionCount: 6 } as const;
  act({ kind: "admin", command });
  wait(20_000_000);
  for (const client of [3, 4]) {
    expect(consumer(client).assigned.map(({ partition }) => partition)).toEqual([0, 1, 2, 3, 4, 5]);
  }
  const written = world.history.reads.filter(
    ({ client, partition }) => client === 3 && partition > 2,
  );
  expect(written.length).toBeGreaterThan(0);
  expect(report()).toMatchObject(NOTHING_WRONG);
});

test.each<Partial<RunOptions>>([
  { groupSessionTimeoutMs: 1_000 },
  { groupMinSessionTimeoutMs: 10_000 },
  { groupMaxSessionTimeoutMs: 1_000 },
  { groupForcedSessionTimeoutMs: 900 },
])("a consumer joins its group and stays in it with %o", (options) => {
  const { wait, consume, consumer } = setUp({ groupInitialRebalanceDelayMs: 0, ...options });
  consume(3, "blue");
  wait(8_000_000);
  expect(consumer(3)).toMatchObject({ state: "stable", generation: 1 });
});

test.each<Partial<RunOptions>>([
  { groupSessionTimeoutMs: 1_000, groupMinSessionTimeoutMs: 2_000 },
  { groupSessionTimeoutMs: 9_000, groupMaxSessionTimeoutMs: 8_000 },
])("a consumer fails after one JoinGroup request with %o, and can be stopped", (options) => {
  const { world, wait, consume, consumer, stop } = setUp(options);
  consume(3, "blue");
  wait(4_000_000);
  const errorCode = ErrorCode.INVALID_SESSION_TIMEOUT;
  expect(consumer(3)).toMatchObject({ state: "failed", errorCode });
  const joins = world.history.requests.filter(
    ({ facts }) => facts.kind === "group" && facts.api === "joinGroup",
  );
  expect(joins).toMatchObject([{ outcome: { errorCode } }]);
  stop(3, false);
  expect(consumer(3)).toBeUndefined();
});

test.each([
  ["classic", "FindCoordinator", "GROUP_AUTHORIZATION_FAILED", "failed"],
  ["classic", "JoinGroup", "GROUP_MAX_SIZE_REACHED", "failed"],
  ["classic", "JoinGroup", "COORDINATOR_LOAD_IN_PROGRESS", "stable"],
  ["classic", "OffsetFetch", "UNKNOWN_SERVER_ERROR", "stable"],
  ["consumer", "FindCoordinator", "GROUP_AUTHORIZATION_FAILED", "failed"],
  ["consumer", "ConsumerGroupHeartbeat", "GROUP_MAX_SIZE_REACHED", "failed"],
  ["consumer", "ConsumerGroupHeartbeat", "NOT_COORDINATOR", "stable"],
] as const)("a %s member whose %s gets %s is %s", (groupProtocol, api, error, state) => {
  const { act, wait, consumer } = setUp({ groupInitialRebalanceDelayMs: 0 });
  act({ kind: "injectFault", effect: "error", api, error, times: 1 });
  act({ kind: "startConsumer", client: 3, topic: "orders", group: "blue", groupProtocol });
  wait(5_000_000);
  expect(consumer(3).state).toBe(state);
  expect(consumer(3).errorCode).toBe(state === "failed" ? ErrorCode[error] : undefined);
});

test("a group member waits for its committed offsets instead of reading from the start", () => {
  const { world, act, wait, produce, consume } = setUp({ groupInitialRebalanceDelayMs: 0 });
  produce();
  consume(3, "blue");
  wait(5_000_000);
  expect(world.history.commits.length).toBeGreaterThan(0);
  const seekCount = world.history.seeks.length;

  // The rebalance leaves c3 with a fetch in flight, whose response makes it poll again.
  act({ kind: "stopClient", client: 2, crash: false });
  consume(4, "blue");
  const offsetFetch = () =>
    world
      .flights()
      .find(
        ({ payload, arrivesAtUs }) =>
          payload.kind === "clientFrame" &&
          payload.api === "offsetFetch" &&
          payload.client === 3 &&
          arrivesAtUs > world.nowUs,
      );
  while (offsetFetch() === undefined && world.nowUs < 20_000_000) world.stepTimestamp();
  act({ kind: "delayMessage", message: offsetFetch()!.id, byUs: 1_500_000 });
  wait(3_000_000);

  const causes = world.history.seeks.slice(seekCount).map(({ cause }) => cause);
  expect(causes).toEqual(["committed", "committed", "committed"]);
});
