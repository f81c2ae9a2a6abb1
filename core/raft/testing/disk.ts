import { index } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { NO_LIMIT_BYTES } from "../log/entrySize.ts";
import { MemoryStorage } from "../log/memoryStorage.ts";
import type { ConfState, Entry, HardState, Snapshot } from "../message.ts";

/** The write of one Ready. */
export interface Write {
  readonly snapshot: Snapshot | null;
  readonly entries: readonly Entry[];
  readonly hardState: HardState | null;
}

export function write(storage: MemoryStorage, { snapshot, entries, hardState }: Write): void {
  // A requested snapshot may be no newer than the node's own.
  if (snapshot !== null && storage.applySnapshot(snapshot) !== "ok")
    storage.compact(snapshot.metadata.index);
  storage.append(entries);
  if (hardState !== null) storage.setHardState(hardState);
}

/** A persisted state machine: the last applied index and its hash. */
export interface SavedState {
  readonly index: Index;
  readonly confState: ConfState;
  readonly digest: number;
}

/** A disk with a write cache: writes are visible immediately, but durable only after a sync. */
export class Disk {
  /** The node's view of the disk, including unsynced writes. */
  storage: MemoryStorage;
  saved: SavedState | null = null;
  /** The contents that survive a crash. */
  durable: MemoryStorage;
  /** Called for each write when it becomes durable. */
  onDurable: ((write: Write) => void) | null = null;
  readonly #unsynced: Write[] = [];

  constructor(storage: MemoryStorage) {
    this.storage = storage;
    this.durable = copyOf(storage);
  }

  write(each: Write): void {
    write(this.storage, each);
    this.#unsynced.push(each);
  }

  /** Makes all but the last `laterWrites` writes durable. */
  sync(laterWrites = 0): void {
    for (const each of this.#unsynced.splice(0, this.#unsynced.length - laterWrites)) {
      write(this.durable, each);
      this.onDurable?.(each);
    }
  }

  /** True if the entry is durable. */
  holds({ index: i, term }: Pick<Entry, "index" | "term">): boolean {
    const held = this.durable.term(i);
    return held === term || held === "compacted";
  }

  /** Loses the last `lostWrites` unsynced writes. The cache has flushed the others. */
  crash(lostWrites: number): void {
    this.sync(lostWrites);
    this.#unsynced.length = 0;
    this.storage = copyOf(this.durable);
  }

  /** Reloads the storage, so that a restarting node sees any changes a test has made. */
  reopen(): void {
    this.storage = copyOf(this.storage);
    this.durable = copyOf(this.storage);
    const { saved } = this;
    if (saved === null || saved.index <= this.storage.snapshot().metadata.index) this.saved = null;
    else this.storage.setConfState(saved.confState);
  }

  save(state: SavedState): void {
    this.saved = state;
  }

  /** Creates a snapshot, for members that need compacted entries. */
  snapshot(i: Index, data: Uint8Array, confState: ConfState): void {
    for (const storage of [this.storage, this.durable]) storage.createSnapshot(i, data, confState);
  }

  compact(i: Index): void {
    for (const storage of [this.storage, this.durable]) storage.compact(i);
  }
}

/** Leaves out the entries that the snapshot covers, as a restart does. */
function copyOf(storage: MemoryStorage): MemoryStorage {
  const lo = storage.firstIndex();
  const hi = index(storage.lastIndex() + 1);
  const entries = lo < hi ? storage.entries(lo, hi, NO_LIMIT_BYTES) : [];
  if (typeof entries === "string") throw new Error(entries);
  const { hardState, confState } = storage.initialState();
  const copy = new MemoryStorage(confState);
  const snapshot = storage.snapshot();
  if (snapshot.metadata.index > 0) copy.applySnapshot(snapshot);
  copy.append(entries);
  if (hardState !== null) copy.setHardState(hardState);
  return copy;
}
