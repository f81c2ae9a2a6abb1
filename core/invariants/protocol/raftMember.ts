import { nodeName, nodeNames } from "../../base/format.ts";
import { index, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import { asV2, decodeConfChange, describeConfState } from "../../raft/index.ts";
import type { ConfState, Entry, Message, RawNode } from "../../raft/index.ts";
import type { Report } from "../checker.ts";
import { RaftDuties } from "../duties/raftDuties.ts";
import type { Fail, RaftHost, SharedStage } from "../duties/raftHost.ts";
import { isQuorum, memberName } from "../raft/quorum.ts";
import type { SnapshotProbe, StorageProbe } from "../raft/storageProbe.ts";
import {
  COMMIT_QUORUM,
  ELECTION_QUORUM,
  ELECTION_RESTRICTION,
  LOGS_FOLLOW_LEADER,
  MEMBERSHIP_SAFE,
  ONE_VOTE,
  PERSIST_FIRST,
  RECOVERY_COMPLETE,
} from "../rules.ts";
import { FollowerClaims } from "./followerClaims.ts";
import type { SyncedGroup } from "./syncedLog.ts";

/** The facts about one Raft group that outlive its members' crashes. */
export class GroupHistory {
  /** The candidate that each disk voted for in each term. */
  readonly votes = new Map<string, NodeId>();
  /** The indexes of the applied membership changes, in ascending order. */
  readonly changes: number[] = [0];
  /** The first configuration that any node had after each change. */
  readonly configs = new Map<number, { readonly node: NodeId; readonly text: string }>();
  /** See `ElectionDuties`. */
  readonly transfers = new Set<string>();
  /** The highest commit index of any member. */
  commit = 0;
}

/** A Raft node and its state machine. */
export interface MemberSource {
  /** The partition; null for the metadata group. */
  readonly key: string | null;
  readonly raft: RawNode;
  readonly state: { readonly appliedIndex: Index };
  readonly storage: StorageProbe;
  /** False for a node that was added later, which starts with the configuration of that time. */
  readonly hasFirstConfig: boolean;
}

interface MemberParts extends MemberSource {
  readonly node: NodeId;
  readonly generation: number;
  readonly synced: SyncedGroup;
  readonly history: GroupHistory;
  readonly report: Report;
  /** Absent unless the node's duties are checked too. */
  readonly host?: RaftHost | undefined;
}

/** Checks one incarnation of a Raft node against the messages that it has received, and against its disk. */
export class RaftMember {
  readonly raft: RawNode;
  readonly key: MemberSource["key"];
  readonly #parts: MemberParts;
  readonly #claims: FollowerClaims;
  readonly #duties: RaftDuties | undefined;
  #config: ConfState;
  #term: number;
  #commit: number;
  #applied = -1;
  #isLeader = false;
  /** The votes and acknowledgments that were delivered in the current term. */
  readonly #votes = new Set<NodeId>();
  readonly #acknowledged = new Map<NodeId, number>();
  /** The vote request that the current step handles, if it may get a new vote. */
  #request: Message | null = null;
  #snapshot: SnapshotProbe | null = null;

  constructor(parts: MemberParts) {
    const { raft, host, history } = parts;
    this.raft = raft;
    this.key = parts.key;
    this.#parts = parts;
    this.#claims = new FollowerClaims(raft, this.#report);
    this.#duties = host && new RaftDuties(raft, host, history.transfers, this.#report);
    this.#config = raft.status().confState;
    this.#term = raft.term;
    this.#commit = raft.commit;
  }

  /** Compares the recovered state with what the disk had synced. */
  recovered(): void {
    const { synced, raft, storage } = this.#parts;
    const snapshot = storage.snapshot().metadata;
    // A snapshot's file is durable before the log refers to it, and recovery may use it.
    if (snapshot.index > synced.snapshotIndex)
      synced.startAfter(snapshot.index, synced.termAt(snapshot.index) !== snapshot.term);
    if (snapshot.term > synced.term) Object.assign(synced, { term: snapshot.term, vote: 0 });
    const { term = 0, vote = 0 } = storage.initialState().hardState ?? {};
    if (term < synced.term || (term === synced.term && vote !== synced.vote)) {
      const text = `recovered ${describeVote(term, vote)}, but had synced ${describeVote(synced.term, synced.vote)}`;
      this.#report(RECOVERY_COMPLETE, text, { term });
    }
    const last = storage.lastIndex();
    if (last !== synced.lastIndex && (last < synced.lastIndex || !this.#isBootstrap(last))) {
      const text = `recovered a log that ends at index ${last}, but the log that it had synced ends at ${synced.lastIndex}`;
      return this.#report(RECOVERY_COMPLETE, text, { position: last });
    }
    for (let i = synced.snapshotIndex + 1; i <= synced.lastIndex; i++) {
      const found = raft.termAt(index(i));
      if (found === synced.termAt(i) || i <= snapshot.index) continue;
      const text = `recovered entry ${i} with term ${found}, but had synced it with term ${synced.termAt(i)}`;
      return this.#report(RECOVERY_COMPLETE, text, { position: i });
    }
  }

  /** Called before the node ticks. */
  ticking(): void {
    if (this.#duties) this.#duties.inputs.isTick = true;
  }

  skippingTick(): void {
    if (this.#duties) this.#duties.isTickSkipped = true;
  }

  /** Called before the host makes the node campaign, or gives it another command. */
  commanding(): void {
    if (this.#duties) this.#duties.inputs.isCommand = true;
  }

  /**
   * Called before the node handles a message. `from` is the sender's ID in the group. `isCertain` is false if the
   * host may drop the message.
   */
  receiving(from: NodeId, message: Message, isCertain = true): void {
    const { type, term, reject } = message;
    const { raft } = this;
    this.#claims.receiving(message);
    this.#duties?.receiving(from === message.from ? message : { ...message, from }, isCertain);
    if (type === "MsgVote" && (term > raft.term || raft.vote !== from)) this.#request = message;
    if (reject || term !== raft.term) return;
    if (type === "MsgVoteResp") this.#votes.add(from);
    if (type === "MsgAppResp" && message.index > (this.#acknowledged.get(from) ?? 0))
      this.#acknowledged.set(from, message.index);
  }

  /** `isRunning` is false if a failure has cut the step short. */
  stepped(isRunning = true): void {
    const { raft } = this;
    const { term, commit } = raft;
    const { appliedIndex } = this.#parts.state;
    const isLeader = raft.role === "leader";
    const before = this.#config;
    if (term !== this.#term) {
      if (term < this.#term)
        this.#report(ONE_VOTE, `went from term ${this.#term} back to ${term}`, { term });
      this.#votes.clear();
      this.#acknowledged.clear();
      this.#isLeader = false;
    }
    if (this.#request !== null) this.#checkVote(this.#request);
    if (appliedIndex !== this.#applied) this.#checkApplied(appliedIndex);
    if (this.#parts.storage.snapshot() !== this.#snapshot) this.#checkSnapshot();
    if (isLeader && !this.#isLeader) this.#checkElection();
    else if (isLeader && commit > this.#commit) this.#checkCommit(before);
    else if (!this.#isLeader && commit > this.#commit) this.#claims.checkCommit();
    if (isRunning) this.#duties?.stepped();
    const { history } = this.#parts;
    history.commit = Math.max(history.commit, commit);
    this.#request = null;
    this.#term = term;
    this.#commit = commit;
    this.#applied = appliedIndex;
    this.#isLeader = isLeader;
  }

  /**
   * Checks a message as it leaves the node. `receiver` is the Raft node of `member`, if that is running. `isEarly`
   * is true if the storage mode lets this message leave before its term is durable.
   */
  sending(member: NodeId, message: Message, receiver: RawNode | undefined, isEarly = false): void {
    if (!isEarly) this.#checkSent(nodeOfMember(member), message, receiver);
    this.#claims.sending(member, message);
    if (this.#isLeader && message.term === this.#term) this.#checkReplicated(member, message);
    this.#duties?.sending(member, message);
  }

  sharedHeartbeat(stage: SharedStage, peer: NodeId): void {
    this.#duties?.sharedHeartbeat(stage, peer);
  }

  /** Called once the messages of a step have left. */
  released(): void {
    this.#duties?.released();
  }

  #checkReplicated(to: NodeId, { type, index: previous, logTerm, commit }: Message): void {
    const { raft } = this;
    const acknowledged = this.#acknowledged.get(to) ?? 0;
    const own = type === "MsgApp" ? raft.termAt(previous) : "compacted";
    if (own !== "compacted" && own !== logTerm) {
      const text = `sent ${memberName(to)} an append after entry ${previous} of term ${logTerm}, which is not in its log`;
      this.#report(LOGS_FOLLOW_LEADER, text, { position: previous });
    } else if (commit > raft.commit) {
      const text = `sent ${memberName(to)} commit index ${commit}, but its own is ${raft.commit}`;
      this.#report(COMMIT_QUORUM, text, { position: commit });
    } else if (type === "MsgHeartbeat" && commit > acknowledged) {
      const text = `sent ${memberName(to)} a heartbeat with commit index ${commit}, but that node has acknowledged only entry ${acknowledged}`;
      this.#report(COMMIT_QUORUM, text, { position: commit });
    }
  }

  #checkSent(to: NodeId, message: Message, receiver: RawNode | undefined): void {
    const { type, term, reject } = message;
    const { raft, synced, key, node } = this.#parts;
    // A pre-vote is about a term that has not started.
    if (type === "MsgPreVote" || (type === "MsgPreVoteResp" && !reject)) return;
    if (type === "MsgVote" || (type === "MsgVoteResp" && !reject)) {
      this.#checkVoteSent(type === "MsgVote" ? node : to, message);
    } else if (type === "MsgAppResp" && !reject && synced.term <= term) {
      this.#checkAcknowledgment(to, message, receiver);
    }
    if (term > synced.term && (term > 1 || key === null)) {
      const text = `sent ${nodeName(to)} a message in term ${term}, but its disk has term ${synced.term}`;
      this.#report(PERSIST_FIRST, text, { term });
    }
    const isCurrent = type === "MsgVote" && raft.role === "candidate" && raft.term === term;
    if (isCurrent && (message.index !== raft.lastIndex || message.logTerm !== this.#lastTerm)) {
      const text = `requested a vote with entry ${message.index} of term ${message.logTerm} as its last, but ${this.#ownEnd}`;
      this.#report(ELECTION_RESTRICTION, text, {
        term,
        position: Math.max(message.index, raft.lastIndex),
      });
    }
  }

  #checkVoteSent(candidate: NodeId, { term }: Message): void {
    const { synced, history, node, generation } = this.#parts;
    const what =
      candidate === node
        ? `requested votes for term ${term}`
        : `granted its vote for term ${term} to ${nodeName(candidate)}`;
    const ballot = `${node} ${generation} ${term}`;
    const earlier = cached(history.votes, ballot, () => candidate);
    if (earlier !== candidate)
      this.#report(ONE_VOTE, `${what}, but had voted for ${nodeName(earlier)} in that term`, {
        term,
      });
    if (synced.term < term || (synced.term === term && nodeOfMember(synced.vote) !== candidate))
      this.#report(
        PERSIST_FIRST,
        `${what}, but its disk has ${describeVote(synced.term, synced.vote)}`,
        { term },
      );
  }

  #checkAcknowledgment(
    to: NodeId,
    { index: at, term }: Message,
    leader: RawNode | undefined,
  ): void {
    const { synced, raft, node } = this.#parts;
    const stored = synced.termAt(at);
    const own = raft.term === term ? raft.termAt(at) : "unknown";
    const leaders =
      leader?.term === term && leader.role === "leader" ? leader.termAt(at) : "compacted";
    let rule = PERSIST_FIRST;
    let problem: string;
    if (at > synced.lastIndex && !this.#isBootstrap(at)) {
      problem = `the log on its disk ends at ${synced.lastIndex}`;
    } else if (stored !== undefined && typeof own === "number" && stored !== own) {
      problem = `its disk has an entry of term ${stored} there, not of term ${own}`;
    } else if (stored !== undefined && leaders !== "compacted" && stored !== leaders) {
      rule = LOGS_FOLLOW_LEADER;
      const other = typeof leaders === "number" ? `one of term ${leaders}` : "none";
      problem = `it has an entry of term ${stored} there, and ${nodeName(to)} has ${other}`;
    } else return;
    const site = { position: at, ...(rule === LOGS_FOLLOW_LEADER && { nodes: [node, to] }) };
    this.#report(rule, `acknowledged entry ${at} to ${nodeName(to)}, but ${problem}`, site);
  }

  #checkVote({ from, term, index: lastIndex, logTerm }: Message): void {
    const { raft } = this;
    if (raft.term !== term || nodeOfMember(raft.vote) !== nodeOfMember(from)) return;
    if ((logTerm - this.#lastTerm || lastIndex - raft.lastIndex) >= 0) return;
    const text = `voted for ${memberName(from)}, whose log ends with entry ${lastIndex} of term ${logTerm}, but ${this.#ownEnd}`;
    this.#report(ELECTION_RESTRICTION, text, {
      term,
      position: Math.max(lastIndex, raft.lastIndex),
    });
  }

  #checkElection(): void {
    const { raft } = this;
    const { confState, progress } = raft.status();
    this.#config = confState;
    const assumed = progress.find(({ id, match }) => id !== raft.id && match > 0);
    if (assumed !== undefined) {
      const text = `started term ${raft.term} with match index ${assumed.match} for ${memberName(assumed.id)}, which has acknowledged nothing in that term`;
      this.#report(COMMIT_QUORUM, text, { position: assumed.match });
    }
    this.#votes.add(raft.id);
    if (isQuorum(this.#config, (id) => this.#votes.has(id))) return;
    const text = `became leader of term ${raft.term} with the votes of ${this.#share((id) => this.#votes.has(id))}`;
    this.#report(ELECTION_QUORUM, text, { term: raft.term });
  }

  /** `before` also counts, because the step may have applied a membership change after it committed. */
  #checkCommit(before: ConfState): void {
    const { raft, synced } = this.#parts;
    const { commit, term } = raft;
    const stores = (id: NodeId): boolean =>
      (id === raft.id ? synced.lastIndex : (this.#acknowledged.get(id) ?? 0)) >= commit;
    const entryTerm = raft.termAt(commit);
    if (!isQuorum(before, stores) && !isQuorum(this.#config, stores)) {
      const text = `committed entry ${commit}, which it knows to be on the disks of ${this.#share(stores)}`;
      this.#report(COMMIT_QUORUM, text, { position: commit });
    } else if (entryTerm !== term && !before.voters.every(stores)) {
      const text = `committed entry ${commit} of term ${entryTerm} by counting replicas, as the leader of term ${term}`;
      this.#report(COMMIT_QUORUM, text, { position: commit });
    }
  }

  #checkApplied(applied: Index): void {
    const { raft, synced, history } = this.#parts;
    if (applied > synced.lastIndex && !this.#isBootstrap(applied)) {
      const text = `applied entry ${applied}, but the log on its disk ends at ${synced.lastIndex}`;
      this.#report(PERSIST_FIRST, text, { position: applied });
    }
    const from = Math.max(this.#applied + 1, raft.firstIndex);
    const entries =
      from <= applied && applied <= raft.lastIndex
        ? raft.entries(index(from), index(applied + 1))
        : [];
    let lastChange: Entry | null = null;
    for (const entry of typeof entries === "string" ? [] : entries) {
      if (entry.type === "EntryNormal") continue;
      lastChange = entry;
      if (entry.index > history.changes.at(-1)!) history.changes.push(entry.index);
    }
    if (lastChange === null && from <= this.#applied + 1) return;
    this.#config = raft.status().confState;
    // Raft adopts a snapshot's configuration before the state machine restores the snapshot.
    if (raft.firstIndex > applied + 1) return;
    if (lastChange !== null) this.#checkEffect(lastChange);
    this.#checkConfig(this.#config, applied, "has");
  }

  /** All nodes agree on a change that none of them carries out, so its effect is checked too. */
  #checkEffect(entry: Entry): void {
    const decoded = decodeConfChange(entry);
    const changes = "error" in decoded ? [] : asV2(decoded).changes;
    if (changes.length !== 1 || changes[0]!.nodeId === NO_NODE) return;
    const { type, nodeId } = changes[0]!;
    const { voters, learners, learnersNext } = this.#config;
    const isVoter = voters.includes(nodeId);
    const isLearner = learners.includes(nodeId) || learnersNext.includes(nodeId);
    const hasEffect = {
      ConfChangeAddNode: isVoter && !isLearner,
      ConfChangeAddLearnerNode: isLearner && !isVoter,
      ConfChangeRemoveNode: !isVoter && !isLearner,
      ConfChangeUpdateNode: true,
    }[type];
    if (hasEffect) return;
    const text = `applied ${type} for ${memberName(nodeId)}, but has the configuration ${describeConfState(this.#config)}`;
    this.#report(MEMBERSHIP_SAFE, text);
  }

  #checkSnapshot(): void {
    this.#snapshot = this.#parts.storage.snapshot();
    const { index: at, confState } = this.#snapshot.metadata;
    if (at > 0 && confState !== undefined) this.#checkConfig(confState, at, "has a snapshot with");
  }

  /** Compares a configuration with the first one that any node had at this index. */
  #checkConfig(config: ConfState, at: Index, verb: string): void {
    const { history, node, hasFirstConfig } = this.#parts;
    if (!hasFirstConfig) return;
    const change = history.changes.findLast((each) => each <= at)!;
    const text = describeConfState(config);
    const first = cached(history.configs, change, () => ({ node, text }));
    if (first.text === text) return;
    const other = `${nodeName(first.node)} had ${first.text}`;
    this.#report(
      MEMBERSHIP_SAFE,
      `${verb} the configuration ${text} at index ${at}, but ${other}`,
      {
        nodes: [node, first.node],
        position: at,
      },
    );
  }

  /** A partition's first entries are the same on all its members, so they need not be durable. */
  #isBootstrap(at: Index): boolean {
    return this.#parts.key !== null && this.raft.termAt(at) === 1;
  }

  get #lastTerm(): number {
    return Number(this.raft.termAt(this.raft.lastIndex));
  }

  get #ownEnd(): string {
    return `its own log ends with entry ${this.raft.lastIndex} of term ${this.#lastTerm}`;
  }

  #share(has: (id: NodeId) => boolean): string {
    const voters = [...new Set([...this.#config.voters, ...this.#config.votersOutgoing])];
    const some = voters.filter(has).map(nodeOfMember);
    return `${some.length} of ${voters.length} voters${some.length > 0 ? ` (${nodeNames(some)})` : ""}`;
  }

  readonly #report: Fail = (rule, text, site = {}) => {
    const { key, node, report } = this.#parts;
    const sentence = `${key === null ? "" : `In ${key}, `}${nodeName(node)} ${text}.`;
    // An index in a partition's Raft log is not an offset.
    const place = key === null ? site : { ...site, partition: key, position: undefined };
    report(rule, sentence, { nodes: [node], ...place });
  };
}

function describeVote(term: number, vote: number): string {
  return `term ${term} and ${vote === 0 ? "no vote" : `a vote for ${memberName(vote as NodeId)}`}`;
}
