import { NO_BYTES } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { NodeId, Offset, Term } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { lacksSpace } from "../../metadata/diskShortage.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import type { Message } from "../../raft/index.ts";
import type { CopyRecordsResponse } from "../../wire/index.ts";
import { nodeOfMember } from "../consensus/memberId.ts";
import type { BrokerContext } from "../context.ts";
import type { ReplicaLog, TombstoneRemoval } from "../replicas/replicaLog.ts";
import type { Throttle } from "../replicas/throttle.ts";
import type { ReadTicket, SegmentReader } from "../segments/segmentReader.ts";
import { replicationTimeoutUs, roundTripTimeoutUs } from "../timeouts.ts";
import { INLINE_BYTES_MAX } from "./segmentsCopy.ts";

/** The pieces under way to one broker, over all partitions: one can be read while the other is written. */
const PIECES_MAX = 2;

interface Parts extends Pick<BrokerContext, "config" | "clock" | "out"> {
  readonly reader: Pick<SegmentReader, "request">;
  readonly throttle: Throttle;
  readonly metadata: () => ClusterMetadata;
}

/** How far compaction had got in the leader's log at some time. */
interface Source {
  readonly removalId: number;
  readonly compactedTo: Offset;
}

/** The source of a term's first request, because a delayed request may still start the member's copy over. */
interface Origin {
  readonly term: Term;
  source: Source;
  isAcknowledged: boolean;
}

interface Copy {
  readonly log: ReplicaLog;
  readonly to: NodeId;
  readonly term: Term;
  readonly origin: Origin;
  /** The offset up to which the snapshot relies on segments. */
  endOffset: Offset;
  /** When Raft last requested the snapshot, as it does at every heartbeat response. */
  wantedAtUs: number;
  state:
    | { readonly kind: "idle" }
    | { readonly kind: "ready"; readonly nextOffset: Offset }
    | { readonly kind: "reading"; readonly ticket: ReadTicket; readonly source: Source }
    | { readonly kind: "sent"; readonly id: number; readonly isPiece: boolean; atUs: number };
}

/**
 * Sends lagging members the flushed records that a snapshot relies on, in pieces of `fetchMaxBytes`. A member
 * responds with the offset that it needs next once a piece is on its disk (`IncomingCopy`). The first request
 * and all retries carry no records, so a new leader resumes a copy, and a slow member never gets a backlog.
 *
 * The throttle applies only to learners, because a commit may need any voter.
 */
export class OutgoingCopies {
  readonly #parts: Parts;
  readonly #leadingTermOf: (log: ReplicaLog) => Term | null;
  readonly #learnersOf: (log: ReplicaLog) => readonly NodeId[];
  /** By group and node. The copy that has waited longest is first. */
  readonly #copies = new Map<string, Copy>();
  readonly #removalIds = new WeakMap<TombstoneRemoval, number>();
  /** By log and node. They outlast a copy whose member is down. */
  readonly #origins = new WeakMap<ReplicaLog, Map<NodeId, Origin>>();
  #lastRemovalId = 0;
  #logs = new Set<ReplicaLog>();

  constructor(
    parts: Parts,
    leadingTermOf: (log: ReplicaLog) => Term | null,
    learnersOf: (log: ReplicaLog) => readonly NodeId[],
  ) {
    this.#parts = parts;
    this.#learnersOf = learnersOf;
    this.#leadingTermOf = leadingTermOf;
  }

  /** Whether these missing records are too large to travel inside the snapshot. */
  needsPieces(sizeBytes: number): boolean {
    return sizeBytes > Math.min(this.#parts.config.fetchMaxBytes, INLINE_BYTES_MAX);
  }

  /** Whether a member is copying this log, or has just done so and may still need the entries that follow. */
  has(log: ReplicaLog): boolean {
    return this.#logs.has(log);
  }

  /** Pays for the records in a snapshot. Returns false if the throttle holds them back. */
  admitsSnapshot(log: ReplicaLog, member: NodeId, sizeBytes: number): boolean {
    const to = nodeOfMember(member);
    return !this.#isLearner(log, to) || this.#parts.throttle.admits(log, to, sizeBytes);
  }

  /**
   * Pays for the committed records in a message, so that a learner that keeps up is never throttled. Returns
   * the entries that may be sent now, or null if the message must be dropped. Raft sends the others again.
   */
  admitsEntries(
    log: ReplicaLog,
    { to: member, entries, commit }: Message,
  ): Message["entries"] | null {
    const to = nodeOfMember(member);
    if (entries.length === 0 || !this.#isLearner(log, to)) return entries;
    const sizes = entries.map(({ type, index, data }) =>
      type === "EntryNormal" && index <= commit ? data.length : 0,
    );
    const count = this.#parts.throttle.admittedCount(log, to, sizes);
    if (count === entries.length) return entries;
    return count === 0 ? null : entries.slice(0, count);
  }

  #isLearner(log: ReplicaLog, node: NodeId): boolean {
    return this.#learnersOf(log).some((member) => nodeOfMember(member) === node);
  }

  /** Starts or continues a copy. Returns true once the member has all records before `endOffset`. */
  copyUpTo(log: ReplicaLog, member: NodeId, endOffset: Offset): boolean {
    const term = this.#leadingTermOf(log);
    if (term === null) return false;
    const to = nodeOfMember(member);
    const key = keyOf(log.group, to);
    const known = this.#copies.get(key);
    const state = known?.term === term ? known.state : IDLE;
    const origin = this.#originOf(log, to, term);
    const copy = { log, to, term, origin, endOffset, wantedAtUs: this.#parts.clock.nowUs, state };
    this.#copies.set(key, copy);
    this.#logs.add(log);
    const isDone = state.kind === "ready" && state.nextOffset >= endOffset;
    // If Raft requests the snapshot again, the member may have lost the copy in a restart.
    if (isDone) {
      copy.state = IDLE;
      this.#origins.get(log)?.delete(to);
    } else if (state.kind === "idle") this.#send(copy, NO_BYTES);
    return isDone;
  }

  #originOf(log: ReplicaLog, to: NodeId, term: Term): Origin {
    const origins = cached(this.#origins, log, () => new Map());
    const known = origins.get(to);
    if (known?.term === term) return known;
    const origin = { term, source: this.#sourceOf(log), isAcknowledged: false };
    origins.set(to, origin);
    return origin;
  }

  #sourceOf({ tombstoneRemoval, flushed }: ReplicaLog): Source {
    const removalId = cached(this.#removalIds, tombstoneRemoval, () => ++this.#lastRemovalId);
    return { removalId, compactedTo: flushed.compactedTo };
  }

  responded(from: NodeId, id: number, response: CopyRecordsResponse): void {
    const { group, nextOffset, compactedTo } = response;
    const key = keyOf(group, from);
    const copy = this.#copies.get(key);
    // The response to a retry counts too.
    if (copy?.state.kind !== "sent" || id < copy.state.id) return;
    copy.state = { kind: "ready", nextOffset };
    const { origin } = copy;
    const lowest = Math.min(origin.source.compactedTo, compactedTo ?? Infinity);
    origin.source = { ...origin.source, compactedTo: offset(lowest) };
    origin.isAcknowledged = compactedTo !== undefined;
    this.#copies.delete(key);
    this.#copies.set(key, copy);
    this.run();
  }

  tick(): void {
    if (this.#copies.size === 0) return;
    const { clock, config } = this.#parts;
    this.#logs = new Set();
    for (const [key, { log, wantedAtUs }] of this.#copies) {
      if (clock.nowUs - wantedAtUs > replicationTimeoutUs(config)) this.#copies.delete(key);
      else this.#logs.add(log);
    }
    this.run();
  }

  /** Advances each copy until it has to wait for the disk, for its member or for its turn. */
  run(): void {
    if (this.#copies.size === 0) return;
    const { clock, config, metadata } = this.#parts;
    const overdueUs = clock.nowUs - roundTripTimeoutUs(config);
    const pieces = new Map<NodeId, number>();
    const count = ({ log, to, state }: Copy): void => {
      // A member that backs off drops its piece, which must not hold up the copies that fit.
      const isUnderWay =
        state.kind === "sent" && state.isPiece && !lacksSpace(metadata(), to, log.group);
      const hasPiece = state.kind === "reading" || isUnderWay;
      if (hasPiece) pieces.set(to, (pieces.get(to) ?? 0) + 1);
    };
    for (const [key, copy] of this.#copies) {
      if (this.#leadingTermOf(copy.log) !== copy.term) this.#copies.delete(key);
      else if (copy.wantedAtUs >= overdueUs) count(copy);
    }
    for (const copy of this.#copies.values()) {
      const { state, to } = copy;
      const isWanted = copy.wantedAtUs >= overdueUs;
      if (isWanted && state.kind === "sent" && state.atUs < overdueUs) this.#send(copy, NO_BYTES);
      if (isWanted && state.kind === "ready" && (pieces.get(to) ?? 0) < PIECES_MAX) {
        this.#read(copy, state.nextOffset);
        count(copy);
      }
      if (copy.state.kind !== "reading" || copy.state.ticket.result === "waiting") continue;
      // A piece that predates a removal may hold a value whose tombstone is gone.
      const { source } = copy.state;
      if (source.removalId !== this.#sourceOf(copy.log).removalId) this.#send(copy, NO_BYTES);
      else this.#send(copy, copy.state.ticket.result, source);
    }
  }

  #read(copy: Copy, from: Offset): void {
    const { config, reader, throttle } = this.#parts;
    const { log, to, endOffset } = copy;
    if (from >= endOffset) return;
    const allowedBytes = this.#isLearner(log, to) ? throttle.allowance(log, to, from) : Infinity;
    if (allowedBytes === 0) return;
    const maxBytes = Math.min(config.fetchMaxBytes, allowedBytes);
    const ticket = reader.request(log, from, endOffset, maxBytes);
    copy.state = { kind: "reading", ticket, source: this.#sourceOf(log) };
  }

  #send(copy: Copy, read: Uint8Array, source = this.#sourceOf(copy.log)): void {
    const { out, clock, throttle } = this.#parts;
    const { log, to, term, origin, endOffset, state } = copy;
    const records = this.#isLearner(log, to) ? throttle.admittedRecords(log, to, read) : read;
    const { group, firstOffset, tombstoneRemoval } = log;
    const id = out.sendRequest(to, {
      api: "copyRecords",
      group,
      term,
      firstOffset,
      endOffset,
      tombstonesEnd: tombstoneRemoval.endOffset,
      ...source,
      ...(origin.isAcknowledged && { acknowledged: origin.source }),
      records,
    });
    if (state.kind === "sent") state.atUs = clock.nowUs;
    else copy.state = { kind: "sent", id, isPiece: records.length > 0, atUs: clock.nowUs };
  }
}

const IDLE: Copy["state"] = { kind: "idle" };

const keyOf = (group: number, node: NodeId): string => `${group} ${node}`;
