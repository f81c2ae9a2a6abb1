import { describe, expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import { isReassigning } from "../metadata/index.ts";
import { cluster, SNAPSHOTS } from "../sim/testing/raftGroup.contract.ts";

test("adds learners, swaps the voters in one joint change, hands over, and deletes the old replicas last", () => {
  const { start, until, config, partition, ends, play, group } = cluster();
  const seen = new Set<string>();
  start("4,5,3");
  until(() => {
    seen.add(config(3));
    if (partition().replicas.includes(nodeId(1))) expect(group(1)).toBeDefined();
    return partition().replicas.join() === "4,5,3";
  });
  expect([...seen]).toEqual([
    "/123/",
    "/123/4",
    "/123/45",
    "123/345/",
    "/345/12",
    "/345/2",
    "/345/",
  ]);
  expect(partition()).toMatchObject({ leader: 4, leaderEpoch: 3, isr: [4, 5, 3] });
  play("produce orders 0 key=a value=4", "run 2s");
  expect(ends()).toEqual({ 3: 4, 4: 4, 5: 4 });
});

test("changes the replication factor in both directions", () => {
  const { move, config, ends, play } = cluster({ options: SNAPSHOTS });
  move("5");
  expect(config(5)).toBe("/5/");
  move("1,2,4,5,6");
  play("run 1s");
  expect([config(1), ends()]).toEqual(["/12456/", { 1: 3, 2: 3, 4: 3, 5: 3, 6: 3 }]);
});

test("a preferred election transfers the leadership", () => {
  const { move, play, partition } = cluster();
  move("3,1,2");
  play("run 2s");
  expect(partition().leader).toBe(1);
  play("admin elect-preferred-leaders", "run 2s");
  expect(partition()).toMatchObject({ leader: 3, leaderEpoch: 3 });
  expect(partition().transferee).toBeUndefined();
});

describe.each(["/123/4", "/123/456", "123/456/", "/456/123"])("at the configuration %s", (step) => {
  test("a new leader resumes the move after a power cut", () => {
    const { start, until, config, play, arrive, ends } = cluster({ options: SNAPSHOTS });
    start("4,5,6");
    until(() => config(1) === step);
    play("powerCut", "powerOn", "run 3s");
    arrive("4,5,6");
    play("run 2s");
    expect(ends()).toEqual({ 4: 3, 5: 3, 6: 3 });
  });

  test("a cancellation returns to the original replicas, which keep their logs", () => {
    const { start, until, config, play, move, ends, group } = cluster();
    const { state } = group(2)!;
    start("4,5,6");
    until(() => config(1) === step);
    move("1,2,3");
    play("run 5s");
    expect([config(2), ends()]).toEqual(["/123/", { 1: 3, 2: 3, 3: 3 }]);
    expect(group(2)!.state).toBe(state);
  });
});

test.each([
  [["kill n4"], "n4 to come online"],
  [["kill n2", "kill n3"], "a quorum (down: n2 and n3)"],
])("after %j, a move waits for %s, and can be canceled", (faults, reason) => {
  const { start, play, move, awaited, group } = cluster();
  play(...faults, "run 5s");
  start("4,5,6");
  play("run 5s");
  expect(awaited()).toBe(reason);
  move("1,2,3");
  play("run 1s");
  expect([awaited(), group(5)]).toEqual([null, undefined]);
});

test("a replica that is added again is a new member, and restarts as one", () => {
  const { move, group, play, ends } = cluster({ options: SNAPSHOTS });
  const ids = [group(3)!.raft.id];
  for (let left = 2; left > 0; left--) {
    move("1,2");
    move("1,2,3");
    ids.push(group(3)!.raft.id);
  }
  expect(new Set(ids).size).toBe(3);
  play("kill n3", "restart n3", "run 3s");
  expect([group(3)!.raft.id, ends()[3]]).toEqual([ids[2], 3]);
});

test.each([
  ["kill n3", "restart n3"],
  ["cut n3", "heal"],
])("a replica that has missed both its removal and its return catches up (%s)", (fault, remedy) => {
  const { move, start, arrive, play, ends } = cluster({ options: SNAPSHOTS });
  play(fault, "run 3s");
  move("1,2");
  start("1,2,3");
  play("createTopic other partitionCount=6", "produce orders 0 key=a value=4", "run 8s", remedy);
  arrive("1,2,3");
  expect(ends()).toEqual({ 1: 4, 2: 4, 3: 4 });
});

test("new replicas start no group of their own while the old one is down", () => {
  const { start, arrive, play, group, ends } = cluster({ replicationFactor: 1 });
  play("kill n1", "run 3s");
  start("4,5,6");
  play("run 10s");
  for (const node of [4, 5, 6])
    expect(group(node)!.raft.status()).toMatchObject({ term: 0, lastIndex: 0 });
  play("restart n1");
  arrive("4,5,6");
  expect(ends()).toMatchObject({ 4: 3, 5: 3, 6: 3 });
});

test.each([3, 1])(
  "a move from %i replicas is not complete until the new voters can elect a leader",
  (replicationFactor) => {
    const { world, start, until, config, play, partition, arrive } = cluster({
      replicationFactor,
      options: "electionTicks=40",
    });
    start("1,4,5");
    until(() => config(1).startsWith("/145/"));
    // The new voters do not learn that the joint configuration has ended.
    play("setLink n1 n4 isCut=true", "setLink n1 n5 isCut=true");
    for (const { from, id } of world.flights())
      if (from.name === "n1") world.act({ kind: "dropMessage", message: id });
    play("run 3s");
    expect(config(4)).toMatch(/^1\d*\/145/);
    expect(isReassigning(partition())).toBe(true);
    play("setLink n1 n4", "setLink n1 n5");
    arrive("1,4,5");
    play("kill n1");
    until(() => partition().leader !== 1);
  },
);

test("a replica that has missed its removal cannot depose the leader, and deletes its files when it learns", () => {
  const { move, play, group, files } = cluster({
    options: `checkQuorum=false preVote=false ${SNAPSHOTS}`,
  });
  play("holdStage n3 send on", "cut n3", "run 4s");
  move("1,2,4");
  const { term } = group(1)!.raft;
  play("heal", "run 6s");
  expect(group(3)!.raft.term).toBeGreaterThan(term);
  expect(group(1)!.raft.status()).toMatchObject({ term, role: "leader" });
  expect(files(3)).not.toEqual([]);
  play("kill n3", "restart n3", "run 8s");
  expect(files(3)).toEqual([]);
});

test("a leaving leader hands over to another voter if it cannot reach the first", () => {
  const { start, until, config, play, arrive, partition } = cluster();
  start("4,5,6");
  until(() => config(4) === "/456/123");
  play("setLink n1 n4 isCut=true");
  arrive("4,5,6");
  expect(partition().leader).toBe(5);
});

test("a move that replaces a removed node can be canceled", () => {
  const { start, play, move, config } = cluster();
  play("kill n3", "kill n4", "run 5s", "removeNode n3", "run 5s");
  start("1,2,4");
  play("run 2s");
  expect(config(1)).toBe("/12/4");
  move("1,2,3");
  play("run 3s");
  expect(config(1)).toBe("/12/");
});

test("a demoted leader with a longer log does not block a voter that is still in the joint configuration", () => {
  const { world, start, until, config, play, arrive } = cluster({
    replicationFactor: 1,
  });
  start("4");
  until(() => config(1) === "/4/1");
  play("setLink n1 n4 isCut=true");
  for (const { from, id } of world.flights())
    if (from.name === "n1") world.act({ kind: "dropMessage", message: id });
  play("produce orders 0 key=a value=4", "run 4s");
  expect(config(4)).toBe("1/4/");
  play("setLink n1 n4");
  arrive("4");
});
