/**
 * Drives a broker's metadata reads against a scripted Raft node, because few cluster runs change the leader,
 * the lease or the applied index between two stages of a read.
 */
import { NO_NODE, nodeId } from "../../../base/ids.ts";
import type { Index, NodeId } from "../../../base/ids.ts";
import { utf8Decode, utf8Encode } from "../../../base/utf8.ts";
import { READ_MODES } from "../../../broker/consensus/metadataRead.ts";
import type { MetadataRead } from "../../../broker/consensus/metadataRead.ts";
import { MetadataReads } from "../../../broker/consensus/metadataReads.ts";
import type { ReadyLoop } from "../../../broker/consensus/readyLoop.ts";
import type { BrokerContext } from "../../../broker/context.ts";
import { Outbox } from "../../../broker/outbox.ts";
import { EMPTY_METADATA } from "../../../metadata/index.ts";
import type { Message, ReadState } from "../../../raft/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { isEqual } from "../../library/spec.ts";
import { assertNoProblem } from "../componentRun.ts";

const SELF = nodeId(1);
const PEERS = [2, 3, 4, 5].map(nodeId);
const QUORUM = 3;
/** The clock counts ticks. */
const ELECTION_TICKS = 4;
const STEP_COUNT = 100;
const STEPS = [
  ["start", 4],
  ["respond", 8],
  ["tick", 2],
  ["commit", 2],
  ["elect", 1],
  ["transfer", 1],
] as const;

interface Read {
  /** The progress that the broker must report. */
  due: MetadataRead;
  reported?: MetadataRead;
  readonly startedAt: number;
  readonly term: number;
  readonly leader: NodeId;
  /** The context of its ReadIndex request, if any. */
  context?: string;
}

export function playReads(chance: Chance, played: string[]): void {
  const run = new ReadRun(chance);
  while (played.length < STEP_COUNT) {
    const step = weighted(chance, STEPS);
    played.push(step);
    run[step]();
    assertNoProblem("the broker reported", run.settle());
  }
}

class ReadRun {
  readonly #chance: Chance;
  readonly #subject: MetadataReads;
  readonly #reads: Read[] = [];
  readonly #readStates: ReadState[] = [];
  readonly #clock = { nowUs: 0 };
  readonly #state = { metadata: EMPTY_METADATA, appliedIndex: 0 as Index };
  readonly #out = new Outbox(true, 0);
  readonly #checkQuorum: boolean;
  #lease = { term: 0, endsAt: 0 };
  readonly #raft = {
    id: SELF,
    term: 1,
    lead: SELF,
    role: "leader",
    leadTransferee: NO_NODE,
    commit: 0 as Index,
    status: (): object => this.#raft,
    readIndex: (context: Uint8Array): string => {
      this.#reads.at(-1)!.context = utf8Decode(context);
      return this.#raft.lead === NO_NODE ? "proposalDropped" : "ok";
    },
    pendingRead: (context: Uint8Array): object | null => {
      const text = utf8Decode(context);
      const { index, confirmedBy } =
        this.#unconfirmed.find((read) => read.context === text)?.due ?? {};
      return index === undefined ? null : { index, confirmedBy };
    },
  };

  constructor(chance: Chance) {
    this.#chance = chance;
    this.#checkQuorum = chance.below(4) > 0;
    const config = { electionTicks: ELECTION_TICKS, tickUs: 1, checkQuorum: this.#checkQuorum };
    const context: object = { config, clock: this.#clock, state: this.#state, out: this.#out };
    const loop: object = { raft: this.#raft, takeReadStates: () => this.#readStates.splice(0) };
    this.#subject = new MetadataReads(context as BrokerContext, loop as ReadyLoop);
  }

  start(): void {
    const { term, lead: leader, commit: index, leadTransferee } = this.#raft;
    const mode = pick(this.#chance, [...READ_MODES, "lease"] as const);
    const leaseLeftUs = this.#lease.endsAt - this.#clock.nowUs;
    const hasLease =
      this.#checkQuorum &&
      leader === SELF &&
      leadTransferee === NO_NODE &&
      this.#lease.term === term &&
      leaseLeftUs > 0;
    let due: MetadataRead = {
      number: this.#reads.length + 1,
      mode,
      state: "confirming",
      confirmedBy: [],
    };
    if (mode === "local") due = this.#served(due);
    else if (mode === "lease" && hasLease) due = { ...due, state: "applying", index, leaseLeftUs };
    else if (leader === NO_NODE) due = { ...due, state: "failed", failure: "noLeader" };
    else if (leader === SELF) due = { ...due, index, confirmedBy: [SELF] };
    this.#reads.push({ due, startedAt: this.#clock.nowUs, term, leader });
    this.#subject.start(mode);
  }

  /** A response covers the reads up to a random one. */
  respond(): void {
    const from = pick(this.#chance, PEERS);
    const unconfirmed = this.#unconfirmed;
    for (const read of unconfirmed.slice(0, this.#chance.between(1, 4))) {
      const { index = this.#raft.commit, confirmedBy } = read.due;
      const isLeader = read.leader === SELF;
      if (isLeader) read.due = { ...read.due, confirmedBy: [...new Set([...confirmedBy, from])] };
      if (isLeader && read.due.confirmedBy.length < QUORUM) continue;
      if (isLeader) this.#lease = { term: read.term, endsAt: read.startedAt + ELECTION_TICKS - 1 };
      read.due = { ...read.due, state: "applying", index };
      this.#readStates.push({ index, requestContext: utf8Encode(read.context ?? "") });
    }
    this.#handled(this.#raft.lead === SELF ? "MsgHeartbeatResp" : "MsgReadIndexResp", from);
  }

  tick(): void {
    this.#clock.nowUs += pick(this.#chance, [1, 1, 2, 6]);
  }

  commit(): void {
    this.#state.appliedIndex = this.#raft.commit;
    this.#raft.commit = (this.#raft.commit + this.#chance.below(2)) as Index;
  }

  /** A leader may step down within its term, or because of a heartbeat response from a later one. */
  elect(): void {
    const raft = this.#raft;
    raft.lead = pick(this.#chance, [SELF, SELF, NO_NODE, ...PEERS.slice(0, 2)]);
    raft.role = raft.lead === SELF ? "leader" : "follower";
    raft.term += raft.lead === NO_NODE ? this.#chance.below(2) : 1;
    raft.leadTransferee = NO_NODE;
    this.#handled(
      raft.lead === SELF ? "MsgVoteResp" : "MsgHeartbeatResp",
      pick(this.#chance, PEERS),
    );
  }

  transfer(): void {
    this.#raft.leadTransferee = pick(this.#chance, [NO_NODE, PEERS[0]!]);
  }

  /** Ends the reads that are due to end, and compares every report with the read's progress. */
  settle(): string | null {
    const unconfirmed = this.#unconfirmed;
    const open = this.#reads.filter(
      ({ due }) => due.state === "confirming" || due.state === "applying",
    );
    for (const read of open) {
      const { due, startedAt } = read;
      if (due.state === "applying" && due.index! <= this.#state.appliedIndex)
        read.due = this.#served(due);
      else if (due.state === "confirming" && !unconfirmed.includes(read))
        read.due = { ...due, state: "failed", failure: "leaderChanged" };
      else if (this.#clock.nowUs >= startedAt + 2 * ELECTION_TICKS)
        read.due = { ...due, state: "failed", failure: "timedOut" };
    }
    this.#subject.run();
    const checked = new Set([...open, ...this.#reads.slice(-1)]);
    for (const output of this.#out.take()) {
      if (output.kind !== "event" || output.event.kind !== "readProgressed") continue;
      const { read: reported } = output.event;
      const read = this.#reads[reported.number - 1];
      if (read === undefined || isEqual(read.reported, reported))
        return `${JSON.stringify(reported)} needlessly`;
      read.reported = reported;
      checked.add(read);
    }
    for (const { due, reported } of checked)
      if (!isEqual(reported, due))
        return `${JSON.stringify(reported)} instead of ${JSON.stringify(due)}`;
    const { last } = this.#subject;
    return isEqual(last, this.#reads.at(-1)?.due ?? null)
      ? null
      : `${JSON.stringify(last)} as its latest read`;
  }

  /** The reads that Raft may still confirm. */
  get #unconfirmed(): Read[] {
    const { term, lead } = this.#raft;
    return this.#reads.filter(
      (read) => read.due.state === "confirming" && read.term === term && read.leader === lead,
    );
  }

  #served(read: MetadataRead): MetadataRead {
    return { ...read, state: "served", appliedIndex: this.#state.appliedIndex, topics: [] };
  }

  #handled(type: Message["type"], from: NodeId): void {
    this.#subject.messageHandled({ type, from } as Message);
  }
}
