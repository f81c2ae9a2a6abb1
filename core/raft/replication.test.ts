import { describe, expect, test } from "vitest";
import { index, nodeId } from "../base/ids.ts";
import type { Message } from "./message.ts";
import { bytes, Cluster, text } from "./testing/cluster.ts";
import { from, hardState, logOfTerms, TestNode } from "./testing/testNode.ts";

describe("a proposal", () => {
  test("is replicated to all nodes and applied in order", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    for (const each of ["a", "b", "c"]) expect(cluster.node(1).propose(bytes(each))).toBe("ok");
    cluster.settle();
    for (const member of cluster.members) {
      expect(member.applied.map((entry) => text(entry.data))).toEqual(["", "a", "b", "c"]);
    }
  });

  test("with several commands is sent in one message", () => {
    const testNode = new TestNode(2);
    testNode.lead();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.work();
    testNode.node.proposeBatch([bytes("a"), bytes("b")]);
    const sent = testNode.work();
    expect(sent).toHaveLength(1);
    expect(sent[0]!.entries.map((entry) => text(entry.data))).toEqual(["a", "b"]);
  });

  test("is forwarded without a term, so that the leader still accepts it after a re-election", () => {
    const testNode = new TestNode(3);
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    testNode.work();
    testNode.node.propose(bytes("x"));
    expect(testNode.work()).toMatchObject([{ type: "MsgProp", to: 2, term: 0 }]);
  });

  test("on a follower is forwarded to the leader", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    expect(cluster.node(3).propose(bytes("x"))).toBe("ok");
    cluster.settle();
    expect(cluster.logOf(2)).toEqual(["1:", "1:x"]);
  });

  test("on a follower is dropped with disableProposalForwarding", () => {
    const cluster = new Cluster(3, { disableProposalForwarding: true });
    cluster.elect(1);
    expect(cluster.node(3).propose(bytes("x"))).toBe("proposalDropped");
  });

  test("is dropped without a leader", () => {
    const { node } = new TestNode(3);
    expect(node.propose(bytes("x"))).toBe("proposalDropped");
    node.campaign();
    expect(node.propose(bytes("x"))).toBe("proposalDropped");
  });

  test("that exceeds maxUncommittedSizeBytes is dropped, unless nothing else is uncommitted", () => {
    const testNode = new TestNode(3, {}, { maxUncommittedSizeBytes: 4 });
    testNode.lead();
    expect(testNode.node.propose(bytes("longer than four"))).toBe("ok");
    expect(testNode.node.propose(bytes("x"))).toBe("proposalDropped");
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    testNode.work();
    expect(testNode.node.propose(bytes("x"))).toBe("ok");
  });
});

describe("a commit", () => {
  test("needs a quorum of durable copies, including the leader's own", () => {
    // The leader's write has not completed, so it may send but not count its own copy.
    const testNode = new TestNode(3);
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.work();
    testNode.node.propose(bytes("x"));
    const ready = testNode.node.ready();
    expect(ready.messages.map((m) => m.type)).toContain("MsgApp");
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    expect(testNode.node.commit).toBe(1);
    testNode.storage.append(ready.entries);
    testNode.node.advance(ready);
    expect(testNode.node.commit).toBe(2);
  });

  test("may rely on the followers' copies alone (thesis 10.2.1)", () => {
    const testNode = new TestNode(3);
    testNode.lead();
    testNode.node.ready();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    expect(testNode.node.commit).toBe(0);
    testNode.node.step(from(3, "MsgAppResp", { term: 1, index: 1 }));
    expect(testNode.node.commit).toBe(1);
  });

  test("is never based on counting replicas of entries from earlier terms (Raft paper, figure 8)", () => {
    // This is S1 in figure 8, step (c): the leader in term 4, with an entry from term 2 at index 2.
    const testNode = new TestNode(5, { log: [1, 2], hardState: hardState(3, 0, 1) });
    testNode.lead();
    testNode.work();
    expect(testNode.node.term).toBe(4);
    testNode.node.step(from(2, "MsgAppResp", { term: 4, index: 2 }));
    testNode.node.step(from(3, "MsgAppResp", { term: 4, index: 2 }));
    // Index 2 is stored on three of five nodes, but could still be overwritten, as in step (d).
    expect(testNode.node.commit).toBe(1);
    testNode.node.step(from(2, "MsgAppResp", { term: 4, index: 3 }));
    testNode.node.step(from(3, "MsgAppResp", { term: 4, index: 3 }));
    // Step (e): an entry of the current term commits all earlier ones.
    expect(testNode.node.commit).toBe(3);
  });

  test("is announced to a follower only up to that follower's match index", () => {
    const testNode = new TestNode(3, { log: [1, 1, 1], hardState: hardState(1, 0, 3) });
    testNode.lead();
    testNode.work();
    testNode.node.tick();
    expect(testNode.work().map((m) => [m.type, m.to, m.commit])).toEqual([
      ["MsgHeartbeat", 2, 0],
      ["MsgHeartbeat", 3, 0],
    ]);
  });
});

describe("a follower (Raft paper, section 5.3)", () => {
  const answerTo = (testNode: TestNode, m: Message): Message => {
    testNode.node.step(m);
    return testNode.work().find((sent) => sent.type === "MsgAppResp")!;
  };

  test("rejects entries after a gap or conflict", () => {
    const testNode = new TestNode(3, { log: [1, 1] });
    const answer = answerTo(testNode, from(2, "MsgApp", { term: 3, index: 5, logTerm: 3 }));
    expect(answer).toMatchObject({ reject: true, index: 5, rejectHint: 2, logTerm: 1 });
  });

  test("truncates conflicting entries and all that follow", () => {
    const testNode = new TestNode(3, { log: [1, 2, 2, 2] });
    const entries = logOfTerms(1, 3, 3).slice(1);
    const m = from(2, "MsgApp", { term: 3, index: 1, logTerm: 1, entries });
    expect(answerTo(testNode, m)).toMatchObject({ reject: false, index: 3 });
    expect(testNode.storage.lastIndex()).toBe(3);
    expect(testNode.storage.term(index(3))).toBe(3);
  });

  test("keeps later entries when an old message arrives again", () => {
    const testNode = new TestNode(3, { log: [1, 1, 1] });
    const entries = logOfTerms(1, 1).slice(1);
    const m = from(2, "MsgApp", { term: 1, index: 1, logTerm: 1, entries });
    expect(answerTo(testNode, m)).toMatchObject({ reject: false, index: 2 });
    expect(testNode.node.lastIndex).toBe(3);
  });

  test("does not acknowledge a stale suffix in response to an append below its commit index", () => {
    const testNode = new TestNode(3, { log: [1, 1, 2, 2], hardState: hardState(2, 0, 2) });
    const entries = logOfTerms(1, 1).slice(1);
    const m = from(2, "MsgApp", { term: 3, index: 1, logTerm: 1, entries });
    expect(answerTo(testNode, m)).toMatchObject({ reject: false, index: 2 });
  });

  test("writes only new entries", () => {
    const testNode = new TestNode(3, { log: [1, 1] });
    testNode.node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1, 1, 1) }));
    expect(testNode.node.ready().entries.map((entry) => entry.index)).toEqual([3]);
  });

  test("does not modify received messages", () => {
    const testNode = new TestNode(3, { log: [1, 1] });
    const entries = logOfTerms(1, 2).slice(1);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries }));
    const more = logOfTerms(1, 2, 2).slice(2);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 2, logTerm: 2, entries: more }));
    expect(entries).toHaveLength(1);
    expect(testNode.node.lastIndex).toBe(3);
  });

  test("commits only up to the last entry known to match", () => {
    const testNode = new TestNode(3, { log: [1, 1, 1] });
    testNode.node.step(from(2, "MsgApp", { term: 1, index: 2, logTerm: 1, commit: 3 }));
    expect(testNode.node.commit).toBe(2);
  });

  test("acknowledges entries only after they are durable", () => {
    const { node } = new TestNode(3);
    node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    const ready = node.ready();
    expect(ready.messages).toEqual([]);
    expect(ready.entries).toHaveLength(1);
    expect(ready.persistedMessages).toMatchObject([{ type: "MsgAppResp", index: 1 }]);
  });

  test("never truncates committed entries", () => {
    const testNode = new TestNode(3, { log: [1, 1], hardState: hardState(1, 0, 2) });
    const entries = logOfTerms(1, 2).slice(1);
    // The assertion that protects committed entries rejects such a message.
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries }));
    expect(testNode.work()[0]).toMatchObject({ type: "MsgAppResp", index: 2, reject: false });
    expect(testNode.node.termAt(index(2))).toBe(1);
  });

  test("detects that it has lost entries when the leader's commit index is beyond its log", () => {
    const { node } = new TestNode(3, { log: [1] });
    expect(() => node.step(from(2, "MsgHeartbeat", { term: 1, commit: 2 }))).toThrow(
      "tocommit(2) is out of range [lastIndex(1)]. Was the raft log corrupted, truncated, or lost?",
    );
  });
});

describe("finding the last matching entry", () => {
  /**
   * The number of MsgApps that a leader sends until a follower with the given log has caught up.
   */
  function probes(leader: number[], follower: number[]): number {
    const cluster = new Cluster(2);
    let sent = 0;
    const [one, two] = cluster.members;
    // Node 1 has the leader's log and the highest term, node 2 the follower's log.
    const term = Math.max(...leader, ...follower);
    for (const [member, log] of [
      [one!, leader],
      [two!, follower],
    ] as const) {
      member.crash();
      member.storage.append(logOfTerms(...log));
      member.storage.setHardState(hardState(term, 0, 0));
      member.restart();
    }
    cluster.node(1).campaign();
    cluster.settle((m) => {
      // Count rejected probes; the last one is accepted.
      if (m.type === "MsgAppResp" && m.reject) sent++;
      return true;
    });
    expect(cluster.logOf(2)).toEqual(cluster.logOf(1));
    return sent;
  }

  test("skips the follower's terms that cannot match the leader's log", () => {
    expect(probes([1, 3, 3, 3, 3, 3, 3, 3, 7], [1, 3, 3, 4, 4, 5, 5, 5])).toBeLessThanOrEqual(2);
  });

  test("skips the leader's terms that cannot match the follower's log", () => {
    expect(probes([1, 3, 3, 3, 5, 5, 5, 5, 5], [1, 1, 1, 1, 2, 2])).toBeLessThanOrEqual(2);
  });

  test("takes one probe if the follower's log is merely shorter", () => {
    expect(probes([1, 1, 1, 1, 2], [1, 1])).toBe(1);
  });
});

describe("flow control", () => {
  test("stops sending at the in-flight limit and resumes when acknowledgments arrive", () => {
    const testNode = new TestNode(2, {}, { maxInflightMessages: 2 });
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.work();
    for (const each of ["a", "b", "c"]) testNode.node.propose(bytes(each));
    expect(testNode.work().map((m) => m.index)).toEqual([1, 2]);
    expect(testNode.node.status().progress[1]).toMatchObject({ paused: true, inflightMessages: 2 });
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    expect(testNode.work().flatMap((m) => m.entries.map((entry) => text(entry.data)))).toEqual([
      "c",
    ]);
  });

  test("returns to probing when the host reports a follower as unreachable", () => {
    const cluster = new Cluster(2);
    cluster.elect(1);
    expect(cluster.node(1).status().progress[1]).toMatchObject({ state: "replicate" });
    cluster.node(1).reportUnreachable(nodeId(2));
    expect(cluster.node(1).status().progress[1]).toMatchObject({ state: "probe" });
  });

  test("ignores stale rejections", () => {
    const testNode = new TestNode(2);
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.node.propose(bytes("a"));
    const before = testNode.node.status().progress[1];
    expect(before).toMatchObject({ state: "replicate", match: 1, next: 3 });
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1, reject: true, rejectHint: 0 }));
    expect(testNode.node.status().progress[1]).toEqual(before);
  });

  test("limits the message size, but sends at least one entry per message", () => {
    const testNode = new TestNode(2, {}, { maxSizePerMsgBytes: 0 });
    testNode.lead();
    testNode.work();
    testNode.node.proposeBatch([bytes("a"), bytes("b")]);
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    expect(testNode.work().map((m) => m.entries.length)).toEqual([1, 1]);
  });
});

describe("a follower that needs compacted entries", () => {
  test("gets a snapshot and then the later entries", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.member(3).crash();
    for (const each of ["a", "b", "c"]) cluster.node(1).propose(bytes(each));
    cluster.settle();
    const leader = cluster.member(1);
    leader.storage.createSnapshot(leader.running.applied, bytes("a b c"));
    leader.storage.compact(leader.running.applied);
    cluster.member(3).restart();
    leader.running.propose(bytes("d"));
    for (let i = 0; i < 3; i++) {
      leader.running.tick();
      cluster.settle();
    }
    expect(cluster.member(3).storage.snapshot().metadata.index).toBe(4);
    expect(cluster.logOf(3)).toEqual(["1:d"]);
    expect(cluster.member(3).applied.map((entry) => text(entry.data))).toEqual(["", "d"]);
  });

  test("is probed again after a failed snapshot", () => {
    const testNode = new TestNode(2, { log: [1, 1, 1], hardState: hardState(1, 0, 3) });
    testNode.work();
    testNode.storage.createSnapshot(index(3), bytes(""));
    testNode.storage.compact(index(3));
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 2, index: 3, reject: true, rejectHint: 0 }));
    expect(testNode.work().map((m) => m.type)).toEqual(["MsgSnap"]);
    expect(testNode.node.status().progress[1]).toMatchObject({
      state: "snapshot",
      pendingSnapshot: 3,
    });
    testNode.node.reportSnapshot(nodeId(2), "failed");
    expect(testNode.node.status().progress[1]).toMatchObject({
      state: "probe",
      next: 1,
      paused: true,
    });
  });
});
