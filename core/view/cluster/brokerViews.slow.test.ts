import { beforeAll, describe, expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import type { ActionBody, Run, World } from "../../sim/index.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { Projector } from "../project.ts";
import { plainText } from "../narration/richText.ts";
import type { WorldView } from "../model/world.ts";

/** A world and its view. Times are in simulated seconds. */
class Stage {
  readonly #projector = new Projector();
  readonly #world: World;
  view: WorldView;

  constructor(run: Run) {
    this.#world = createWorld(run, { onEvent: this.#projector.onEvent });
    this.view = this.#projector.project(this.#world);
  }

  act(action: ActionBody): void {
    expect(this.#world.act(action)).toEqual({ ok: true });
  }

  run(seconds: number): WorldView {
    const untilUs = this.#world.nowUs + seconds * 1_000_000;
    while (this.#world.nowUs < untilUs) this.#step(50_000);
    return this.view;
  }

  runUntil(wanted: (view: WorldView) => boolean, stepUs = 50_000): WorldView {
    for (let step = 0; step < 1_500; step++) {
      if (wanted(this.view)) return this.view;
      this.#step(stepUs);
    }
    const last = this.view.events.slice(-8).map(({ what }) => plainText(what));
    throw new Error(`Condition not reached. Last events: ${last.join(" ")}`);
  }

  #step(us: number): void {
    this.#world.runUntil(this.#world.nowUs + us);
    this.view = this.#projector.project(this.#world);
  }
}

const idOf = (name: string | null | undefined): number => Number(name?.slice(1));
const ORDERS = { topic: "orders", partition: 0, key: "k1" } as const;

describe("user requests", () => {
  const stage = new Stage(threeBrokers(1042));
  let leader = "";
  let follower = "";

  beforeAll(() => {
    stage.runUntil(({ partitions }) => partitions["orders-0"]?.leaderAlive === true);
    stage.run(3);
    leader = stage.view.partitions["orders-0"]?.leader ?? "";
    follower = stage.view.partitions["orders-0"]?.isr.find((node) => node !== leader) ?? "";
  });

  test("a pending produce request is shown as waiting for the leader's disk and each lagging follower", () => {
    stage.act({ kind: "produce", node: idOf(leader), ...ORDERS, value: "paid", acks: -1 });
    const waiting = stage.runUntil(({ pending }) => pending.length > 0, 500).pending[0];
    expect(waiting).toMatchObject({ node: leader, partition: "orders-0", acks: "all" });
    expect(waiting?.what).toBe("offset 0");
    expect(waiting?.waitsFor).toEqual(expect.arrayContaining(["its own disk", follower]));
    stage.runUntil(({ pending }) => pending[0]?.waitsFor.length === 1, 500);
    stage.runUntil(({ pending }) => pending.length === 0);
    stage.runUntil(({ requests }) => requests.at(-1)?.state !== "waiting", 500);
    expect(stage.view.requests.at(-1)).toMatchObject({ state: "ok", text: "offset 0" });
  });

  test("a leader lookup is described step by step", () => {
    expect(stage.view.lookups.at(-1)).toMatchObject({
      node: leader,
      partition: "orders-0",
      errorName: null,
      outcome: `${leader} is the partition leader and can append`,
      steps: [
        { source: "raftGroup", state: "knewNothing" },
        { source: "metadata", state: "decided", text: `${leader} is the partition leader` },
        { source: "standalone", state: "notAsked" },
      ],
    });
    stage.act({ kind: "produce", node: idOf(follower), ...ORDERS, value: "paid", acks: -1 });
    const { lookups } = stage.run(1);
    expect(lookups.at(-1)).toMatchObject({
      node: follower,
      errorName: "NOT_LEADER_OR_FOLLOWER",
      outcome: `rejected: the partition leader is ${leader}, not ${follower}`,
    });
  });

  test("a Raft partition is led by its Raft group's leader, and a write waits for a majority", () => {
    stage.act({
      kind: "createTopic",
      topic: "ledger",
      partitionCount: 1,
      replicationFactor: 3,
      minInsyncReplicas: 2,
      replicationMode: "raft",
    });
    const { partitions } = stage.runUntil(
      (view) => view.partitions["ledger-0"]?.leaderAlive === true,
    );
    expect(partitions["ledger-0"]).toMatchObject({ mode: "raft", belowMinIsr: false });
    stage.run(3);
    const node = idOf(stage.view.partitions["ledger-0"]?.leader);
    stage.act({ kind: "produce", ...ORDERS, topic: "ledger", node, value: "v", acks: -1 });
    const { pending } = stage.runUntil((view) => view.pending.length > 0, 500);
    expect(pending[0]?.waitsFor).toEqual(["a majority of its Raft group"]);
    stage.runUntil((view) => view.requests.at(-1)?.state === "ok");
    expect(stage.view.lookups.at(-1)?.steps[0]).toMatchObject({
      source: "raftGroup",
      state: "decided",
    });
  });

  test("an admin command's response is shown as a table", () => {
    stage.act({ kind: "admin", command: { kind: "listNodes" } });
    const { adminAnswers } = stage.runUntil((view) => view.adminAnswers.at(-1)?.state === "ok");
    expect(adminAnswers.at(-1)?.command).toBe("list nodes");
    expect(adminAnswers.at(-1)?.rows).toHaveLength(3);
  });

  test("an invalid admin command shows an error", () => {
    const command = { kind: "createPartitions", topic: "orders", partitionCount: 1 } as const;
    stage.act({ kind: "admin", command });
    const { adminAnswers } = stage.runUntil((view) => view.adminAnswers.at(-1)?.state === "error");
    expect(adminAnswers.at(-1)?.command).toBe("create partitions orders");
    expect(adminAnswers.at(-1)?.text).not.toBe("");
  });
});

describe("running clients", () => {
  const stage = new Stage(threeBrokers(7));

  beforeAll(() => {
    stage.runUntil(({ partitions }) => partitions["orders-0"]?.leaderAlive === true);
    stage.act({
      kind: "startProducer",
      client: 2,
      topic: "orders",
      recordsPerSecond: 10,
      acks: -1,
      idempotent: true,
      keyCount: 4,
      valueBytes: 16,
    });
    stage.act({ kind: "startConsumer", client: 3, topic: "orders", group: "readers" });
  });

  test("report statistics", () => {
    const { clients } = stage.runUntil((view) =>
      view.clients.some(({ kind, state }) => kind === "consumer" && state === "stable"),
    );
    expect(clients.map(({ name, kind }) => `${name} ${kind}`)).toEqual([
      "c2 producer",
      "c3 consumer",
    ]);
    const producer = stage.run(4).clients[0];
    expect(producer?.facts[0]).toMatchObject({ what: "acknowledged" });
    expect(producer?.facts[0]?.number).toBeGreaterThan(0);
  });

  test("show their group, assignment and offsets", () => {
    const { groups } = stage.runUntil((view) => (view.groups[0]?.offsets.length ?? 0) > 0);
    expect(groups).toHaveLength(1);
    expect(groups[0]).toMatchObject({ name: "readers", state: "stable" });
    expect(groups[0]?.members).toHaveLength(1);
    expect(groups[0]?.members[0]).toMatchObject({
      isLeader: true,
      assignment: ["orders-0", "orders-1", "orders-2"],
    });
    for (const { committed, lag } of groups[0]?.offsets ?? []) {
      expect(committed).toBeGreaterThan(0);
      expect(lag).toBeGreaterThanOrEqual(0);
    }
  });

  test("show the offsets that were committed before the last one", () => {
    const { groups } = stage.runUntil(
      (view) => (view.groups[0]?.offsets[0]?.earlier.length ?? 0) >= 2,
    );
    const { committed = 0, earlier = [] } = groups[0]?.offsets[0] ?? {};
    expect(committed).toBeGreaterThan(earlier[0]!);
    expect(earlier[0]).toBeGreaterThan(earlier[1]!);
  });

  test("have their commits narrated with group, partition and offset", () => {
    const quiet = new Stage(threeBrokers(1042));
    quiet.run(6);
    quiet.act({ kind: "produce", node: null, ...ORDERS, value: "a", acks: -1 });
    quiet.act({ kind: "startConsumer", client: 3, topic: "orders", group: "readers" });
    const { events } = quiet.runUntil((view) => (view.groups[0]?.offsets.length ?? 0) > 0);
    const texts = events.map(({ what }) => plainText(what));
    expect(texts).toContainEqual(
      expect.stringMatching(/^Group readers committed offset 1 of orders-0\b/),
    );
    expect(texts).not.toContainEqual(expect.stringMatching(/appended .* to __consumer_offsets/));
  });

  test("are labeled with their client id if they are external", () => {
    const { options, ...run } = threeBrokers(1);
    const advertisedAddresses = ["127.0.0.1:9092"];
    const guests = new Stage({ ...run, options: { ...options, advertisedAddresses } });
    guests.run(4);
    guests.act({ kind: "connect", socket: 1, node: 1, clientId: "payments" });
    const facts = [
      { what: "requests", number: 0 },
      { what: "responses", number: 0 },
    ];
    expect(guests.run(1).clients).toMatchObject([
      { name: "c21", kind: "guest", what: "payments", facts },
    ]);
    guests.act({ kind: "close", socket: 1 });
    expect(guests.run(1).clients).toEqual([]);
  });

  test("disappear when they crash, and no acks=all records are lost", () => {
    stage.act({ kind: "stopClient", client: 2, crash: true });
    stage.run(1);
    expect(stage.view.clients.map(({ name }) => name)).toEqual(["c3"]);
    const leader = stage.view.partitions["orders-0"]?.leader;
    expect(stage.view.partitions["orders-0"]?.highWatermark).toBeGreaterThan(0);
    stage.act({ kind: "kill", node: idOf(leader) });
    stage.runUntil(({ partitions }) => partitions["orders-0"]?.leader !== leader);
    stage.run(2);
    expect(stage.view.losses).toEqual([]);
  });
});

test("lists an acks=1 record as lost when the new leader does not have it", () => {
  const stage = new Stage(threeBrokers(11));
  stage.runUntil(({ partitions }) => partitions["orders-0"]?.leaderAlive === true);
  stage.run(3);
  const old = stage.view.partitions["orders-0"]?.leader;
  const produce = (value: string, acks: 0 | 1 | -1): void =>
    stage.act({ kind: "produce", node: idOf(old), ...ORDERS, value, acks });
  produce("kept", -1);
  stage.run(1);
  stage.act({ kind: "cut", nodes: [idOf(old)] });
  produce("acked", 1);
  produce("unacked", 0);
  stage.run(0.3);
  expect(stage.view.losses).toEqual([]);
  stage.runUntil(({ partitions }) => partitions["orders-0"]?.leader !== old);
  stage.runUntil(({ losses }) => losses.length > 0);
  expect(stage.view.losses[0]).toMatchObject({ value: "acked", client: "c1", acks: "1" });
  expect(plainText(stage.view.sentence.what)).toBe("Two records of orders-0 are lost.");
  expect(stage.view.losses[0]?.text).toMatch(
    /^offset 1, acknowledged at .* s; missing on partition leader n\d$/,
  );
  stage.act({ kind: "heal" });
  stage.run(4);
  const heir = idOf(stage.view.partitions["orders-0"]?.leader);
  stage.act({ kind: "kill", node: heir });
  stage.act({ kind: "restart", node: heir });
  const { losses } = stage.runUntil((view) => view.losses.length > 1);
  expect(losses.map(({ value, acks }) => `${value} ${acks}`)).toEqual(["acked 1", "unacked 0"]);
});

test("immediately lists a rejected acks=0 record as lost", () => {
  const stage = new Stage(threeBrokers(11));
  stage.runUntil(({ partitions }) => partitions["orders-0"]?.leaderAlive === true);
  stage.run(3);
  const { leader, replicas } = stage.view.partitions["orders-0"]!;
  const produce = (node: string | null | undefined, value: string): void =>
    stage.act({ kind: "produce", node: idOf(node), ...ORDERS, value, acks: 0 });
  produce(leader, "kept");
  produce(
    replicas.find((name) => name !== leader),
    "refused",
  );
  const { losses, sentence } = stage.runUntil((view) => view.losses.length > 0);
  expect(losses).toMatchObject([{ value: "refused", acks: "0" }]);
  expect(plainText(sentence.what)).toBe("Record k1 is lost.");
  expect(stage.run(3).losses).toEqual(losses);
});

test("records lost to an unclean election are counted", () => {
  const stage = new Stage(threeBrokers(5));
  stage.act({
    kind: "createTopic",
    topic: "risky",
    partitionCount: 1,
    replicationFactor: 2,
    minInsyncReplicas: 1,
    uncleanLeaderElection: true,
  });
  const risky = () => stage.view.partitions["risky-0"];
  stage.runUntil(() => risky()?.leaderAlive === true && risky()?.isr.length === 2);
  stage.run(2);
  const leader = risky()?.leader;
  const other = risky()?.replicas.find((one) => one !== leader);
  expect(risky()).toMatchObject({ uncleanElection: true, uncleanLossCount: 0 });
  stage.act({ kind: "kill", node: idOf(other) });
  stage.runUntil(() => risky()?.isr.length === 1);
  const node = idOf(leader);
  for (const value of ["a", "b", "c"]) {
    stage.act({ kind: "produce", ...ORDERS, topic: "risky", node, value, acks: -1 });
  }
  const isKept = ({ kind, state }: WorldView["requests"][number]): boolean =>
    kind === "produce" && state === "ok";
  stage.runUntil(({ requests }) => requests.filter(isKept).length === 3);
  stage.act({ kind: "kill", node });
  stage.runUntil(() => risky()?.offline === true);
  stage.act({ kind: "restart", node: idOf(other) });
  stage.runUntil(() => risky()?.leader === other && risky()?.leaderAlive === true);
  stage.run(2);
  expect(risky()?.uncleanLossCount).toBe(3);
  expect(stage.view.losses.map(({ value, acks }) => `${value} ${acks}`)).toEqual([
    "a all",
    "b all",
    "c all",
  ]);
});
