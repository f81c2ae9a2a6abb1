import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { CopyRecordsRequest, CopyRecordsResponse } from "../../wire/index.ts";
import { FIRST_OFFSET, ReplicaLog } from "../replicas/replicaLog.ts";
import type { SegmentFlusher } from "../segments/segmentFlusher.ts";
import type { PartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { batchesOf } from "./logSnapshot.ts";

export type CopyFlusher = Pick<SegmentFlusher, "flushNow" | "discardIncoming" | "remove">;

/** The leader's state under which a copy was last known to be valid. */
type CopyOrigin = Required<Pick<CopyRecordsRequest, "term" | "removalId" | "compactedTo">>;

/** Fixed because they only delay the next attempt after one has filled the disk. */
const BACKOFF_US = { first: 5_000_000, longest: 60_000_000 };

/**
 * Receives the records that a member lacks before it can install its leader's snapshot.
 *
 * They are ahead of the applied index, so they go to a separate log (`ReplicaLog.incoming`), and the member
 * can still vote, lead, apply entries and take snapshots. That log either continues the member's segments, or
 * replaces them with a new series of files. Its files become part of the log only once the group's snapshot
 * refers to them, so saving the leader's snapshot commits the whole copy atomically. Until then, a restart
 * recovers them as a copy (`recoverCopies`).
 */
export class IncomingCopy {
  readonly #log: ReplicaLog;
  readonly #flusher: CopyFlusher;
  /** The last request, with the lowest `compactedTo` since the copy began; null until the first one. */
  #last: (CopyOrigin & { readonly correlationId: number }) | null = null;
  /** The last attempt that filled the disk; null if there is none. */
  #failure: {
    readonly endOffset: Offset;
    readonly atUs: number;
    readonly backoffUs: number;
  } | null = null;

  constructor(log: ReplicaLog, flusher: CopyFlusher) {
    this.#log = log;
    this.#flusher = flusher;
  }

  /** Stores a piece from the current leader. Returns false if the request is a duplicate or was overtaken. */
  receive(request: CopyRecordsRequest, correlationId: number): boolean {
    const { term, removalId, acknowledged } = request;
    if (term === this.#last?.term && correlationId <= this.#last.correlationId) return false;
    const origin = this.#last ?? { term, removalId: 0, compactedTo: FIRST_OFFSET, ...acknowledged };
    const resumes = this.#canResume(request, origin);
    if (!resumes) this.#restart(request);
    const lowest = Math.min(request.compactedTo ?? 0, resumes ? origin.compactedTo : Infinity);
    this.#last = { term, correlationId, removalId, compactedTo: offset(lowest) };
    const { incoming } = this.#log;
    if (incoming === null) return true;
    for (const batch of batchesOf(incoming, request.records)) {
      if (batch.baseOffset === incoming.logEndOffset) incoming.append(batch);
    }
    incoming.raiseHighWatermark(incoming.logEndOffset);
    return true;
  }

  /** False if the copy may hold a record whose tombstone or marker the leader no longer has. */
  #canResume(request: CopyRecordsRequest, origin: CopyOrigin): boolean {
    const { incoming, logEndOffset } = this.#log;
    if (incoming === null) return false;
    const end = incoming.logEndOffset;
    if (end < request.firstOffset || end > request.endOffset) return false;
    const isSameSource = origin.term === request.term && origin.removalId === request.removalId;
    if (isSameSource || end >= request.tombstonesEnd) return true;
    const hasOwnRecords = incoming.flushed.continuesLog && logEndOffset > FIRST_OFFSET;
    if (hasOwnRecords || incoming.producers.transactions.open.size > 0) return false;
    return origin.compactedTo >= request.tombstonesEnd;
  }

  /** For the response. Until a piece is on disk, a crash may bring back the copy that this one has replaced. */
  get origin(): Pick<CopyRecordsResponse, "compactedTo"> {
    const { incoming } = this.#log;
    const hasPiece = incoming !== null && incoming.flushedEndOffset > incoming.firstOffset;
    return hasPiece && this.#last !== null ? { compactedTo: this.#last.compactedTo } : {};
  }

  #restart({ firstOffset, tombstonesEnd, endOffset }: CopyRecordsRequest): void {
    const log = this.#log;
    this.#flusher.discardIncoming(log);
    const end = log.logEndOffset;
    const continuesLog = end >= firstOffset && (end >= tombstonesEnd || end === FIRST_OFFSET);
    if (continuesLog && end >= endOffset) return;
    const series = continuesLog ? log.series : log.series + 1;
    const incoming = new ReplicaLog(log.topic, log.partition, log.topicId, {
      group: log.group,
      series,
    });
    incoming.flushed.segmentBytesMax = log.flushed.segmentBytesMax;
    incoming.flushed.continuesLog = continuesLog;
    incoming.beginAt(continuesLog ? end : firstOffset);
    // A piece may abort a transaction that is open in the log.
    if (continuesLog) incoming.producers.restore(log.producers.batches);
    log.attachCopy(incoming);
    log.noteChange();
  }

  /** Returns the offset that the member needs next, or null until all earlier records are in segments. */
  flush(): Offset | null {
    const log = this.#log;
    if (log.incoming === null) return log.logEndOffset;
    const unflushed = [log, log.incoming].filter((one) => !isFlushed(one));
    for (const one of unflushed) this.#flusher.flushNow(one);
    return unflushed.length === 0 ? log.incoming.logEndOffset : null;
  }

  /** Called before the log changes, because the copy would no longer fit it. */
  discard(): void {
    this.#failure = null;
    this.#flusher.discardIncoming(this.#log);
  }

  /** Frees the space of the copy, which retention cannot. The next attempt might fill the disk again, so it waits. */
  backOff(nowUs: number): void {
    const { incoming } = this.#log;
    if (incoming === null) return;
    const doubledUs = 2 * this.backoffUs || BACKOFF_US.first;
    const backoffUs = Math.min(doubledUs, BACKOFF_US.longest);
    this.#failure = { endOffset: incoming.logEndOffset, atUs: nowUs, backoffUs };
    this.#flusher.discardIncoming(this.#log);
  }

  /** The pause after the last attempt; 0 unless that one has filled the disk. */
  get backoffUs(): number {
    return this.#failure?.backoffUs ?? 0;
  }

  /** `isUrgent` keeps the pause short, for a member without which its group cannot commit. */
  isBackingOff(nowUs: number, isUrgent: boolean): boolean {
    const pauseUs = isUrgent ? BACKOFF_US.first : this.backoffUs;
    return this.#failure !== null && nowUs < this.#failure.atUs + pauseUs;
  }

  /** True from an attempt that has filled the disk until another one gets further. */
  get lacksSpace(): boolean {
    return (this.#log.incoming?.logEndOffset ?? 0) <= (this.#failure?.endOffset ?? -1);
  }

  /** Restores the log from the member's own snapshot at startup, which must not discard a recovered copy. */
  keepDuring(restore: () => void): void {
    const incoming = this.#log.detachCopy();
    restore();
    if (incoming !== null) this.#log.attachCopy(incoming);
  }

  /** Makes the copy part of the log if this durable snapshot refers to it, and otherwise discards it. */
  finish({ segmentsEnd, series }: PartitionSnapshot): void {
    if (completeCopy(this.#log, segmentsEnd)?.series !== series) return this.discard();
    const replaced = this.#log.adoptCopy();
    if (replaced !== null) this.#flusher.remove(replaced);
    this.#failure = null;
  }
}

/** The log's incoming copy, if its segments end at this offset. */
export function completeCopy(log: ReplicaLog, end: Offset): ReplicaLog | null {
  const { incoming } = log;
  if (incoming?.logEndOffset !== end || incoming.firstOffset === end) return null;
  return isFlushed(log) && isFlushed(incoming) ? incoming : null;
}

function isFlushed({ flushed, logEndOffset }: ReplicaLog): boolean {
  return flushed.endOffset === logEndOffset && !flushed.isCutOpen;
}
