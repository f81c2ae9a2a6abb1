import { assert, required } from "../base/assert.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import { asV2, decodeConfChange, NO_LIMIT_BYTES, RawNode } from "../raft/index.ts";
import type { ConfState, Entry, Message, Ready, Snapshot, Storage } from "../raft/index.ts";
import { isConfChange } from "../raft/message.ts";
import { ReplicationError } from "./call.ts";
import type { Failure } from "./call.ts";
import { Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { reconcile } from "./reconcile.ts";
import { Removal } from "./removal.ts";
import type { Notice } from "./removal.ts";
import { ReplicatedState } from "./replicatedState.ts";
import type { StateConfig } from "./replicatedState.ts";
import type { Origin, Request } from "./request.ts";

export type Packet = Message | Notice;

/** The work that a member leaves to its host. */
export interface MemberIo {
  /** Packets may be lost, duplicated or reordered. Report the outcome of a `MsgSnap` to `node`. */
  send(to: NodeId, packet: Packet): void;
  /** Call `saved` once the Ready is stored. */
  save(ready: Ready): void;
  /** Call `snapshotSaved` once the snapshot has shortened the log. */
  saveSnapshot(index: Index, data: Uint8Array, confState: ConfState): void;
  /** The argument is 0 if no leader is known. */
  leaderChanged(leader: NodeId): void;
}

export interface MemberConfig extends Origin, StateConfig {
  readonly address: string;
  readonly storage: Storage & { snapshot(): Snapshot };
  readonly electionTicks: number;
  readonly snapshotEntries: number;
  readonly random: (n: number) => number;
}

const MIB = 1_048_576;
/** A log of this size is compacted however few entries it has, because it is also held in memory. */
const LOG_BYTES_MAX = 64 * MIB;
/** The memory of an entry besides its data. */
const ENTRY_BYTES = 200;

const RAFT_OPTIONS = {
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
  // A Ready that commits a membership change must also contain it, for `isDelicate`.
  maxCommittedSizePerReadyBytes: NO_LIMIT_BYTES,
};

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
  readonly #io: MemberIo;
  readonly #removal: Removal;
  /** The Ready that is being saved. */
  #ready: Ready | null = null;
  #known: { readonly term: Term; readonly lead: NodeId } = { term: NO_TERM, lead: NO_NODE };
  #ticks = 0;
  /** The commit index of at most an election timeout ago (Raft thesis, section 4.2.1). */
  #recentCommit: Index = NO_INDEX;
  /** The size of the entries that were applied since the last snapshot. */
  #logBytes = 0;
  #snapshot: "none" | "needed" | "saving" = "none";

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
    this.#removal = new Removal(id, electionTicks);
  }

  /** Why this member takes no more calls; null while it is a member. */
  get removal(): Failure | null {
    if (!this.#removal.isKnown(this.state.roster)) return null;
    const message = `${this.config.address} was removed from its cluster. To add it again, start it with an empty directory and the option "join".`;
    return { code: "REMOVED", message };
  }

  tick(): void {
    const { node } = this;
    const { roster } = this.state;
    if (this.#removal.isComplete(roster)) {
      const { code, message } = required(this.removal, "a complete removal must be known");
      throw new ReplicationError(code, message);
    }
    node.tick();
    this.proposals.tick(node);
    this.reads.tick();
    for (const peer of this.#removal.tick(roster)) this.#io.send(peer, "probe");
    if (this.#ticks++ % this.config.electionTicks === 0) this.#recentCommit = node.commit;
    if (node.role !== "leader") return;
    reconcile(node, roster.seats, Math.max(this.#recentCommit, node.firstIndex - 1) as Index);
    if (this.#snapshot === "none" && this.#lacksSnapshotForPeer()) this.#snapshot = "needed";
  }

  receive(from: NodeId, packet: Packet): void {
    if (packet === "removed") this.#removal.confirm(from);
    else if (this.state.roster.isRemoved(from)) this.#io.send(from, "removed");
    else if (packet !== "probe") {
      this.#removal.heardFromRaft();
      this.node.step(packet);
    }
  }

  /** Starts the next Ready, unless one is being saved. */
  work(): void {
    const { node } = this;
    if (this.#ready !== null) return;
    this.#noticeLeader();
    if (this.#isSnapshotDue()) this.#takeSnapshot();
    this.proposals.send(node);
    this.reads.send(node);
    if (!node.hasReady()) return;
    const ready = node.ready();
    this.#ready = ready;
    if (isDelicate(ready)) return this.#io.save({ ...ready, mustSync: true });
    // Committed entries are durable on a quorum, so they need not wait for this write.
    this.#sendAndApply(ready);
    this.#io.save(ready);
  }

  saved(): void {
    const ready = required(this.#ready, "saved() must follow save()");
    this.#ready = null;
    if (isDelicate(ready)) this.#sendAndApply(ready);
    for (const message of ready.persistedMessages) this.#io.send(message.to, message);
    this.node.advance(ready);
  }

  snapshotSaved(): void {
    this.#snapshot = "none";
  }

  #noticeLeader(): void {
    const { term, lead } = this.node;
    const before = this.#known;
    if (term === before.term && lead === before.lead) return;
    this.#known = { term, lead };
    this.proposals.retry();
    this.reads.retry();
    if (lead !== before.lead) this.#io.leaderChanged(lead);
  }

  #sendAndApply({ messages, snapshot, committedEntries, readStates }: Ready): void {
    for (const message of messages) this.#io.send(message.to, message);
    if (snapshot !== null) this.#restore(snapshot);
    for (const entry of committedEntries) this.#apply(entry);
    for (const readState of readStates) this.reads.confirm(readState);
    this.reads.serve(this.state.applied);
  }

  #restore(snapshot: Snapshot): void {
    this.state.restore(snapshot);
    this.#logBytes = 0;
    for (const [serial, result] of this.state.sessions.resultsOf(this.config))
      this.proposals.applied(serial, result);
  }

  #apply(entry: Entry): void {
    this.#logBytes += ENTRY_BYTES + entry.data.length;
    if (!isConfChange(entry))
      return this.state.apply(entry, (request, result) => this.#report(request, result));
    const change = decodeConfChange(entry);
    assert(!("error" in change), `entry ${entry.index} must be a membership change`);
    this.node.applyConfChange(change);
    for (const single of asV2(change).changes) this.state.changed(entry.index, single);
  }

  #report({ id, start, serial }: Request, result: unknown): void {
    if (id === this.config.id && start === this.config.start)
      this.proposals.applied(serial, result);
  }

  /** A log that is smaller than the last snapshot is not worth another one (Raft thesis, section 5.1.2). */
  #isSnapshotDue(): boolean {
    const { metadata, data } = this.config.storage.snapshot();
    const entryCount = this.state.applied - metadata.index;
    if (this.#snapshot !== "none") return this.#snapshot === "needed" && entryCount > 0;
    const isLong = entryCount >= this.config.snapshotEntries || this.#logBytes >= LOG_BYTES_MAX;
    return isLong && this.#logBytes >= data.length;
  }

  /** A new member needs compacted entries, but cannot use a snapshot that was taken before it was added. */
  #lacksSnapshotForPeer(): boolean {
    const { voters, learners } = this.config.storage.snapshot().metadata.confState;
    const { progress, firstIndex } = this.node.status();
    return progress.some(
      ({ id, next }) => next < firstIndex && !voters.includes(id) && !learners.includes(id),
    );
  }

  #takeSnapshot(): void {
    this.#snapshot = "saving";
    this.#logBytes = 0;
    this.#io.saveSnapshot(this.state.applied, this.state.snapshot(), this.node.status().confState);
  }
}

/**
 * Whether nothing of a Ready may happen before it is durable. A node that forgot the commit of a removal would
 * wait for the vote of a member that has been shut down.
 */
const isDelicate = ({ snapshot, committedEntries }: Ready): boolean =>
  snapshot !== null || committedEntries.some(isConfChange);
