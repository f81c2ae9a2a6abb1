import { expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import type { Message } from "./message.ts";
import { bytes, Cluster } from "./testing/cluster.ts";
import type { Options } from "./testing/cluster.ts";
import { from, hardState, TestNode } from "./testing/testNode.ts";

const LEASED = { readOnly: "leaseBased", checkQuorum: true } as const;
const without = (id: number) => (m: Message) => m.to !== id && m.from !== id;

/** n1 leads, and its last heartbeat has just been acknowledged. */
function group(options: Options = {}) {
  const cluster = new Cluster(3, { ...LEASED, random: () => 0, ...options });
  cluster.elect(1);
  const pass = (ticks: number, arrives: (m: Message) => boolean = () => true): void => {
    for (let done = 0; done < ticks; done++) {
      for (const id of cluster.ids) cluster.node(id).tick();
      cluster.settle(arrives);
    }
  };
  /** Whether n1 serves a read, by default without any message. */
  const serves = (arrives: (m: Message) => boolean = () => false): boolean => {
    cluster.node(1).readIndex(bytes("r"));
    cluster.settle(arrives);
    return cluster.reads.get(1)!.splice(0).length > 0;
  };
  pass(1);
  return { cluster, leader: cluster.node(1), pass, serves };
}

test("the heartbeat responses of a quorum renew the lease", () => {
  const { pass, serves } = group();
  pass(30, without(3));
  expect(serves()).toBe(true);
});

test("the lease ends before another leader is elected", () => {
  const { cluster, leader, pass, serves } = group();
  cluster.node(3).setRandomizedElectionTimeoutTicks(15);
  pass(7, without(1));
  expect(serves()).toBe(true);
  pass(1, without(1));
  expect(serves()).toBe(false);
  pass(2, without(1));
  expect([leader.role, cluster.node(2).role, serves()]).toEqual(["leader", "leader", false]);
});

test("the lease counts from the heartbeat, not from its response", () => {
  const { leader, pass } = group();
  const delayed: Message[] = [];
  pass(1, (m) => m.to !== 1 || delayed.push(m) === 0);
  pass(5, without(1));
  for (const m of delayed) leader.step(m);
  expect(leader.leaseTicksLeft).toBe(3);
});

test("with leaseClock, the lease expires while the leader is paused", () => {
  let now = 0;
  const { serves } = group({ leaseClock: () => now, leaseTicks: 5 });
  now = 4.9;
  expect(serves()).toBe(true);
  now = 5;
  expect([serves(), serves(() => true)]).toEqual([false, true]);
});

test("a leader whose MsgTimeoutNow may still arrive reads with a quorum", () => {
  const { leader, pass, serves } = group();
  leader.transferLeader(nodeId(2));
  pass(30, ({ type }) => type !== "MsgTimeoutNow");
  expect([leader.status().leadTransferee, serves(), serves(() => true)]).toEqual([0, false, true]);
});

test("a leader has no lease during a membership change", () => {
  const { leader, serves } = group();
  leader.proposeConfChange({
    id: 1,
    type: "ConfChangeRemoveNode",
    nodeId: nodeId(3),
    context: bytes(""),
  });
  expect(serves()).toBe(false);
});

test("a read waits for the first commit in the leader's term", () => {
  const testNode = new TestNode(3, {}, LEASED);
  testNode.lead();
  testNode.node.tick();
  const { context } = testNode.work().find(({ type }) => type === "MsgHeartbeat")!;
  testNode.node.step({ ...from(2, "MsgHeartbeatResp", { term: 1 }), context });
  testNode.work();
  testNode.node.readIndex(bytes("r"));
  expect([testNode.node.hasReady(), testNode.node.leaseTicksLeft]).toEqual([false, 0]);
});

test("a follower ignores forgetLeader and campaign", () => {
  const follower = group().cluster.node(2);
  follower.forgetLeader();
  follower.campaign();
  expect([follower.role, follower.lead]).toEqual(["follower", 1]);
});

test.each(["a restart", "a new term"])("a follower keeps its promise after %s", (event) => {
  const stored = event === "a restart" ? { hardState: hardState(1, 0, 0) } : {};
  const { node } = new TestNode(3, stored, LEASED);
  if (event === "a new term") {
    node.step(from(2, "MsgHeartbeat", { term: 1 }));
    node.step(from(3, "MsgAppResp", { term: 2 }));
  }
  const votes = Array.from({ length: 10 }, () => {
    node.setRandomizedElectionTimeoutTicks(19);
    node.tick();
    node.step(from(3, "MsgVote", { term: 2 }));
    return node.vote;
  });
  expect(votes).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 0, 3]);
});

test("a sole voter may campaign right after a restart", () => {
  const { node } = new TestNode(1, { hardState: hardState(1, 1, 0) }, LEASED);
  node.campaign();
  expect(node.term).toBe(2);
});

test("with safe reads, only a read that all voters confirm grants a lease", () => {
  const { leader, serves } = group({ readOnly: "safe" });
  expect([serves(without(3)), leader.leaseTicksLeft]).toEqual([true, 0]);
  expect([serves(() => true), leader.leaseTicksLeft, serves()]).toEqual([true, 8, false]);
});

test.each([-1, 10, NaN])("leaseTicks %s is rejected", (leaseTicks) => {
  expect(() => group({ leaseTicks })).toThrow(`but is ${leaseTicks}`);
});
