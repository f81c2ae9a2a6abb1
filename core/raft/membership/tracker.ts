import type { Index, NodeId } from "../../base/ids.ts";
import type { InflightLimits } from "../inflights.ts";
import type { ConfState } from "../message.ts";
import type { Progress } from "../progress.ts";
import { JointConfig, MajorityConfig } from "./quorum.ts";
import type { GroupCommit, VoteResult } from "./quorum.ts";

/** The configuration of a group: voters and learners (Raft thesis, sections 4.2 and 4.3). */
export interface TrackerConfig {
  readonly voters: JointConfig;
  /** Non-voting members, in ascending order. */
  readonly learners: readonly NodeId[];
  /** Outgoing voters that become learners when the joint configuration ends. */
  readonly learnersNext: readonly NodeId[];
  /** True if the joint configuration ends automatically once it is applied. */
  readonly autoLeave: boolean;
}

/** A configuration without members. */
export const EMPTY_CONFIG: TrackerConfig = {
  voters: new JointConfig([], []),
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** Each member's Progress, sorted by ID. Peers are visited in this order. */
export type ProgressMap = ReadonlyMap<NodeId, Progress>;

export interface VoteTally {
  readonly granted: number;
  readonly rejected: number;
  readonly result: VoteResult;
}

/** Tracks the configuration, the Progress of each member, and the votes of an election. */
export class ProgressTracker {
  #config = EMPTY_CONFIG;
  #progress: ProgressMap = new Map();
  #members: readonly Progress[] = [];
  readonly limits: InflightLimits;
  /** raft-rs: entries are committed only when members of two commit groups have stored them. */
  groupCommit = false;
  readonly votes = new Map<NodeId, boolean>();

  constructor(limits: InflightLimits) {
    this.limits = limits;
  }

  get config(): TrackerConfig {
    return this.#config;
  }

  get progress(): ProgressMap {
    return this.#progress;
  }

  /** Each member's Progress, sorted by ID. */
  get members(): readonly Progress[] {
    return this.#members;
  }

  get voters(): JointConfig {
    return this.#config.voters;
  }

  /** Groups are small, so a linear search is faster than a map. */
  find(id: NodeId): Progress | undefined {
    for (const member of this.#members) if (member.id === id) return member;
    return undefined;
  }

  /** Switches to a new configuration. Recorded votes are kept. */
  switchTo(config: TrackerConfig, progress: ProgressMap): void {
    this.#config = config;
    this.#progress = progress;
    this.#members = [...progress.values()];
    for (const member of this.#members) member.isLearner = config.learners.includes(member.id);
  }

  isVoter(id: NodeId): boolean {
    return this.voters.voters.includes(id);
  }

  /** True if `id` is the only voter. */
  isSingleton(id: NodeId): boolean {
    const { voters } = this.voters;
    return voters.length === 1 && voters[0] === id;
  }

  /** The largest index that a quorum has stored. */
  committed(): Index {
    return this.groupCommit
      ? this.groupCommitted().index
      : this.voters.committedIndex(this.#ackedIndex);
  }

  groupCommitted(): GroupCommit {
    const groupOf = (id: NodeId): number => this.find(id)?.commitGroup ?? 0;
    return this.voters.groupCommittedIndex(this.#ackedIndex, groupOf);
  }

  /** True if a quorum, including the leader, was active since the last CheckQuorum. */
  isQuorumActive(): boolean {
    return this.voters.voteResult((id) => this.find(id)?.recentActive) === "won";
  }

  /** Records a vote. Only the first vote of a node counts. */
  recordVote(id: NodeId, granted: boolean): void {
    if (!this.votes.has(id)) this.votes.set(id, granted);
  }

  tallyVotes(): VoteTally {
    let granted = 0;
    let rejected = 0;
    for (const { id, isLearner } of this.members) {
      const vote = this.votes.get(id);
      if (vote === undefined || isLearner) continue;
      if (vote) granted++;
      else rejected++;
    }
    return { granted, rejected, result: this.voters.voteResult((id) => this.votes.get(id)) };
  }

  /** Created once rather than per call, because the commit index is computed for every acknowledgment. */
  readonly #ackedIndex = (id: NodeId): Index | undefined => this.find(id)?.match;
}

export function toConfState(config: TrackerConfig): ConfState {
  return {
    voters: config.voters.incoming.voters,
    learners: config.learners,
    votersOutgoing: config.voters.outgoing.voters,
    learnersNext: config.learnersNext,
    autoLeave: config.autoLeave,
  };
}

/** Formats a configuration as etcd does. */
export function describeConfig(config: TrackerConfig): string {
  const set = (ids: readonly NodeId[]): string => new MajorityConfig(ids).toString();
  let text = `voters=${config.voters}`;
  if (config.learners.length > 0) text += ` learners=${set(config.learners)}`;
  if (config.learnersNext.length > 0) text += ` learners_next=${set(config.learnersNext)}`;
  if (config.autoLeave) text += " autoleave";
  return text;
}

/** Formats progress as etcd does, one line per member. */
export function describeProgressMap(progress: ProgressMap): string {
  return [...progress].map(([id, each]) => `${id}: ${each}\n`).join("");
}
