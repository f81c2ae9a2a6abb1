import type { Offset } from "../../base/ids.ts";
import type { WalWriter } from "../../wal/index.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";

/**
 * An earlier flushed end offset. It counts as settled once the given WAL record has been released or become
 * durable.
 */
interface Pending {
  readonly endOffset: Offset;
  readonly sequence: number;
  readonly isReleased: boolean;
}

/**
 * The prefix of a log that is stored only in its segments, even after a crash. Compaction may merge batches
 * only there or from `ReplicaLog.untruncatedFrom` on, because recovery uses batch boundaries to find where the
 * WAL continues the segments.
 */
export class SettledPart {
  readonly #log: ReplicaLog;
  /** The log's `cutSequence` at the last call to `advance`. */
  #cutSequence: number;
  #endOffset = FIRST_OFFSET;
  #pending: Pending | null = null;

  constructor(log: ReplicaLog) {
    this.#log = log;
    this.#cutSequence = log.flushed.cutSequence;
  }

  get endOffset(): Offset {
    return this.#wasCut ? FIRST_OFFSET : this.#endOffset;
  }

  /** After an unclean election, the WAL may continue the segments at an offset that was already settled. */
  get #wasCut(): boolean {
    return this.#log.flushed.cutSequence !== this.#cutSequence;
  }

  /** Advances `endOffset` if possible. Call this periodically. */
  advance(wal: Pick<WalWriter, "segments" | "lastSequence" | "durableSequence">): void {
    const { segments, lastSequence: sequence, durableSequence } = wal;
    const { flushed, flushedEndOffset } = this.#log;
    if (this.#wasCut) {
      this.#cutSequence = flushed.cutSequence;
      this.#endOffset = FIRST_OFFSET;
      this.#pending = null;
    }
    const pending = this.#pending;
    if (pending === null) {
      this.#pending = { endOffset: flushedEndOffset, sequence, isReleased: false };
    } else if (pending.isReleased) {
      if (durableSequence < pending.sequence) return;
      this.#endOffset = pending.endOffset;
      this.#pending = null;
    } else if ((segments[0]?.firstSequence ?? 0) > pending.sequence) {
      this.#pending = { ...pending, sequence, isReleased: true };
    }
  }
}
