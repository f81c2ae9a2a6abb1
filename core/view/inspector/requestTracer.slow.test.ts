import { expect, test } from "vitest";
import type { ActionBody } from "../../sim/index.ts";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";
import type { Inspected } from "../model/inspection.ts";
import { Projector } from "../project.ts";
import type { WorldView } from "../model/world.ts";

/** Creates a cluster, takes the given actions and runs until 4 s. */
function cluster(...actions: readonly ActionBody[]) {
  const projector = new Projector();
  const world = createWorld(threeBrokers(1042), { onEvent: projector.onEvent });
  world.runUntil(3_000_000);
  for (const action of actions) expect(world.act(action)).toEqual({ ok: true });
  world.runUntil(4_000_000);
  return {
    act: (action: ActionBody) => expect(world.act(action)).toEqual({ ok: true }),
    inspect: (what: Inspected) => projector.inspect(what),
    run: (us: number): WorldView => {
      world.runUntil(world.nowUs + us);
      return projector.project(world);
    },
  };
}

const record = (topic: string, acks: 0 | 1 | -1): ActionBody => ({
  kind: "produce",
  topic,
  partition: 0,
  node: null,
  key: "k",
  value: "v",
  acks,
});

/** Partition segments are only written once a megabyte has accumulated. */
const LARGE_RECORDS = {
  client: 2,
  topic: "orders",
  recordsPerSecond: 200,
  acks: 1,
  idempotent: false,
  keyCount: 0,
  valueBytes: 10_000,
} as const;

/** Returns the view with the last produce request inspected. */
function traced(made: ReturnType<typeof cluster>, afterUs: number): WorldView {
  const { requests } = made.run(afterUs);
  const { id } = requests.findLast(({ kind }) => kind === "produce")!;
  made.inspect({ kind: "request", id });
  return made.run(1);
}

const BUFFERS =
  "buffers it in memory until the next flush, due at 1048576 committed bytes at the latest";

const textsOf = (view: WorldView, isWanted: (node: string) => boolean) =>
  view.inspection!.recordSteps.filter(({ node }) => isWanted(node)).map(({ text }) => text);

test("traces a record from the leader's log to the segment file", () => {
  const made = cluster(record("orders", -1));
  made.act({ kind: "startProducer", ...LARGE_RECORDS });
  const view = traced(made, 3_000_000);
  const { leader } = view.partitions["orders-0"]!;
  expect(textsOf(view, (node) => node === leader)).toEqual([
    "assigns offset 0 and writes it to its WAL",
    "has it on disk",
    "advances the high watermark to 1: the record is readable",
    BUFFERS,
    "responds to the client",
    expect.stringMatching(/^flushes it to the segment .*orders/),
  ]);
  expect(
    textsOf(view, (node) => node !== leader)
      .filter((text) => !text.startsWith("flushes"))
      .toSorted(),
  ).toEqual([
    "fetches it and writes it to its WAL",
    "fetches it and writes it to its WAL",
    "has it on disk",
    "has it on disk",
  ]);
  const times = view.inspection!.recordSteps.map(({ atUs }) => atUs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
});

test("finds the offset of an acks=0 record in the leader's log", () => {
  const made = cluster(record("orders", -1));
  made.act(record("orders", 0));
  const view = traced(made, 1_000_000);
  expect(view.inspection!.recordSteps[0]?.text).toBe("assigns offset 1 and writes it to its WAL");
});

const RAFT_TOPIC = {
  kind: "createTopic",
  topic: "r",
  partitionCount: 1,
  replicationFactor: 3,
  minInsyncReplicas: 1,
  replicationMode: "raft",
} as const;

test("in Raft mode, traces a record from its proposal through the quorum to the segment file", () => {
  const made = cluster(RAFT_TOPIC);
  made.act(record("r", -1));
  made.run(500_000);
  made.act({ kind: "startProducer", ...LARGE_RECORDS, topic: "r" });
  const view = traced(made, 2_000_000);
  const { leader, leaderEpoch } = view.partitions["r-0"]!;
  const index = /entry (\d+)/.exec(view.inspection!.recordSteps[0]!.text)![1];
  expect(textsOf(view, (node) => node === leader)).toEqual([
    `proposes it to the partition's Raft group as entry ${index} of term ${leaderEpoch}`,
    `writes entry ${index} to its WAL`,
    `has entry ${index} on disk`,
    `has committed entry ${index}: a majority has it on disk`,
    `applies entry ${index}: decodes the header of a batch with 1 record`,
    `assigns offset 0 and leader epoch ${leaderEpoch}, and appends it to the partition`,
    "advances the high watermark to 1: the record is readable",
    BUFFERS,
    "responds to the client",
    expect.stringMatching(/^flushes it to the segment /),
  ]);
  const texts = textsOf(view, () => true);
  const beforeCommit = texts.slice(
    0,
    texts.findIndex((text) => text.startsWith("has committed")),
  );
  expect(beforeCommit.filter((text) => text.endsWith(" on disk")).length).toBeGreaterThanOrEqual(2);
  expect(texts.filter((text) => text.endsWith(": the record gets offset 0"))).toHaveLength(2);
});

test("in Raft mode, a record without a quorum stops at the leader's disk", () => {
  const made = cluster(RAFT_TOPIC);
  const leader = Number(made.run(1).partitions["r-0"]!.leader!.slice(1));
  made.act({ kind: "cut", nodes: [leader] });
  made.act({ ...record("r", -1), node: leader } as ActionBody);
  const verbs = textsOf(traced(made, 500_000), () => true).map((text) => text.split(" ")[0]);
  expect(verbs).toEqual(["proposes", "writes", "has"]);
});

test("stops tracing an unreplicated record when the leader changes", () => {
  const made = cluster();
  const leader = Number(made.run(1).partitions["orders-0"]!.leader!.slice(1));
  made.act({ kind: "cut", nodes: [leader] });
  made.act({ ...record("orders", 1), node: leader } as ActionBody);
  made.run(8_000_000);
  made.act(record("orders", -1));
  made.run(2_000_000);
  const { requests } = made.run(1);
  const { id } = requests.find(({ kind }) => kind === "produce")!;
  made.inspect({ kind: "request", id });
  const { recordSteps } = made.run(1).inspection!;
  expect(recordSteps.at(-1)?.text).toMatch(/^learns that n\d is the new partition leader$/);
  expect(recordSteps.every(({ text }) => !text.startsWith("fetches"))).toBe(true);
});

test("lists a node's requests with their Kafka names and shows which errors are retriable", () => {
  const made = cluster();
  const leader = Number(made.run(1).partitions["orders-0"]!.leader!.slice(1));
  const other = (leader % 3) + 1;
  made.inspect({ kind: "node", id: other });
  made.act({ ...record("orders", 1), node: other } as ActionBody);
  const { received } = made.run(1_000_000).inspection!;
  expect(received.map(({ api }) => api)).toEqual(
    expect.arrayContaining(["ApiVersions", "Produce"]),
  );
  expect(received.find(({ api }) => api === "Produce")).toMatchObject({
    from: "c1",
    text: "record for orders-0",
    errorName: "NOT_LEADER_OR_FOLLOWER",
    errorCode: 6,
    isRetriable: true,
  });
});
