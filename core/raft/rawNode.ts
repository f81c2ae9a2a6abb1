import { assert } from "../base/assert.ts";
import { NO_INDEX, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import { stepStorage } from "./acknowledge.ts";
import { encodeConfChange } from "./membership/confChange.ts";
import type { ConfChange } from "./membership/confChange.ts";
import { LEASE_NEEDS_CHECK_QUORUM } from "./config.ts";
import type { RaftConfig } from "./config.ts";
import { hup } from "./election.ts";
import { NO_LIMIT_BYTES } from "./log/entrySize.ts";
import { checkLeaderIsMember } from "./membership/joiner.ts";
import { applyConfChange } from "./membership/membership.ts";
import { isConfChange, isLocalThread, message } from "./message.ts";
import type { ConfState, Entry, Message } from "./message.ts";
import { hex, Raft } from "./raft.ts";
import type { LightReady, Ready } from "./ready.ts";
import { ReadyCycle } from "./readyCycle.ts";
import {
  maybeCommitAndBroadcast,
  handleSnapshotStatus,
  handleUnreachable,
  requestSnapshot,
} from "./replication.ts";
import type { Role } from "./role.ts";
import { broadcastHeartbeat } from "./sending.ts";
import { basicStatusOf, statusOf } from "./status.ts";
import type { BasicStatus, RaftStatus } from "./status.ts";
import { step, tick } from "./step.ts";
import type { ReadProgress } from "./readOnly.ts";
import type { StepResult } from "./stepResult.ts";
import type { Storage, StorageError } from "./log/storage.ts";
import { messageProblem } from "./wellFormed.ts";
import { leaseTicksLeft } from "./readIndex.ts";

/**
 * Raft as a deterministic state machine without I/O, timers or threads. The host calls
 * `tick` at a steady rate, `step` for every received message and `propose` for every command. These
 * calls only change memory. The host collects the resulting work with `ready`, processes it, and
 * reports completion with `advance`:
 *
 * ```ts
 * if (node.hasReady()) {
 *   const ready = node.ready();
 *   send(ready.messages); // only a leader has any
 *   // One write, with a sync if ready.mustSync:
 *   store(ready.snapshot, ready.entries, ready.hardState);
 *   send(ready.persistedMessages); // once that is durable
 *   apply(ready.snapshot, ready.committedEntries);
 *   node.advance(ready);
 * }
 * ```
 *
 * Between `ready` and `advance` the node still accepts ticks, messages and proposals, as in etcd; the
 * results are part of the next Ready. At most one Ready is open at a time. The node counts its own
 * vote and its own copy of an entry only after `advance`, when both are durable (Raft thesis,
 * section 3.8).
 *
 * The option `storageWrites` selects two other modes:
 *
 * - "async" (etcd's AsyncStorageWrites). There is no `advance`. `ready.messages` also carries a
 *   MsgStorageAppend and a MsgStorageApply for the host's append thread and apply thread. Each
 *   thread handles its messages in order and then delivers their `responses`:
 *   local ones through `step`, the others over the network. All other messages may be sent immediately.
 * - "pipelined" (raft-rs). Write the Ready so that Storage can read it, call `advanceAppendAsync`,
 *   and take the next one. When the write is durable, call `onPersistReady` and send the
 *   `persistedMessages` of all Readys up to that one. `advanceAppend` combines both calls. Call
 *   `advanceApply` when the state machine has caught up.
 *
 * In both modes only stable entries are handed to the host to apply.
 *
 * Expected conditions are return values (`StepResult`). An InvariantError means that a rule above was
 * violated or that the disk lost durable data; the node must not be used afterward.
 */
export class RawNode {
  readonly #raft: Raft;
  readonly #cycle: ReadyCycle;
  readonly #hasThreads: boolean;
  readonly #storage: Storage;
  /** The index of the last membership change that was reported to Storage. */
  #reportedChange: Index = NO_INDEX;
  #malformedReason: string | null = null;

  /**
   * Starts or restarts a node from `config.storage`. To bootstrap a group, give every member an
   * empty Storage with the same ConfState. A node that joins later also starts with that ConfState.
   *
   * @throws InvariantError if the configuration is invalid or Storage is inconsistent, for example
   * when its hard state commits entries that are not stored.
   */
  constructor(config: RaftConfig) {
    this.#raft = new Raft(config);
    this.#cycle = new ReadyCycle(this.#raft, config);
    this.#storage = config.storage;
    this.#hasThreads = config.storageWrites === "async";
  }

  // Allocation-free getters, for checkers and views that run after every step.

  /** The `id` of the config, which peers put in the `to` of their messages. */
  get id(): NodeId {
    return this.#raft.id;
  }
  /** A deposed leader may still report "leader", so use `readIndex` before serving a linearizable read. */
  get role(): Role {
    return this.#raft.role;
  }
  /** The current term, which may not be durable yet. */
  get term(): Term {
    return this.#raft.term;
  }
  /** The candidate that this node voted for in the current term; 0 if none. */
  get vote(): NodeId {
    return this.#raft.vote;
  }
  /** The leader of the current term; 0 if unknown. */
  get lead(): NodeId {
    return this.#raft.lead;
  }
  /** The highest index that this node knows to be committed. */
  get commit(): Index {
    return this.#raft.log.committed;
  }
  /** The highest index that the host has reported as applied. */
  get applied(): Index {
    return this.#raft.log.applied;
  }
  /** The lowest index that `entries` can return. Earlier entries were compacted. */
  get firstIndex(): Index {
    return this.#raft.log.firstIndex();
  }
  /** The index of the last entry, including those that are not stored yet. */
  get lastIndex(): Index {
    return this.#raft.log.lastIndex();
  }
  /** True between `ready` and `advance`. */
  get isReadyOpen(): boolean {
    return this.#cycle.isOpen;
  }
  /** Why `step` last returned "stepMalformed": the field, its value and what it must be. Null until then. */
  get malformedReason(): string | null {
    return this.#malformedReason;
  }
  /** The messages to other nodes that the next Ready will contain. For inspection only: do not send them. */
  get queuedMessages(): readonly Message[] {
    const { id, messages, messagesAfterAppend } = this.#raft;
    return [...messages, ...messagesAfterAppend].filter(({ to }) => to !== id);
  }

  /** Returns the term of the stable or unstable entry at `i`, which may be as low as firstIndex - 1. */
  termAt(i: Index): Term | StorageError {
    return this.#raft.log.term(i);
  }

  /**
   * Returns the stable and unstable entries in [lo, hi), limited to `maxBytes` but always at least one.
   *
   * @throws InvariantError if `hi` is beyond lastIndex + 1.
   */
  entries(
    lo: Index,
    hi: Index,
    maxBytes: number = NO_LIMIT_BYTES,
  ): readonly Entry[] | StorageError {
    return this.#raft.log.slice(lo, hi, maxBytes);
  }

  /**
   * Advances the logical clock by one tick. Election and heartbeat timeouts are counted in ticks.
   */
  tick(): void {
    tick(this.#raft);
  }

  /**
   * Starts an election now, as if the election timeout had passed. Ignored on leaders and learners and, with
   * lease-based reads, for an election timeout after a heartbeat or a restart.
   */
  campaign(): void {
    hup(this.#raft, this.#raft.preVote ? "preElection" : "election");
  }

  /**
   * Proposes a command. A follower forwards it to the leader. "ok" does not guarantee a commit; the command
   * is committed only when it appears in `committedEntries`.
   *
   * `context` is replicated and stored with the entry. Use it for metadata that is not part of the command,
   * such as a trace ID.
   */
  propose(data: Uint8Array, context?: Uint8Array): StepResult {
    return this.#propose([normalEntry(data, context)]);
  }

  /**
   * Proposes several commands in one message; they are appended together.
   *
   * @throws InvariantError if the batch is empty.
   */
  proposeBatch(batch: readonly Uint8Array[]): StepResult {
    return this.#propose(batch.map((data) => normalEntry(data)));
  }

  /**
   * Proposes a membership change. Only one may be pending at a time. As in etcd, an illegal change becomes an
   * empty entry and still returns "ok", so check what gets committed.
   */
  proposeConfChange(change: ConfChange): StepResult {
    const entry: Entry = { term: NO_TERM, index: NO_INDEX, ...encodeConfChange(change) };
    return this.#propose([entry]);
  }

  /**
   * Applies a committed membership change and switches this node to the new configuration. Call this for
   * every committed change, in order; to reject one, set its node IDs to 0. Store the returned ConfState with
   * the state machine and in its snapshots.
   *
   * @throws InvariantError with etcd's message if the change is illegal. With `disableConfChangeValidation`,
   * the host must prevent this. Also throws if the result shows that this node joined with the wrong voters.
   */
  applyConfChange(change: ConfChange): ConfState {
    const confState = applyConfChange(this.#raft, change);
    checkLeaderIsMember(this.#raft, this.lead, this.term);
    this.#reportChange(confState);
    return confState;
  }

  /**
   * Transfers leadership to `to` (Raft thesis, section 3.10). The leader drops proposals until the
   * transfer is done or an election timeout has passed. A follower forwards the request.
   */
  transferLeader(to: NodeId): void {
    const m = message("MsgTransferLeader", this.#raft.id);
    m.from = to;
    step(this.#raft, m);
  }

  /**
   * Requests a read index for a linearizable read (Raft thesis, section 6.4). The result is a
   * ReadState with the same `context`, which should be unique. Returns "readIndexDropped" without a
   * leader. Messages may be lost, so "ok" does not guarantee a result: retry after a timeout.
   */
  readIndex(context: Uint8Array): StepResult {
    const m = message("MsgReadIndex", this.#raft.id);
    m.entries = [normalEntry(context)];
    return step(this.#raft, m);
  }

  /**
   * The time for which this leader may still serve reads at its commit index without contacting a quorum; 0 if it
   * has no lease. With "safe" reads, only a `readIndex` call on the leader that all voters confirm grants one.
   */
  get leaseTicksLeft(): number {
    return leaseTicksLeft(this.#raft);
  }

  /** The progress of a `readIndex` request on the leader; null unless it is waiting for a quorum. */
  pendingRead(context: Uint8Array): ReadProgress | null {
    return this.#raft.readOnly?.progressOf(context) ?? null;
  }

  /**
   * Follower: requests a snapshot from the leader even if the log is complete, for example because the state
   * machine lost its state (raft-rs). The snapshot replaces both the log and the state.
   *
   * This node acknowledges no entries until the snapshot arrives. If the nodes that are not waiting for one
   * do not form a quorum, nothing can be committed and no recent enough snapshot can be created.
   *
   * Returns "requestSnapshotDropped" on a leader, when no leader is known, while another snapshot is pending,
   * and before the first entry of the current term has arrived.
   */
  requestSnapshot(): StepResult {
    return requestSnapshot(this.#raft);
  }

  // Options that may be changed at run time, as in raft-rs.

  /**
   * Changes {@link RaftConfig.checkQuorum}.
   *
   * @throws InvariantError if lease-based reads depend on CheckQuorum.
   */
  setCheckQuorum(checkQuorum: boolean): void {
    assert(checkQuorum || this.#raft.readOnlyOption === "safe", LEASE_NEEDS_CHECK_QUORUM);
    this.#raft.checkQuorum = checkQuorum;
  }

  /** Changes {@link RaftConfig.preVote}, from the next election on. */
  setPreVote(preVote: boolean): void {
    this.#raft.preVote = preVote;
  }

  /** Changes {@link RaftConfig.batchAppend}. */
  setBatchAppend(batchAppend: boolean): void {
    this.#raft.batchAppend = batchAppend;
  }

  /** Changes {@link RaftConfig.skipBroadcastCommit}. */
  setSkipBroadcastCommit(skipBroadcastCommit: boolean): void {
    this.#raft.skipBroadcastCommit = skipBroadcastCommit;
  }

  /** Changes {@link RaftConfig.maxCommittedSizePerReadyBytes}, which must be greater than 0. */
  setMaxCommittedSizePerReadyBytes(maxBytes: number): void {
    assert(maxBytes > 0, "max committed size per ready must be greater than 0");
    this.#raft.log.setMaxApplyingBytes(maxBytes);
  }

  /** Changes {@link RaftConfig.priority}, which must be an integer. */
  setPriority(priority: number): void {
    assert(Number.isSafeInteger(priority), "priority must be an integer");
    this.#raft.priority = priority;
  }

  /** raft-rs: see the option `groupCommit`. */
  enableGroupCommit(enable: boolean): void {
    this.#raft.tracker.groupCommit = enable;
    maybeCommitAndBroadcast(this.#raft);
  }

  /**
   * raft-rs: assigns members to commit groups, numbered from 1. The assignment is kept only in memory and is
   * lost when a snapshot is restored. Unknown IDs are ignored.
   */
  assignCommitGroups(groups: Iterable<readonly [id: NodeId, group: number]>): void {
    for (const [id, group] of groups) {
      assert(Number.isSafeInteger(group) && group > 0, "a commit group must be a positive integer");
      const progress = this.#raft.tracker.find(id);
      if (progress !== undefined) progress.commitGroup = group;
    }
    maybeCommitAndBroadcast(this.#raft);
  }

  /** Undoes `assignCommitGroups` for all members. */
  clearCommitGroups(): void {
    for (const member of this.#raft.tracker.members) member.commitGroup = 0;
  }

  /**
   * raft-rs: true if everything committed is stored in two commit groups. Null if that is unknown,
   * because this node is not the leader or has not applied an entry of its term.
   */
  checkGroupCommitConsistent(): boolean | null {
    const { role, log, term, tracker } = this.#raft;
    if (role !== "leader" || log.termOrZero(log.applied) !== term) return null;
    const { index, acrossGroups } = tracker.groupCommitted();
    return acrossGroups && index === log.committed;
  }

  /** Leader: broadcasts heartbeats now (raft-rs). */
  ping(): void {
    if (this.#raft.role === "leader") broadcastHeartbeat(this.#raft);
  }

  /**
   * Handles a message from a peer or, in "async" mode, from the host's append or apply thread. The message is
   * kept by reference and must not be modified. If the result is "stepMalformed", see `malformedReason`.
   *
   * @throws InvariantError if the message reveals an invariant violation, for example when the leader commits
   * an entry that this node acknowledged and then lost, or when this node joined with the wrong voters.
   */
  step(m: Message): StepResult {
    const problem = messageProblem(m);
    if (problem !== null) {
      this.#malformedReason = problem;
      return "stepMalformed";
    }
    // Local thread IDs are valid only in this host's own messages, never in a peer's.
    const isFromThread = this.#hasThreads && isLocalThread(m.from);
    switch (m.type) {
      // Responses are accepted only from members.
      case "MsgAppResp":
      case "MsgHeartbeatResp":
      case "MsgVoteResp":
      case "MsgPreVoteResp":
      case "MsgReadIndexResp":
        if (!isFromThread && this.#raft.tracker.find(m.from) === undefined)
          return "stepPeerNotFound";
        break;
      case "MsgApp":
      case "MsgHeartbeat":
        checkLeaderIsMember(this.#raft, m.from, m.term);
        break;
      // A node sends these local messages only to itself, so reject any that arrive from the network.
      case "MsgHup":
      case "MsgBeat":
      case "MsgUnreachable":
      case "MsgSnapStatus":
      case "MsgCheckQuorum":
      case "MsgStorageAppend":
      case "MsgStorageAppendResp":
      case "MsgStorageApply":
      case "MsgStorageApplyResp":
        return isFromThread ? stepStorage(this.#raft, m) : "stepLocalMessage";
      default:
    }
    return step(this.#raft, m);
  }

  /**
   * Reports that a message to `id` could not be delivered. The leader then probes that follower.
   */
  reportUnreachable(id: NodeId): void {
    if (this.#raft.role === "leader") handleUnreachable(this.#raft, id);
  }

  /**
   * Reports the result of sending a MsgSnap to `id`: "finished" once the transport has sent all of it. Every
   * failure must be reported, because the leader sends nothing else to that follower until then.
   */
  reportSnapshot(id: NodeId, outcome: "finished" | "failed"): void {
    if (this.#raft.role === "leader") handleSnapshotStatus(this.#raft, id, outcome === "failed");
  }

  /**
   * Makes a follower forget its leader without changing the term, so that it can vote before its lease
   * expires. Intended for hosts that detect a dead leader by other means. Ignored with lease-based reads.
   */
  forgetLeader(): StepResult {
    return step(this.#raft, message("MsgForgetLeader", this.#raft.id));
  }

  /**
   * Overrides the randomized election timeout until the next role or term change. Intended for tests that
   * need a fixed order of events.
   */
  setRandomizedElectionTimeoutTicks(ticks: number): void {
    assert(
      Number.isInteger(ticks) && ticks > 0,
      "the election timeout must be a positive number of ticks",
    );
    this.#raft.randomizedElectionTimeoutTicks = ticks;
  }

  /** True if `ready` would return any work. Allocates nothing. */
  hasReady(): boolean {
    return this.#cycle.hasReady();
  }

  /**
   * Takes all pending work. The host must process it as described in `Ready`, then call `advance`.
   *
   * @throws InvariantError if the previous Ready was not advanced.
   */
  ready(): Ready {
    return this.#cycle.ready();
  }

  /**
   * Reports that `ready` has been fully processed. The node then steps its own responses, which may commit
   * entries or win an election.
   *
   * @throws InvariantError if `ready` is not the open Ready, or if Storage lacks its entries or snapshot.
   */
  advance(ready: Ready): void {
    this.#cycle.advance(ready);
  }

  /**
   * Pipelined: reports that `ready` and all earlier Readys are durable. Returns the resulting work, whose
   * committed entries follow those of `ready`.
   *
   * @throws InvariantError in the same cases as `advance`.
   */
  advanceAppend(ready: Ready): LightReady {
    return this.#cycle.advanceAppend(ready);
  }

  /**
   * Pipelined: reports that `ready` was written to Storage but may not be durable yet. The host may take the
   * next Ready, and must call `onPersistReady` later.
   *
   * @throws InvariantError in the same cases as `advance`.
   */
  advanceAppendAsync(ready: Ready): void {
    this.#cycle.advanceAppendAsync(ready);
  }

  /**
   * Pipelined: reports that all Readys up to this number are durable, so their `persistedMessages` may be
   * sent. Check `hasReady` afterward, since entries may have been committed.
   *
   * @throws InvariantError if any of them was not advanced.
   */
  onPersistReady(number: number): void {
    this.#cycle.onPersistReady(number);
  }

  /** Pipelined: reports that all committed entries returned so far have been applied. */
  advanceApply(): void {
    this.#cycle.advanceApplyTo(this.#raft.log.applying);
  }

  /**
   * Pipelined: reports that the entries up to `index` have been applied.
   *
   * @throws InvariantError if some of them have not been handed to the host yet.
   */
  advanceApplyTo(index: Index): void {
    this.#cycle.advanceApplyTo(index);
  }

  /** The cheap part of `status`, without the configuration and the followers' progress. */
  basicStatus(): BasicStatus {
    return basicStatusOf(this.#raft);
  }

  /** A copy of the node's state and configuration. On a leader, it includes each follower's progress. */
  status(): RaftStatus {
    return statusOf(this.#raft);
  }

  /** A change does not carry its index, but the host applies changes in log order. */
  #reportChange(confState: ConfState): void {
    if (this.#storage.confChangeApplied === undefined) return;
    const { applied, applying } = this.#raft.log;
    const done = Math.max(applied, this.#reportedChange, this.firstIndex - 1);
    if (done >= applying) return;
    const pending = this.entries((done + 1) as Index, (applying + 1) as Index);
    const entry = typeof pending === "string" ? undefined : pending.find(isConfChange);
    if (entry === undefined) return;
    this.#reportedChange = entry.index;
    this.#storage.confChangeApplied(entry.index, confState);
  }

  #propose(entries: readonly Entry[]): StepResult {
    if (entries.length === 0) assert(false, `${hex(this.#raft.id)} stepped empty MsgProp`);
    const m = message("MsgProp", this.#raft.id);
    m.from = this.#raft.id;
    m.entries = entries;
    return step(this.#raft, m);
  }
}

function normalEntry(data: Uint8Array, context?: Uint8Array): Entry {
  const entry: Entry = { term: NO_TERM, index: NO_INDEX, type: "EntryNormal", data };
  return context === undefined ? entry : { ...entry, context };
}
