/**
 * Raft groups in one process, without disk or network, to measure the Raft core itself. The programs in
 * `raftPeers` run the same workloads on etcd and raft-rs, and must arrive at the same counters.
 */
import { index, nodeId, term } from "@chronik/core/base";
import type { Index } from "@chronik/core/base";
import { confStateOf, MemoryStorage, RawNode } from "@chronik/core/raft";
import type { Entry, Message, RaftConfig, Ready } from "@chronik/core/raft";
import type { Counters, Suite, Workload } from "../suite.ts";
import { RAFT_PEERS } from "./raftPeers/raftPeers.ts";

/** Every group starts after a snapshot of term 1 at this index. */
const START = index(2);
/** One array for all proposals, so that the benchmark itself copies nothing. */
const PAYLOAD = new Uint8Array(100).fill(0x78);
/** Far more than any drain needs, so exceeding it indicates an endless message loop. */
const DRAIN_PASSES_MAX = 1_000;
const NO_DATA = new Uint8Array(0);

type StorageWrites = NonNullable<RaftConfig["storageWrites"]>;

class Member {
  readonly node: RawNode;
  readonly storage: MemoryStorage;
  applied: Index = START;

  constructor(id: number, voters: number, storageWrites: StorageWrites, random: Random) {
    const ids = Array.from({ length: voters }, (_, i) => nodeId(i + 1));
    this.storage = new MemoryStorage();
    this.storage.applySnapshot({
      metadata: { confState: confStateOf(ids), index: START, term: term(1) },
      data: NO_DATA,
    });
    this.node = new RawNode({
      id: nodeId(id),
      electionTicks: 10,
      heartbeatTicks: 1,
      storage: this.storage,
      applied: START,
      maxSizePerMsgBytes: 1 << 20,
      maxInflightMessages: 256,
      preVote: true,
      checkQuorum: true,
      storageWrites,
      random,
    });
  }
}

/** A group of nodes with one queue for all their messages. */
class Group {
  readonly #members: readonly Member[];
  readonly #isAsync: boolean;
  /** Only the first `#queued` elements are valid. The array is reused to save allocations. */
  readonly #queue: Message[] = [];
  #queued = 0;
  readonly counters = { readys: 0, messages: 0, applied: 0 };

  constructor(voters: number, storageWrites: StorageWrites, random: Random) {
    this.#isAsync = storageWrites === "async";
    this.#members = Array.from(
      { length: voters },
      (_, i) => new Member(i + 1, voters, storageWrites, random),
    );
  }

  get leader(): RawNode {
    return this.#member(1).node;
  }

  /** Elects node 1, and lets all nodes apply the empty entry of its term. */
  elect(): void {
    this.leader.campaign();
    this.drain();
    this.assertLed();
    this.assertApplied(1);
    Object.assign(this.counters, { readys: 0, messages: 0, applied: 0 });
  }

  tick(): void {
    for (const { node } of this.#members) node.tick();
  }

  /** Processes Readys and messages until there are none. */
  drain(): void {
    for (let pass = 0; pass < DRAIN_PASSES_MAX; pass++) {
      let isIdle = true;
      for (const member of this.#members) {
        if (!member.node.hasReady()) continue;
        isIdle = false;
        this.counters.readys++;
        const ready = member.node.ready();
        if (this.#isAsync) this.#processReadyAsync(member, ready);
        else this.#processReady(member, ready);
      }
      if (isIdle && this.#queued === 0) return;
      this.#deliver();
    }
    throw new Error(`the group is still busy after ${DRAIN_PASSES_MAX} passes`);
  }

  #deliver(): void {
    this.counters.messages += this.#queued;
    let left = this.#queued;
    for (const m of this.#queue) {
      if (left-- === 0) break;
      this.#member(m.to).node.step(m);
    }
    this.#queued = 0;
  }

  assertLed(): void {
    const { role, term } = this.leader;
    if (role !== "leader" || term !== 1) throw new Error(`node 1 is ${role} at term ${term}`);
  }

  assertApplied(count: number): void {
    for (const { node, applied } of this.#members) {
      if (applied !== START + count) {
        throw new Error(`node ${node.id} has applied ${applied - START} entries of ${count}`);
      }
    }
  }

  #processReady(member: Member, ready: Ready): void {
    if (ready.hardState !== null) member.storage.setHardState(ready.hardState);
    if (ready.entries.length > 0) member.storage.append(ready.entries);
    for (const m of ready.messages) this.#send(m);
    for (const m of ready.persistedMessages) this.#send(m);
    this.#apply(member, ready.committedEntries);
    member.node.advance(ready);
  }

  /** Executes storage writes immediately and queues their responses. */
  #processReadyAsync(member: Member, ready: Ready): void {
    for (const m of ready.messages) {
      if (m.type === "MsgStorageAppend") {
        if (m.term !== 0) {
          member.storage.setHardState({ term: m.term, vote: m.vote, commit: m.commit });
        }
        if (m.entries.length > 0) member.storage.append(m.entries);
        for (const response of m.responses) this.#send(response);
      } else if (m.type === "MsgStorageApply") {
        this.#apply(member, m.entries);
        for (const response of m.responses) this.#send(response);
      } else {
        this.#send(m);
      }
    }
  }

  #send(m: Message): void {
    this.#queue[this.#queued++] = m;
  }

  #member(id: number): Member {
    const member = this.#members[id - 1];
    if (member === undefined) throw new Error(`unknown node ${id}`);
    return member;
  }

  #apply(member: Member, entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index !== member.applied + 1) {
        throw new Error(`node ${member.node.id} got entry ${entry.index} after ${member.applied}`);
      }
      member.applied = entry.index;
    }
    this.counters.applied += entries.length;
  }
}

interface Proposing {
  readonly name: string;
  readonly what: string;
  readonly voters: number;
  readonly rounds: number;
  /** The number of entries proposed before each drain. */
  readonly batch: number;
  /** Whether to submit a round's entries in one proposal instead of one at a time. */
  readonly together?: boolean;
  readonly storageWrites?: StorageWrites;
  readonly readysPerRound: number;
  readonly messagesPerRound: number;
}

/** Each round proposes `batch` entries to the leader and then drains the group. */
function proposing(p: Proposing): Workload {
  const entries = p.rounds * p.batch;
  const mode = p.together ? "together" : (p.storageWrites ?? "single");
  return {
    name: p.name,
    what: p.what,
    unit: "commits",
    units: entries,
    peerArguments: [1, p.voters, p.rounds, p.batch, mode].map(String),
    expected: {
      readys: p.rounds * p.readysPerRound,
      messages: p.rounds * p.messagesPerRound,
      applied: entries * p.voters,
    },
    prepare: () => {
      const group = new Group(p.voters, p.storageWrites ?? "sync", seeded(1));
      group.elect();
      const batch = Array.from({ length: p.batch }, () => PAYLOAD);
      return () => {
        for (let round = 0; round < p.rounds; round++) {
          if (p.together) group.leader.proposeBatch(batch);
          else for (const payload of batch) group.leader.propose(payload);
          group.drain();
        }
        group.assertLed();
        group.assertApplied(1 + entries);
        return { ...group.counters };
      };
    },
  };
}

interface Ticking {
  readonly name: string;
  readonly what: string;
  readonly groups: number;
  readonly voters: number;
  readonly rounds: number;
}

/** Each round ticks all nodes of each group once and then drains the group. */
function ticking(t: Ticking): Workload {
  const groupRounds = t.groups * t.rounds;
  const followers = t.voters - 1;
  return {
    name: t.name,
    what: t.what,
    unit: "node-ticks",
    units: groupRounds * t.voters,
    peerArguments: [t.groups, t.voters, t.rounds, 0, "single"].map(String),
    // Each follower gets one heartbeat and sends one response, and each node has one Ready.
    expected: {
      readys: groupRounds * t.voters,
      messages: groupRounds * 2 * followers,
      applied: 0,
    },
    prepare: () => {
      const random = seeded(1);
      const groups = Array.from({ length: t.groups }, () => new Group(t.voters, "sync", random));
      for (const group of groups) group.elect();
      return (): Counters => {
        for (let round = 0; round < t.rounds; round++) {
          for (const group of groups) {
            group.tick();
            group.drain();
          }
        }
        for (const group of groups) group.assertLed();
        return sum(groups);
      };
    },
  };
}

function sum(groups: readonly Group[]): Counters {
  const total = { readys: 0, messages: 0, applied: 0 };
  for (const { readys, messages, applied } of groups.map((group) => group.counters)) {
    total.readys += readys;
    total.messages += messages;
    total.applied += applied;
  }
  return total;
}

type Random = (n: number) => number;

/** mulberry32: good enough for election timeouts, and the same in every run. */
function seeded(seed: number): Random {
  let state = seed;
  return (n) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) % n;
  };
}

/**
 * The workloads. Tests pass `share` to scale them down.
 *
 * In each round, every follower gets one MsgApp per entry (or one in total if the entries were proposed
 * together) and as many again with the new commit index, and responds to each. Asynchronous writes add the
 * leader's acks to itself, and each node's responses to one append and one apply.
 */
export function raftWorkloads(share = 1): readonly Workload[] {
  const singles = Math.ceil(100_000 * share);
  const batches = Math.ceil(1_563 * share);
  return [
    proposing({
      name: "a",
      what: "3 nodes, one proposal at a time",
      voters: 3,
      rounds: singles,
      batch: 1,
      readysPerRound: 6,
      messagesPerRound: 8,
    }),
    proposing({
      name: "b",
      what: "3 nodes, 64 proposals at a time",
      voters: 3,
      rounds: batches,
      batch: 64,
      readysPerRound: 6,
      messagesPerRound: 512,
    }),
    proposing({
      name: "b1",
      what: "3 nodes, 64 commands in one proposal",
      voters: 3,
      rounds: batches,
      batch: 64,
      together: true,
      readysPerRound: 6,
      messagesPerRound: 8,
    }),
    proposing({
      name: "c",
      what: "5 nodes, 64 proposals at a time",
      voters: 5,
      rounds: batches,
      batch: 64,
      readysPerRound: 10,
      messagesPerRound: 1_024,
    }),
    ticking({
      name: "d",
      what: "1,000 groups of 3 nodes, ticks and heartbeats only",
      groups: Math.ceil(1_000 * share),
      voters: 3,
      rounds: 200,
    }),
    proposing({
      name: "ea",
      what: "like a, with asynchronous storage writes",
      voters: 3,
      rounds: singles,
      batch: 1,
      storageWrites: "async",
      readysPerRound: 6,
      messagesPerRound: 15,
    }),
    proposing({
      name: "eb",
      what: "like b, with asynchronous storage writes",
      voters: 3,
      rounds: batches,
      batch: 64,
      storageWrites: "async",
      readysPerRound: 6,
      messagesPerRound: 582,
    }),
  ];
}

export const raftSuite: Suite = {
  name: "raft",
  what: "the Raft core alone: groups of nodes in memory, no disk, no network",
  workloads: raftWorkloads(),
  peers: RAFT_PEERS,
};
