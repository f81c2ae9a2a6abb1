import { describe, expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import type { Message } from "./message.ts";
import { bytes, Cluster, text } from "./testing/cluster.ts";
import type { Options } from "./testing/cluster.ts";
import { from, hardState, TestNode } from "./testing/testNode.ts";

/** The confirmed reads of a node, as "context@index". */
function readsOf(cluster: Cluster, id: number): string[] {
  return cluster.reads.get(id)!.map((read) => `${text(read.requestContext)}@${read.index}`);
}

/** Creates the leader of a three-node group that has committed an entry in its term. */
function leader(options: Options = {}): TestNode {
  const testNode = new TestNode(3, {}, options);
  testNode.lead();
  testNode.work();
  testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
  testNode.work();
  return testNode;
}

const heartbeatsOf = (messages: readonly Message[]): readonly Message[] =>
  messages.filter((m) => m.type === "MsgHeartbeat");

/** The read states of the next Ready, which is not advanced. */
const readStates = (testNode: TestNode): unknown[] => {
  const ready = testNode.node.ready();
  testNode.storage.append(ready.entries);
  testNode.node.advance(ready);
  return ready.readStates.map((read) => [text(read.requestContext), read.index]);
};

describe("a linearizable read (thesis, section 6.4)", () => {
  test("is confirmed by a quorum, at the commit index that was current when it was requested", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("r"));
    const [heartbeat] = heartbeatsOf(testNode.work());
    // Later commits do not change the read index.
    testNode.node.propose(bytes("x"));
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    testNode.work();
    expect(testNode.node.hasReady()).toBe(false);
    testNode.node.step(from(3, "MsgHeartbeatResp", { term: 1, context: heartbeat!.context }));
    expect(readStates(testNode)).toEqual([["r", 1]]);
  });

  test("is not confirmed by responses to earlier or forged heartbeats", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("a"));
    const [older] = heartbeatsOf(testNode.work());
    testNode.node.readIndex(bytes("b"));
    testNode.work();
    const invented = Uint8Array.of(9, 0, 0, 0, 0, 0, 0, 0);
    for (const context of [null, bytes(""), bytes("short"), invented]) {
      testNode.node.step(from(2, "MsgHeartbeatResp", { term: 1, context }));
    }
    expect(testNode.node.hasReady()).toBe(false);
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 1, context: older!.context }));
    expect(readStates(testNode)).toEqual([["a", 1]]);
  });

  test("is confirmed together with all earlier reads", () => {
    const testNode = leader();
    for (const name of ["a", "b", "c"]) testNode.node.readIndex(bytes(name));
    const newest = heartbeatsOf(testNode.work()).at(-1)!;
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 1, context: newest.context }));
    expect(readStates(testNode)).toEqual([
      ["a", 1],
      ["b", 1],
      ["c", 1],
    ]);
  });

  test("is confirmed once per request, even if requests share a context", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("r"));
    testNode.node.readIndex(bytes("r"));
    const newest = heartbeatsOf(testNode.work()).at(-1)!;
    const response = from(2, "MsgHeartbeatResp", { term: 1, context: newest.context });
    testNode.node.step(response);
    testNode.node.step(response);
    expect(readStates(testNode)).toHaveLength(2);
  });

  test("is not confirmed by responses that confirmed an earlier read", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("a"));
    const [first] = heartbeatsOf(testNode.work());
    const response = from(2, "MsgHeartbeatResp", { term: 1, context: first!.context });
    testNode.node.step(response);
    expect(readStates(testNode)).toEqual([["a", 1]]);
    testNode.node.readIndex(bytes("b"));
    const [second] = heartbeatsOf(testNode.work());
    testNode.node.step(response);
    expect(testNode.node.hasReady()).toBe(false);
    testNode.node.step({ ...response, context: second!.context });
    expect(readStates(testNode)).toEqual([["b", 1]]);
  });

  test("is confirmed by later heartbeats if the first ones are lost", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("r"));
    testNode.work();
    testNode.node.tick();
    const [again] = heartbeatsOf(testNode.work());
    testNode.node.step(from(3, "MsgHeartbeatResp", { term: 1, context: again!.context }));
    expect(readStates(testNode)).toEqual([["r", 1]]);
  });

  test("waits for the first commit in the leader's term", () => {
    const testNode = new TestNode(3, { log: [1, 1], hardState: hardState(1, 0, 1) });
    testNode.lead();
    testNode.work();
    expect(testNode.node.readIndex(bytes("r"))).toBe("ok");
    expect(heartbeatsOf(testNode.work())).toEqual([]);
    testNode.node.step(from(2, "MsgAppResp", { term: 2, index: 3 }));
    const [heartbeat] = heartbeatsOf(testNode.work());
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 2, context: heartbeat!.context }));
    // The read index is not 1, the leader's commit index at the time, because an earlier leader may have
    // committed more.
    expect(readStates(testNode)).toEqual([["r", 3]]);
  });

  test("starts when a change of the commit groups causes the first commit", () => {
    const testNode = new TestNode(3, {}, { groupCommit: true });
    const { node } = testNode;
    testNode.lead();
    node.assignCommitGroups([1, 1, 2].map((group, at) => [nodeId(at + 1), group]));
    testNode.work();
    node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    node.readIndex(bytes("r"));
    expect(node.pendingRead(bytes("r"))).toBeNull();
    node.enableGroupCommit(false);
    expect(node.pendingRead(bytes("r"))).toMatchObject({ index: 1 });
  });

  test("is dropped when the leader steps down", () => {
    const testNode = leader();
    testNode.node.readIndex(bytes("r"));
    const [heartbeat] = heartbeatsOf(testNode.work());
    testNode.node.step(from(2, "MsgHeartbeat", { term: 2 }));
    testNode.work();
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 3, index: 2 }));
    testNode.work();
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 3, context: heartbeat!.context }));
    expect(testNode.node.hasReady()).toBe(false);
  });

  test("in a single-voter group needs no heartbeat, but does need a commit in the current term", () => {
    const testNode = new TestNode(1, { log: [1], hardState: hardState(1, 0, 1) });
    testNode.node.campaign();
    const ready = testNode.node.ready();
    testNode.node.advance(ready);
    expect(testNode.node.role).toBe("leader");
    testNode.node.readIndex(bytes("r"));
    expect(testNode.node.ready().readStates).toEqual([]);
  });

  test("needs both majorities of a joint configuration", () => {
    const testNode = leader();
    const changes = [4, 5].map((id) => ({
      type: "ConfChangeAddNode" as const,
      nodeId: nodeId(id),
    }));
    testNode.node.applyConfChange({ transition: "jointExplicit", changes, context: bytes("") });
    testNode.node.readIndex(bytes("r"));
    const [heartbeat] = heartbeatsOf(testNode.work());
    const respond = (id: number): void => {
      testNode.node.step(from(id, "MsgHeartbeatResp", { term: 1, context: heartbeat!.context }));
    };
    const served = (): number => {
      let count = 0;
      while (testNode.node.hasReady()) count += readStates(testNode).length;
      return count;
    };
    // Nodes 1, 4 and 5 are a majority of the new voters, but include only one of the old voters.
    respond(4);
    respond(5);
    expect(served()).toBe(0);
    respond(2);
    expect(served()).toBe(1);
  });

  test("on a follower is forwarded to the leader", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.node(1).propose(bytes("x"));
    expect(cluster.node(3).readIndex(bytes("r"))).toBe("ok");
    cluster.settle();
    expect(readsOf(cluster, 3)).toHaveLength(1);
    expect(readsOf(cluster, 1)).toEqual([]);
  });

  test("is dropped without a leader", () => {
    const { node } = new TestNode(3);
    expect(node.readIndex(bytes("r"))).toBe("readIndexDropped");
    node.campaign();
    expect(node.readIndex(bytes("r"))).toBe("readIndexDropped");
  });

  test("must have exactly one context", () => {
    const testNode = leader();
    expect(testNode.node.step(from(2, "MsgReadIndex"))).toBe("readIndexDropped");
    const follower = new TestNode(3);
    follower.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    expect(follower.node.step(from(2, "MsgReadIndexResp", { term: 1 }))).toBe("readIndexDropped");
  });

  test("is not confirmed by a deposed leader", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    const apart = (m: Message): boolean => m.to !== 1 && m.from !== 1;
    cluster.node(2).campaign();
    cluster.settle(apart);
    cluster.node(2).propose(bytes("x"));
    cluster.settle(apart);
    cluster.node(1).readIndex(bytes("r"));
    cluster.settle(apart);
    expect(cluster.node(1).role).toBe("leader");
    expect(readsOf(cluster, 1)).toEqual([]);
    // After the partition heals, the read is dropped rather than served at a stale index.
    cluster.node(1).tick();
    cluster.node(2).tick();
    cluster.settle();
    expect(readsOf(cluster, 1)).toEqual([]);
  });
});

test("the sole voter of both halves of a joint configuration serves reads", () => {
  const cluster = new Cluster(1);
  cluster.elect(1);
  const changes = [{ type: "ConfChangeAddNode", nodeId: nodeId(1) } as const];
  cluster.node(1).proposeConfChange({ transition: "jointExplicit", changes, context: bytes("") });
  cluster.settle();
  cluster.node(1).readIndex(bytes("r"));
  cluster.settle();
  expect(readsOf(cluster, 1)).toEqual(["r@2"]);
});
