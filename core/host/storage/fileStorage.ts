import type { Index, NodeId } from "../../base/ids.ts";
import type { ConfState, Ready, Snapshot, Storage, StorageError } from "../../raft/index.ts";

/** The identity of a storage directory, and its limits. Pass the same `id` every time that you open it. */
export interface StorageOptions {
  /** The node that owns the directory. No other node can open it. */
  readonly id: NodeId;
  /**
   * The voters with which the group was created, the same on every node. They are stored when the directory
   * is first opened, and change afterward only through the log.
   */
  readonly initialVoters: readonly NodeId[];
  /** The size at which the log starts a new file. Only whole files are deleted. Default: 16 MiB. */
  readonly segmentBytesMax?: number;
  /**
   * The number of entries before a snapshot that stay in memory, up to 4 MiB, so that a slightly lagging
   * follower does not need the snapshot. Default: 1,000.
   */
  readonly trailingEntries?: number;
}

/**
 * The durable state of one `RawNode` with the default `storageWrites`: its log, term, vote and latest
 * snapshot. Readys are saved in the order of the calls. After a disk error, including a full disk, every write
 * rejects: close the storage, open it again, and create a new node.
 */
export interface FileStorage extends Storage {
  /** The latest snapshot. Until one is saved, it has index 0, no data and the initial voters. */
  snapshot(): Snapshot;
  snapshot(requestIndex: Index, to: NodeId): Snapshot | StorageError;

  /**
   * Stores a Ready's snapshot, entries and hard state. Once this resolves, send `persistedMessages`, apply
   * the Ready and advance.
   */
  save(ready: Ready): Promise<void>;

  /**
   * Stores a snapshot, and discards the entries that it covers. `data` and `confState` are the state and the
   * membership after applying entry `index`. Call this after `advance`. `save` keeps working meanwhile, unless
   * its Ready has a snapshot too. Resolves once this snapshot or a newer one is durable.
   */
  saveSnapshot(index: Index, data: Uint8Array, confState: ConfState): Promise<void>;

  /** Finishes pending writes, and unlocks the directory. */
  close(): Promise<void>;
}
