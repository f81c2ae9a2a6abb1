import { expect, test } from "vitest";
import { encodeBase64 } from "../base/base64.ts";
import { utf8Encode } from "../base/utf8.ts";
import type { BrokerEvent } from "../broker/index.ts";
import { encodeRecordBatch, encodeRequest } from "../wire/index.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { ProducerSettings } from "./clientSide.ts";
import { createWorld, replay } from "../world/world.ts";
import { checkHistory, logsOf } from "../invariants/historyCheck.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";

const OPTIONS: RunOptions = {
  ...DEFAULT_RUN_OPTIONS,
  nodeCount: 1,
  standalone: true,
  unwrittenBytesMax: 2_000,
  // An fsync on the slow disk takes several seconds.
  slowDiskFactor: 200,
};

/** Creates a standalone broker with one topic. */
function setUp(options: Partial<RunOptions> = {}) {
  const events: BrokerEvent[] = [];
  const world = createWorld(
    { seed: 1, options: { ...OPTIONS, ...options }, actions: [] },
    { onEvent: ({ event }) => events.push(event as BrokerEvent) },
  );
  const act = (body: ActionBody): void => expect(world.act(body)).toEqual({ ok: true });
  const wait = (us: number): void => world.runUntil(world.nowUs + us);
  const copies = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
  act({ kind: "createTopic", topic: "orders", ...copies });
  wait(2_000_000);
  const produce = (changes: Partial<ProducerSettings> = {}): void => {
    const settings = { recordsPerSecond: 50, acks: 0, idempotent: false, keyCount: 0 } as const;
    const sizes = { valueBytes: 100, batchRecords: 1 };
    const producer = { client: 2, topic: "orders", ...settings, ...sizes, ...changes };
    act({ kind: "startProducer", ...producer });
    wait(1_000_000);
  };
  const slow = (on: boolean): void => act({ kind: "diskFault", node: 1, fault: "slow", on });
  const count = (kind: BrokerEvent["kind"]): number =>
    events.filter((event) => event.kind === kind).length;
  const isMuted = (): boolean => count("clientMuted") > count("clientUnmuted");
  const logged = (): readonly (string | null)[] =>
    [...logsOf(world.processes).values()].flatMap((log) =>
      [...log.values()].map(({ value }) => value),
    );
  const sent = (): readonly string[] => world.history.unacknowledged.map(({ value }) => value);
  return { world, events, act, wait, produce, slow, count, isMuted, logged, sent };
}

test("a client that outpaces the disk is throttled, and its records arrive in order", () => {
  const { world, wait, produce, slow, count, isMuted, logged, sent } = setUp();
  produce();
  expect(count("clientMuted")).toBe(0);
  slow(true);
  wait(1_000_000);
  expect(isMuted()).toBe(true);
  const received = count("requestReceived");
  wait(500_000);
  expect(isMuted()).toBe(true);
  expect(count("requestReceived")).toBe(received);
  slow(false);
  wait(5_000_000);
  expect(logged()).toEqual(sent().slice(0, logged().length));
  expect(sent().length - logged().length).toBeLessThan(3);
  expect(world.violation).toBeNull();
  expect(replay(world.run, world.nowUs).traceHash()).toBe(world.traceHash());
});

test("requests sent before a disconnect are processed first", () => {
  const { act, wait, produce, slow, isMuted, logged, sent } = setUp();
  produce();
  slow(true);
  wait(1_000_000);
  expect(isMuted()).toBe(true);
  act({ kind: "stopClient", client: 2, crash: true });
  wait(100_000);
  expect(logged().length).toBeLessThan(sent().length - 10);
  slow(false);
  wait(5_000_000);
  expect(isMuted()).toBe(false);
  expect(logged()).toEqual(sent());
});

test("a client that times out retries on a new connection without duplicates", () => {
  const { world, act, wait, produce, slow, count, isMuted } = setUp({
    clientRequestTimeoutUs: 1_000_000,
    unwrittenBytesMax: 500,
  });
  produce({ acks: -1, idempotent: true });
  slow(true);
  wait(4_000_000);
  const timedOut = world.history.requests.filter(
    ({ outcome }) => outcome.kind === "unanswered" && outcome.reason === "timedOut",
  );
  expect(timedOut.length).toBeGreaterThan(0);
  expect(count("clientMuted")).toBeGreaterThan(1);
  slow(false);
  wait(5_000_000);
  act({ kind: "stopClient", client: 2, crash: false });
  wait(5_000_000);
  expect(isMuted()).toBe(false);
  const { lost, duplicates, reordered } = checkHistory(world.history, logsOf(world.processes));
  expect({ lost, duplicates, reordered }).toEqual({ lost: [], duplicates: [], reordered: [] });
  expect(world.history.acknowledged.length).toBeGreaterThan(100);
});

test("a restart unmutes all clients", () => {
  const { act, wait, produce, slow, isMuted, logged, sent } = setUp();
  produce();
  slow(true);
  wait(1_000_000);
  expect(isMuted()).toBe(true);
  act({ kind: "kill", node: 1 });
  slow(false);
  wait(100_000);
  act({ kind: "restart", node: 1 });
  wait(5_000_000);
  // Queued requests are lost with their connection, but requests on the next connection are processed.
  expect(logged().length).toBeLessThan(sent().length - 10);
  expect(sent().slice(-5)).toContain(logged().at(-1));
});

test("backpressure also applies to requests queued during a pause", () => {
  const { act, wait, produce, slow, count, isMuted } = setUp();
  produce();
  slow(true);
  act({ kind: "pause", node: 1 });
  wait(2_000_000);
  const received = count("requestReceived");
  act({ kind: "resume", node: 1 });
  expect(isMuted()).toBe(true);
  expect(count("requestReceived") - received).toBeLessThan(15);
});

test("queued requests are discarded when the broker closes the connection", () => {
  const { world, act, wait, slow, events, logged } = setUp({
    queuedRequestBytesMax: 100,
    advertisedAddresses: ["localhost:9092"],
  });
  const send = (frame: Uint8Array): void => {
    act({ kind: "send", socket: 1, frame: encodeBase64(frame) });
    wait(50_000);
  };
  act({ kind: "connect", socket: 1, node: 1, clientId: "orders-service" });
  slow(true);
  send(produceFrame("taken"));
  send(new Uint8Array(200).fill(255));
  expect(events.at(-1)).toMatchObject({ kind: "clientMuted", waitsFor: "requests" });
  send(produceFrame("never taken"));
  slow(false);
  wait(5_000_000);
  expect(events.filter(({ kind }) => kind === "clientDropped")).toHaveLength(1);
  expect(logged()).toEqual(["taken"]);
  expect(world.processes[0]!.broker!.stopped).toBeNull();
});

test("limits that are never reached have no effect", () => {
  const [none, ...high] = [Infinity, 1_000_000].map((unwrittenBytesMax) => {
    const { world, produce } = setUp({ unwrittenBytesMax });
    produce();
    return world.traceHash();
  });
  expect(high).toEqual([none]);
});

function produceFrame(value: string): Uint8Array {
  const record = { key: null, value: utf8Encode(value) };
  const batch = { baseOffset: 0, leaderEpoch: -1, firstTimestampMs: 1_000, records: [record] };
  const partitions = [{ topic: "orders", partition: 0, records: encodeRecordBatch(batch) }];
  return encodeRequest(
    { api: "produce", transactionalId: null, acks: 1, timeoutMs: 10_000, partitions },
    { apiVersion: 7, correlationId: 1, clientId: "orders-service" },
  );
}
