import { describe, expect, test } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { confChangesFromString } from "./confChange.ts";
import type { ConfChangeTransition, ConfChangeV2 } from "./confChange.ts";
import { MemoryStorage } from "../log/memoryStorage.ts";
import type { ConfState } from "../message.ts";
import { RawNode } from "../rawNode.ts";
import type { RaftEvent } from "../trace.ts";
import { bytes, Cluster, text } from "../testing/cluster.ts";
import { configOf, from, hardState, TestNode } from "../testing/testNode.ts";

/** A membership change such as "v1 l2 r3": add voter 1, add learner 2, remove 3. */
function change(words: string, transition: ConfChangeTransition = "auto"): ConfChangeV2 {
  const changes = confChangesFromString(words);
  if ("error" in changes) throw new Error(changes.error);
  return { transition, changes, context: bytes("") };
}

/** Formats a ConfState as "voters && outgoing, learners | learners next". */
const show = ({ voters, votersOutgoing, learners, learnersNext, autoLeave }: ConfState): string =>
  `${voters.join(" ")}&&${votersOutgoing.join(" ")}, ${learners.join(" ")}|${learnersNext.join(" ")}` +
  (autoLeave ? " auto" : "");

const membersOf = (cluster: Cluster, id: number): string =>
  show(cluster.node(id).status().confState);

/** Nodes 1 to 3 with leader 1; nodes 4 to 6 may be added. */
function groupOfThree(options: ConstructorParameters<typeof Cluster>[1] = {}): Cluster {
  const cluster = new Cluster(3, options, 1, 3);
  cluster.elect(1);
  return cluster;
}

describe("a single-node change (thesis, section 4.2)", () => {
  test("adds a voter, which receives the log and can vote", () => {
    const cluster = groupOfThree();
    expect(cluster.node(1).proposeConfChange(change("v4"))).toBe("ok");
    for (let i = 0; i < 3; i++) {
      cluster.node(1).tick();
      cluster.settle();
    }
    for (const id of [1, 2, 3, 4]) expect(membersOf(cluster, id)).toBe("1 2 3 4&&, |");
    // Three of four nodes are a majority, two are not.
    cluster.member(2).crash();
    cluster.node(1).propose(bytes("x"));
    cluster.settle((m) => m.to !== 4);
    expect(cluster.node(1).commit).toBe(3);
    cluster.node(1).tick();
    cluster.settle();
    expect(cluster.node(1).commit).toBe(4);
  });

  test("adds a learner, which receives the log but does not count toward a quorum", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("l4"));
    cluster.settle();
    cluster.node(1).tick();
    cluster.settle();
    expect(cluster.node(4).lastIndex).toBe(cluster.node(1).lastIndex);
    cluster.member(2).crash();
    cluster.member(3).crash();
    const { commit } = cluster.node(1);
    cluster.node(1).propose(bytes("x"));
    cluster.settle();
    expect(cluster.node(4).lastIndex).toBe(cluster.node(1).lastIndex);
    expect(cluster.node(1).commit).toBe(commit);
  });

  test("adds a learner, which does not campaign but responds to vote requests", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("l3"));
    cluster.settle();
    for (let i = 0; i < 50; i++) cluster.node(3).tick();
    expect(cluster.node(3).role).toBe("follower");
    cluster.node(3).step({
      ...from(2, "MsgVote", { term: 5, index: 9, logTerm: 4 }),
      to: nodeId(3),
    });
    // The learner may have become a voter without having applied that change.
    expect(cluster.node(3).vote).toBe(2);
  });

  test("promotes a learner, which then counts toward a quorum", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("l3"));
    cluster.settle();
    cluster.node(1).proposeConfChange(change("v3"));
    cluster.settle();
    expect(membersOf(cluster, 3)).toBe("1 2 3&&, |");
    cluster.elect(3);
    expect(cluster.node(3).role).toBe("leader");
  });

  test("removes a voter, and the smaller quorum may commit pending entries", () => {
    const cluster = groupOfThree();
    cluster.member(3).crash();
    cluster.node(1).proposeConfChange(change("r3"));
    // Node 2 acknowledges the change itself, but no later entry.
    cluster.settle();
    cluster.node(1).proposeConfChange(change("r2"));
    cluster.node(1).propose(bytes("x"));
    cluster.settle((m) => m.to === 2 || m.index <= 4);
    cluster.member(2).crash();
    expect(cluster.node(1).commit).toBe(cluster.node(1).lastIndex);
    expect(text(cluster.member(1).applied.at(-1)!.data)).toBe("x");
  });
});

describe("the leader's validation of membership changes", () => {
  /** Returns the leader's reasons for rejecting changes. */
  function refusals(run: (cluster: Cluster) => void, options = {}): RaftEvent[] {
    const seen: RaftEvent[] = [];
    const trace = {
      event: (e: RaftEvent): void => void (e.kind === "confChangeIgnored" && seen.push(e)),
    };
    const cluster = groupOfThree({ trace, ...options });
    run(cluster);
    return seen;
  }
  const refusal = (e: RaftEvent | undefined): unknown =>
    e !== undefined && "refusal" in e && e.refusal;

  test("allows only one pending change, and replaces a second one with an empty entry", () => {
    const seen = refusals((cluster) => {
      const { node } = cluster.member(1);
      expect(node!.proposeConfChange(change("v4"))).toBe("ok");
      expect(node!.proposeConfChange(change("v5"))).toBe("ok");
      expect(node!.status().pendingConfIndex).toBe(3);
      cluster.settle();
      expect(membersOf(cluster, 2)).toBe("1 2 3 4&&, |");
      expect(cluster.member(2).applied.map((entry) => entry.type)).toEqual([
        "EntryNormal",
        "EntryConfChangeV2",
        "EntryNormal",
      ]);
    });
    expect(seen.map(refusal)).toEqual([{ kind: "unapplied", pendingIndex: 3, applied: 2 }]);
  });

  test("blocks changes on a new leader until its log is applied", () => {
    const testNode = new TestNode(3, { log: [1], hardState: hardState(1, 0, 0) });
    testNode.lead();
    expect(testNode.node.status().pendingConfIndex).toBe(1);
    testNode.node.proposeConfChange(change("v4"));
    expect(testNode.node.entries(index(3), index(4))).toMatchObject([{ type: "EntryNormal" }]);
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 2, index: 3 }));
    testNode.work();
    testNode.node.proposeConfChange(change("v4"));
    expect(testNode.node.entries(index(4), index(5))).toMatchObject([
      { type: "EntryConfChangeV2" },
    ]);
  });

  test.each([
    ["leave a non-joint configuration", "", "auto", { kind: "notJoint" }],
    ["remove all voters", "r1 r2 r3", "auto", { kind: "illegal", error: "removed all voters" }],
    ["make all voters learners", "l1 l2 l3", "jointExplicit", { kind: "illegal" }],
  ] as const)("rejects an attempt to %s", (_, words, transition, want) => {
    const seen = refusals((cluster) => {
      expect(cluster.node(1).proposeConfChange(change(words, transition))).toBe("ok");
      cluster.settle();
      expect(membersOf(cluster, 2)).toBe("1 2 3&&, |");
    });
    expect(seen.map(refusal)).toEqual([expect.objectContaining(want)]);
  });

  test("accepts only a leave-joint change while a joint configuration is in effect", () => {
    const seen = refusals((cluster) => {
      cluster.node(1).proposeConfChange(change("v4", "jointExplicit"));
      cluster.settle();
      cluster.node(1).proposeConfChange(change("v5"));
      cluster.node(1).proposeConfChange(change("", "jointImplicit"));
      cluster.settle();
      expect(membersOf(cluster, 3)).toBe("1 2 3 4&&1 2 3, |");
      cluster.node(1).proposeConfChange(change(""));
      cluster.settle();
      expect(membersOf(cluster, 3)).toBe("1 2 3 4&&, |");
    });
    expect(seen).toHaveLength(2);
  });

  test("drops changes that cannot be decoded", () => {
    const testNode = new TestNode(1);
    testNode.lead();
    const entry = { term: term(0), index: index(0), type: "EntryConfChange", data: bytes("\xff") };
    expect(testNode.node.step(from(1, "MsgProp", { entries: [entry as never] }))).toBe(
      "proposalDropped",
    );
  });

  test("can be disabled, in which case the host must reject illegal changes", () => {
    const cluster = groupOfThree({ disableConfChangeValidation: true });
    cluster.node(1).proposeConfChange(change("r1 r2 r3"));
    expect(() => cluster.settle()).toThrow("removed all voters");
  });
});

describe("a joint configuration (thesis, section 4.3)", () => {
  test("needs both majorities for elections and commits", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("v4 v5 v6 r2 r3", "jointExplicit"));
    for (let i = 0; i < 3; i++) {
      cluster.settle();
      cluster.node(1).tick();
    }
    cluster.settle();
    expect(membersOf(cluster, 5)).toBe("1 4 5 6&&1 2 3, |");
    const { commit } = cluster.node(1);
    cluster.node(1).propose(bytes("x"));
    // Even all the new voters are not enough without a majority of the old ones.
    cluster.settle((m) => m.to !== 2 && m.to !== 3);
    expect(cluster.node(1).commit).toBe(commit);
    cluster.node(1).tick();
    cluster.settle();
    expect(cluster.node(1).commit).toBe(commit + 1);
  });

  test("ends automatically with autoLeave", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("v4", "jointImplicit"));
    cluster.settle();
    expect(membersOf(cluster, 2)).toBe("1 2 3 4&&, |");
    // Expect the change itself, followed by the empty change that exits the joint configuration.
    expect(cluster.member(2).applied.filter((e) => e.type !== "EntryNormal")).toHaveLength(2);
  });

  test("demotes outgoing voters to learners only when it ends", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("l3 v4", "jointExplicit"));
    cluster.settle();
    expect(membersOf(cluster, 2)).toBe("1 2 4&&1 2 3, |3");
    cluster.node(1).proposeConfChange(change(""));
    cluster.settle();
    expect(membersOf(cluster, 2)).toBe("1 2 4&&, 3|");
  });

  test("is exited by the next leader if the first one fails", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("v4", "jointImplicit"));
    // The leader commits the change, but is partitioned before it can propose leaving the joint
    // configuration.
    cluster.settle((m) => m.type !== "MsgApp" || m.index < 3 || m.entries.length === 0);
    cluster.member(1).crash();
    expect(membersOf(cluster, 2)).toBe("1 2 3 4&&1 2 3, | auto");
    cluster.elect(2);
    cluster.settle();
    expect(membersOf(cluster, 2)).toBe("1 2 3 4&&, |");
  });

  test("is eventually exited even if a leadership transfer delays the exit", () => {
    const cluster = groupOfThree();
    const leader = cluster.node(1);
    leader.proposeConfChange(change("v4", "jointImplicit"));
    cluster.settle((m) => m.from !== 1 || m.entries.every((entry) => entry.index < 3));
    // The transferee does not receive the message, so proposals are dropped for an election
    // timeout.
    leader.transferLeader(nodeId(3));
    leader.tick();
    cluster.settle((m) => m.to !== 3);
    expect(membersOf(cluster, 1)).toBe("1 2 3 4&&1 2 3, | auto");
    for (let i = 0; i < 12; i++) leader.tick();
    leader.propose(bytes("x"));
    cluster.settle();
    expect(membersOf(cluster, 2)).toBe("1 2 3 4&&, |");
  });

  test("is restored after a restart and from a snapshot", () => {
    const cluster = groupOfThree();
    cluster.node(1).proposeConfChange(change("v4", "jointExplicit"));
    cluster.settle();
    const joint = "1 2 3 4&&1 2 3, |";
    cluster.member(2).save();
    cluster.member(2).crash();
    cluster.member(2).restart();
    expect(membersOf(cluster, 2)).toBe(joint);
    cluster.node(1).tick();
    cluster.settle();
    // Node 4 joined via a snapshot.
    expect(cluster.member(4).storage.firstIndex()).toBeGreaterThan(1);
    expect(membersOf(cluster, 4)).toBe(joint);
  });
});

describe("a leader that removes itself (thesis, section 4.2.2)", () => {
  function removed(stepDownOnRemoval: boolean, words = "r1"): Cluster {
    const cluster = groupOfThree({ stepDownOnRemoval });
    cluster.node(1).proposeConfChange(change(words));
    cluster.settle();
    return cluster;
  }

  test("remains the leader until another is elected, but drops proposals", () => {
    const cluster = removed(false);
    expect(cluster.node(1).role).toBe("leader");
    expect(cluster.node(1).propose(bytes("x"))).toBe("proposalDropped");
    // The removed leader's heartbeats still prevent elections.
    for (let i = 0; i < 30; i++) {
      for (const id of [1, 2, 3]) cluster.node(id).tick();
      cluster.settle();
    }
    expect(cluster.node(2).lead).toBe(1);
    cluster.elect(2);
    expect(cluster.node(2).role).toBe("leader");
    expect(membersOf(cluster, 2)).toBe("2 3&&, |");
    // The removed leader is no longer a member, so it never learns of the new leader. stepDownOnRemoval and
    // CheckQuorum solve this.
    expect(cluster.node(1).role).toBe("leader");
  });

  test.each(["r1", "l1"])("steps down with stepDownOnRemoval (%s)", (words) => {
    const cluster = removed(true, words);
    expect(cluster.node(1).role).toBe("follower");
    for (let i = 0; i < 40; i++) cluster.node(1).tick();
    expect(cluster.node(1).role).toBe("follower");
    for (let i = 0; i < 40; i++) {
      for (const id of [2, 3]) cluster.node(id).tick();
      cluster.settle();
    }
    expect([cluster.node(2).role, cluster.node(3).role]).toContain("leader");
  });

  test("does not serve reads on its own when a single voter remains", () => {
    const cluster = new Cluster(2, {}, 1, 1);
    cluster.elect(1);
    cluster.node(1).proposeConfChange(change("r1"));
    cluster.settle();
    cluster.node(1).tick();
    cluster.settle();
    const all = (m: { to: number; from: number }): boolean => m.to !== 1 && m.from !== 1;
    cluster.node(2).campaign();
    cluster.settle(all);
    cluster.node(2).propose(bytes("x"));
    cluster.settle(all);
    expect(cluster.node(2).role).toBe("leader");
    expect(cluster.node(1).role).toBe("leader");
    cluster.node(1).readIndex(bytes("r"));
    cluster.settle(all);
    expect(cluster.reads.get(1)).toEqual([]);
  });
});

describe("a node does not campaign", () => {
  test("if it is not a member", () => {
    const cluster = groupOfThree();
    for (let i = 0; i < 50; i++) cluster.node(5).tick();
    cluster.node(5).campaign();
    expect([cluster.node(5).role, cluster.node(5).term]).toEqual(["follower", 0]);
  });

  test("while a committed membership change is unapplied", () => {
    const testNode = new TestNode(3);
    const leave = { term: term(1), index: index(1), type: "EntryConfChangeV2", data: bytes("") };
    testNode.node.step(from(2, "MsgApp", { term: 1, commit: 1, entries: [leave as never] }));
    testNode.node.campaign();
    expect(testNode.node.role).toBe("follower");
  });
});

test("a host can reject a change by setting its node IDs to 0", () => {
  const testNode = new TestNode(3);
  expect(show(testNode.node.applyConfChange(change("v0")))).toBe("1 2 3&&, |");
});

test("a node fails to start with an impossible ConfState", () => {
  const confState = {
    voters: [],
    learners: [nodeId(1)],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const config = configOf(new MemoryStorage(confState));
  expect(() => new RawNode(config)).toThrow(/^unable to restore config .*: removed all voters$/);
});
