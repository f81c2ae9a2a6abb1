import { assert } from "../../base/assert.ts";
import { NO_INDEX, NO_TERM } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import type { RaftConfig } from "../config.ts";
import { countWithinSize, entriesSizeBytes, entrySizeBytes } from "./entrySize.ts";
import { NO_ENTRIES } from "../message.ts";
import type { Entry, Message, Snapshot } from "../message.ts";
import type { Storage, StorageError } from "./storage.ts";
import type { RaftTrace } from "../trace.ts";
import { Unstable } from "./unstable.ts";

/** A position where two logs may match. */
interface LogPosition {
  readonly index: Index;
  /** 0 if unknown. */
  readonly term: Term;
}

/**
 * The log as Raft sees it: the stable entries in Storage, followed or replaced by unstable ones.
 * Invariant: applied <= applying <= committed <= lastIndex.
 */
export class RaftLog {
  readonly unstable: Unstable;
  /** Highest index known to be stored by a quorum (Raft paper, figure 2: commitIndex). */
  committed: Index;
  /** Highest index handed to the host to apply. */
  applying: Index;
  /** Highest index that the host has applied (figure 2: lastApplied). */
  applied: Index;
  readonly #storage: Storage;
  readonly #node: NodeId;
  readonly #trace: RaftTrace | undefined;
  #maxApplyingBytes: number;
  /** In "sync" mode the host stores a Ready before applying it, so a Ready may commit its own entries. */
  readonly #appliesUnstable: boolean;
  #applyingBytes = 0;
  #applyingPaused = false;

  constructor(config: RaftConfig, maxApplyingBytes: number) {
    const { storage, id, trace } = config;
    this.#storage = storage;
    this.#maxApplyingBytes = maxApplyingBytes;
    this.#appliesUnstable = (config.storageWrites ?? "sync") === "sync";
    this.#node = id;
    this.#trace = trace;
    this.unstable = new Unstable((storage.lastIndex() + 1) as Index, id, trace);
    // Compacted entries are committed and applied.
    const compacted = (storage.firstIndex() - 1) as Index;
    this.committed = compacted;
    this.applying = compacted;
    this.applied = compacted;
  }

  firstIndex(): Index {
    return this.unstable.firstIndex() ?? this.#storage.firstIndex();
  }

  lastIndex(): Index {
    // The unstable log starts where Storage, or the snapshot that will replace it, ends.
    return (this.unstable.end - 1) as Index;
  }

  lastTerm(): Term {
    const last = this.lastIndex();
    const term = this.term(last);
    if (typeof term === "string") {
      assert(false, `unexpected error when getting the last term at ${last}: ${term}`);
    }
    return term;
  }

  /** Returns the term of the entry at `i`, which may be the index just before the first entry. */
  term(i: Index): Term | StorageError {
    const { offset, entries, snapshot } = this.unstable;
    if (i >= offset) return i < offset + entries.length ? entries[i - offset]!.term : "unavailable";
    if (snapshot === null) return this.#storage.term(i);
    // The pending snapshot will replace these entries in Storage.
    return i === snapshot.metadata.index ? snapshot.metadata.term : "compacted";
  }

  termOrZero(i: Index): Term {
    const term = this.term(i);
    return typeof term === "string" ? NO_TERM : term;
  }

  /** True if this log has an entry with that index and term (Log Matching property). */
  matchesTerm(i: Index, term: Term): boolean {
    return this.term(i) === term;
  }

  /**
   * True if a log with that last entry is at least as up to date as ours (Raft paper, section
   * 5.4.1).
   */
  isUpToDate(lastIndex: Index, lastTerm: Term): boolean {
    const ours = this.lastTerm();
    // lesson the-election-restriction
    return lastTerm > ours || (lastTerm === ours && lastIndex >= this.lastIndex());
  }

  /**
   * AppendEntries, receiver rules 2 to 5 (Raft paper, figure 2). Returns the last index that
   * matches the leader's log, or undefined if the logs do not match at `m.index`.
   */
  maybeAppend(m: Message): Index | undefined {
    // rule consistency
    if (!this.matchesTerm(m.index, m.logTerm)) return undefined;
    const lastNew = (m.index + m.entries.length) as Index;
    const conflict = this.#findConflict(m.entries);
    if (conflict !== NO_INDEX) {
      if (conflict <= this.committed) {
        const committed = `[committed(${this.committed})]`;
        assert(false, `entry ${conflict} conflict with committed entry ${committed}`);
      }
      // Append only from the first conflict onward, because a stale message must not truncate later entries.
      const skip = conflict - (m.index + 1);
      // rule store
      this.append(skip === 0 ? m.entries : m.entries.slice(skip));
    }
    this.commitTo(m.commit < lastNew ? m.commit : lastNew);
    return lastNew;
  }

  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const after = entries[0]!.index - 1;
    if (after < this.committed) {
      assert(false, `after(${after}) is out of range [committed(${this.committed})]`);
    }
    this.unstable.truncateAndAppend(entries);
  }

  /**
   * Finds the highest index at or below `i` whose term is at most `term` or unknown. This lets the leader and
   * follower skip a whole term per message while searching for the last matching entry (Raft paper, end of
   * section 5.3).
   */
  findConflictByTerm(i: Index, term: Term): LogPosition {
    for (let at = i; at > 0; at--) {
      const ours = this.term(at);
      if (typeof ours === "string") return { index: at, term: NO_TERM };
      if (ours <= term) return { index: at, term: ours };
    }
    return { index: NO_INDEX, term: NO_TERM };
  }

  commitTo(to: Index): void {
    // rule follow
    if (to <= this.committed) return;
    if (to > this.lastIndex()) {
      assert(
        false,
        `tocommit(${to}) is out of range [lastIndex(${this.lastIndex()})]. ` +
          `Was the raft log corrupted, truncated, or lost?`,
      );
    }
    this.committed = to;
  }

  /**
   * Commits up to `to`, which a quorum has stored, but only if that entry is from the leader's own `term`. An
   * entry from an earlier term is not committed merely because a majority has stored it (Raft paper, section
   * 5.4.2, figure 8).
   */
  maybeCommit(to: Index, term: Term): boolean {
    // rule commit
    if (to <= this.committed || !this.matchesTerm(to, term)) return false;
    this.commitTo(to);
    return true;
  }

  appliedTo(i: Index, sizeBytes: number): void {
    if (i > this.committed || i < this.applied) {
      const range = `[prevApplied(${this.applied}), committed(${this.committed})]`;
      assert(false, `applied(${i}) is out of range ${range}`);
    }
    this.applied = i;
    if (this.applying < i) this.applying = i;
    this.#applyingBytes = Math.max(0, this.#applyingBytes - sizeBytes);
    this.#applyingPaused = this.#applyingBytes >= this.#maxApplyingBytes;
  }

  /** Takes effect the next time entries are handed out or reported as applied. */
  setMaxApplyingBytes(maxApplyingBytes: number): void {
    this.#maxApplyingBytes = maxApplyingBytes;
    this.#applyingPaused = this.#applyingBytes >= maxApplyingBytes;
  }

  /** True if `nextCommittedEntries` would return any entries. */
  hasNextCommittedEntries(): boolean {
    // A pending snapshot must be applied before later entries.
    if (this.#applyingPaused || this.hasPendingSnapshot()) return false;
    return this.applying < this.#maxAppliable();
  }

  /** The next committed entries to apply, as many as the size limit allows. */
  nextCommittedEntries(): readonly Entry[] {
    if (!this.hasNextCommittedEntries()) return NO_ENTRIES;
    const budget = this.#maxApplyingBytes - this.#applyingBytes;
    if (budget <= 0) {
      const sum = `(${this.#maxApplyingBytes}-${this.#applyingBytes})=${budget}`;
      assert(false, `applying entry size ${sum} not positive`);
    }
    const lo = (this.applying + 1) as Index;
    const entries = this.slice(lo, (this.#maxAppliable() + 1) as Index, budget);
    if (typeof entries === "string") {
      assert(false, `unexpected error when getting unapplied entries (${entries})`);
    }
    return entries;
  }

  /** Records that `entries` were handed to the host to apply. */
  acceptApplying(entries: readonly Entry[]): void {
    const last = entries[entries.length - 1]!.index;
    if (last > this.committed) {
      const range = `[prevApplying(${this.applying}), committed(${this.committed})]`;
      assert(false, `applying(${last}) is out of range ${range}`);
    }
    this.applying = last;
    this.#applyingBytes += entriesSizeBytes(entries);
    // If entries were held back, the next one exceeds the size limit.
    this.#applyingPaused =
      this.#applyingBytes >= this.#maxApplyingBytes || last < this.#maxAppliable();
  }

  /** True if a received snapshot has not been stored yet. */
  hasPendingSnapshot(): boolean {
    return this.unstable.snapshot !== null;
  }

  snapshot(requestIndex: Index, to: NodeId): Snapshot | StorageError {
    const { snapshot } = this.unstable;
    const reaches = snapshot !== null && snapshot.metadata.index >= requestIndex;
    return reaches ? snapshot : this.#storage.snapshot(requestIndex, to);
  }

  restore(snapshot: Snapshot): void {
    const { index, term } = snapshot.metadata;
    this.#trace?.event({
      kind: "logRestoreStarted",
      node: this.#node,
      snapshotIndex: index,
      snapshotTerm: term,
      committed: this.committed,
      applied: this.applied,
      applying: this.applying,
      unstableOffset: this.unstable.offset,
      unstableOffsetInProgress: this.unstable.offsetInProgress,
      unstableCount: this.unstable.entries.length,
    });
    this.committed = index;
    this.unstable.restore(snapshot);
  }

  /** Returns the entries from `lo` onward, limited to `maxBytes` but always at least one. */
  entriesFrom(lo: Index, maxBytes: number): readonly Entry[] | StorageError {
    const last = this.lastIndex();
    return lo > last ? NO_ENTRIES : this.slice(lo, (last + 1) as Index, maxBytes);
  }

  /** Returns the entries in [lo, hi), limited to `maxBytes` but at least one if the range is not empty. */
  slice(lo: Index, hi: Index, maxBytes: number): readonly Entry[] | StorageError {
    if (lo > hi) assert(false, `invalid slice ${lo} > ${hi}`);
    const { entries, offset } = this.unstable;
    // Unstable entries are never compacted, so there is no need to query Storage.
    if (lo < offset && lo < this.firstIndex()) return "compacted";
    if (hi > this.lastIndex() + 1) {
      const bounds = `[${this.firstIndex()},${this.lastIndex()}]`;
      assert(false, `slice[${lo},${hi}) out of bound ${bounds}`);
    }
    if (lo === hi) return NO_ENTRIES;

    if (lo >= offset) {
      const count = countWithinSize(entries, lo - offset, hi - offset, maxBytes);
      return this.unstable.slice(lo, (lo + count) as Index);
    }
    const cut = hi < offset ? hi : offset;
    const stable = this.#storage.entries(lo, cut, maxBytes);
    if (stable === "unavailable") {
      assert(false, `entries[${lo}:${cut}) is unavailable from storage`);
    }
    // Fewer entries than requested: the size limit is reached.
    if (typeof stable === "string" || hi <= offset || stable.length < cut - lo) return stable;
    const left = maxBytes - entriesSizeBytes(stable);
    if (left < entrySizeBytes(entries[0]!)) return stable;
    return stable.concat(entries.slice(0, countWithinSize(entries, 0, hi - offset, left)));
  }

  /** True if any unapplied entry up to `last` satisfies `wanted`. */
  hasUnapplied(wanted: (entry: Entry) => boolean, last: Index): boolean {
    // Skip entries that a pending snapshot has replaced.
    const first = this.firstIndex();
    let lo = (this.applied < first ? first : this.applied + 1) as Index;
    const hi = (last + 1) as Index;
    // Scan in pages, because this range may be large after a long outage.
    while (lo < hi) {
      const page = this.slice(lo, hi, this.#maxApplyingBytes);
      if (typeof page === "string" || page.length === 0) {
        const reason = typeof page === "string" ? page : "nothing";
        assert(false, `error scanning unapplied entries [${lo}, ${hi}): ${reason}`);
      }
      if (page.some(wanted)) return true;
      lo = (lo + page.length) as Index;
    }
    return false;
  }

  #maxAppliable(): Index {
    const stable = (this.unstable.offset - 1) as Index;
    return this.#appliesUnstable || this.committed < stable ? this.committed : stable;
  }

  /** First index where `entries` conflict with this log or extend it; 0 if there is none. */
  #findConflict(entries: readonly Entry[]): Index {
    for (const { index, term } of entries) {
      // rule conflict, 2 lines
      if (this.matchesTerm(index, term)) continue;
      if (index <= this.lastIndex()) {
        this.#trace?.event({
          kind: "conflictFound",
          node: this.#node,
          index,
          existingTerm: this.termOrZero(index),
          conflictingTerm: term,
        });
      }
      this.#trace?.detail?.({
        kind: "entriesMissing",
        node: this.#node,
        firstIndex: index,
        lastIndex: entries.at(-1)!.index,
      });
      return index;
    }
    return NO_INDEX;
  }
}
