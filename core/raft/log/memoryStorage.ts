import { assert } from "../../base/assert.ts";
import { NO_BYTES } from "../../base/bytes.ts";
import { NO_INDEX, NO_TERM } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import { countWithinSize } from "./entrySize.ts";
import type { ConfState, Entry, HardState, Snapshot } from "../message.ts";
import type { Storage, StorageError } from "./storage.ts";

/** The ConfState of a group with these voters and no learners. */
export function confStateOf(voters: readonly NodeId[]): ConfState {
  return { voters, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/** Why a write had no effect. */
export type StorageWriteError = "compacted" | "snapshotOutOfDate";

/**
 * An in-memory Storage. Hosts use it to cache the on-disk log, and simulations use it as the disk. The host
 * must write a Ready's entries to it before calling `advance`.
 */
export class MemoryStorage implements Storage {
  #hardState: HardState | null = null;
  #confState: ConfState;
  #snapshot: Snapshot;
  /** Contiguous entries starting at index `#offset + 1`. */
  #entries: Entry[] = [];
  /** Index of the last compacted entry. */
  #offset: Index = NO_INDEX;
  #offsetTerm: Term = NO_TERM;

  /** An empty log with the initial configuration `confState`. */
  constructor(confState: ConfState = confStateOf([])) {
    this.#confState = confState;
    this.#snapshot = {
      metadata: { confState, index: NO_INDEX, term: NO_TERM },
      data: NO_BYTES,
    };
  }

  initialState(): { readonly hardState: HardState | null; readonly confState: ConfState } {
    return { hardState: this.#hardState, confState: this.#confState };
  }

  /** @throws InvariantError if `hi` is beyond lastIndex() + 1. */
  entries(lo: Index, hi: Index, maxBytes: number): readonly Entry[] | StorageError {
    if (lo <= this.#offset) return "compacted";
    if (hi > this.lastIndex() + 1) {
      assert(false, `entries' hi(${hi}) is out of bound lastindex(${this.lastIndex()})`);
    }
    if (this.#entries.length === 0) return "unavailable";
    const from = lo - this.#offset - 1;
    const to = hi - this.#offset - 1;
    return this.#entries.slice(from, from + countWithinSize(this.#entries, from, to, maxBytes));
  }

  term(i: Index): Term | StorageError {
    if (i < this.#offset) return "compacted";
    if (i === this.#offset) return this.#offsetTerm;
    const at = i - this.#offset - 1;
    return at < this.#entries.length ? this.#entries[at]!.term : "unavailable";
  }

  /** The index of the last entry; firstIndex - 1 if there is none. */
  lastIndex(): Index {
    return (this.#offset + this.#entries.length) as Index;
  }

  firstIndex(): Index {
    return (this.#offset + 1) as Index;
  }

  /** Returns the latest snapshot, unless its index is below `requestIndex`. */
  snapshot(): Snapshot;
  snapshot(requestIndex: Index): Snapshot | StorageError;
  snapshot(requestIndex: Index = NO_INDEX): Snapshot | StorageError {
    const { index } = this.#snapshot.metadata;
    return index < requestIndex ? "snapshotTemporarilyUnavailable" : this.#snapshot;
  }

  /** Stores the `hardState` of a Ready, which `initialState` returns after a restart. */
  setHardState(hardState: HardState): void {
    this.#hardState = hardState;
  }

  /** Stores the applied configuration, which the node uses when it restarts. */
  setConfState(confState: ConfState): void {
    this.#confState = confState;
  }

  /**
   * Appends entries, replacing existing entries at the same or higher indexes, which may conflict with a new
   * leader's log (Raft paper, section 5.3).
   *
   * @throws InvariantError if this would leave a gap.
   */
  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const first = this.firstIndex();
    const end = entries[0]!.index + entries.length;
    if (end <= first) return;
    const fresh = entries[0]!.index < first ? entries.slice(first - entries[0]!.index) : entries;
    const at = fresh[0]!.index - first;
    if (at > this.#entries.length) {
      const gap = `[last: ${this.lastIndex()}, append at: ${fresh[0]!.index}]`;
      assert(false, `missing log entry ${gap}`);
    }
    if (at < this.#entries.length) this.#entries.length = at;
    for (const entry of fresh) this.#entries.push(entry);
  }

  /** Replaces the log with a snapshot. */
  applySnapshot(snapshot: Snapshot): "ok" | StorageWriteError {
    const held = this.#snapshot.metadata.index;
    const { index, term, confState } = snapshot.metadata;
    if (held !== NO_INDEX && held >= index) return "snapshotOutOfDate";
    this.#snapshot = snapshot;
    this.#confState = confState;
    this.#entries = [];
    this.#offset = index;
    this.#offsetTerm = term;
    return "ok";
  }

  /**
   * Creates a snapshot from `data`, the state machine's state after applying entry `i`. This does not
   * truncate the log; see `compact`.
   *
   * @throws InvariantError if `i` is beyond the log.
   */
  createSnapshot(
    i: Index,
    data: Uint8Array,
    confState: ConfState = this.#confState,
  ): Snapshot | StorageWriteError {
    if (i <= this.#snapshot.metadata.index) return "snapshotOutOfDate";
    if (i > this.lastIndex()) {
      assert(false, `snapshot ${i} is out of bound lastindex(${this.lastIndex()})`);
    }
    const term = this.term(i);
    if (typeof term === "string") return "compacted";
    this.#snapshot = { metadata: { confState, index: i, term }, data };
    return this.#snapshot;
  }

  /**
   * Discards the entries up to and including `i`, which must be applied.
   *
   * @throws InvariantError if `i` is beyond the log.
   */
  compact(i: Index): "ok" | StorageWriteError {
    if (i <= this.#offset) return "compacted";
    if (i > this.lastIndex()) {
      assert(false, `compact ${i} is out of bound lastindex(${this.lastIndex()})`);
    }
    const count = i - this.#offset;
    this.#offsetTerm = this.#entries[count - 1]!.term;
    this.#entries = this.#entries.slice(count);
    this.#offset = i;
    return "ok";
  }
}
