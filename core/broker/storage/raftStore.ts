import { assert } from "../../base/assert.ts";
import { NO_INDEX, NO_TERM } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { confStateOf, MemoryStorage } from "../../raft/index.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import { SnapshotStore } from "../../wal/index.ts";
import type { SnapshotFile, WalRecord, WalWriter } from "../../wal/index.ts";
import { diskFailure } from "../outbox.ts";
import type { DiskUser } from "../outbox.ts";
import type { Recovered } from "./recover.ts";
import { METADATA_GROUP, WalStorage } from "./walStorage.ts";

/** The callbacks of a component that saves snapshots through the store. */
export interface SnapshotSaver {
  /** Called when the snapshot is durable. */
  saved(): void;
  /** Called when the snapshot could not be saved because the disk was full. */
  diskFull(): void;
  /** Called when the store is free again, so that `save` can be retried. */
  storeFree(): void;
}

interface RaftStoreParts {
  readonly recovered: Recovered;
  readonly wal: WalWriter;
  /** The ID counter shared by all of the node's disk operations. */
  readonly nextOperationId: () => number;
  /** The oldest WAL record that is needed outside the Raft groups. */
  readonly neededElsewhere: () => number;
  /** See `BrokerConfig.partitionVoters`. */
  readonly voters?: readonly NodeId[] | undefined;
}

/**
 * Stores the logs and snapshots of a node's Raft groups. All groups share one WAL, which drops the records
 * that no group needs. Each group has its own snapshot file, and only one snapshot is written at a time.
 */
export class RaftStore implements DiskUser {
  readonly #wal: WalWriter;
  readonly #files: SnapshotStore;
  readonly #storages = new Map<number, WalStorage>();
  /** The groups that have a hard state that is not durable yet. */
  readonly #writing = new Set<number>();
  readonly #unmarked: readonly WalStorage[];
  readonly #neededElsewhere: () => number;
  readonly #voters: readonly NodeId[];
  /** The Raft group that each recovered partition log belongs to. */
  readonly #found = new Map<PartitionKey, number>();
  /** The owner of the snapshot being written. Other savers queue in `#waiting`. */
  #saver: SnapshotSaver | null = null;
  readonly #waiting = new Set<SnapshotSaver>();
  #isFull = false;
  /** The sequence numbers of snapshot markers. Once one is durable, the WAL may drop older records. */
  readonly #markers: number[] = [];
  /** Dropped groups, each with the sequence number of the WAL record that drops it. */
  #gone: { readonly group: number; readonly sequence: number }[] = [];

  constructor({ recovered, wal, nextOperationId, neededElsewhere, voters = [] }: RaftStoreParts) {
    this.#voters = voters;
    this.#wal = wal;
    this.#neededElsewhere = neededElsewhere;
    this.#files = new SnapshotStore(recovered.snapshots, nextOperationId);
    const unmarked: WalStorage[] = [];
    for (const [group, found] of recovered.groups) {
      const storage = new WalStorage(group, found.storage, found.unmarked, wal);
      this.#add(storage);
      if (found.unmarked !== null) unmarked.push(storage);
    }
    this.#unmarked = unmarked;
    for (const { key, group } of recovered.logs.values()) {
      if (group !== METADATA_GROUP) this.#found.set(key, group);
    }
  }

  /** Writes markers for snapshots that the WAL does not refer to yet. */
  begin(): void {
    for (const storage of this.#unmarked) storage.writeMarker(storage.snapshot().metadata, true);
    // The node will acknowledge these snapshots, and only their markers let recovery notice a lost file.
    if (this.#unmarked.length > 0) this.#wal.requestSync();
    for (const storage of this.#storages.values()) {
      if (storage.snapshot().metadata.index === NO_INDEX) continue;
      // If power failed before they were removed, the WAL may still hold entries that the snapshot covers.
      this.#markers.push(this.#wal.lastSequence);
      return;
    }
  }

  has(group: number): boolean {
    return this.#storages.has(group);
  }

  get groups(): Iterable<number> {
    return this.#storages.keys();
  }

  /** The group that the partition's recovered log belongs to; 0 if there is none. */
  recoveredGroupOf(key: PartitionKey): number {
    return this.#found.get(key) ?? METADATA_GROUP;
  }

  /**
   * By default, a new group starts without members; it learns them from its first entries or from its leader.
   */
  storageOf(group: number): WalStorage {
    let storage = this.#storages.get(group);
    if (storage === undefined) {
      storage = new WalStorage(
        group,
        new MemoryStorage(confStateOf(this.#voters)),
        null,
        this.#wal,
      );
      this.#add(storage);
    }
    return storage;
  }

  #add(storage: WalStorage): void {
    this.#storages.set(storage.group, storage);
    storage.hardStateWritten = () => this.#writing.add(storage.group);
  }

  /**
   * Drops a group. An empty snapshot replaces its log, so that recovery does not look for missing entries.
   * The group's files are removed once that record is durable.
   */
  drop(group: number, saver: SnapshotSaver | null): void {
    assert(group !== METADATA_GROUP, "the metadata log must never be dropped");
    this.#storages.delete(group);
    if (saver !== null) this.#waiting.delete(saver);
    if (saver !== null && this.#saver === saver) this.#saver = null;
    const nothing = { index: NO_INDEX, term: NO_TERM, installed: true };
    const sequence = this.#wal.append({ kind: "snapshot", group, ...nothing });
    this.#wal.requestSync();
    this.#gone.push({ group, sequence });
    this.#markers.push(sequence);
  }

  /**
   * Whether a group that may have been dropped can be stored again. Until its old snapshots are durably
   * removed, recovery would take them for the new member's.
   */
  prepareReuse(group: number): boolean {
    if (this.has(group)) return true;
    return !this.#gone.some((one) => one.group === group) && this.#files.syncRemovals();
  }

  // The WAL

  /** The records that a new WAL segment must start with. */
  carryOver(): WalRecord[] {
    const records: WalRecord[] = [];
    for (const storage of this.#storages.values()) storage.carryOver(records);
    return records;
  }

  /**
   * Called when a WAL write completes. More hard states may now be durable, and older records may no longer
   * be needed.
   */
  writeCompleted(): void {
    const durable = this.#wal.durableSequence;
    for (const group of this.#writing) {
      const storage = this.#storages.get(group);
      storage?.writeCompleted();
      if (storage?.isHardStateDurable !== false) this.#writing.delete(group);
    }
    this.#forget();
    if ((this.#markers[0] ?? Infinity) > durable) return;
    while ((this.#markers[0] ?? Infinity) <= durable) this.#markers.shift();
    this.release();
  }

  /** Called after the marker of a durable snapshot was appended to the WAL. */
  markerWritten(sequence: number): void {
    this.#wal.requestSync();
    this.#markers.push(sequence);
  }

  /** Drops the WAL records that are no longer needed. */
  release(): void {
    let needed = this.#neededElsewhere();
    for (const storage of this.#storages.values()) {
      needed = Math.min(needed, storage.neededSequence);
    }
    this.#wal.releaseBefore(needed);
  }

  // Snapshot files

  /** The snapshot that is being written; null if there is none. */
  get saving(): SnapshotFile | null {
    return this.#files.saving;
  }

  /** True if the last snapshot write failed because the disk was full. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /**
   * Starts saving a snapshot. Returns false if another one is being written, in which case `saver` is
   * notified when the store is free.
   */
  save(saver: SnapshotSaver, make: () => SnapshotFile): boolean {
    if (this.#files.saving !== null) {
      this.#waiting.add(saver);
      return false;
    }
    this.#waiting.delete(saver);
    this.#saver = saver;
    this.#files.save(make());
    return true;
  }

  nextOperation(): DiskOperation | null {
    return this.#files.nextOperation();
  }

  /** Returns why the node must stop, or null. */
  complete(completion: DiskCompletion): string | null {
    const progress = this.#files.complete(completion);
    switch (progress.outcome) {
      case "completed":
        return null;
      case "failed":
        return diskFailure(progress.reason);
      case "full":
        this.#isFull = true;
        this.#finish()?.diskFull();
        return null;
      case "saved":
        this.#isFull = false;
        this.#finish()?.saved();
        this.#nextTurn();
        return null;
    }
  }

  /** Returns the saver, or null if its group was dropped in the meantime. */
  #finish(): SnapshotSaver | null {
    const saver = this.#saver;
    this.#saver = null;
    this.#forget();
    return saver;
  }

  #nextTurn(): void {
    for (const saver of this.#waiting) {
      if (this.#files.saving !== null) return;
      this.#waiting.delete(saver);
      saver.storeFree();
    }
  }

  #forget(): void {
    if (this.#gone.length === 0) return;
    const durable = this.#wal.durableSequence;
    const busy = this.#files.saving?.group;
    this.#gone = this.#gone.filter(({ group, sequence }) => {
      if (sequence > durable || group === busy) return true;
      assert(!this.#storages.has(group), "a group must not be stored while it is being dropped");
      this.#files.forget(group);
      return false;
    });
  }
}
