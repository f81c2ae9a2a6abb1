import { describe, expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import type { Message } from "./message.ts";
import { bytes, Cluster } from "./testing/cluster.ts";
import type { Options } from "./testing/cluster.ts";
import { from, TestNode } from "./testing/testNode.ts";

/** The leader of a three-node group whose followers are up to date. */
function leaderOfThree(options: Options = {}): TestNode {
  const testNode = new TestNode(3, {}, options);
  testNode.lead();
  testNode.work();
  const { term } = testNode.node;
  for (const id of [2, 3]) testNode.node.step(from(id, "MsgAppResp", { term, index: 1 }));
  testNode.work();
  return testNode;
}

const timeoutsIn = (messages: readonly Message[]): number[] =>
  messages.filter((m) => m.type === "MsgTimeoutNow").map((m) => m.to);

describe("a leadership transfer (thesis, section 3.10)", () => {
  test("to an up-to-date member starts an election immediately", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.node(1).transferLeader(nodeId(3));
    cluster.settle();
    expect(cluster.node(3).role).toBe("leader");
    expect(cluster.node(3).term).toBe(2);
    expect(cluster.node(1).lead).toBe(3);
  });

  test("first brings the transferee's log up to date", () => {
    const testNode = leaderOfThree();
    testNode.node.propose(bytes("x"));
    testNode.work();
    testNode.node.transferLeader(nodeId(2));
    expect(timeoutsIn(testNode.work())).toEqual([]);
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    expect(timeoutsIn(testNode.work())).toEqual([2]);
  });

  test("works for a member that needs a snapshot", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.member(3).crash();
    cluster.node(1).propose(bytes("x"));
    cluster.settle();
    cluster.member(1).compact();
    cluster.member(3).restart();
    cluster.node(1).transferLeader(nodeId(3));
    cluster.node(1).tick();
    cluster.settle();
    expect(cluster.node(3).role).toBe("leader");
  });

  test("can be requested through a follower on behalf of another member", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.node(2).transferLeader(nodeId(3));
    cluster.settle();
    expect(cluster.node(3).role).toBe("leader");
  });

  test("can be requested by a follower for itself", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.node(2).transferLeader(nodeId(2));
    cluster.settle();
    expect(cluster.node(2).role).toBe("leader");
  });

  test("is ignored without a leader", () => {
    const testNode = new TestNode(3);
    testNode.node.transferLeader(nodeId(2));
    expect(testNode.work()).toEqual([]);
  });

  test("makes the leader drop proposals until the transfer completes or times out", () => {
    const testNode = leaderOfThree();
    testNode.node.transferLeader(nodeId(2));
    expect(testNode.node.status().leadTransferee).toBe(2);
    expect(testNode.node.propose(bytes("x"))).toBe("proposalDropped");
    // The transfer times out one election timeout after it was requested.
    for (let i = 0; i < 9; i++) testNode.node.tick();
    expect(testNode.node.propose(bytes("x"))).toBe("proposalDropped");
    testNode.node.tick();
    expect(testNode.node.status().leadTransferee).toBe(0);
    expect(testNode.node.propose(bytes("x"))).toBe("ok");
  });

  test("gets a full election timeout regardless of when it is requested", () => {
    const testNode = leaderOfThree();
    for (let i = 0; i < 8; i++) testNode.node.tick();
    testNode.node.transferLeader(nodeId(2));
    for (let i = 0; i < 9; i++) testNode.node.tick();
    expect(testNode.node.status().leadTransferee).toBe(2);
  });

  test("continues if requested again, and restarts for a different target", () => {
    const testNode = leaderOfThree();
    testNode.node.transferLeader(nodeId(2));
    testNode.node.transferLeader(nodeId(2));
    expect(timeoutsIn(testNode.work())).toEqual([2]);
    testNode.node.transferLeader(nodeId(3));
    expect(timeoutsIn(testNode.work())).toEqual([3]);
    expect(testNode.node.status().leadTransferee).toBe(3);
  });

  test("to the leader itself aborts a transfer in progress", () => {
    const testNode = leaderOfThree();
    testNode.node.transferLeader(nodeId(2));
    testNode.node.transferLeader(nodeId(1));
    expect(testNode.node.status().leadTransferee).toBe(0);
    expect(testNode.node.propose(bytes("x"))).toBe("ok");
  });

  test("to a non-member or learner is ignored", () => {
    const testNode = leaderOfThree();
    testNode.node.applyConfChange({
      id: 0,
      type: "ConfChangeAddLearnerNode",
      nodeId: nodeId(3),
      context: bytes(""),
    });
    testNode.node.transferLeader(nodeId(9));
    testNode.node.transferLeader(nodeId(3));
    expect(testNode.node.status().leadTransferee).toBe(0);
    expect(timeoutsIn(testNode.work())).toEqual([]);
  });

  test("is aborted when the transferee is removed", () => {
    const testNode = leaderOfThree();
    testNode.node.transferLeader(nodeId(3));
    testNode.node.applyConfChange({
      id: 0,
      type: "ConfChangeRemoveNode",
      nodeId: nodeId(3),
      context: bytes(""),
    });
    expect(testNode.node.status().leadTransferee).toBe(0);
  });

  test("is aborted when the term changes", () => {
    const testNode = leaderOfThree();
    testNode.node.transferLeader(nodeId(3));
    testNode.node.step(from(2, "MsgHeartbeat", { term: 2 }));
    expect(testNode.node.status()).toMatchObject({ leadTransferee: 0, role: "follower" });
  });
});

describe("MsgTimeoutNow", () => {
  test("starts an election despite PreVote and leader leases", () => {
    const cluster = new Cluster(3, { preVote: true, checkQuorum: true });
    cluster.elect(1);
    // The other nodes have just heard from their leader and would ignore an ordinary vote request.
    cluster.node(1).tick();
    cluster.settle();
    cluster.node(1).transferLeader(nodeId(2));
    cluster.settle();
    expect(cluster.node(2).role).toBe("leader");
  });

  test("causes the vote requests to be marked as a leadership transfer", () => {
    const testNode = new TestNode(3, {}, { preVote: true });
    testNode.node.step(from(2, "MsgTimeoutNow", { term: 1 }));
    expect(testNode.work()).toMatchObject([
      { type: "MsgVote", to: 2, term: 2, context: bytes("CampaignTransfer") },
      { type: "MsgVote", to: 3, term: 2, context: bytes("CampaignTransfer") },
    ]);
  });

  test("is ignored by candidates, leaders and non-voters", () => {
    const candidate = new TestNode(3);
    candidate.node.campaign();
    candidate.node.step(from(2, "MsgTimeoutNow", { term: 1 }));
    expect(candidate.node.term).toBe(1);
    const leader = leaderOfThree();
    leader.node.step(from(2, "MsgTimeoutNow", { term: 1 }));
    expect(leader.node.role).toBe("leader");
    const nonMember = new TestNode(0);
    nonMember.node.step(from(2, "MsgTimeoutNow", { term: 1 }));
    expect([nonMember.node.role, nonMember.node.term]).toEqual(["follower", 1]);
  });
});

test.each(["times out", "is canceled"])(
  "an idle group leaves its joint configuration when a transfer %s",
  (end) => {
    const cluster = new Cluster(5);
    cluster.elect(1);
    const leader = cluster.node(1);
    const changes = [4, 5].map(
      (id) => ({ type: "ConfChangeRemoveNode", nodeId: nodeId(id) }) as const,
    );
    leader.proposeConfChange({ transition: "auto", changes, context: bytes("") });
    leader.transferLeader(nodeId(3));
    cluster.settle(({ type }) => type !== "MsgTimeoutNow");
    expect(leader.status().confState.votersOutgoing).toHaveLength(5);
    if (end === "is canceled") leader.transferLeader(nodeId(1));
    else for (let ticks = 0; ticks < 10; ticks++) leader.tick();
    cluster.settle();
    expect(leader.status().confState.votersOutgoing).toEqual([]);
  },
);
