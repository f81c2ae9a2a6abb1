import { assert } from "../base/assert.ts";
import { NO_BYTES } from "../base/bytes.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import type { RaftConfig } from "./config.ts";
import { restoreConfig } from "./membership/changer.ts";
import { assertValidConfig, maxElectionTicksOf } from "./config.ts";
import { Lease } from "./lease.ts";
import { NO_LIMIT_BYTES, payloadsSizeBytes } from "./log/entrySize.ts";
import { RaftLog } from "./log/log.ts";
import { message, NO_MESSAGES } from "./message.ts";
import type { ConfState, Draft, Entry, HardState, Message } from "./message.ts";
import type { Progress } from "./progress.ts";
import type { Role } from "./role.ts";
import type { ReadState } from "./ready.ts";
import { NO_READ_STATES } from "./ready.ts";
import type { ReadOnly } from "./readOnly.ts";
import type { RaftTrace } from "./trace.ts";
import { describeConfig, ProgressTracker } from "./membership/tracker.ts";
import type { TrackerConfig, ProgressMap } from "./membership/tracker.ts";

const NO_DRAFTS: readonly Draft<Message>[] = [];

/**
 * Appends an item. Most Readys carry one or two messages, so short lists are copied at their exact
 * size instead of growing an array, and the empty list is shared.
 */
function appended<T>(list: readonly T[], item: T): readonly T[] {
  if (list.length === 0) return [item];
  if (list.length === 1) return [list[0]!, item];
  (list as T[]).push(item);
  return list;
}

/** etcd prints node IDs in hexadecimal. */
export const hex = (id: NodeId): string => id.toString(16);

/**
 * The state of one node (Raft paper, figure 2) and its role transitions (figure 4). The message handlers in
 * step.ts, election.ts and replication.ts operate on this state.
 *
 * Outgoing messages go to one of two lists. `messages` may be sent immediately; `messagesAfterAppend` must
 * wait until all current unstable state is on disk. The second list also contains the node's responses to
 * itself, because its own vote and its own copy of an entry count only once they are durable (Raft thesis,
 * section 3.8).
 */
export class Raft {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly maxSizePerMsgBytes: number;
  preVote: boolean;
  checkQuorum: boolean;
  readonly disableProposalForwarding: boolean;
  readonly disableConfChangeValidation: boolean;
  readonly stepDownOnRemoval: boolean;
  readonly readOnlyOption: "safe" | "leaseBased";
  batchAppend: boolean;
  skipBroadcastCommit: boolean;
  readonly commitInVotes: boolean;
  priority: number;
  readonly log: RaftLog;
  readonly trace: RaftTrace | undefined;
  readonly tracker: ProgressTracker;
  readonly lease: Lease;
  readonly rejectStaleTerms: boolean;
  /** The commit index in Storage when this node started, which the option `applied` may exceed. */
  readonly storedCommit: Index;

  term: Term = NO_TERM;
  vote: NodeId = NO_NODE;
  lead: NodeId = NO_NODE;
  role: Role = "follower";
  messages: readonly Draft<Message>[] = NO_DRAFTS;
  messagesAfterAppend: readonly Message[] = NO_MESSAGES;
  /** Confirmed linearizable reads, for the next Ready. */
  readStates: readonly ReadState[] = NO_READ_STATES;

  /** Leader: the target of a leadership transfer in progress; 0 if there is none. */
  leadTransferee: NodeId = NO_NODE;
  /**
   * Leader: no membership change may be proposed before the entry at this index is applied. A new
   * leader sets it to the end of its log rather than search the log for a pending change.
   */
  pendingConfIndex: Index = NO_INDEX;
  /** Leader: the pending ReadIndex requests of its term; null until the first one. */
  readOnly: ReadOnly | null = null;
  /** Follower: the minimum index of the snapshot it has requested; 0 if there is no request. */
  requestedSnapshot: Index = NO_INDEX;
  /** Leader: ReadIndex requests received before the first commit of its term. */
  pendingReadIndexMessages: Message[] = [];

  /** Ticks since the last message from the leader, or since the last election or CheckQuorum. */
  electionElapsedTicks = 0;
  heartbeatElapsedTicks = 0;
  randomizedElectionTimeoutTicks = 0;

  readonly #random: (n: number) => number;
  /** Size of the range from which election timeouts are drawn. */
  readonly #electionSpreadTicks: number;
  readonly #keepElectionTimer: boolean;
  readonly #maxUncommittedSizeBytes: number;
  /** The total payload size of this leader's unapplied entries. Never an overestimate. */
  #uncommittedSizeBytes = 0;

  constructor(config: RaftConfig) {
    assertValidConfig(config);
    this.id = config.id;
    this.electionTicks = config.electionTicks;
    this.heartbeatTicks = config.heartbeatTicks;
    this.maxSizePerMsgBytes = config.maxSizePerMsgBytes;
    this.preVote = config.preVote ?? false;
    this.checkQuorum = config.checkQuorum ?? false;
    this.disableProposalForwarding = config.disableProposalForwarding ?? false;
    this.disableConfChangeValidation = config.disableConfChangeValidation ?? false;
    this.stepDownOnRemoval = config.stepDownOnRemoval ?? false;
    this.readOnlyOption = config.readOnly ?? "safe";
    this.batchAppend = config.batchAppend ?? false;
    this.skipBroadcastCommit = config.skipBroadcastCommit ?? false;
    this.commitInVotes = config.commitInVotes ?? false;
    this.priority = config.priority ?? 0;
    this.trace = config.trace;
    this.lease = new Lease(config);
    this.#random = config.random;
    this.rejectStaleTerms = config.rejectStaleTerms ?? false;
    this.#keepElectionTimer = config.keepElectionTimer ?? false;
    const maxElectionTicks = maxElectionTicksOf(config);
    this.#electionSpreadTicks = maxElectionTicks - config.electionTicks;
    this.#maxUncommittedSizeBytes = config.maxUncommittedSizeBytes ?? NO_LIMIT_BYTES;

    // A limit of 0 means one entry per message, but must not mean one entry per Ready, so treat it as
    // unlimited.
    const maxApplying = config.maxCommittedSizePerReadyBytes ?? config.maxSizePerMsgBytes;
    this.log = new RaftLog(config, maxApplying || NO_LIMIT_BYTES);
    const { hardState, confState } = config.storage.initialState(config.applied);
    const limits = {
      maxMessages: config.maxInflightMessages,
      maxBytes: config.maxInflightBytes ?? 0,
    };
    this.tracker = new ProgressTracker(limits);
    this.tracker.groupCommit = config.groupCommit ?? false;
    this.switchToConfState(confState);
    if (hardState !== null) this.#load(hardState);
    this.storedCommit = this.log.committed;
    // This node may have renewed a lease just before it restarted.
    if (this.term !== NO_TERM && !this.tracker.isSingleton(this.id)) this.lease.promise();
    if (config.applied !== undefined && config.applied > 0) this.#resumeAfter(config.applied);
    this.becomeFollower(this.term, NO_NODE);
    this.trace?.event({
      kind: "started",
      node: this.id,
      voters: this.tracker.voters.voters,
      term: this.term,
      commit: this.log.committed,
      applied: this.log.applied,
      lastIndex: this.log.lastIndex(),
      lastTerm: this.log.lastTerm(),
    });
  }

  /**
   * Switches to the membership of Storage or of a snapshot, with new Progress for all members.
   *
   * @throws InvariantError if the ConfState is not a valid configuration.
   */
  switchToConfState(confState: ConfState): void {
    const result = restoreConfig(confState, this.log.lastIndex(), this.tracker.limits);
    if ("error" in result) {
      const given = JSON.stringify(confState);
      assert(false, `unable to restore config ${given}: ${result.error}`);
    }
    this.switchToConfig(result);
  }

  switchToConfig({ config, progress }: { config: TrackerConfig; progress: ProgressMap }): void {
    this.tracker.switchTo(config, progress);
    this.trace?.event({
      kind: "configSwitched",
      node: this.id,
      config: describeConfig(config),
    });
  }

  /** True if this node may campaign: it is a voter and has no pending snapshot. */
  isPromotable(): boolean {
    const own = this.tracker.find(this.id);
    return own !== undefined && !own.isLearner && !this.log.hasPendingSnapshot();
  }

  becomeFollower(term: Term, lead: NodeId): void {
    const requested = this.requestedSnapshot;
    const isTimerRunning = this.role !== "leader" && this.randomizedElectionTimeoutTicks > 0;
    this.#reset(term, this.#keepElectionTimer && isTimerRunning && lead === NO_NODE);
    // A leader change does not restore the follower's lost state, so the snapshot is still needed.
    this.requestedSnapshot = requested;
    this.lead = lead;
    this.role = "follower";
    this.trace?.event({ kind: "becameFollower", node: this.id, term: this.term });
  }

  becomeCandidate(): void {
    assert(this.role !== "leader", "invalid transition [leader -> candidate]");
    this.#reset((this.term + 1) as Term);
    this.vote = this.id;
    this.role = "candidate";
    this.trace?.event({ kind: "becameCandidate", node: this.id, term: this.term });
  }

  /** A pre-candidate changes neither its term nor its vote (thesis 9.6). */
  becomePreCandidate(): void {
    assert(this.role !== "leader", "invalid transition [leader -> pre-candidate]");
    this.tracker.votes.clear();
    this.lead = NO_NODE;
    this.role = "preCandidate";
    this.trace?.event({ kind: "becamePreCandidate", node: this.id, term: this.term });
  }

  becomeLeader(): void {
    assert(this.role !== "follower", "invalid transition [follower -> leader]");
    this.#reset(this.term);
    this.lead = this.id;
    this.role = "leader";
    this.lease.becameLeader();
    const own = this.progressOf(this.id);
    own.becomeReplicate();
    own.recentActive = true;
    this.pendingConfIndex = this.log.lastIndex();
    // A leader can commit entries from earlier terms only by committing one from its own term (Raft paper,
    // section 5.4.2; thesis 6.4). This entry has no payload, so no size limit can reject it.
    const accepted = this.appendEntries([
      { term: NO_TERM, index: NO_INDEX, type: "EntryNormal", data: NO_BYTES },
    ]);
    assert(accepted, "empty entry was dropped");
    this.trace?.event({ kind: "becameLeader", node: this.id, term: this.term });
  }

  /**
   * Leader only: appends proposed entries to the log. Returns false if that would exceed
   * `maxUncommittedSizeBytes`.
   */
  appendEntries(proposed: readonly Entry[]): boolean {
    const size = payloadsSizeBytes(proposed);
    const uncommitted = this.#uncommittedSizeBytes;
    if (uncommitted > 0 && size > 0 && uncommitted + size > this.#maxUncommittedSizeBytes) {
      this.trace?.event({ kind: "proposalOverLimit", node: this.id });
      return false;
    }
    this.#uncommittedSizeBytes += size;
    let at = this.log.lastIndex();
    const entries: Entry[] = [];
    for (const { type, data, context } of proposed) {
      at = (at + 1) as Index;
      entries.push(
        context === undefined
          ? { term: this.term, index: at, type, data }
          : { term: this.term, index: at, type, data, context },
      );
    }
    this.log.append(entries);
    // As with any other replica, the leader's own copy counts toward the quorum only once it is durable.
    const ack = message("MsgAppResp", this.id);
    ack.index = at;
    this.send(ack);
    return true;
  }

  /** Applied entries no longer count toward `maxUncommittedSizeBytes`. */
  reduceUncommittedSize(entries: readonly Entry[]): void {
    if (this.#uncommittedSizeBytes === 0) return;
    const left = this.#uncommittedSizeBytes - payloadsSizeBytes(entries);
    this.#uncommittedSizeBytes = Math.max(0, left);
  }

  /**
   * Leader only: advances the commit index to the highest index stored by a quorum. Returns true if it moved.
   */
  maybeCommit(): boolean {
    const previous = this.log.committed;
    // lesson copies-are-not-enough
    const hasMoved = this.log.maybeCommit(this.tracker.committed(), this.term);
    if (this.trace !== undefined) this.#traceCommit(previous, hasMoved);
    return hasMoved;
  }

  #traceCommit(previous: Index, hasMoved: boolean): void {
    const index = this.tracker.committed();
    const kind = hasMoved
      ? "commitAdvanced"
      : index > previous
        ? "commitWithheld"
        : "commitUnchanged";
    const entryTerm = this.log.termOrZero(index);
    this.trace?.detail?.({ kind, node: this.id, index, entryTerm, term: this.term, previous });
  }

  /** True if a new commit index is broadcast immediately, even when there are no entries to send. */
  broadcastsCommit(): boolean {
    // A membership change takes effect when it is applied, so every member must learn of its commit
    // soon.
    return !this.skipBroadcastCommit || this.pendingConfIndex > this.log.applied;
  }

  /** True if an entry from the current term is committed, which means that the commit index is up to date. */
  hasCommittedEntryInCurrentTerm(): boolean {
    return this.log.termOrZero(this.log.committed) === this.term;
  }

  /**
   * Queues a message. MsgAppResp, MsgVoteResp and MsgPreVoteResp wait for the disk (thesis 3.8). This
   * includes rejections, which may also depend on unstable state.
   */
  send(m: Draft<Message>): void {
    if (m.from === NO_NODE) m.from = this.id;
    switch (m.type) {
      case "MsgVote":
      case "MsgVoteResp":
      case "MsgPreVote":
      case "MsgPreVoteResp":
        // A campaign message may carry a term above the node's own, so the caller has to set it.
        if (m.term === NO_TERM) assert(false, `term should be set when sending ${m.type}`);
        break;
      default:
        if (m.term !== NO_TERM) {
          assert(false, `term should not be set when sending ${m.type} (was ${m.term})`);
        }
        // Forwarded proposals and reads carry no term: the leader handles them like local ones.
        if (m.type !== "MsgProp" && m.type !== "MsgReadIndex") m.term = this.term;
    }
    this.trace?.detail?.({ kind: "messageQueued", node: this.id, message: m });
    if (m.type === "MsgAppResp" || m.type === "MsgVoteResp" || m.type === "MsgPreVoteResp") {
      this.messagesAfterAppend = appended(this.messagesAfterAppend, m);
    } else {
      if (m.to === this.id) {
        assert(false, `message should not be self-addressed when sending ${m.type}`);
      }
      this.messages = appended(this.messages, m);
    }
  }

  /** Clears the queued messages and read states once they are included in a Ready. */
  clearMessages(): void {
    this.messages = NO_DRAFTS;
    this.messagesAfterAppend = NO_MESSAGES;
    this.readStates = NO_READ_STATES;
  }

  takeMessages(): readonly Message[] {
    const taken = this.messages;
    this.messages = NO_DRAFTS;
    return taken;
  }

  progressOf(id: NodeId): Progress {
    const progress = this.tracker.find(id);
    assert(progress !== undefined, "no progress available for a peer");
    return progress;
  }

  isPastElectionTimeout(): boolean {
    return this.electionElapsedTicks >= this.randomizedElectionTimeoutTicks;
  }

  #reset(term: Term, keepsTimer = false): void {
    if (this.term !== term) {
      this.term = term;
      this.vote = NO_NODE;
    }
    this.lead = NO_NODE;
    this.heartbeatElapsedTicks = 0;
    if (!keepsTimer) {
      this.electionElapsedTicks = 0;
      this.#randomizeElectionTimeout();
    }
    this.#uncommittedSizeBytes = 0;
    this.leadTransferee = NO_NODE;
    this.requestedSnapshot = NO_INDEX;
    this.pendingConfIndex = NO_INDEX;
    this.readOnly = null;
    this.pendingReadIndexMessages = [];
    this.tracker.votes.clear();
    const last = this.log.lastIndex();
    for (const member of this.tracker.members) {
      member.reset(member.id === this.id ? last : NO_INDEX, (last + 1) as Index);
    }
  }

  /** Randomized timeouts make split votes rare (Raft paper, section 5.2). */
  #randomizeElectionTimeout(): void {
    const spread = this.#electionSpreadTicks;
    const extra = this.#random(spread);
    assert(
      Number.isInteger(extra) && extra >= 0 && extra < spread,
      "random(n) must return an integer in [0, n)",
    );
    this.randomizedElectionTimeoutTicks = this.electionTicks + extra;
  }

  #resumeAfter(applied: Index): void {
    const { log } = this;
    const problem = this.#appliedProblem(applied);
    if (problem !== null) {
      const range = `[prevApplied(${log.applied}), committed(${log.committed})]`;
      assert(
        false,
        `applied(${applied}) is out of range ${range}: the option "applied" ${problem}.`,
      );
    }
    // A power failure can lose the commit index, but an applied entry was both durable and committed.
    if (applied > log.committed) log.committed = applied;
    log.appliedTo(applied, 0);
  }

  #appliedProblem(applied: Index): string | null {
    const { log } = this;
    if (!Number.isInteger(applied)) return "must be an integer";
    if (applied < log.applied) {
      return "precedes the log. Restore the state machine from the storage's snapshot, and pass that snapshot's index";
    }
    const fix =
      "Check that the state machine belongs to this storage. If the storage has lost writes, replace the node with one that has a new ID";
    if (applied > log.lastIndex()) return `is beyond the last entry, ${log.lastIndex()}. ${fix}`;
    return applied > log.committed && log.termOrZero(applied) > this.term
      ? `names an entry that is newer than the stored term, ${this.term}. ${fix}`
      : null;
  }

  #load(state: HardState): void {
    const { committed } = this.log;
    const last = this.log.lastIndex();
    if (state.commit > last) {
      const range = `[${committed}, ${last}]`;
      assert(false, `${hex(this.id)} state.commit ${state.commit} is out of range ${range}`);
    }
    // A Ready that only moves the commit index is not synced, so after a crash the stored commit
    // index may be below the snapshot. Everything in a snapshot is committed.
    if (state.commit > committed) this.log.committed = state.commit;
    this.term = state.term;
    this.vote = state.vote;
  }
}
