import { describe, expect, test } from "vitest";
import { term } from "../base/ids.ts";
import { encodeConfChange } from "./membership/confChange.ts";
import { Cluster, bytes } from "./testing/cluster.ts";
import { from, hardState, logOfTerms, TestNode } from "./testing/testNode.ts";

describe("an election (Raft paper, section 5.2)", () => {
  test("starts only once the randomized election timeout has expired", () => {
    const { node } = new TestNode(3, {}, { random: () => 4 });
    for (let i = 0; i < 13; i++) node.tick();
    expect(node.role).toBe("follower");
    node.tick();
    expect(node.role).toBe("candidate");
    expect(node.term).toBe(1);
    expect(node.vote).toBe(1);
  });

  test("does not fail when a node in term 0 rejects a pre-vote", () => {
    const voter = new TestNode(3, {}, { preVote: true, priority: 1 });
    voter.node.step(from(2, "MsgPreVote", { term: 1 }));
    expect(voter.work()).toEqual([]);
  });

  test("is postponed whenever a message arrives from the leader", () => {
    const { node } = new TestNode(3);
    for (let i = 0; i < 40; i++) {
      if (i % 5 === 0) node.step(from(2, "MsgHeartbeat", { term: 1 }));
      node.tick();
    }
    expect(node.role).toBe("follower");
    expect(node.lead).toBe(2);
  });

  test.each([
    { keepElectionTimer: true, logTerm: 0, role: "candidate" },
    { keepElectionTimer: true, logTerm: 2, role: "follower" },
    { keepElectionTimer: false, logTerm: 0, role: "follower" },
  ])(
    "is postponed by a rejected candidate only under etcd's rule: %o",
    ({ keepElectionTimer, logTerm, role }) => {
      const { node } = new TestNode(
        3,
        { log: [1], hardState: hardState(1, 0, 0) },
        { keepElectionTimer, random: () => 0 },
      );
      for (let i = 0; i < 9; i++) node.tick();
      node.step(from(2, "MsgVote", { term: 3, logTerm, index: logTerm }));
      node.tick();
      expect(node.role).toBe(role);
    },
  );

  test.each([
    ["MsgVote", "MsgVoteResp"],
    ["MsgApp", "MsgAppResp"],
    ["MsgHeartbeat", "MsgAppResp"],
  ] as const)("rejects a %s from an earlier term only with rejectStaleTerms", (request, type) => {
    const responses = [false, true].map((rejectStaleTerms) => {
      const { node } = new TestNode(3, { hardState: hardState(2, 0, 0) }, { rejectStaleTerms });
      node.step(from(2, request, { term: 1 }));
      return node.hasReady() ? node.ready().persistedMessages : [];
    });
    expect(responses).toMatchObject([[], [{ type, to: 2, term: 2, reject: true }]]);
  });

  test("does not count the rejection of a request from an earlier term", () => {
    const voter = new TestNode(3, { hardState: hardState(2, 0, 0) }, { rejectStaleTerms: true })
      .node;
    voter.step(from(2, "MsgVote", { term: 1 }));
    const { logTerm } = voter.ready().persistedMessages[0]!;
    const { node } = new TestNode(3, { hardState: hardState(1, 0, 0) });
    node.campaign();
    for (const id of [2, 3]) node.step(from(id, "MsgVoteResp", { term: 2, reject: true, logTerm }));
    expect(node.role).toBe("candidate");
  });

  test("is won with a majority of the votes, and the voters follow the new leader", () => {
    const cluster = new Cluster(5);
    cluster.elect(3);
    expect(cluster.node(3).role).toBe("leader");
    for (const id of cluster.ids) expect(cluster.node(id).lead).toBe(3);
  });

  test("cannot be won with only half of the votes", () => {
    const testNode = new TestNode(4);
    testNode.node.campaign();
    testNode.work();
    testNode.node.step(from(2, "MsgVoteResp", { term: 1 }));
    testNode.node.step(from(2, "MsgVoteResp", { term: 1 }));
    expect(testNode.node.role).toBe("candidate");
    testNode.node.step(from(3, "MsgVoteResp", { term: 1 }));
    expect(testNode.node.role).toBe("leader");
  });

  test("counts only each node's first vote", () => {
    const testNode = new TestNode(5);
    testNode.node.campaign();
    testNode.work();
    testNode.node.step(from(2, "MsgVoteResp", { term: 1, reject: true }));
    testNode.node.step(from(2, "MsgVoteResp", { term: 1 }));
    testNode.node.step(from(3, "MsgVoteResp", { term: 1 }));
    expect(testNode.node.status().votes).toEqual({ granted: [1, 3], rejected: [2] });
    expect(testNode.node.role).toBe("candidate");
  });

  test("is lost once a majority has rejected the candidate", () => {
    const testNode = new TestNode(3);
    testNode.node.campaign();
    testNode.work();
    testNode.node.step(from(2, "MsgVoteResp", { term: 1, reject: true }));
    expect(testNode.node.status().votes).toEqual({ granted: [1], rejected: [2] });
    testNode.node.step(from(3, "MsgVoteResp", { term: 1, reject: true }));
    expect(testNode.node.role).toBe("follower");
    expect(testNode.node.term).toBe(1);
  });

  test("is lost when the candidate hears from the leader of its term", () => {
    const testNode = new TestNode(3);
    testNode.node.campaign();
    testNode.node.step(from(2, "MsgApp", { term: 1 }));
    expect(testNode.node.role).toBe("follower");
    expect(testNode.node.lead).toBe(2);
  });

  test("in a higher term forces the leader to step down", () => {
    const testNode = new TestNode(3);
    testNode.lead();
    testNode.node.step(from(2, "MsgVote", { term: 9, index: 9, logTerm: 8 }));
    expect(testNode.node.role).toBe("follower");
    expect(testNode.node.term).toBe(9);
    expect(testNode.node.vote).toBe(2);
  });

  test("ends with the new leader appending an empty entry", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    expect(cluster.logOf(2)).toEqual(["1:"]);
    expect(cluster.node(2).commit).toBe(1);
  });
});

describe("a vote", () => {
  test("is granted once per term, to the first candidate that requests it", () => {
    const testNode = new TestNode(3);
    testNode.node.step(from(2, "MsgVote", { term: 1 }));
    testNode.node.step(from(3, "MsgVote", { term: 1 }));
    testNode.node.step(from(2, "MsgVote", { term: 1 }));
    expect(testNode.work().map((m) => [m.to, m.reject])).toEqual([
      [2, false],
      [3, true],
      [2, false],
    ]);
  });

  test("persists across a restart", () => {
    const testNode = new TestNode(3, { hardState: hardState(4, 2, 0) });
    testNode.node.step(from(3, "MsgVote", { term: 4 }));
    testNode.node.step(from(2, "MsgVote", { term: 4 }));
    expect(testNode.work().map((m) => [m.to, m.reject])).toEqual([
      [3, true],
      [2, false],
    ]);
  });

  test.each([
    { name: "a shorter log with the same last term", index: 1, logTerm: 2, reject: true },
    { name: "a longer log with an older last term", index: 9, logTerm: 1, reject: true },
    { name: "the same log", index: 2, logTerm: 2, reject: false },
    { name: "a shorter log with a newer last term", index: 1, logTerm: 3, reject: false },
  ])(
    "requested by a candidate with $name is answered with reject=$reject (section 5.4.1)",
    ({ index, logTerm, reject }) => {
      const testNode = new TestNode(3, { log: [2, 2], hardState: hardState(3, 0, 0) });
      testNode.node.step(from(2, "MsgVote", { term: 4, index, logTerm }));
      expect(testNode.work()[0]).toMatchObject({ type: "MsgVoteResp", to: 2, term: 4, reject });
    },
  );

  test("is sent only after it is durable (thesis, section 3.8)", () => {
    const { node } = new TestNode(3);
    node.step(from(2, "MsgVote", { term: 1 }));
    const ready = node.ready();
    expect(ready.messages).toEqual([]);
    expect(ready.persistedMessages).toMatchObject([{ type: "MsgVoteResp", to: 2 }]);
    expect(ready.hardState).toEqual({ term: 1, vote: 2, commit: 0 });
    expect(ready.mustSync).toBe(true);
  });

  test("that a candidate casts for itself counts only once it is durable", () => {
    const { node } = new TestNode(1);
    node.campaign();
    const ready = node.ready();
    expect(ready.hardState).toEqual({ term: 1, vote: 1, commit: 0 });
    expect(node.role).toBe("candidate");
    node.advance(ready);
    expect(node.role).toBe("leader");
  });

  test("is requested only after the candidate's own vote is durable", () => {
    const { node } = new TestNode(3);
    node.campaign();
    const ready = node.ready();
    expect(ready.messages).toEqual([]);
    expect(ready.persistedMessages.map((m) => [m.type, m.to])).toEqual([
      ["MsgVote", 2],
      ["MsgVote", 3],
    ]);
  });
});

/** Node 3 is partitioned for ten election timeouts, then reconnected. */
function isolateThird(preVote: boolean): Cluster {
  const cluster = new Cluster(3, { preVote });
  cluster.elect(1);
  for (let i = 0; i < 100; i++) {
    for (const id of cluster.ids) cluster.node(id).tick();
    cluster.settle((m) => m.to !== 3 && m.from !== 3);
  }
  for (let i = 0; i < 30; i++) {
    for (const id of cluster.ids) cluster.node(id).tick();
    cluster.settle();
  }
  return cluster;
}

describe("PreVote (thesis, section 9.6)", () => {
  test("keeps a partitioned node from disrupting the leader", () => {
    const cluster = isolateThird(true);
    expect(cluster.node(1).role).toBe("leader");
    for (const id of cluster.ids) expect(cluster.node(id).term).toBe(1);
  });

  test("is needed to keep a partitioned node from raising the term", () => {
    expect(isolateThird(false).node(1).term).toBeGreaterThan(1);
  });

  test("does not change the voters' terms or votes", () => {
    const { node } = new TestNode(3, {}, { preVote: true });
    node.step(from(2, "MsgPreVote", { term: 7, index: 1, logTerm: 1 }));
    expect([node.term, node.vote]).toEqual([0, 0]);
    expect(node.ready().persistedMessages).toMatchObject([
      { type: "MsgPreVoteResp", to: 2, term: 7, reject: false },
    ]);
  });

  test("is followed by an election once a majority agrees", () => {
    const cluster = new Cluster(3, { preVote: true });
    cluster.node(2).campaign();
    expect(cluster.node(2).role).toBe("preCandidate");
    expect(cluster.node(2).term).toBe(0);
    cluster.settle();
    expect(cluster.node(2).role).toBe("leader");
    expect(cluster.node(2).term).toBe(1);
  });
});

describe("CheckQuorum (thesis, sections 4.2.3 and 6.2)", () => {
  test("makes a leader step down when it cannot reach a quorum", () => {
    const cluster = new Cluster(3, { checkQuorum: true });
    cluster.elect(1);
    for (let i = 0; i < 21; i++) {
      cluster.node(1).tick();
      cluster.settle((m) => m.from === 1);
    }
    expect(cluster.node(1).role).toBe("follower");
  });

  test("makes followers ignore vote requests while they hear from a leader", () => {
    const cluster = new Cluster(3, { checkQuorum: true });
    cluster.elect(1);
    cluster.node(2).step(from(3, "MsgVote", { term: 5, index: 9, logTerm: 4 }));
    expect(cluster.node(2).term).toBe(1);
    cluster.node(2).forgetLeader();
    cluster.node(2).step(from(3, "MsgVote", { term: 5, index: 9, logTerm: 4 }));
    expect(cluster.node(2).vote).toBe(3);
  });
});

describe("a single node", () => {
  test("does not campaign unless it is a voter", () => {
    const testNode = new TestNode(0);
    testNode.node.campaign();
    for (let i = 0; i < 50; i++) testNode.node.tick();
    expect(testNode.node.role).toBe("follower");
    expect(testNode.node.term).toBe(0);
  });

  test("commits nothing without a majority", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.member(2).crash();
    cluster.member(3).crash();
    cluster.node(1).propose(bytes("x"));
    cluster.settle();
    expect(cluster.node(1).commit).toBe(1);
    expect(
      cluster
        .node(1)
        .status()
        .progress.map((p) => p.match),
    ).toEqual([2, 1, 1]);
  });
});

test("the status lists votes by node ID, whatever their order of arrival", () => {
  const { node } = new TestNode(7);
  node.campaign();
  for (const voter of [5, 2, 4]) node.step(from(voter, "MsgVoteResp", { term: 1, reject: true }));
  expect(node.status().votes.rejected).toEqual([2, 4, 5]);
});

test("a follower keeps its leader when a vote request shows that a membership change is committed", () => {
  const { node } = new TestNode(3);
  const change = encodeConfChange({ transition: "auto", changes: [], context: bytes("") });
  const entries = [{ ...logOfTerms(1)[0]!, ...change }];
  node.step(from(2, "MsgApp", { term: 1, entries }));
  node.step(from(3, "MsgVote", { term: 1, commit: 1, commitTerm: term(1) }));
  expect(node.status()).toMatchObject({ commit: 1, lead: 2 });
});
