import { describe, expect, test } from "vitest";
import type { ActionBody } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { ErrorCode } from "../../wire/index.ts";
import { createWorld } from "../../world/world.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { POISON_VALUE } from "./tuning.ts";

const SECOND = 1_000_000;
const topic = "orders";

function lab(groupProtocol: "classic" | "consumer", partitionCount = 1, configs?: string) {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    nodeCount: 1,
    groupInitialRebalanceDelayMs: 0,
    groupConsumerHeartbeatIntervalMs: 500,
    groupConsumerSessionTimeoutMs: 6_000,
    logRetentionCheckIntervalMs: 250,
  };
  const events: WorldEvent[] = [];
  const world = createWorld(
    { seed: 1, options, actions: [] },
    { onEvent: (one) => events.push(one) },
  );
  const act = (body: object) => expect(world.act(body as ActionBody)).toEqual({ ok: true });
  const wait = (seconds: number) => {
    world.runUntil(world.nowUs + seconds * SECOND);
    expect(world.violation).toBeNull();
  };
  act({
    kind: "createTopic",
    topic,
    partitionCount,
    replicationFactor: 1,
    ...(configs && { configs }),
  });
  wait(3);
  const send = (value: string) =>
    act({ kind: "produce", topic, partition: 0, key: "k", value, acks: -1, node: null });
  const load = { topic, acks: -1, idempotent: false, keyCount: 10, valueBytes: 10 };
  return {
    world,
    act,
    wait,
    send,
    fill: (count: number) => {
      for (let at = 0; at < count; at++) send(`v${at}`);
      wait(1);
    },
    produce: (recordsPerSecond: number) =>
      act({ kind: "startProducer", client: 2, recordsPerSecond, ...load }),
    consume: (client: number, settings: object = {}) =>
      act({ kind: "startConsumer", client, topic, group: "g", groupProtocol, ...settings }),
    offsets: () =>
      world.history.processed!.flatMap(({ firstOffset, values }) =>
        values.map((_, at) => firstOffset + at),
      ),
    eventsOf: (kind: string) =>
      // oxlint-disable-next-line typescript/no-explicit-any -- The fields depend on the kind.
      events.flatMap(({ atUs, event }) => (event.kind === kind ? [{ ...event, atUs } as any] : [])),
    probe: (client: number) => world.clients.find((one) => one.client === client),
  };
}

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

describe.each(["classic", "consumer"] as const)("with the %s protocol", (protocol) => {
  test("each record takes its time, which can change during a poll", () => {
    const { world, act, fill, consume, wait, offsets } = lab(protocol);
    fill(10);
    consume(3, { workMs: 200 });
    while (offsets().length < 3) wait(0.01);
    act({ kind: "setWork", client: 3, workMs: 50 });
    wait(2);
    const times = world.history.processed!.map(
      ({ startedAtUs, atUs }) => (atUs - startedAtUs) / 1_000,
    );
    expect(times).toEqual([200, 200, 200, 200, 50, 50, 50, 50, 50, 50]);
  });

  test("a member that misses its deadline leaves, cannot commit, and repeats its poll", () => {
    const { fill, consume, wait, offsets, eventsOf, world } = lab(protocol);
    fill(10);
    // With KIP-848, an empty group would accept the commit.
    const instanceId = protocol === "consumer" ? "a" : null;
    const slow = { workMs: 300, maxPollRecords: 5, maxPollIntervalMs: 1_000 };
    consume(3, { ...slow, commit: "after", instanceId });
    wait(8);
    const [missed] = eventsOf("pollDeadlineMissed");
    expect(missed).toMatchObject({
      recordCount: 5,
      doneCount: 3,
      atUs: missed.polledAtUs + SECOND,
    });
    expect(eventsOf("commitFailed")[0]).toMatchObject({ offsets: [{ partition: 0, offset: 5 }] });
    expect(offsets().slice(0, 15)).toEqual([...range(0, 5), ...range(0, 5), ...range(0, 5)]);
    expect(world.history.commits).toEqual([]);
  });

  test("heartbeats continue during a poll that is longer than the session, even in a rebalance", () => {
    const { fill, consume, wait, offsets, eventsOf } = lab(protocol, 2);
    fill(10);
    consume(3, { workMs: 1_000, maxPollIntervalMs: 20_000, commit: "after" });
    wait(2);
    consume(4);
    wait(15);
    expect(offsets()).toEqual(range(0, 10));
    expect(eventsOf("commitFailed")).toEqual([]);
  });

  test.each([
    ["after", true, [...range(0, 7), ...range(5, 12)]],
    ["before", true, [...range(0, 7), ...range(10, 12)]],
    ["auto", true, [...range(0, 7), ...range(5, 12)]],
    ["after", false, range(0, 12)],
    ["before", false, range(0, 12)],
    ["auto", false, range(0, 12)],
  ])("commit %s, crash %s", (commit, crash, expected) => {
    const { act, fill, consume, wait, offsets } = lab(protocol);
    fill(12);
    consume(3, { workMs: 300, maxPollRecords: 5, commit });
    while (offsets().length < 7) wait(0.01);
    act({ kind: "stopClient", client: 3, crash });
    consume(4);
    wait(12);
    expect(offsets()).toEqual(expected);
  });

  test.each([
    [null, true],
    ["a", false],
  ])("a restart with the instance id %s moves its partitions: %s", (instanceId, isMoved) => {
    const { world, act, consume, wait, probe } = lab(protocol, 2);
    consume(3, { instanceId });
    consume(4);
    wait(5);
    const before = world.history.assignments!.length;
    act({ kind: "restartClient", client: 3, maxPollRecords: 7 });
    wait(0.5);
    expect(probe(3)).toMatchObject({ state: "restarting" });
    wait(8);
    expect(probe(3)).toMatchObject({
      state: "stable",
      assigned: [{}],
      tuning: { maxPollRecords: 7 },
    });
    expect(world.history.assignments!.slice(before).some(({ client }) => client === 4)).toBe(
      isMoved,
    );
  });

  test("a poison record crashes every reader, until one skips it", () => {
    const { world, act, send, fill, consume, wait, offsets, eventsOf } = lab(protocol);
    send(POISON_VALUE);
    fill(2);
    consume(3);
    wait(20);
    expect(eventsOf("consumerRestarted").length).toBeGreaterThan(2);
    expect(offsets()).toEqual([]);
    act({ kind: "restartClient", client: 3, onPoison: "skip" });
    wait(15);
    expect(offsets()).toEqual([0, 1, 2]);
    expect(world.history.processed![0]).toMatchObject({ poison: "skip" });
  });

  test("a dead letter is stored before the next record is processed", () => {
    const { world, send, fill, consume, wait, offsets } = lab(protocol);
    send(POISON_VALUE);
    fill(2);
    consume(3, { onPoison: "deadLetter" });
    wait(5);
    const letter = world.history.acknowledged.at(-1)!;
    expect(letter).toMatchObject({ topic: "orders-dead-letters", value: POISON_VALUE, offset: 0 });
    expect(offsets()).toEqual([0, 1, 2]);
    expect(world.history.processed![1]!.atUs).toBe(letter.atUs);
  });

  test.each(["earliest", "latest", "none"])(
    "retention overtakes a group with the reset %s",
    (policy) => {
      const { act, produce, consume, wait, offsets, eventsOf, probe } = lab(
        protocol,
        1,
        "retention.ms=2000 segment.ms=500",
      );
      consume(3);
      produce(10);
      wait(2);
      act({ kind: "stopClient", client: 3, crash: false });
      wait(6);
      const count = offsets().length;
      act({ kind: "restartClient", client: 3, autoOffsetReset: policy });
      wait(3);
      const [reset] = eventsOf("positionReset");
      const failure = { state: "failed", errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
      expect(probe(3)).toMatchObject(policy === "none" ? failure : { state: "stable" });
      expect(reset?.fromOffset).toBe(policy === "none" ? undefined : count);
      expect(offsets()[count]).toBe(reset?.toOffset);
      expect(reset?.toOffset >= 78).toBe(policy === "latest");
    },
  );
});

test("a new group at the latest offset may commit it without reading", () => {
  const { world, fill, consume, wait, offsets } = lab("classic");
  fill(3);
  consume(3, { autoOffsetReset: "latest" });
  wait(3);
  expect(offsets()).toEqual([]);
  expect(world.history.commits).toMatchObject([{ offset: 3 }]);
});

test("an automatic commit that waited for a poll starts the next interval", () => {
  const { world, fill, consume, wait } = lab("classic");
  fill(12);
  consume(3, { workMs: 700, maxPollRecords: 1 });
  wait(7);
  const offsets = world.history.commits.map(({ offset }) => offset);
  expect(offsets.slice(1, 4).map((offset, at) => offset - offsets[at]!)).toEqual([2, 2, 2]);
});

test("a static member whose commit is fenced processes no further poll", () => {
  const { fill, consume, wait, eventsOf } = lab("classic");
  fill(30);
  const settings = { workMs: 100, maxPollRecords: 1, commit: "after", instanceId: "a" };
  consume(3, settings);
  wait(1);
  consume(4, settings);
  wait(3);
  const fenced = { client: 3, errorCode: ErrorCode.FENCED_INSTANCE_ID };
  expect(eventsOf("commitFailed")).toMatchObject([fenced]);
  expect(eventsOf("consumerFailed")).toMatchObject([fenced]);
});

test("a stop cancels a restart", () => {
  const { act, consume, wait, probe } = lab("classic");
  consume(3);
  wait(2);
  act({ kind: "restartClient", client: 3 });
  wait(0.5);
  act({ kind: "stopClient", client: 3, crash: false });
  wait(3);
  expect(probe(3)).toBeUndefined();
});

test("a producer changes its rate and its hot key while it runs, and keeps them and its numbering in a restart", () => {
  const { world, act, produce, wait } = lab("classic", 3);
  produce(10);
  wait(2);
  act({ kind: "setLoad", client: 2, recordsPerSecond: 100, hotKeyPercent: 80 });
  act({ kind: "restartClient", client: 2 });
  wait(2);
  const before = world.history.acknowledged.length;
  wait(1);
  const last = world.history.acknowledged.slice(before);
  expect(last.length).toBeCloseTo(100, -1);
  expect(last.filter(({ key }) => key === "hot").length / last.length).toBeCloseTo(0.8, 1);
  const values = world.history.acknowledged.map(({ value }) => value);
  expect(new Set(values).size).toBe(values.length);
});

test.each([
  [{ maxPollRecords: 0 }, "max.poll.records must be a whole number from 1 to 10000, not 0."],
  [
    { groupProtocol: "consumer", sessionTimeoutMs: 9_000 },
    "session.timeout.ms cannot be set with group.protocol=consumer",
  ],
  [{ group: null, commit: "after" }, "The setting commit needs a group."],
  [{ instanceId: "a b" }, "group.instance.id must be"],
])("%j is refused", (settings, message) => {
  const { world } = lab("classic");
  const result = world.act({
    kind: "startConsumer",
    client: 3,
    topic,
    group: "g",
    ...settings,
  } as ActionBody);
  expect(JSON.stringify(result)).toContain(message);
});
