import { afterEach, expect, test, vi } from "vitest";
import { PRODUCTION_LIMITS } from "../broker/productionConfig.ts";
import { assert } from "../base/assert.ts";
import { index, NO_NODE, nodeId, offset } from "../base/ids.ts";
import { Fetch } from "../broker/apis/fetch.ts";
import { Produce } from "../broker/apis/produce.ts";
import { Proposer } from "../broker/consensus/proposer.ts";
import { Snapshots } from "../broker/consensus/snapshots.ts";
import { Controller } from "../broker/controller/controller.ts";
import { LedPartition } from "../broker/replicas/ledPartition.ts";
import { RaftPartitions } from "../broker/multiraft/raftPartitions.ts";
import { Partitions } from "../broker/replicas/partitions.ts";
import { ReplicaLog } from "../broker/replicas/replicaLog.ts";
import { RecoveredGroup } from "../broker/storage/recoveredGroup.ts";
import { WalStorage } from "../broker/storage/walStorage.ts";
import { BrokerNode } from "../broker/node.ts";
import { EMPTY_METADATA } from "../metadata/index.ts";
import { partitionFixture } from "../broker/testing/fixtures.ts";
import { RaftLog } from "../raft/log/log.ts";
import { Progress } from "../raft/progress.ts";
import { Raft } from "../raft/raft.ts";
import { RawNode } from "../raft/rawNode.ts";
import { ProgressTracker } from "../raft/membership/tracker.ts";
import { WalWriter } from "../wal/index.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { threeBrokers } from "../run/scenario.ts";
import { AuditedWorld } from "../../verify/audits/auditedWorld.ts";
import { checkAssignments } from "./protocol/assignments.ts";
import { INVARIANT_IDS } from "../machines/options/invariantIds.ts";
import { EARLY_INVARIANTS } from "./rules.ts";

const SECOND_US = 1_000_000;
const PRODUCE = {
  kind: "produce",
  node: null,
  topic: "orders",
  partition: 0,
  key: "k",
  value: "v",
  acks: -1,
} as const;
const CREATE = { ...threeBrokers(1).actions[0]!, topic: "payments" } as ActionBody;

afterEach(() => void vi.restoreAllMocks());

/** Three brokers with a topic. Each step of a test takes actions and then lets time pass. */
class Cluster {
  readonly world: AuditedWorld;

  constructor(options: Partial<RunOptions> = {}, seconds = 4) {
    const run = threeBrokers(1);
    const all = {
      ...run.options,
      checkProgress: true,
      checkSpecifications: true,
      contractChecker: false,
      ...options,
    };
    this.world = new AuditedWorld({ ...run, options: all }, { keepRecent: false });
    this.play(seconds);
  }

  /** Returns the violation as "Invariant: text", or null. */
  play(seconds: number, ...actions: ActionBody[]): string | null {
    const { world } = this;
    for (const action of actions) {
      const result = world.act(action);
      assert(result.ok || world.violation !== null, result.ok ? "" : result.message);
    }
    world.runUntil(world.nowUs + seconds * SECOND_US);
    return world.violation && `${world.violation.rule}: ${world.violation.text}`;
  }

  get leader(): number {
    return this.world.processes.find(({ broker }) => broker?.raft?.role === "leader")!.node;
  }

  get follower(): number {
    return (this.leader % 3) + 1;
  }
}

type FirstArgument<Method> = Method extends (first: infer First, ...rest: never[]) => unknown
  ? First
  : never;

/** Replaces a method with one that may call the original. */
function mutate<Owner extends object, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  mutant: (self: Owner, original: Owner[Name], first: FirstArgument<Owner[Name]>) => unknown,
): void {
  const original = owner[name] as (...args: unknown[]) => unknown;
  vi.spyOn(owner as Record<string, typeof original>, name as string).mockImplementation(function (
    this: Owner,
    ...args
  ) {
    return mutant(this, original.bind(this) as Owner[Name], args[0] as never);
  });
}

test("the shipped code passes with a dead leader, settles, and stays quiet", () => {
  const cluster = new Cluster();
  expect(cluster.play(1, PRODUCE)).toBeNull();
  expect(cluster.world.isSettled).toBe(true);
  cluster.play(0, { kind: "kill", node: cluster.leader });
  expect(cluster.world.isSettled).toBe(false);
  expect(cluster.play(20)).toBeNull();
  expect(cluster.world.isSettled).toBe(true);
});

test("no deadline runs without a majority", () => {
  expect(new Cluster().play(20, { kind: "kill", node: 1 }, { kind: "kill", node: 2 })).toBeNull();
});

test("a broker that is short of space may hand over its partitions", () => {
  const cluster = new Cluster(PRODUCTION_LIMITS);
  const node = cluster.follower;
  const { led } = cluster.world.processes[node - 1]!.broker!;
  expect(led.size).toBe(1);
  cluster.play(0.1, { kind: "diskFault", node, fault: "full", on: true }, CREATE);
  expect(cluster.play(2, { kind: "diskFault", node, fault: "full", on: false })).toBeNull();
  expect(led.size).toBe(0);
});

test("a broker recovers promptly from a disk that was full for a minute", () => {
  const cluster = new Cluster(PRODUCTION_LIMITS, 0);
  cluster.play(60, { kind: "diskFault", node: 1, fault: "full", on: true });
  expect(cluster.play(3, { kind: "diskFault", node: 1, fault: "full", on: false })).toBeNull();
  expect(cluster.world.isSettled).toBe(true);
});

test("a leader may commit its own removal", () => {
  const cluster = new Cluster({ preVote: false, checkQuorum: false });
  const { leader, follower: node, world } = cluster;
  const other = 6 - leader - node;
  const { broker } = world.processes[leader - 1]!;
  const remove = { kind: "admin", command: { kind: "removeNode", node: nodeId(node) } } as const;
  cluster.play(5, { kind: "kill", node });
  cluster.play(0.5, { kind: "pause", node: other }, remove);
  const { lastIndex, commit } = broker!.raft!;
  expect(commit).toBeLessThan(lastIndex);
  // The leader must fail after the node has stored its removal, and before the acknowledgment arrives.
  cluster.play(0, { kind: "restart", node });
  const removed = world.processes[node - 1]!.broker!;
  for (let left = 1_000; left > 0 && removed.storage!.lastIndex() < lastIndex; left--)
    world.stepTimestamp();
  cluster.play(0, { kind: "kill", node: leader }, { kind: "kill", node: other });
  expect(cluster.play(1, { kind: "restart", node: other }, { kind: "timeOut", node })).toBeNull();
  expect(removed.outOfService).toMatch(/which the cluster has removed/);
  expect(world.processes[other - 1]!.broker!.raft!.commit).toBeGreaterThan(lastIndex);
});

test("a vote must be on the disk, whatever the node believes", () => {
  mutate(WalWriter.prototype, "append", (_, append, record) =>
    append(record.kind === "hardState" ? { ...record, vote: NO_NODE } : record),
  );
  expect(new Cluster().play(0)).toMatch(
    /^Persist before responding: n\d requested votes for term 1, but its disk has term 1 and no vote\.$/,
  );
});

test("an acknowledged entry must be on the disk", () => {
  const cluster = new Cluster();
  const { storage } = cluster.world.processes[cluster.follower - 1]!.broker!;
  mutate(storage!, "write", (_, write, ready) => write({ ...ready, entries: [] }));
  expect(cluster.play(1, CREATE)).toMatch(
    /^Persist before responding: n\d acknowledged entry \d+ to/,
  );
});

test("a replica must sync the records that it acknowledges", () => {
  const cluster = new Cluster();
  mutate(WalWriter.prototype, "requestSync", () => {});
  mutate(ReplicaLog.prototype, "append", (log, append, batch) => {
    append(batch);
    log.makeDurable(Infinity);
  });
  expect(cluster.play(1, { ...PRODUCE, acks: 1 })).toMatch(
    /^Persist before responding: n1 acknowledged offset 0 of orders-0 to a producer/,
  );
});

test("a broker must stop after a failed fsync", () => {
  mutate(BrokerNode.prototype, "diskCompletion", (_, complete, completion) =>
    complete({ ...completion, error: null }),
  );
  expect(new Cluster().play(1, { kind: "failSync", node: 1 }, CREATE)).toMatch(
    /^A failed fsync stops/,
  );
});

test("recovery must return every synced entry", () => {
  const cluster = new Cluster();
  const last = cluster.world.processes[0]!.broker!.raft!.lastIndex;
  mutate(RecoveredGroup.prototype, "entry", (_, replay, entry) =>
    entry.index < last ? replay(entry) : null,
  );
  mutate(RecoveredGroup.prototype, "hardState", (_, replay, state) =>
    replay({ ...state, commit: index(0) }),
  );
  expect(cluster.play(0, { kind: "kill", node: 1 }, { kind: "restart", node: 1 })).toBe(
    `Recovery returns what was synced: n1 recovered a log that ends at index ${last - 1}, but the log that it had synced ends at ${last}.`,
  );
});

test("a node must not vote twice in a term", () => {
  const cluster = new Cluster(
    { preVote: false, skippedInvariants: ["Persist before responding"] },
    0,
  );
  mutate(WalStorage.prototype, "write", (_, write, ready) =>
    write({ ...ready, hardState: ready.hardState && { ...ready.hardState, vote: NO_NODE } }),
  );
  cluster.play(0.1, { kind: "cut", nodes: [1] }, { kind: "timeOut", node: 1 });
  const restart = [
    { kind: "kill", node: 1 },
    { kind: "restart", node: 1 },
  ] as const;
  expect(cluster.play(0.3, ...restart, { kind: "heal" }, { kind: "timeOut", node: 2 })).toBe(
    "One vote per term: n1 granted its vote for term 1 to n2, but had voted for n1 in that term.",
  );
});

test.each([
  ["checked", ["raft-on-time"], /^Election restriction: n\d voted for n\d, whose log ends/],
  ["skipped", EARLY_INVARIANTS, /^Leader Completeness/],
])(
  "a vote for a stale log is reported when the early invariants are %s",
  (_, skippedInvariants, text) => {
    const cluster = new Cluster({ checkQuorum: false, skippedInvariants });
    const node = cluster.follower;
    mutate(RaftLog.prototype, "isUpToDate", () => true);
    cluster.play(0.9, { kind: "kill", node }, { ...CREATE, node: cluster.leader } as ActionBody);
    const kill = { kind: "kill", node: cluster.leader } as const;
    expect(cluster.play(1, kill, { kind: "restart", node }, { kind: "timeOut", node })).toMatch(
      text,
    );
  },
);

test("a leader needs a majority of the votes", () => {
  mutate(ProgressTracker.prototype, "tallyVotes", (_, tally) => ({ ...tally(), result: "won" }));
  expect(new Cluster({ preVote: false }).play(0)).toMatch(
    /^Elections need a majority: .* votes of 1 of 3 voters/,
  );
});

test("a commit needs a majority of the disks", () => {
  mutate(ProgressTracker.prototype, "committed", ({ members }) =>
    Math.max(...members.map(({ match }) => match)),
  );
  expect(new Cluster().play(0)).toMatch(/^Commits need a majority: .* disks of 1 of 3 voters/);
});

test("a follower must not commit ahead of its leader", () => {
  mutate(RaftLog.prototype, "maybeAppend", (_, append, message) =>
    append({ ...message, commit: index(1_000) }),
  );
  expect(new Cluster().play(0)).toMatch(
    /^Commits need a majority: .* no leader has committed beyond 0/,
  );
});

test("a follower must not create entries", () => {
  mutate(RaftLog.prototype, "maybeAppend", (_, append, message) => {
    const last = message.entries.at(-1);
    const more = last === undefined ? [] : [{ ...last, index: index(last.index + 1) }];
    return append({ ...message, entries: [...message.entries, ...more] });
  });
  expect(new Cluster().play(0)).toMatch(
    /^Logs follow the leader: .* no leader of that term has created/,
  );
});

test("a restarted node must have the same configuration as the others", () => {
  const cluster = new Cluster();
  mutate(RecoveredGroup.prototype, "finish", (_, finish, initial) =>
    finish({ ...initial, voters: [nodeId(1)] }, []),
  );
  expect(cluster.play(0, { kind: "kill", node: 1 }, { kind: "restart", node: 1 })).toMatch(
    /^One membership change at a time: n1 has the configuration Voters:\[1\] /,
  );
});

test.each([
  ["readIndex", expect.stringMatching(/^Reads are linearizable/)],
  ["local", null],
] as const)("a stale %s read is judged by its promise", (mode, violation) => {
  const cluster = new Cluster();
  const { leader, follower: node } = cluster;
  cluster.play(0.5, { kind: "cut", nodes: [node] }, { ...CREATE, node: leader } as ActionBody);
  const { broker } = cluster.world.processes[node - 1]!;
  const read = { number: 1, mode, state: "served", confirmedBy: [] } as const;
  vi.spyOn(broker!, "lastRead", "get").mockReturnValue({
    ...read,
    appliedIndex: broker!.appliedIndex,
    topics: [...broker!.metadata.topics.keys()],
  });
  expect(cluster.play(0, { kind: "readMetadata", node, mode })).toEqual(violation);
});

test.each([
  [{ replicas: [1, 1] }, "orders-0 lists n1 twice among its replicas."],
  [{ replicas: [1, 7] }, "orders-0 has a replica on n7, which is not a broker of the cluster."],
  [
    { leader: 2, isr: [2], leaderEpoch: 1, partitionEpoch: 1 },
    "orders-0 started leader epoch 1 with n2 as its leader, but its ISR was n1.",
  ],
])("the assignment %j is invalid", (change, text) => {
  const { nodes } = new Cluster().world.processes[0]!.broker!.metadata;
  const base = { replicas: [1, 2], leader: 1, isr: [1], leaderEpoch: 0, partitionEpoch: 0 };
  const metadataOf = (fields: object) => ({
    ...EMPTY_METADATA,
    nodes,
    partitions: new Map([["orders-0", partitionFixture({ ...base, ...fields } as never)]]),
  });
  const report = vi.fn<(rule: unknown, text: string) => void>();
  checkAssignments(metadataOf({}), metadataOf(change), report);
  expect(report.mock.calls.map(([, found]) => found)).toEqual([text]);
});

test("the high watermark must wait for the ISR, even if nothing is acknowledged", () => {
  const cluster = new Cluster();
  // The leader first responds to n2's pending fetch, which it would reject once it has forgotten n2.
  cluster.play(0.6, { kind: "cut", nodes: [2] });
  const led = cluster.world.processes[0]!.broker!.led.get("orders-0")!;
  const others = new Map([...led.followers].filter(([node]) => node !== 2));
  vi.spyOn(led, "followers", "get").mockReturnValue(others);
  expect(cluster.play(1, { ...PRODUCE, acks: 0 })).toMatch(
    /^The high watermark waits for the ISR: n1, leader of orders-0 in epoch \d+, has high watermark 1, but n2/,
  );
});

test("a leader must reject acks=all below min.insync.replicas", () => {
  const cluster = new Cluster({}, 4);
  const create = { ...CREATE, minInsyncReplicas: 3 } as ActionBody;
  cluster.play(1, create);
  cluster.play(6, { kind: "kill", node: 3 });
  vi.spyOn(LedPartition.prototype, "isUnderMinIsr", "get").mockReturnValue(false);
  expect(cluster.play(2, { ...PRODUCE, topic: "payments" })).toMatch(
    /accepted a record with acks=all/,
  );
});

test("a follower must ignore a response from an earlier leader epoch", () => {
  // The fetcher does not see the faked epoch, so the fetch that it owes for that epoch would be reported first.
  const cluster = new Cluster({ skippedInvariants: ["partitions-recover"] });
  const { broker } = cluster.world.processes[1]!;
  const { metadata } = broker!;
  const known = metadata.partitions.get("orders-0")!;
  const next = { ...known, leaderEpoch: known.leaderEpoch + 1 } as typeof known;
  const partitions = new Map([...metadata.partitions, ["orders-0", next]]);
  vi.spyOn(broker!, "metadata", "get").mockReturnValue({ ...metadata, partitions });
  expect(cluster.play(1, PRODUCE)).toMatch(/^Stale leader epochs are fenced: n2 changed its log/);
});

test("a consumer must not read beyond the high watermark", () => {
  const cluster = new Cluster();
  cluster.play(0.3, { kind: "cut", nodes: [2] }, { ...PRODUCE, acks: 1 });
  mutate(ReplicaLog.prototype, "read", (log, read) => read(offset(0), log.logEndOffset, 1_000));
  expect(cluster.play(0.3, { kind: "consume", node: 1, topic: "orders", partition: 0 })).toBe(
    "Consumers read committed records: n1 returned offset 0 of orders-0 to a consumer, but its high watermark is 0.",
  );
});

test.each([
  ["A leader is elected", () => mutate(ProgressTracker.prototype, "recordVote", () => {})],
  [
    "Entries are committed and applied",
    () => mutate(RaftLog.prototype, "maybeCommit", () => false),
  ],
  [
    "Snapshots keep the log short",
    () => mutate(Snapshots.prototype, "applied", (self) => self.take()),
  ],
])("%s: a broken cluster violates it without any fault", (rule, plant) => {
  plant();
  const { world } = new Cluster({ skippedInvariants: ["raft-on-time"] }, 15);
  expect(world.violation).toMatchObject({ rule, isLiveness: true });
});

test.each([
  [/owes n\d its pre-vote for term 1/, () => mutate(RaftLog.prototype, "isUpToDate", () => false)],
  [
    /started an election only 1 ticks/,
    () => mutate(Raft.prototype, "isPastElectionTimeout", () => true),
  ],
  [
    /started no election in 20 ticks/,
    () => mutate(Raft.prototype, "isPastElectionTimeout", () => false),
  ],
  [
    /has not committed entry 1, which a majority/,
    () => mutate(Raft.prototype, "maybeCommit", () => false),
  ],
  [
    /stepped down, although/,
    () => mutate(ProgressTracker.prototype, "isQuorumActive", () => false),
  ],
  [
    /appends that carry nothing new/,
    () =>
      mutate(
        Progress.prototype,
        "maybeUpdate",
        (self, update, at) => update(at) || (self.sentCommit(index(0)), true),
      ),
  ],
])("a step that comes too early or too late is reported immediately: %s", (text, plant) => {
  plant();
  const { violation } = new Cluster().world;
  expect(violation).toMatchObject({ rule: "Raft acts on time", text: expect.stringMatching(text) });
});

test.each([
  [1_000, "Raft acts on time"],
  [1_001, undefined],
])("skipping the ticks of %d groups violates: %s", (groupCount, rule) => {
  const cluster = new Cluster(PRODUCTION_LIMITS);
  cluster.play(1, { ...CREATE, replicationMode: "raft" } as ActionBody);
  // Checking this many real groups would take minutes.
  for (const { broker } of cluster.world.processes)
    Object.defineProperty(broker!.raftPartitions!.groups, "size", { value: groupCount });
  cluster.play(0.2);
  vi.spyOn(RaftPartitions.prototype, "skipsTick", "get").mockReturnValue(true);
  cluster.play(0.5, { kind: "handOver", node: cluster.follower });
  expect(cluster.world.violation?.rule).toBe(rule);
});

test("a heartbeat must not commit entries that the follower has not acknowledged", () => {
  const cluster = new Cluster();
  const { leader, follower } = cluster;
  mutate(Raft.prototype, "send", (raft, send, message) =>
    send(Object.assign(message, message.type === "MsgHeartbeat" && { commit: raft.log.committed })),
  );
  expect(
    cluster.play(0.9, { kind: "kill", node: follower }, { ...CREATE, node: leader } as ActionBody),
  ).toMatch(/^Commits need a majority: n\d sent n\d a heartbeat with commit index/);
});

test("the controller must wait before it repeats a proposal", () => {
  const cluster = new Cluster({ checkQuorum: false });
  vi.spyOn(Proposer.prototype, "attempt").mockImplementation((_, act) => act());
  expect(cluster.play(3, { kind: "cut", nodes: [cluster.leader] })).toMatch(
    /^Raft acts on time: n\d proposed the same fenceBroker again after only/,
  );
});

test("a read must be served once it is confirmed", () => {
  const cluster = new Cluster();
  mutate(RawNode.prototype, "ready", (_, take) => Object.assign(take(), { readStates: [] }));
  expect(
    cluster.play(0.5, { kind: "readMetadata", node: cluster.follower, mode: "readIndex" }),
  ).toMatch(/^Raft acts on time: n\d has not acted on the confirmation of a read/);
});

test("a snapshot that is due must be taken", () => {
  for (const name of ["applied", "tick"] as const) mutate(Snapshots.prototype, name, () => {});
  expect(new Cluster({ snapshotEntries: 5 }).play(10)).toMatch(
    /not taken the snapshot that was due at entry 5/,
  );
});

test("a dead partition leader must be replaced", () => {
  const cluster = new Cluster({ skippedInvariants: ["broker-lifecycle"] });
  mutate(Controller.prototype, "tick", () => {});
  expect(cluster.play(15, { kind: "kill", node: 1 })).toMatch(
    /^Partitions recover: Although n2 is up and in its ISR, orders-0 has had no working leader/,
  );
});

test("a record must be committed", () => {
  const cluster = new Cluster();
  mutate(Fetch.prototype, "handle", () => {});
  mutate(Partitions.prototype, "makeDurable", () => {});
  expect(cluster.play(15, { ...PRODUCE, acks: 0 })).toMatch(/^Partitions recover/);
});

test("a healthy cluster must acknowledge a record", () => {
  const cluster = new Cluster({ skippedInvariants: ["requests-answered"] });
  mutate(Produce.prototype, "completePending", () => {});
  expect(cluster.play(10, PRODUCE)).toMatch(/^Writes are acknowledged/);
});

test("a stable leader must not be replaced without a cause", () => {
  const cluster = new Cluster({ skippedInvariants: ["raft-on-time"] }, 8);
  cluster.world.processes[cluster.leader - 1]!.broker!.raft!.transferLeader(
    nodeId(cluster.follower),
  );
  expect(cluster.play(3)).toMatch(/^A stable cluster stays quiet: .* stable leader in term/);
});

test("an idle controller must not propose anything", () => {
  const cluster = new Cluster({}, 10);
  cluster.world.processes[cluster.leader - 1]!.broker!.raft!.propose(new Uint8Array());
  expect(cluster.play(2)).toMatch(/^A stable cluster stays quiet: .* the metadata log grew/);
});

test("a failed assertion in Raft is reported without a culprit", () => {
  mutate(RaftLog.prototype, "commitTo", () => assert(false, "tocommit(9) is out of range"));
  expect(new Cluster({ contractChecker: true }).play(0)).toMatch(
    /stopped although its disk is healthy: an assertion failed in .*: tocommit\(9\) is out of range\.$/,
  );
});

test("a lying fsync waives the invariants that need sound disks", () => {
  const cluster = new Cluster();
  cluster.play(1, { kind: "diskFault", node: 1, fault: "lyingSync", on: true }, CREATE);
  expect(cluster.world.waivers.map(({ rule }) => rule)).toContain(
    "Recovery returns what was synced",
  );
});

test("every invariant has its own id, which skips only that invariant", () => {
  const checked = (skippedInvariants: readonly string[]) =>
    new Cluster({ checkProgress: true, skippedInvariants }).world.rules.map(({ id }) => id);
  const all = checked([]);
  expect(all).toHaveLength(INVARIANT_IDS.length);
  expect(new Set(all)).toEqual(new Set(INVARIANT_IDS));
  const others = all.filter((id) => id !== "one-vote" && id !== "election-safety");
  expect(checked(["one-vote", "election-safety"])).toEqual(others);
  expect(checked(["One vote per term", "Election Safety"])).toEqual(others);
});

test("an unknown name in skippedInvariants is rejected", () => {
  expect(() => new Cluster({ skippedInvariants: ["Election safety"] })).toThrow(
    'unknown invariant "Election safety"',
  );
});

test("a stored high watermark must not cover an uncommitted record", () => {
  const cluster = new Cluster({ checkSpecifications: false });
  const leader = cluster.world.processes.find(({ broker }) => broker!.led.size > 0)!.node;
  const others = [1, 2, 3].filter((node) => node !== leader);
  mutate(ReplicaLog.prototype, "restoreHighWatermark", (log, restore) => restore(log.logEndOffset));
  cluster.play(1, PRODUCE);
  cluster.play(0, ...others.map((node) => ({ kind: "kill", node }) as const));
  expect(cluster.play(0.2, { ...PRODUCE, node: leader, acks: 1 })).toBeNull();
  cluster.play(0, { kind: "kill", node: leader });
  const restarts = [leader, ...others].map((node) => ({ kind: "restart", node }) as const);
  expect(cluster.play(5, ...restarts)).toMatch(
    /has restarted with high watermark 2 for orders-0, but offset 1 was never committed/,
  );
});

test("a broker must not store a high watermark above its own, even if it never restarts", () => {
  const cluster = new Cluster();
  const leader = cluster.world.processes.find(({ broker }) => broker!.led.size > 0)!.node;
  mutate(WalWriter.prototype, "append", (_wal, append, record) => {
    const isStored = record.kind === "openReplica" && record.highWatermark !== undefined;
    return append(isStored ? { ...record, highWatermark: offset(2) } : record);
  });
  cluster.play(1, PRODUCE);
  cluster.play(
    0,
    ...[1, 2, 3].flatMap((node) => (node === leader ? [] : { kind: "kill" as const, node })),
  );
  expect(cluster.play(5, { ...PRODUCE, node: leader, acks: 1 })).toMatch(
    /stored high watermark 2 for orders-0, although its own is 1/,
  );
});
