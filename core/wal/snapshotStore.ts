import { assert, required } from "../base/assert.ts";
import { cached } from "../base/maps.ts";
import type { DiskCompletion, DiskOperation } from "./disk.ts";
import {
  encodeSnapshot,
  snapshotFileName,
  snapshotOfFileName,
  temporaryFileName,
} from "./snapshotFile.ts";
import type { SnapshotFile, SnapshotsFound } from "./snapshotFile.ts";

/** The effect of a disk completion on a `SnapshotStore`. "completed" finishes no snapshot. */
export type SnapshotProgress =
  | { readonly outcome: "completed" }
  /** The snapshot is durable and is now the latest one. */
  | { readonly outcome: "saved"; readonly snapshot: SnapshotFile }
  /** No space left. The save is aborted and may be retried. */
  | { readonly outcome: "full"; readonly reason: string }
  /** The node must stop. */
  | { readonly outcome: "failed"; readonly reason: string };

/** The steps of a save, in order. */
type Step = "create" | "append" | "rename" | "syncDirectory";
const STEPS: readonly Step[] = ["create", "append", "rename", "syncDirectory"];

interface Save {
  readonly snapshot: SnapshotFile;
  readonly pieces: Iterator<Uint8Array, Uint8Array>;
  step: number;
  /** Whether the step "append" must be repeated. */
  hasMorePieces: boolean;
}

interface GroupFiles {
  newestIndex: number;
  /** Older snapshot files, which are removed once the group's next snapshot is durable. */
  superseded: string[];
}

/**
 * Saves snapshots atomically. Each is written to a temporary file, synced and renamed, and is valid
 * once the directory is synced. Only then are older snapshots of the group removed. If a save is
 * interrupted, the previous snapshot remains valid.
 */
export class SnapshotStore {
  readonly #nextOperationId: () => number;
  readonly #removals: string[];
  readonly #groups = new Map<number, GroupFiles>();
  #save: Save | null = null;
  #inFlight: DiskOperation | null = null;
  #failure: string | null = null;
  /** Whether a power failure could bring back leftovers or a forgotten group's snapshots. */
  #forgotten: "durable" | "unsynced" | "syncWanted" | "syncing" = "unsynced";

  /** `nextOperationId` is shared by all disk operations of a node. */
  constructor(found: SnapshotsFound, nextOperationId: () => number) {
    this.#nextOperationId = nextOperationId;
    this.#removals = [...found.leftovers];
    for (const snapshot of found.snapshots) {
      const files = this.#filesOf(snapshot.group);
      files.newestIndex = Math.max(files.newestIndex, snapshot.index);
      files.superseded.push(snapshotFileName(snapshot));
    }
    for (const { file } of found.ignored) {
      const named = snapshotOfFileName(file);
      if (named !== null) this.#filesOf(named.group).superseded.push(file);
    }
  }

  /** The snapshot that is being saved; null if there is none. */
  get saving(): SnapshotFile | null {
    return this.#save?.snapshot ?? null;
  }

  /**
   * Starts saving a snapshot. No other save may be in progress, and the snapshot must not be older than the
   * latest.
   */
  save(snapshot: SnapshotFile): void {
    const { newestIndex } = this.#filesOf(snapshot.group);
    assert(this.#save === null, "a snapshot is already being saved");
    assert(snapshot.index >= newestIndex, "a saved snapshot must not be older than the latest one");
    this.#save = { snapshot, pieces: encodeSnapshot(snapshot), step: 0, hasMorePieces: false };
  }

  /** Removes a deleted group's snapshots. Must not be called while one of them is being saved. */
  forget(group: number): void {
    assert(
      this.#save?.snapshot.group !== group,
      "cannot forget a group while its snapshot is being saved",
    );
    this.#removals.push(...this.#filesOf(group).superseded);
    this.#groups.delete(group);
    this.#forgotten = "unsynced";
  }

  /** Makes the removal of leftovers and forgotten snapshots durable. Call it until it returns true. */
  syncRemovals(): boolean {
    if (this.#forgotten === "unsynced") this.#forgotten = "syncWanted";
    return this.#forgotten === "durable";
  }

  /** Returns the next disk operation, or null if one is in flight or there is nothing to do. */
  nextOperation(): DiskOperation | null {
    if (this.#inFlight !== null || this.#failure !== null) return null;
    const operation = this.#nextRemoval() ?? this.#nextStep() ?? this.#nextSync();
    if (operation?.kind === "syncDirectory" && this.#forgotten === "syncWanted")
      this.#forgotten = "syncing";
    this.#inFlight = operation;
    return operation;
  }

  /** Whether this store, rather than the log, issued the in-flight operation with this ID. */
  owns(id: number): boolean {
    return this.#inFlight?.id === id;
  }

  /** Handles the completion of the operation in flight. */
  complete({ id, error }: DiskCompletion): SnapshotProgress {
    const operation = this.#inFlight;
    assert(
      operation !== null && operation.id === id,
      `unexpected completion ${id}: no such operation is in flight`,
    );
    this.#inFlight = null;
    if (error !== null) {
      const isRetriable = operation.kind === "append" || operation.kind === "create";
      if (error.kind === "full" && isRetriable) this.#abortSave(operation.kind === "append");
      else this.#failure = error.message;
      return { outcome: this.#failure === null ? "full" : "failed", reason: error.message };
    }
    if (operation.kind === "syncDirectory" && this.#forgotten === "syncing")
      this.#forgotten = "durable";
    const save = this.#save;
    if (save === null || operation.kind !== STEPS[save.step]) return { outcome: "completed" };
    if (!save.hasMorePieces) save.step++;
    if (save.step < STEPS.length) return { outcome: "completed" };
    return this.#saved(save.snapshot);
  }

  #nextRemoval(): DiskOperation | null {
    const file = this.#removals.shift();
    return file === undefined ? null : { kind: "remove", id: this.#nextOperationId(), file };
  }

  #nextSync(): DiskOperation | null {
    if (this.#forgotten !== "syncWanted") return null;
    return { kind: "syncDirectory", id: this.#nextOperationId() };
  }

  #nextStep(): DiskOperation | null {
    if (this.#save === null) return null;
    const { snapshot, step } = this.#save;
    const id = this.#nextOperationId();
    const file = temporaryFileName(snapshot);
    const kind = required(STEPS[step], "a save must end after its last step");
    switch (kind) {
      case "create":
        return { kind, id, file };
      case "append": {
        const { value: bytes, done } = this.#save.pieces.next();
        this.#save.hasMorePieces = done !== true;
        // Syncing each piece keeps the log's syncs from waiting behind a whole snapshot.
        return { kind, id, file, bytes, sync: true };
      }
      case "rename":
        return { kind, id, file, to: snapshotFileName(snapshot) };
      case "syncDirectory":
        return { kind, id };
    }
  }

  #saved(snapshot: SnapshotFile): SnapshotProgress {
    const file = snapshotFileName(snapshot);
    const files = this.#filesOf(snapshot.group);
    // A snapshot with the same index has the same file name and was replaced by the rename.
    this.#removals.push(...files.superseded.filter((older) => older !== file));
    files.superseded = [file];
    files.newestIndex = snapshot.index;
    this.#save = null;
    return { outcome: "saved", snapshot };
  }

  #filesOf(group: number): GroupFiles {
    return cached(this.#groups, group, () => ({ newestIndex: 0, superseded: [] }));
  }

  #abortSave(isCreated: boolean): void {
    const save = this.#save;
    assert(save !== null, "no save is in progress");
    if (isCreated) this.#removals.push(temporaryFileName(save.snapshot));
    this.#save = null;
  }
}
