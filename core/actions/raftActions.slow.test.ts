import { afterEach, describe, expect, test, vi } from "vitest";
import { GroupReads } from "../broker/consensus/groupReads.ts";
import { DELIVER, DROP, deliverTo, timeOut } from "../scenario/paperScripts.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "../world/world.ts";

const raftGroup = "orders-0";
const rounds = (count: number) => Array<string>(count).fill(DELIVER);
const read = (node: number, mode: string) => `readRecord n${node} ${mode} raftGroup=orders-0`;
const send = (node: number, key: string) => `produce orders 0 key=${key} value=1 node=n${node}`;

/** Takes the steps in Manual mode, after n1 has been elected by three voters and has committed record a. */
function play(steps: (string | string[])[], options = "checkQuorum=false") {
  const all = [timeOut(1), rounds(6), send(1, "a"), rounds(4), ...steps].flat();
  const { run, endsAtUs } = scriptedRun(`
    cluster emptyRaftLogs=true preVote=false produceTimeoutMs=86400000 clientRequestTimeoutUs=86400s ${options}
    timeOut n1
    run 700ms
    createTopic orders replicationMode=raft node=n1
    run 800ms
    setManual orders-0 on
    ${all.map((step) => `${step}\nrun 150ms`).join("\n")}`);
  const world = new World(run);
  world.runUntil(endsAtUs);
  const groupOn = (node: number) =>
    world.processes[node - 1]!.broker!.raftPartitions!.groups.get(raftGroup)!;
  return { world, groupOn, readOn: (node: number) => groupOn(node).reads.last };
}

/** n3 leads term 2 and has committed record b. n1 has heard nothing of it. */
const DEPOSED = [timeOut(3), deliverTo(2, 3, 2, 3), send(3, "b"), deliverTo(2, 3), DROP].flat();

afterEach(() => void vi.restoreAllMocks());

describe("readRecord", () => {
  test.each([
    [1, 2],
    [2, 4],
  ])("on n%i is served after %i deliveries, however late they come", (node, count) => {
    const steps = [read(node, "readIndex"), "run 5s", rounds(count - 1)];
    expect(play(steps).readOn(node)).toMatchObject({ state: "confirming" });
    expect(play([...steps, DELIVER]).readOn(node)).toMatchObject({ record: { key: "a" } });
  });

  test("on a deposed leader is stale if local, and is never served with ReadIndex", () => {
    const { readOn, world } = play([DEPOSED, read(1, "local"), read(3, "local")]);
    expect([readOn(1)?.record?.key, readOn(3)?.record?.key, world.violation]).toEqual([
      "a",
      "b",
      null,
    ]);
    const steps = [DEPOSED, read(1, "readIndex"), rounds(4), "run 5s"];
    expect(play(steps).readOn(1)).toMatchObject({ state: "confirming", confirmedBy: [1] });
    expect(play([...steps, "setManual orders-0 off", "run 1s"]).readOn(1)).toMatchObject({
      failure: "leaderChanged",
    });
  });

  test("times out once timers run", () => {
    const steps = ["cut n1", read(1, "readIndex"), "setManual orders-0 off", "run 3s"];
    expect(play(steps).readOn(1)).toMatchObject({ failure: "timedOut" });
  });

  test("uses a lease only while timers run", () => {
    const leased = (...steps: string[]) =>
      play([read(1, "readIndex"), rounds(2), steps, read(1, "lease")], "").readOn(1);
    expect(leased()).toMatchObject({ state: "confirming" });
    expect(leased("setManual orders-0 off")?.leaseLeftUs).toBeGreaterThan(0);
  });

  test("finds a record that is only on disk", () => {
    const { readOn, groupOn } = play(
      ["run 1s", read(1, "local"), "run 200ms"],
      "partitionFlushBytes=1 partitionMemoryBytes=0",
    );
    expect(groupOn(1).state.log.batches.at(-1)?.bytes).toBeNull();
    expect(readOn(1)?.record).toEqual({ offset: 0, key: "a", value: "1" });
  });

  test("violates linearizability if a deposed leader skips the confirmation", () => {
    const start = Reflect.get(GroupReads.prototype, "start");
    vi.spyOn(GroupReads.prototype, "start").mockImplementation(function (this: GroupReads) {
      start.call(this, "local");
    });
    expect(play([DEPOSED, read(1, "readIndex")]).world.violation?.rule).toBe(
      "Reads are linearizable",
    );
  });
});

test("with rejectStaleTerms, a deposed leader's heartbeats end its term and its read", () => {
  const { readOn, groupOn } = play(
    [DEPOSED, read(1, "readIndex"), rounds(2)],
    "checkQuorum=false rejectStaleTerms=true",
  );
  expect([readOn(1)?.failure, groupOn(1).raft.role]).toEqual(["leaderChanged", "follower"]);
});

describe.each([
  [false, 3],
  [true, 2],
])("a resent record with idempotent=%s leaves %i records", (idempotent, count) => {
  test.each([
    ["while the client waits", [], 1],
    ["after its acknowledgment", rounds(4), 1],
    ["on a new leader", [DELIVER, "kill n1", timeOut(2), rounds(6)].flat(), 2],
  ])("%s", (_, between, node) => {
    const first = `${send(1, "b")} idempotent=${idempotent}\nrun 1s`;
    const { world, groupOn } = play([first, between, `resend node=n${node}`, rounds(6)]);
    expect(world.violation).toBeNull();
    expect(groupOn(node).state.log.logEndOffset).toBe(count);
    expect(world.history.operations.at(-1)).toMatchObject({ id: 3, state: "done" });
  });
});

test("initialVoters leaves the other nodes outside the group", () => {
  const { world, groupOn } = play([], "nodeCount=5 initialVoters=3");
  expect(groupOn(1).loop.confState.voters).toEqual([1, 2, 3]);
  expect([groupOn(1).raft.commit, groupOn(4), world.violation]).toEqual([2, undefined, null]);
});

test("a read in a joint configuration needs a majority of both sets of voters", () => {
  const { world, groupOn, readOn } = play(
    ["setVoters orders-0 n1 n4 n5", "run 1s"],
    "nodeCount=5 initialVoters=3",
  );
  const deliver = (node?: number): void => {
    world.act({ kind: "deliverInbox", raftGroup, ...(node && { node }) });
    world.runUntil(world.nowUs + 300_000);
  };
  const isJoint = () => groupOn(1).loop.confState.votersOutgoing.length > 0;
  for (let left = 40; left > 0 && !isJoint(); left--) deliver();
  world.act({ kind: "dropInbox", raftGroup });
  world.act({ kind: "readRecord", node: 1, mode: "readIndex", raftGroup });
  for (const node of [1, 4, 5, 1]) deliver(node);
  expect([readOn(1)?.state, readOn(1)?.confirmedBy.toSorted((a, b) => a - b)]).toEqual([
    "confirming",
    [1, 4, 5],
  ]);
  for (const node of [2, 1]) deliver(node);
  expect([isJoint(), readOn(1)?.record?.key, world.violation]).toEqual([true, "a", null]);
});

test.each([
  [[], [], "needs at least one voter"],
  [[], [1, 1], "n1 is listed twice"],
  [[], [1, 4], "There is no n4"],
  [[], [3, 2, 1], "already chosen"],
  [["addVoter orders-0"], [1], "An earlier change"],
  [["kill n2", "kill n3"], [1], "needs a majority of the metadata log's voters"],
])("after %j, setVoters rejects %j", (steps, nodes, text) => {
  expect(play(steps).world.act({ kind: "setVoters", raftGroup, nodes })).toMatchObject({
    message: expect.stringContaining(text),
  });
});
