import { assert, required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { splitBatches } from "../../wire/index.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import type { ReplicaLog, TombstoneRemoval } from "../replicas/replicaLog.ts";
import type { ReadTicket, SegmentReader } from "../segments/segmentReader.ts";

/** A snapshot carries at most this many flushed bytes, because all groups may send theirs concurrently. */
export const INLINE_BYTES_MAX = 1_048_576;

/** Reads the few flushed batches that travel inside the snapshot for a member that lacks them. */
export class SegmentsCopy {
  readonly from: Offset;
  /** Ticks since the last call to `upTo`. */
  idleTicks = 0;
  readonly #log: ReplicaLog;
  readonly #reader: Pick<SegmentReader, "request">;
  readonly #batches: Uint8Array[] = [];
  readonly #tombstoneRemoval: TombstoneRemoval;
  /** The end offset of the batches read so far. */
  #end: Offset;
  /** The offset that the last call to `upTo` requested. */
  #wantedEnd: Offset;
  #ticket: ReadTicket | null = null;

  constructor(log: ReplicaLog, reader: Pick<SegmentReader, "request">, from: Offset) {
    this.#log = log;
    this.#reader = reader;
    this.from = from;
    this.#end = from;
    this.#wantedEnd = from;
    this.#tombstoneRemoval = log.tombstoneRemoval;
  }

  /** True if the next segment to read was deleted or may have lost a tombstone. */
  get isOvertaken(): boolean {
    const { firstOffset, tombstoneRemoval } = this.#log;
    return this.#end < firstOffset || tombstoneRemoval !== this.#tombstoneRemoval;
  }

  /** Returns all batches before `end`, which must be flushed, or null while a disk read is in progress. */
  upTo(end: Offset): readonly Uint8Array[] | null {
    this.idleTicks = 0;
    this.#wantedEnd = end;
    if (!this.read()) return null;
    return this.#batches.filter((batch) => headerOf(batch).lastOffset < end);
  }

  /** Continues reading the requested batches. Returns false while a disk read is in progress. */
  read(): boolean {
    while (this.#end < this.#wantedEnd) {
      // One log entry may cover batches on both sides of the requested end.
      const { flushedEndOffset } = this.#log;
      this.#ticket ??= this.#reader.request(
        this.#log,
        this.#end,
        flushedEndOffset,
        INLINE_BYTES_MAX,
      );
      const { result } = this.#ticket;
      if (result === "waiting") return false;
      this.#ticket = null;
      this.#take(result);
    }
    return true;
  }

  #take(bytes: Uint8Array): void {
    const split = splitBatches(bytes);
    if (!split.ok) assert(false, `${this.#log.key}: segments must contain only whole batches`);
    for (const batch of split.batches) this.#batches.push(batch);
    const last = required(split.batches.at(-1), "a read of flushed records must return a batch");
    this.#end = offset(headerOf(last).lastOffset + 1);
  }
}
