import type { Offset } from "../../base/ids.ts";
import type { CopyRecordsRequest } from "../../wire/index.ts";
import { FIRST_OFFSET, ReplicaLog } from "../replicas/replicaLog.ts";
import type { SegmentFlusher } from "../segments/segmentFlusher.ts";
import type { PartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { batchesOf } from "./logSnapshot.ts";

export type CopyFlusher = Pick<SegmentFlusher, "flushNow" | "discardIncoming" | "remove">;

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
  #last = { term: 0, correlationId: 0, removalId: 0 };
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
    const { term, removalId } = request;
    if (term === this.#last.term && correlationId <= this.#last.correlationId) return false;
    if (!this.#canResume(request)) this.#restart(request);
    this.#last = { term, correlationId, removalId };
    const { incoming } = this.#log;
    if (incoming === null) return true;
    for (const batch of batchesOf(incoming, request.records)) {
      if (batch.baseOffset === incoming.logEndOffset) incoming.append(batch);
    }
    incoming.raiseHighWatermark(incoming.logEndOffset);
    return true;
  }

  #canResume(request: CopyRecordsRequest): boolean {
    const end = this.#log.incoming?.logEndOffset;
    if (end === undefined || end < request.firstOffset || end > request.endOffset) return false;
    // Otherwise the copy may hold a value whose tombstone the leader no longer has.
    const { term, removalId } = this.#last;
    const isSameSource = term === request.term && removalId === request.removalId;
    return isSameSource || end >= request.tombstonesEnd;
  }

  #restart({ firstOffset, tombstonesEnd, endOffset }: CopyRecordsRequest): void {
    const log = this.#log;
    this.#flusher.discardIncoming(log);
    const end = log.logEndOffset;
    const continuesLog = end >= firstOffset && (end >= tombstonesEnd || end === FIRST_OFFSET);
    if (continuesLog && end >= endOffset) return;
    const incoming = new ReplicaLog(log.topic, log.partition, log.topicId);
    incoming.group = log.group;
    incoming.series = continuesLog ? log.series : log.series + 1;
    incoming.segmentBytesMax = log.segmentBytesMax;
    incoming.flushed.continuesLog = continuesLog;
    incoming.beginAt(continuesLog ? end : firstOffset);
    // A piece may abort a transaction that is open in the log.
    if (continuesLog) incoming.producers.restore(log.producers.batches);
    log.incoming = incoming;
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
    const { incoming } = this.#log;
    this.#log.incoming = null;
    restore();
    this.#log.incoming = incoming;
  }

  /** Makes the copy part of the log if this durable snapshot refers to it, and otherwise discards it. */
  finish({ segmentsEnd, series }: PartitionSnapshot): void {
    const log = this.#log;
    const incoming = completeCopy(log, segmentsEnd);
    if (incoming?.series !== series) return this.discard();
    if (series !== log.series) {
      this.#flusher.remove(log.flushed.takeFiles());
      log.truncate(FIRST_OFFSET, true);
      log.beginAt(incoming.firstOffset);
      log.series = series;
    }
    // Only a prefix of a log can be evicted.
    log.dropFromMemory(0);
    for (const batch of incoming.batches) log.append(batch);
    log.flushed.recover([...log.flushed.files, ...incoming.flushed.files], segmentsEnd);
    // The entries before the copy's checkpoint no longer list their producers.
    log.producerCheckpoint = incoming.producerCheckpoint ?? log.producerCheckpoint;
    log.producers.transactions.continueWith(incoming.producers.transactions, incoming.firstOffset);
    log.producers.restore(incoming.producers.batches);
    log.isSegmentOver = false;
    log.incoming = null;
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
