import type { Index, NodeId, Term } from "../../base/ids.ts";
import type { ConfState, Entry, HardState, Snapshot } from "../message.ts";

/** Why a Storage cannot return an entry: it was compacted, or does not exist yet. */
export type StorageError = "compacted" | "unavailable" | "snapshotTemporarilyUnavailable";

/**
 * The persisted state and stable log, as read by a RawNode. Only the host writes the log. Methods must be
 * synchronous and report expected conditions as return values, not exceptions.
 */
export interface Storage {
  /**
   * Returns the state that a RawNode starts from. `hardState` is null for a new node. `confState` is the
   * membership at `applied`, the node's option, because the node returns only the later changes.
   */
  initialState(applied?: Index): {
    readonly hardState: HardState | null;
    readonly confState: ConfState;
  };
  /**
   * Receives each result of `applyConfChange`, with the index of the change. Only a Storage that derives the
   * membership from its log needs this, because the log does not show which changes the host rejected.
   */
  confChangeApplied?(index: Index, confState: ConfState): void;
  /** Returns the entries in [lo, hi), limited to `maxBytes` but always at least one. */
  entries(lo: Index, hi: Index, maxBytes: number): readonly Entry[] | StorageError;
  /** Returns the term of the entry at `i`, which may be as low as firstIndex() - 1. */
  term(i: Index): Term | StorageError;
  /** The index of the last stored entry; firstIndex - 1 if there is none. */
  lastIndex(): Index;
  /** Index of the first entry that is not compacted; 1 in a new log. */
  firstIndex(): Index;
  /**
   * A snapshot for the follower `to`, at or above `requestIndex`. "snapshotTemporarilyUnavailable"
   * makes the leader retry when it next hears from that follower.
   */
  snapshot(requestIndex: Index, to: NodeId): Snapshot | StorageError;
}
