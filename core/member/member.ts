import { assert, required } from "../base/assert.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import { asV2, decodeConfChange, NO_LIMIT_BYTES, RawNode } from "../raft/index.ts";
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
import { Compaction } from "./compaction.ts";
import type { Notice, Packet } from "./packet.ts";
import { Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { reconcile } from "./reconcile.ts";
import { Removal } from "./removal.ts";
import { ReplicatedState } from "./replicatedState.ts";
import type { StateConfig } from "./replicatedState.ts";
import type { Origin, Request } from "./request.ts";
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
}

export interface MemberConfig extends Origin, StateConfig {
  readonly address: string;
  readonly storage: Storage & { snapshot(): Snapshot };
  readonly electionTicks: number;
  readonly snapshotEntries: number;
  readonly random: (n: number) => number;
}

const MIB = 1_048_576;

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
  // A Ready that commits a membership change must also contain it, for `mustWait`.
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
  readonly #stalls: Stalls;
  readonly #compaction: Compaction;
  /** The Ready that is being saved. */
  #ready: Ready | null = null;
  /** A commit index alone is not worth a write, so it waits for the next one, or for a snapshot that needs it. */
  #unsaved: HardState | null = null;
  #snapshot: "none" | "announcing" | "announced" | "saving" = "none";
  #known: { readonly term: Term; readonly lead: NodeId } = { term: NO_TERM, lead: NO_NODE };
  #ticks = 0;
  /** The tick at which a peer last forwarded a proposal or a read. */
  #forwardedTick = -Infinity;
  /** The commit index of at most an election timeout ago (Raft thesis, section 4.2.1). */
  #recentCommit: Index = NO_INDEX;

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
    this.#stalls = new Stalls(electionTicks);
    this.#compaction = new Compaction(storage, config.snapshotEntries);
  }

  get ticks(): number {
    return this.#ticks;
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
    const { electionTicks } = this.config;
    if (this.#removal.isComplete(roster)) {
      const { code, message } = required(this.removal, "a complete removal must be known");
      throw new ReplicationError(code, message);
    }
    this.#stalls.tick(node);
    this.proposals.tick(node);
    this.reads.tick();
    if (this.#removal.tick(roster)) this.#notify("probe");
    if (this.#ticks++ % electionTicks === 0) this.#recentCommit = node.commit;
    // A follower on which no call waits can learn of commits from the next append or heartbeat.
    node.setSkipBroadcastCommit(this.#ticks > this.#forwardedTick + electionTicks);
    if (node.role !== "leader") return;
    reconcile(node, roster.seats, this.#recentCommit);
    if (this.#snapshot === "none") this.#compaction.checkPeers(node);
  }

  receive(from: NodeId, packet: Packet): void {
    if (packet === "removed") this.#removal.confirm(from);
    else if (packet === "resumed") this.#stalls.end(from);
    else if (this.state.roster.isRemoved(from)) this.#io.send(from, "removed");
    else if (packet === "stalling") this.#stalls.start(from);
    else if (packet !== "probe") this.#step(packet);
  }

  /** The connection from a peer has closed, so its process may have ended. */
  disconnected(peer: NodeId): void {
    this.#stalls.end(peer);
  }

  /** Processes Readys until one has to be saved, or none is left. */
  work(): void {
    const { node } = this;
    while (this.#ready === null) {
      this.#noticeLeader();
      this.#continueSnapshot();
      this.proposals.send(node);
      this.reads.send(node);
      if (!node.hasReady()) return;
      this.#start(node.ready());
    }
  }

  saved(): void {
    const ready = required(this.#ready, "saved() must follow save()");
    this.#ready = null;
    if (mustWait(ready)) this.#sendAndApply(ready);
    for (const message of ready.persistedMessages) this.#io.send(message.to, message);
    this.node.advance(ready);
  }

  flushed(): void {
    this.#snapshot = "announced";
  }

  snapshotSaved(): void {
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
    this.#known = { term, lead };
    this.proposals.retry();
    this.reads.retry();
    if (lead !== before.lead) this.#io.leaderChanged(lead);
  }

  get #wantsSnapshot(): boolean {
    if (this.#snapshot === "none") return this.#compaction.isDue(this.state.applied);
    return this.#snapshot !== "saving";
  }

  #continueSnapshot(): void {
    const { state } = this;
    // Storage accepts a snapshot only up to the commit index that it has.
    if (this.#unsaved !== null || !this.#wantsSnapshot) return;
    if (this.#snapshot === "none") {
      this.#snapshot = "announcing";
      this.#notify("stalling");
      this.#io.flush();
    }
    if (this.#snapshot === "announcing") return;
    this.#snapshot = "saving";
    this.#compaction.reset();
    this.#io.saveSnapshot(state.applied, state.snapshot(), state.roster.confState);
    this.#notify("resumed");
  }

  #start(ready: Ready): void {
    this.#ready = ready;
    this.#unsaved = ready.hardState ?? this.#unsaved;
    if (ready.snapshot !== null) this.#notify("stalling");
    // Committed entries are durable on a quorum, so they need not wait for this write.
    if (!mustWait(ready)) this.#sendAndApply(ready);
    const mustSync = ready.mustSync || mustWait(ready);
    if (!mustSync && (this.#unsaved === null || !this.#wantsSnapshot)) return this.saved();
    this.#io.save({ ...ready, hardState: this.#unsaved, mustSync });
    this.#unsaved = null;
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
    this.#compaction.reset();
    this.#notify("resumed");
    for (const [serial, result] of this.state.sessions.resultsOf(this.config))
      this.proposals.applied(serial, result);
  }

  #apply(entry: Entry): void {
    this.#compaction.applied(entry);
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

  #notify(notice: Notice): void {
    for (const { id } of this.state.roster.seats)
      if (id !== this.config.id) this.#io.send(id, notice);
  }
}

/**
 * Whether nothing of a Ready may happen before it is durable. A node that forgot the commit of a removal would
 * wait for the vote of a member that has been shut down.
 */
const mustWait = ({ snapshot, committedEntries }: Ready): boolean =>
  snapshot !== null || committedEntries.some(isConfChange);
