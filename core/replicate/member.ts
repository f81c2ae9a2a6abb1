import { assert, required } from "../base/assert.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import { NO_LIMIT_BYTES, RawNode } from "../raft/index.ts";
import type {
  ConfState,
  Entry,
  HardState,
  Message,
  Ready,
  Snapshot,
  Storage,
} from "../raft/index.ts";
import { isConfChange } from "../raft/message.ts";
import { ReplicationError } from "./call.ts";
import type { Failure } from "./call.ts";
import { proposeMaintenance } from "./maintenance.ts";
import { DICTIONARY_CLUSTER_VERSION } from "./cluster.ts";
import { Compaction } from "./compaction.ts";
import type { CompactionConfig } from "./compaction.ts";
import { isMessage } from "./packet.ts";
import type { Notice, Packet } from "./packet.ts";
import { Peers } from "./peers.ts";
import { Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { reconcile } from "./reconcile.ts";
import { Removal } from "./removal.ts";
import { ReplicatedState } from "./replicatedState.ts";
import type { StateConfig } from "./replicatedState.ts";
import type { Origin } from "./request.ts";
import { Stalls } from "./stalls.ts";

/** The work that a member leaves to its host. */
export interface MemberIo {
  /** Packets may be lost, duplicated or reordered. Report the outcome of a `MsgSnap` to `node`. */
  send(to: NodeId, packet: Packet): void;
  /** Call `flushed` once the packets so far have left the process. */
  flush(): void;
  /** Call `saved` once the Ready is stored. */
  save(ready: Ready): void;
  /** Call `snapshotSaved` once the snapshot has shortened the log. */
  saveSnapshot(index: Index, data: Uint8Array, confState: ConfState): void;
  /** The argument is 0 if no leader is known. */
  leaderChanged(leader: NodeId): void;
  /** The state cannot be copied, so the log stays until a later attempt succeeds. */
  snapshotFailed(reason: string): void;
  /** Whether `work` has kept timers and messages waiting long enough. If so, call `work` again after them. */
  readonly shouldYield: () => boolean;
}

export interface MemberConfig extends Origin, StateConfig, CompactionConfig {
  readonly address: string;
  /** The ID that this member gives its cluster, if it leads before that has one. */
  readonly clusterId: string;
  readonly storage: Storage & { snapshot(): Snapshot };
  readonly electionTicks: number;
  readonly random: (n: number) => number;
}

const MIB = 1_048_576;

const RAFT_OPTIONS = {
  // Only in this mode may committed entries be applied after their Ready.
  storageWrites: "pipelined",
  heartbeatTicks: 1,
  preVote: true,
  checkQuorum: true,
  stepDownOnRemoval: true,
  commitInVotes: true,
  batchAppend: true,
  maxSizePerMsgBytes: MIB,
  maxInflightMessages: 256,
  maxInflightBytes: 16 * MIB,
  maxUncommittedSizeBytes: 256 * MIB,
  // A Ready that commits a membership change must also contain it, for `mustWait`.
  maxCommittedSizePerReadyBytes: NO_LIMIT_BYTES,
} as const;

/**
 * The steps of this member's own snapshot. It takes one only while no Ready is being saved, and while no commit index
 * is unsaved, because storage accepts a snapshot only up to the commit index that it has.
 *
 * | State        | Waits for                                         | Next                                    |
 * | ------------ | ------------------------------------------------- | --------------------------------------- |
 * | "none"       | a snapshot to be due, and those two conditions    | "announcing"                            |
 * | "announcing" | `flushed`, after which the peers excuse its stall | "announced"                             |
 * | "announced"  | those two conditions again                        | "saving", or "none" if the copy failed  |
 * | "saving"     | `snapshotSaved`, while Readys continue            | "none"                                  |
 */
type SnapshotState = "none" | "announcing" | "announced" | "saving";

/**
 * One member of a cluster that replicates a state machine, without I/O or timers. The host calls `work` after its
 * other calls. If any call throws, the member has stopped, and must be discarded.
 */
export class Member {
  readonly config: MemberConfig;
  readonly node: RawNode;
  readonly state: ReplicatedState;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly peers: Peers;
  readonly #io: MemberIo;
  readonly #removal: Removal;
  readonly #stalls: Stalls;
  readonly #compaction: Compaction;
  /** The Ready that is being saved. */
  #ready: Ready | null = null;
  /** A commit index alone is not worth a write, so it waits for the next one, or for a snapshot that needs it. */
  #unsaved: HardState | null = null;
  #snapshot: SnapshotState = "none";
  /** The committed entries that wait to be applied, in the batches in which they came. */
  #backlog: (readonly Entry[])[] = [];
  #known = { term: NO_TERM, lead: NO_NODE, sinceTick: 0 };
  #ticks = 0;
  /** The tick at which a peer last forwarded a proposal or a read. */
  #forwardedTick = -Infinity;
  /** The leader's last `SnapshotProblem`. */
  #reported = { problem: "", tick: -Infinity };

  constructor(config: MemberConfig, io: MemberIo) {
    const { id, start, storage, electionTicks, random } = config;
    this.config = config;
    this.#io = io;
    this.state = new ReplicatedState(config);
    if (storage.snapshot().metadata.index > NO_INDEX) this.state.restore(storage.snapshot());
    const { applied } = this.state;
    this.node = new RawNode({ ...RAFT_OPTIONS, id, storage, applied, electionTicks, random });
    this.proposals = new Proposals({ id, start }, electionTicks);
    this.reads = new Reads(start, electionTicks);
    this.peers = new Peers(electionTicks);
    this.#removal = new Removal(id, electionTicks);
    this.#stalls = new Stalls(electionTicks);
    this.#compaction = new Compaction(config);
  }

  get ticks(): number {
    return this.#ticks;
  }

  /** The time since the term or the leader last changed. */
  get ticksUnderLeader(): number {
    return this.#ticks - this.#known.sinceTick;
  }

  get others(): NodeId[] {
    return this.state.roster.seats.flatMap(({ id }) => (id === this.config.id ? [] : id));
  }

  /** The term in which this member leads, once it has applied the entries of all earlier ones; otherwise null. */
  get leadingTerm(): Term | null {
    const { role, term } = this.node;
    return role === "leader" && this.state.appliedTerm === term ? term : null;
  }

  /** Why this member takes no more calls; null while it is a member. */
  get removal(): Failure | null {
    if (!this.#removal.isKnown(this.state.roster)) return null;
    const message = `${this.config.address} was removed from its cluster. To add it again, start it with an empty directory and the option "join".`;
    return { code: "REMOVED", message };
  }

  /** Why the leader cannot take the snapshot that a new member waits for, or null. */
  get snapshotProblem(): string | null {
    const { problem, tick } = this.#reported;
    return this.#ticks - tick < this.config.electionTicks ? problem : null;
  }

  tick(): void {
    const { node } = this;
    const { roster } = this.state;
    const { electionTicks } = this.config;
    if (this.#removal.isComplete(roster)) {
      const { code, message } = required(this.removal, "a complete removal must be known");
      throw new ReplicationError(code, message);
    }
    this.#stalls.tick(node);
    this.proposals.tick();
    this.reads.tick();
    this.peers.tick(node.commit);
    this.#compaction.tick();
    if (this.#removal.tick(roster)) this.#notify("probe");
    this.#noticeLeader();
    if (++this.#ticks % electionTicks === 0) proposeMaintenance(this);
    // A follower on which no call waits can learn of commits from the next append or heartbeat.
    node.setSkipBroadcastCommit(this.#ticks > this.#forwardedTick + electionTicks);
    if (node.role === "leader") reconcile(node, roster.seats, this.peers.recentCommit);
    if (this.#snapshot === "none") this.#compaction.checkPeers(node);
    this.#reportSnapshotProblem();
  }

  receive(from: NodeId, packet: Packet): void {
    this.peers.heard(from);
    if (packet === "removed") this.#removal.confirm(from);
    else if (packet === "resumed") this.#stalls.end(from);
    else if (this.state.roster.isRemoved(from)) this.#io.send(from, "removed");
    else if (packet === "stalling") this.#stalls.start(from);
    else if (isMessage(packet)) this.#step(packet);
    else if (packet !== "probe")
      this.#reported = { problem: packet.snapshotProblem, tick: this.#ticks };
  }

  /** The connection from a peer has closed, so its process may have ended. */
  disconnected(peer: NodeId): void {
    this.#stalls.end(peer);
    this.peers.disconnected(peer);
  }

  /** Applies committed entries, and processes Readys until one has to be saved, or none is left. */
  work(): void {
    const { node } = this;
    for (this.#catchUp(); this.#ready === null; this.#catchUp()) {
      this.#noticeLeader();
      this.#continueSnapshot();
      this.proposals.send(node, this.state.version);
      this.reads.send(node);
      if (!node.hasReady() && !this.#needsCommit) return;
      this.#start(node.ready());
    }
  }

  saved(): void {
    const ready = required(this.#ready, "saved() must follow save()");
    this.#ready = null;
    if (mustWait(ready)) this.#deliver(ready);
    for (const message of ready.persistedMessages) this.#io.send(message.to, message);
    this.node.advanceAppendAsync(ready);
    this.node.onPersistReady(ready.number);
  }

  flushed(): void {
    assert(this.#snapshot === "announcing", "flushed() must follow flush()");
    this.#snapshot = "announced";
  }

  snapshotSaved(): void {
    assert(this.#snapshot === "saving", "snapshotSaved() must follow saveSnapshot()");
    this.#snapshot = "none";
  }

  #step(message: Message): void {
    this.#removal.heardFromRaft();
    if (message.type === "MsgProp" || message.type === "MsgReadIndex") {
      this.#forwardedTick = this.#ticks;
      this.node.setSkipBroadcastCommit(false);
    }
    this.node.step(message);
  }

  #noticeLeader(): void {
    const { term, lead } = this.node;
    const before = this.#known;
    if (term === before.term && lead === before.lead) return;
    this.#known = { term, lead, sinceTick: this.#ticks };
    // This puts the cluster's ID before its first command.
    proposeMaintenance(this);
    this.proposals.leaderChanged();
    this.reads.retry();
    if (lead !== before.lead) this.#io.leaderChanged(lead);
  }

  get #wantsSnapshot(): boolean {
    if (this.#snapshot === "none") return this.#compaction.isDue(this.state.applied);
    return this.#snapshot !== "saving";
  }

  get #needsCommit(): boolean {
    return this.#unsaved !== null && this.#wantsSnapshot;
  }

  #continueSnapshot(): void {
    const { state } = this;
    if (this.#unsaved !== null || !this.#wantsSnapshot) return;
    if (this.#snapshot === "none") {
      this.#snapshot = "announcing";
      this.#notify("stalling");
      this.#io.flush();
    }
    if (this.#snapshot === "announcing") return;
    const data = state.snapshot();
    if (typeof data === "string") {
      this.#snapshot = "none";
      this.#compaction.postpone(data, this.config.electionTicks);
      // A new cluster gets its version only with its ID, and the state may just be waiting for that.
      if (state.cluster !== null) this.#io.snapshotFailed(data);
    } else {
      this.#snapshot = "saving";
      this.#compaction.reset();
      this.#io.saveSnapshot(state.applied, data, state.roster.confState);
    }
    this.#notify("resumed");
  }

  /** Leader: `addMember` may wait on any member, and the new one has no state in which it could find the cause. */
  #reportSnapshotProblem(): void {
    const problem = this.#compaction.obstacle;
    if (problem === null) return;
    this.#reported = { problem, tick: this.#ticks };
    for (const id of this.others)
      if ((this.peers.announcementOf(id)?.version ?? 0) >= DICTIONARY_CLUSTER_VERSION)
        this.#io.send(id, { snapshotProblem: problem });
  }

  #start(ready: Ready): void {
    this.#ready = ready;
    this.#unsaved = ready.hardState ?? this.#unsaved;
    this.proposals.appended(ready.entries, this.node.term);
    if (ready.snapshot !== null) this.#notify("stalling");
    // Committed entries are durable on a quorum, so they need not wait for this write.
    if (!mustWait(ready)) this.#deliver(ready);
    const mustSync = ready.mustSync || mustWait(ready);
    if (!mustSync && !this.#needsCommit) return this.saved();
    this.#io.save({ ...ready, hardState: this.#unsaved, mustSync });
    this.#unsaved = null;
  }

  #deliver({ messages, snapshot, committedEntries, readStates }: Ready): void {
    for (const message of messages) this.#io.send(message.to, message);
    if (snapshot !== null) this.#restore(snapshot);
    if (committedEntries.length > 0) this.#backlog.push(committedEntries);
    for (const readState of readStates) this.reads.confirm(readState);
  }

  #restore(snapshot: Snapshot): void {
    this.#backlog = [];
    this.state.restore(snapshot);
    this.#compaction.reset();
    this.#notify("resumed");
    this.proposals.restored(this.state.sessions.get(this.config.id));
  }

  /** Runs the user's code in slices, so that a burst of commands or reads delays no heartbeat. */
  #catchUp(): void {
    const { node, state } = this;
    const { version } = state;
    // Reads go first, because the backlog may never be empty.
    this.reads.serve(state.applied, this.#io.shouldYield);
    while (this.#backlog.length > 0 && !this.#io.shouldYield()) {
      const batch = this.#backlog[0]!;
      const entry = batch[state.applied + 1 - batch[0]!.index]!;
      if (entry === batch.at(-1)) this.#backlog.shift();
      this.#compaction.applied(entry);
      if (isConfChange(entry)) node.applyConfChange(state.change(entry));
      else state.apply(entry, (request, result) => this.proposals.applied(request, result));
    }
    if (state.version > version) this.#compaction.resume();
    if (state.applied > node.applied) node.advanceApplyTo(state.applied);
    this.reads.serve(state.applied, this.#io.shouldYield);
  }

  #notify(notice: Notice): void {
    for (const id of this.others) this.#io.send(id, notice);
  }
}

/**
 * Whether nothing of a Ready may happen before it is durable. A node that forgot the commit of a removal would
 * wait for the vote of a member that has been shut down.
 */
const mustWait = ({ snapshot, committedEntries }: Ready): boolean =>
  snapshot !== null || committedEntries.some(isConfChange);
