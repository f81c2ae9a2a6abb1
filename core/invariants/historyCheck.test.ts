import { describe, expect, test } from "vitest";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import { checkHistory, logsOf, lostRecords } from "./historyCheck.ts";
import type { Logs } from "./historyCheck.ts";
import type { ActionBody } from "../actions/actions.ts";
import { HistoryLog } from "../clients/historyLog.ts";
import { createWorld } from "../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { threeBrokers } from "../run/scenario.ts";

const AT = { topic: "t", partition: 0 };
const T0 = partitionKey("t", 0);

/** A log of these values, all with the same key. */
function logs(...values: (string | null)[]): Logs {
  return new Map([
    [T0, new Map(values.map((value, offset) => [offset, { offset, key: "k", value }]))],
  ]);
}

/** The logs of a cluster whose leader still holds all of these records, one for each key. */
function uncompactedLogs(policy: "compact" | "delete", ...keys: string[]): Logs {
  const options = { ...DEFAULT_RUN_OPTIONS, logRetentionCheckIntervalMs: 500 };
  const world = createWorld({ ...threeBrokers(1), options });
  const act = (body: ActionBody): void => {
    expect(world.act(body)).toEqual({ ok: true });
    world.runUntil(world.nowUs + 1_000_000);
  };
  world.runUntil(4_000_000);
  act({
    kind: "createTopic",
    topic: AT.topic,
    partitionCount: 1,
    replicationFactor: 3,
    minInsyncReplicas: 2,
    configs: `cleanup.policy=${policy}`,
  });
  for (const key of keys) act({ kind: "produce", ...AT, node: null, key, value: key, acks: -1 });
  const found = logsOf(world.processes);
  expect([...found.get(T0)!.values()].map(({ key }) => key)).toEqual(keys);
  return found;
}

function acknowledged(...values: string[]): HistoryLog {
  const history = new HistoryLog();
  for (const [offset, value] of values.entries()) {
    history.acknowledge({
      client: 2,
      ...AT,
      offset,
      key: "k",
      value,
      acks: -1,
      idempotent: true,
      requests: [offset + 1],
      atUs: 5,
    });
  }
  return history;
}

describe("acknowledged records", () => {
  test("are lost if the log has no record or a different one at their offset", () => {
    const history = acknowledged("c2-1", "c2-2", "c2-3");
    expect(lostRecords(history, logs("c2-1", "c2-2", "c2-3"))).toEqual([]);
    const { lost } = checkHistory(history, logs("c2-1", "c3-1"));
    expect(lost.map(({ value }) => value)).toEqual(["c2-2", "c2-3"]);
  });

  test("are not checked when the partition has no leader or its topic was deleted", () => {
    expect(lostRecords(acknowledged("c2-1"), logs(null))).toEqual([]);
    expect(lostRecords(acknowledged("c2-1"), new Map())).toEqual([]);
  });

  test("with an unknown offset must be somewhere in the log", () => {
    const history = new HistoryLog();
    const record = { client: 2, ...AT, offset: -1, key: "k", value: "c2-9", acks: -1 } as const;
    history.acknowledge({ ...record, idempotent: true, requests: [9], atUs: 5 });
    expect(lostRecords(history, logs("c2-1", "c2-9"))).toEqual([]);
    expect(lostRecords(history, logs("c2-1"))).toHaveLength(1);
  });
});

test("duplicates are reported, along with whether their producer was idempotent", () => {
  const { duplicates } = checkHistory(acknowledged("c2-1"), logs("c2-1", "c3-1", "c2-1", "c3-1"));
  expect(duplicates).toEqual([
    { key: T0, value: "c2-1", offsets: [0, 2], idempotent: true },
    { key: T0, value: "c3-1", offsets: [1, 3], idempotent: false },
  ]);
});

test("records with the same key must stay in the order in which an idempotent producer sent them", () => {
  const { reordered } = checkHistory(
    acknowledged("c2-1", "c2-2"),
    logs("c2-2", "c3-5", "c3-4", "c2-1"),
  );
  expect(reordered).toEqual([{ key: T0, recordKey: "k", first: "c2-2", second: "c2-1" }]);
});

describe("reads", () => {
  const read = (
    history: HistoryLog,
    firstOffset: number,
    atUs: number,
    ...values: string[]
  ): void => void history.reads.push({ client: 3, group: null, ...AT, firstOffset, values, atUs });
  const seek = (history: HistoryLog, offset: number, atUs: number): void =>
    void history.seeks.push({
      client: 3,
      group: null,
      ...AT,
      offset,
      cause: "start",
      askedAtUs: atUs,
      atUs,
    });

  test("of records that are not in the log are unsafe", () => {
    const history = new HistoryLog();
    read(history, 0, 1, "c2-1", "c2-2");
    const { unsafeReads } = checkHistory(history, logs("c2-1", "c3-1"));
    expect(unsafeReads).toEqual([{ client: 3, key: T0, offset: 1, value: "c2-2", atUs: 1 }]);
  });

  test("have no gap if they start where the previous read ended or at a seek position", () => {
    const history = new HistoryLog();
    seek(history, 0, 1);
    read(history, 0, 2, "a", "b");
    read(history, 2, 3, "c");
    seek(history, 1, 4);
    read(history, 1, 5, "b");
    expect(checkHistory(history, new Map()).gaps).toEqual([]);
    read(history, 4, 6, "e");
    const { gaps } = checkHistory(history, new Map());
    expect(gaps).toEqual([{ client: 3, key: T0, expected: 2, found: 4, atUs: 6 }]);
  });

  test.each([
    ["may skip a superseded record that the leader has not compacted yet", "compact", 1, []],
    ["may not skip the latest record of a key in a compacted topic", "compact", 2, [1]],
    ["may not skip a superseded record in a topic without compaction", "delete", 1, [0]],
  ] as const)("%s", (_, policy, firstOffset, missed) => {
    const keys = ["a", "b", "a"];
    const history = new HistoryLog();
    read(history, firstOffset, 1, ...keys.slice(firstOffset));
    const { gaps } = checkHistory(history, uncompactedLogs(policy, ...keys));
    expect(gaps.map(({ expected }) => expected)).toEqual(missed);
  });
});

describe("offset commits", () => {
  const commit = (history: HistoryLog, offset: number, atUs: number): void =>
    void history.commits.push({ client: 3, group: "g", ...AT, offset, atUs });
  const found = (
    history: HistoryLog,
    offset: number,
    askedAtUs: number,
    cause = "committed" as const,
  ): void =>
    void history.seeks.push({
      client: 4,
      group: "g",
      ...AT,
      offset,
      cause,
      askedAtUs,
      atUs: askedAtUs + 5,
    });

  test("that were acknowledged must be returned by later OffsetFetch requests", () => {
    const history = new HistoryLog();
    commit(history, 3, 1);
    commit(history, 7, 10);
    found(history, 7, 11);
    expect(checkHistory(history, new Map()).lostCommits).toEqual([]);
    // This request was sent before the second commit was acknowledged.
    found(history, 3, 9);
    expect(checkHistory(history, new Map()).lostCommits).toEqual([]);
    found(history, 3, 12);
    expect(checkHistory(history, new Map()).lostCommits).toMatchObject([
      { group: "g", committed: { offset: 7 }, found: { offset: 3 } },
    ]);
  });

  test("may be replaced by a reset, even before it is acknowledged", () => {
    const history = new HistoryLog();
    commit(history, 7, 1);
    const reset = { group: "g", topic: AT.topic };
    const operation = history.startOperation(1, "resetOffsets", 10, { reset });
    found(history, 2, 12);
    history.commits.push({ client: 1, group: "g", ...AT, offset: 2, atUs: 20, isReset: true });
    history.endOperation(operation, "done", 20);
    found(history, 2, 30);
    expect(checkHistory(history, new Map()).lostCommits).toEqual([]);
    found(history, 1, 40);
    expect(checkHistory(history, new Map()).lostCommits).toHaveLength(1);
  });

  test("may move backward after the log was truncated", () => {
    const history = new HistoryLog();
    commit(history, 7, 1);
    history.seeks.push({
      client: 3,
      group: "g",
      ...AT,
      offset: 0,
      cause: "outOfRange",
      askedAtUs: 2,
      atUs: 3,
    });
    found(history, 0, 5);
    expect(checkHistory(history, new Map()).lostCommits).toEqual([]);
  });
});
