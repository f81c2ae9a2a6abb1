import { describe, expect, test } from "vitest";
import { NO_DISK_FAULTS } from "../../../machines/disk/diskFaults.ts";
import { plainText } from "../richText.ts";
import type { Scene } from "./sentence.ts";
import { stateSentence } from "./stateSentence.ts";
import {
  ack,
  down,
  leader,
  node,
  partition,
  quorum,
  ready,
  replicaLog,
  request,
  row,
  scene,
} from "../../testing/scene.ts";
import type { GroupView } from "../../model/clients.ts";
import type { LinkView } from "../../model/network.ts";
import type { NodeView } from "../../model/node.ts";

const asleep: Partial<NodeView> = { isPaused: true, timer: null };
const calm = scene([node(1), leader, node(3)]);
const cutOff = (...nodes: readonly string[]): Pick<Scene, "cuts"> => ({
  cuts: [{ nodes, sinceUs: 7_000_000 }],
});
const link = (from: string, to: string, changes: Partial<LinkView> = {}): LinkView => ({
  id: `link:${from}>${to}`,
  from,
  to,
  isCut: false,
  lossPercent: 0,
  extraLatencyUs: 0,
  ...changes,
});

function said(of: Scene, sentence = stateSentence): string {
  const { what, why } = sentence(of);
  return `${plainText(what)} ${plainText(why)}`;
}

const five = (...changes: readonly Partial<NodeView>[]): NodeView[] =>
  [1, 2, 3, 4, 5].map((id) =>
    node(id, { ...(id === 2 && leader), votesNeeded: 3, ...changes[id - 1] }),
  );

describe("the sentence about leadership", () => {
  test("reports empty disks at startup", () => {
    const start = scene([node(1), node(2), node(3)], {
      summary: { term: 0, leader: null, commit: 0, lastIndex: 0 },
    });
    expect(said(start)).toBe(
      "3 nodes start with empty disks. n1's election timer expires next, at 9.000 s.",
    );
    const alone = scene([node(1, { votesNeeded: 1 })], { summary: start.summary });
    expect(said(alone)).toMatch(/^n1 starts with an empty disk\. /);
  });

  test("reports a candidate's votes during an election", () => {
    const candidate = node(1, { role: "candidate", votes: { n1: "granted", n3: "refused" } });
    expect(said(scene([candidate, node(2, down), node(3)]))).toBe(
      "There is no Raft leader. n1 has 1 of 3 votes and needs 2.",
    );
  });

  test("reports a stale leader when the current term has no leader", () => {
    const old = node(2, { role: "leader", term: 2, timer: null });
    const nobody = { summary: { term: 3, leader: null, commit: 19, lastIndex: 20 } };
    expect(said(scene([node(1), old, node(3)], nobody))).toBe(
      "There is no Raft leader in term 3; n2 still acts as leader in term 2. " +
        "n1's election timer expires next, at 9.000 s.",
    );
  });

  test("reports that too few nodes are running", () => {
    expect(said(scene([node(1, down), leader, node(3, down)]))).toBe(
      "Only n2 is running, so nothing can be committed. " +
        "2 of 3 nodes are needed; n1 and n3 are down.",
    );
    expect(said(scene([node(1, down), node(2, down), node(3, down)]))).toBe(
      "No node is running. 2 of 3 nodes are needed; n1, n2 and n3 are down.",
    );
  });

  test("reports that too few nodes are active", () => {
    expect(said(scene([node(1, asleep), leader, node(3, down)]))).toBe(
      "Only n2 is active, so nothing can be committed. 2 of 3 nodes are needed; " +
        "n3 is down and n1 is paused.",
    );
    expect(said(scene([node(1, asleep), node(2, asleep), node(3, down)]))).toBe(
      "None of the running nodes is active. 2 of 3 nodes are needed; " +
        "n3 is down and n1 and n2 are paused.",
    );
  });

  test("reports a paused leader", () => {
    expect(said(scene([node(1), { ...leader, isPaused: true }, node(3)]))).toBe(
      "n2 is the Raft leader in term 3 but is paused. A paused leader sends no heartbeats.",
    );
  });

  test("reports an isolated leader", () => {
    expect(said(scene([node(1), { ...leader, isolated: true }, node(3)], cutOff("n2")))).toBe(
      "n2 is the Raft leader in term 3 but is isolated. " +
        "It cannot reach a majority, so it commits nothing.",
    );
    const links = [link("n2", "n1", { isCut: true }), link("n3", "n2", { isCut: true })];
    expect(said({ ...calm, links })).toBe(
      "n2 is the Raft leader in term 3 but has no quorum. " +
        "It cannot reach a majority, so it commits nothing.",
    );
  });

  test("reports a stale leader alongside the current one", () => {
    const zombie: Partial<NodeView> = { role: "leader", term: 2, timer: null };
    const beside = (changes: Partial<NodeView>, world: Partial<Scene> = {}): string =>
      said(scene([leader, node(1, { ...zombie, ...changes }), node(3)], world));
    const what = "n2 is the Raft leader in term 3; n1 still acts as leader in term 2. ";
    expect(beside({})).toBe(`${what}It has not learned of the newer term yet.`);
    expect(beside({ isPaused: true })).toBe(
      `${what}It is paused, and has not learned of the newer term.`,
    );
    expect(beside({}, cutOff("n1"))).toBe(
      `${what}It cannot reach a majority, so it commits nothing.`,
    );
  });
});

describe("the newest entry", () => {
  test("is reported as uncommitted", () => {
    const waiting = { ...calm, quorum: quorum("none", "memory", "none") };
    expect(said(waiting)).toBe(
      "Entry 20 is not yet committed. It is not on any disk yet; " +
        "2 of 3 nodes must persist and acknowledge it.",
    );
  });

  test("is not described as durable if a disk has lied", () => {
    const waiting = { ...calm, quorum: quorum("disk", "disk", "none") };
    const nodes = { ...calm.nodes, n1: node(1, { hasDiskLied: true }) };
    expect(said({ ...waiting, nodes })).toBe(
      "Entry 20 is not yet committed. " +
        "n1 and n2 say that it is on disk, but n1's disk lied. " +
        "It is committed once 2 of 3 nodes say so.",
    );
  });

  test("is reported as one fsync away from a majority", () => {
    const readies = { n1: ready("n1", "persist", "writing") };
    expect(said({ ...calm, readies, quorum: quorum("memory", "disk", "none") })).toBe(
      "Entry 20 is one fsync away from a majority. n2 has it on disk. " +
        "Any one of n1 and n3 can complete the majority.",
    );
  });

  test("is reported as waiting for one specific node if the others are unavailable", () => {
    const trouble = {
      ...scene(five({}, {}, {}, down, {}), cutOff("n5")),
      quorum: quorum("memory", "disk", "disk", "none", "none"),
      logs: { n3: row("n3", 19) },
      readies: { n1: ready("n1", "persist", "writing") },
    };
    const what = "Entry 20 is one fsync away from a majority. n2 and n3 have it on disk. ";
    expect(said(trouble)).toBe(`${what}With n4 down and n5 unreachable, n1 must be the third.`);
    expect(said({ ...trouble, diskFaults: { n1: { ...NO_DISK_FAULTS, slow: true } } })).toBe(
      `${what}With n4 down and n5 unreachable, n1 must be the third, and its disk is slow.`,
    );
    const held = { ...trouble, readies: { n1: ready("n1", "persist", "none", "persist") } };
    expect(said(held)).toMatch(
      /^Entry 20 is waiting at a breakpoint on n1\. n2 and n3 have it on disk\./,
    );
    expect(said({ ...trouble, readies: {} })).toMatch(
      /^Entry 20 must reach one more disk to be committed\./,
    );
  });

  test("is not counted as replicated on a node that cannot reach the leader", () => {
    const mute = scene(five({}, {}, {}, down, {}), {
      quorum: quorum("none", "disk", "none", "disk", "none"),
      logs: { n4: row("n4", 19) },
    });
    expect(said(mute)).toMatch(/^Entry 20 is not yet committed\. It is on disk on n2 and n4;/);
    expect(said({ ...mute, logs: { n4: row("n4", 20) } })).toMatch(
      /^Entry 20 must reach one more disk .* With n4 down, |Any one of n1, n3 and n5 /,
    );
  });

  test("is reported as waiting for an ack once enough disks have it", () => {
    const enough = { ...calm, quorum: quorum("disk", "disk", "none"), logs: { n1: row("n1", 19) } };
    const what = "Entry 20 is on enough disks, but n2 does not know it yet. ";
    expect(said(enough)).toBe(`${what}n1 has it on disk but has not acknowledged it yet.`);
    expect(said({ ...enough, flights: [ack("n1")] })).toBe(`${what}n1's ack is on its way.`);
    expect(said({ ...enough, flights: [ack("n1", { heldAtUs: 7_995_000 })] })).toBe(
      `${what}n1's ack is being held.`,
    );
    for (const gone of [{ lostAtUs: 7_999_000 }, { arrivesAtUs: 7_999_000 }, { refused: true }]) {
      expect(said({ ...enough, flights: [ack("n1", gone)] })).toMatch(
        /has not acknowledged it yet\.$/,
      );
    }
  });
});

describe("the sentence about waiting", () => {
  test("does not claim that a node that is down will respond", () => {
    const nodes = { ...calm.nodes, n1: { ...calm.nodes["n1"]!, process: "crashed" as const } };
    expect(said({ ...calm, nodes, requests: [{ ...request, to: "n1" }] })).toBe(
      "The client is trying to reach n1, which is down. It sent its request at 7.500 s.",
    );
  });

  test("gives the time at which a request to a silent node times out", () => {
    const n1 = { ...calm.nodes["n1"]!, process: "crashed" as const, hasPower: false };
    const requests = [{ ...request, to: "n1", sentAtUs: 1_000_000 }];
    const nodes = { ...calm.nodes, n1 };
    expect(said({ ...calm, nodes, requests, silenceTimeoutUs: 3_500_000 })).toBe(
      "The client is waiting for n1, which is powered off. " +
        "Nothing responds, and the deadline of its request is 4.500 s.",
    );
  });

  test("reports a client waiting for a response", () => {
    expect(said({ ...calm, requests: [request] })).toBe(
      "The client is waiting for a response from n2. " +
        "With acks=all, its request completes once every in-sync replica reports the record on disk.",
    );
    const reading = { ...request, kind: "fetch" as const, acks: null };
    expect(said({ ...calm, requests: [reading] })).toBe(
      "The client is waiting for a response from n2. It sent its request at 7.500 s.",
    );
    const second = { ...request, id: 58, acks: "1", sentAtUs: 7_600_000 } as const;
    expect(said({ ...calm, requests: [request, second] })).toBe(
      "The client is waiting for a response from n2. " +
        "A connection is served in order, and its request from 7.500 s is still pending.",
    );
  });

  test("does not name a leader among the replicas that it waits for", () => {
    const unsynced = { ...replicaLog("n2", "leader", 1), durableOffset: 0 };
    const replicaLogs = [replicaLog("n1", "inIsr", 0), unsynced];
    const partitions = { "orders-0": partition({ replicaLogs }) };
    expect(said({ ...calm, requests: [request], partitions })).toMatch(/^n2 waits for n1 before/);
  });

  test("names the replicas that an acks=all request is waiting for", () => {
    const waiting = (n1: Partial<NodeView>, n3Offset: number, isr: string[] | null = null) => ({
      ...scene([node(1, n1), leader, node(3)]),
      requests: [request],
      partitions: {
        "orders-0": partition({
          proposedIsr: isr,
          proposedInEntry: isr === null ? null : 20,
          replicaLogs: [
            replicaLog("n1", "inIsr", 0),
            replicaLog("n2", "leader", 1),
            replicaLog("n3", "inIsr", n3Offset),
          ],
        }),
      },
    });
    const because = "acks=all: every in-sync replica must have the record on disk";
    expect(said(waiting({}, 0))).toBe(`n2 waits for n1 and n3 before responding. ${because}.`);
    expect(said(waiting(down, 1))).toBe(
      `n2 waits for n1 before responding. ${because}; n1 is down.`,
    );
    expect(said(waiting(asleep, 1, ["n2", "n3"]))).toBe(
      `n2 waits for n1 before responding. ${because}; n1 is paused. ` +
        "An ISR without it is proposed in entry 20.",
    );
    expect(said(waiting(down, 1, ["n1", "n2"]))).toMatch(/n1 is down\.$/);
  });

  test("reports a Ready stopped at a breakpoint", () => {
    const at = (stage: "persist" | "sendAfter", gate: "none" | "writing" | "durable") =>
      said({ ...calm, readies: { n3: ready("n3", stage, gate, stage) } });
    expect(at("persist", "none")).toBe(
      "Ready 87 on n3 is stopped before Persist. A breakpoint is set there. " +
        "Its data is only in memory, so it cannot be acknowledged.",
    );
    expect(at("sendAfter", "durable")).toMatch(/^Ready 87 on n3 is stopped before Send after\./);
    // The write has already started, so the Ready is waiting for the disk, not the breakpoint.
    expect(at("persist", "writing")).toBe(said(calm));
  });

  test("reports a message held by the user", () => {
    const one = ack("n1", { heldAtUs: 7_995_000 });
    expect(said({ ...calm, flights: [one] })).toBe(
      "You are holding the ack of entry 20 from n1 to n2. It has been held since 7.995 s, " +
        "on its way to n2.",
    );
    const two = ack("n3", { heldAtUs: 7_996_000, id: 813 });
    expect(said({ ...calm, flights: [one, two] })).toMatch(
      /^2 messages are held, starting with the ack of entry 20 from n1 to n2\./,
    );
    expect(said({ ...calm, flights: [{ ...one, lostAtUs: 7_999_000 }] })).toBe(said(calm));
  });
});

describe("the sentence about problems", () => {
  test("gives an invariant violation precedence over everything else", () => {
    const violation = { rule: "Log matching", atUs: 1, text: "n1 and n2 differ at 4." };
    expect(said({ ...calm, safety: { rules: [], violation } })).toBe(
      "The invariant “Log matching” was violated. n1 and n2 differ at 4.",
    );
  });

  test("reports entries that a stale leader cannot commit", () => {
    const logs = { n1: row("n1", 16, { stranded: [17, 18] }) };
    expect(said({ ...calm, logs })).toBe(
      "Entries 17 and 18 on n1 are stranded. " +
        "n2 won term 3 without them, and a leader's log overrides the others.",
    );
  });

  test("reports unavailable nodes", () => {
    const short = { partitions: { p: partition({ underReplicated: true }) } };
    expect(said(scene([node(1, down), leader, node(3)], short))).toBe(
      "n2 is the Raft leader in term 3; n1 is down. The others still form a majority; " +
        "one partition is under-replicated.",
    );
    expect(said(scene(five(down, {}, {}, asleep), cutOff("n5")))).toMatch(
      /^No node can reach a majority, so nothing can be committed\./,
    );
    expect(said(scene(five(down, {}, {}, asleep)))).toBe(
      "n2 is the Raft leader in term 3; n1 is down and n4 is paused. " +
        "The others still form a majority.",
    );
    const damaged = node(1, { ...down, process: "stopped", isDamaged: true });
    expect(said(scene([damaged, leader, node(3)]))).toBe(
      "n2 is the Raft leader in term 3; n1 needs repair. " +
        "Its log is corrupted, so it neither serves nor votes; the others still form a majority.",
    );
  });

  test("explains a one-way link failure", () => {
    const cut = (from: string, to: string) =>
      said({ ...calm, links: [link(from, to, { isCut: true })] });
    expect(cut("n2", "n1")).toBe(
      "The link from n2 to n1 is down. " +
        "n1 gets no heartbeats from n2, but the other direction works.",
    );
    expect(cut("n1", "n2")).toBe(
      "The link from n1 to n2 is down. " +
        "n1 hears from the Raft leader, but its acks are lost, so it does not count toward a majority.",
    );
    expect(cut("n1", "n3")).toBe(
      "The link from n1 to n3 is down. " +
        "The other direction works, and the Raft leader is at neither end.",
    );
    const both = [link("n1", "n3", { isCut: true }), link("n3", "n1", { isCut: true })];
    expect(said({ ...calm, links: both })).toBe(
      "The link from n1 to n3 is down. The other direction is down as well.",
    );
  });

  test("reports lossy and slow links", () => {
    expect(said({ ...calm, links: [link("n1", "n2", { lossPercent: 30 })] })).toBe(
      "The link from n1 to n2 drops 30% of messages. " +
        "Nodes resend lost messages as needed, so this only causes delays.",
    );
    expect(said({ ...calm, links: [link("n1", "n2", { extraLatencyUs: 200_000 })] })).toBe(
      "Messages from n1 to n2 take 200 ms longer. Every round trip over that link is slower.",
    );
    expect(said({ ...calm, network: { ...calm.network, lossPercent: 20 } })).toMatch(
      /^Every link between brokers drops 20% of messages\./,
    );
  });

  test("explains the effect of a fast or slow clock", () => {
    const skewed = (id: number, clockPercent: number) =>
      said(
        scene(
          [node(1), leader, node(3)].map((one) => (one.id === id ? { ...one, clockPercent } : one)),
        ),
      );
    expect(skewed(1, 200)).toBe("n1's clock runs at 200% speed. Its election timer expires early.");
    expect(skewed(1, 50)).toMatch(/is slow to notice a failed Raft leader\.$/);
    expect(skewed(2, 50)).toMatch(/^n2's clock runs at 50% speed\. Its heartbeats are late/);
    expect(skewed(2, 200)).toMatch(/It sends heartbeats more often than necessary\.$/);
  });
});

describe("the sentence about work in progress", () => {
  test("reports a follower that needs a snapshot", () => {
    const progress = { ...row("n1", 3).progress!, state: "Snapshot" as const };
    expect(said({ ...calm, logs: { n1: row("n1", 3, { progress }) } })).toBe(
      "n1 needs a snapshot to catch up. The entries it needs are no longer in n2's log.",
    );
  });

  test("reports a partition reassignment", () => {
    const move = { addingReplicas: ["n3"], removingReplicas: ["n1"] };
    const moved = (isr: string[]) =>
      said({ ...calm, partitions: { p: partition({ ...move, isr }) } });
    expect(moved(["n1", "n2"])).toBe(
      "orders-0 is moving to n3. n3 must catch up and join the ISR. Then n1 is removed.",
    );
    expect(moved(["n1", "n2", "n3"])).toBe(
      "orders-0 is moving to n3. All target replicas are in sync. Then n1 is removed.",
    );
    const members = { voters: ["n1"], oldVoters: [], learners: ["n3"] };
    const raft = partition({
      move: {
        origin: ["n1"],
        target: ["n3"],
        isCanceled: false,
        waitsFor: "n3 to catch up",
        members,
      },
    });
    expect(said({ ...calm, partitions: { p: raft } })).toBe(
      "orders-0 is moving to n3. The move waits for n3 to catch up.",
    );
    const shrinking = partition({ removingReplicas: ["n1"] });
    expect(said({ ...calm, partitions: { p: shrinking } })).toMatch(/^orders-0 is moving off n1\./);
  });

  test("reports a rebalancing group", () => {
    const group = (state: GroupView["state"]): GroupView => ({
      name: "blue",
      coordinator: "n3",
      state,
      generation: 2,
      members: [],
      offsets: [],
    });
    expect(said({ ...calm, groups: [group("preparing rebalance")] })).toBe(
      "Group blue is rebalancing. The coordinator, n3, is waiting for the members to join.",
    );
    expect(said({ ...calm, groups: [group("completing rebalance")] })).toMatch(
      /All members have joined; the group leader is assigning the partitions\.$/,
    );
    expect(said({ ...calm, groups: [group("stable")] })).toBe(said(calm));
  });

  test("reports under-replicated partitions", () => {
    const short = partition({ isr: ["n1", "n2"], underReplicated: true });
    expect(said({ ...calm, partitions: { p: short } })).toBe(
      "orders-0 is under-replicated. n3 is not in the ISR; " +
        "a replica rejoins once its fetches have caught up.",
    );
  });

  test("reports running producers and consumers", () => {
    const client = (id: number, kind: "producer" | "consumer") => ({
      name: `c${id}`,
      id,
      kind,
      what: `${kind} of orders`,
      topic: "orders",
      state: "running",
      isStopping: false,
      facts: [],
    });
    const busy = { ...calm, partitions: { p: partition() } };
    const few = [client(2, "producer"), client(3, "consumer")];
    expect(said({ ...busy, clients: few })).toBe(
      "n2 is the Raft leader in term 3; c2 is producing and c3 is consuming. " +
        "All replicas of 1 partition are in sync.",
    );
    const many = [2, 3, 4, 5].map((id) => client(id, "producer"));
    expect(said({ ...busy, clients: many })).toMatch(
      /^n2 is the Raft leader in term 3; 4 clients are producing\./,
    );
    expect(said({ ...busy, clients: [...many, client(6, "consumer")] })).toMatch(
      /^n2 is the Raft leader in term 3; 5 clients are running\./,
    );
  });

  test("reports an idle cluster", () => {
    expect(said(calm)).toBe(
      "n2 is the Raft leader in term 3. " +
        "Heartbeats every 200 ms reset the election timers on n1 and n3.",
    );
    expect(said(scene([{ ...leader, votesNeeded: 1 }]))).toBe(
      "n2 is the Raft leader in term 3. It is the only voter.",
    );
  });
});

test("partitions below min ISR come before the nodes that are down, and are the subject", () => {
  const short = { ...partition(), isr: ["n1"], minInsyncReplicas: 2, belowMinIsr: true };
  const one = scene([node(1), leader, node(3, down)], { partitions: { [short.name]: short } });
  expect(said(one)).toBe(
    `${short.name} is below min ISR and rejects acks=all. ${short.name} has 1 in-sync replica and needs 2 for acks=all.`,
  );
  expect(stateSentence(one).subject).toBe(`isr:${short.name}`);
  const two = { ...one, partitions: { ...one.partitions, other: { ...short, partition: 1 } } };
  expect(said(two)).toMatch(/^orders-0 and orders-1 are below min ISR /);
  expect(stateSentence(calm).subject).toBe("leader");
});
