import { assert } from "../../base/assert.ts";
import type { Index } from "../../base/ids.ts";
import type { ConfState, Snapshot } from "../../raft/index.ts";
import type { SnapshotFile } from "../../wal/index.ts";
import type { Outbox } from "../outbox.ts";
import type { RaftStore, SnapshotSaver } from "../storage/raftStore.ts";
import type { WalStorage } from "../storage/walStorage.ts";
import type { StateMachine } from "./stateMachine.ts";

/** A snapshot is taken early if a group's entries prevent this many full WAL segments from being deleted. */
export const KEPT_SEGMENTS_MAX = 4;

/** The dependencies of one Raft group's `Snapshots`. */
export interface SnapshotParts {
  readonly store: RaftStore;
  readonly storage: WalStorage;
  readonly state: StateMachine;
  /** The number of applied entries between snapshots; 0 disables automatic snapshots. */
  readonly intervalAfter: () => number;
  /** The segment size of the WAL, which all groups share. */
  readonly segmentBytesMax: number;
  /** The number of entries before a snapshot that stay in memory for slightly lagging followers. */
  readonly trailingEntries: number;
  /** Receives events; null disables them. */
  readonly events: Outbox | null;
}

/**
 * Takes a Raft group's snapshots and installs those sent by its leader, one at a time. A snapshot is first
 * written to its own file. Once the file is durable, a marker that refers to it is appended to the WAL. Once
 * the marker is durable, the entries that the snapshot covers are dropped.
 */
export class Snapshots implements SnapshotSaver {
  readonly #parts: SnapshotParts;
  /** The last index covered by a snapshot that is durable or being written. */
  #lastIndex: Index;
  /** The membership after all applied configuration changes. */
  #confState: ConfState;
  #isWanted = false;
  /** The snapshot that is being written. */
  #saving: { readonly snapshot: Snapshot; readonly isInstalled: boolean } | null = null;
  /** A snapshot from the leader that has not been applied yet. No local snapshot is taken in the meantime. */
  #toInstall: { readonly snapshot: Snapshot; isDurable: boolean } | null = null;

  constructor(parts: SnapshotParts) {
    this.#parts = parts;
    this.#lastIndex = parts.storage.snapshot().metadata.index;
    this.#confState = parts.storage.initialState().confState;
  }

  /**
   * Called after each applied entry. Takes a snapshot of exactly this state if one is due. The interval is
   * measured from the last snapshot taken, even if that one is not durable yet.
   */
  applied(confState: ConfState): void {
    this.#confState = confState;
    if (this.#isDue()) this.#isWanted = true;
    if (this.#isWanted) this.#take();
  }

  /** Takes a snapshot as soon as possible, even if none is due. */
  take(): void {
    this.#isWanted = true;
    this.#take();
  }

  /** Retries a snapshot that failed because the disk was full, and checks whether a new one is due. */
  tick(): void {
    const { storage } = this.#parts;
    if (this.#toInstall !== null) this.#saveToInstall();
    else if (this.#isWanted || storage.wantsSnapshot || this.#isDue()) this.take();
  }

  #isDue(): boolean {
    const { state, storage, intervalAfter, segmentBytesMax } = this.#parts;
    const interval = intervalAfter();
    const count = state.appliedIndex - this.#lastIndex;
    if (interval === 0 || count === 0) return false;
    return count >= interval || storage.keptBytes >= KEPT_SEGMENTS_MAX * segmentBytesMax;
  }

  storeFree(): void {
    if (this.#toInstall !== null) this.#saveToInstall();
    else if (this.#isWanted) this.#take();
  }

  /** Starts saving a snapshot from the leader, which will replace the log and the state. */
  install(snapshot: Snapshot): void {
    assert(this.#toInstall === null, "a snapshot is already being installed");
    this.#toInstall = { snapshot, isDurable: false };
    this.#saveToInstall();
  }

  /** True until the leader's snapshot is durable. Until then, the WAL must not refer to it. */
  get isInstalling(): boolean {
    return this.#toInstall !== null && !this.#toInstall.isDurable;
  }

  /** Called once the marker of the installed snapshot is in the WAL. */
  installed({ metadata }: Snapshot): void {
    this.#toInstall = null;
    this.#lastIndex = metadata.index;
    this.#confState = metadata.confState;
    this.#parts.store.release();
  }

  #take(): void {
    const { state } = this.#parts;
    const { appliedIndex: index, appliedTerm: term } = state;
    if (index <= this.#lastIndex) this.#isWanted = false;
    if (!this.#isWanted || this.#saving !== null || this.#toInstall !== null) return;
    const metadata = { confState: this.#confState, index, term };
    if (!this.#save(() => ({ metadata, data: state.encode() }), false)) return;
    this.#isWanted = false;
    this.#lastIndex = index;
  }

  #saveToInstall(): void {
    const toInstall = this.#toInstall;
    if (toInstall === null || toInstall.isDurable || this.#saving !== null) return;
    this.#save(() => toInstall.snapshot, true);
  }

  /** Returns false while another group's snapshot is being written. */
  #save(make: () => Snapshot, isInstalled: boolean): boolean {
    const { store, storage } = this.#parts;
    return store.save(this, (): SnapshotFile => {
      const snapshot = make();
      this.#saving = { snapshot, isInstalled };
      const { index, term, confState: members } = snapshot.metadata;
      return { group: storage.group, index, term, members, data: snapshot.data };
    });
  }

  saved(): void {
    const { store, storage, trailingEntries, events } = this.#parts;
    assert(this.#saving !== null, "no snapshot is being saved");
    const { snapshot, isInstalled } = this.#saving;
    this.#saving = null;
    if (isInstalled) {
      // The Ready loop resumes and appends the marker to the WAL.
      assert(this.#toInstall !== null, "no snapshot is being installed");
      this.#toInstall.isDurable = true;
      return;
    }
    const { index, term } = snapshot.metadata;
    const sizeBytes = snapshot.data.length;
    store.markerWritten(storage.writeMarker(snapshot.metadata, false));
    storage.keepSnapshot(snapshot, trailingEntries);
    events?.event({ kind: "snapshotTaken", index, term, sizeBytes });
    this.#saveToInstall();
  }

  diskFull(): void {
    assert(this.#saving !== null, "no snapshot is being saved");
    const { isInstalled } = this.#saving;
    this.#saving = null;
    if (isInstalled) return;
    this.#isWanted = true;
    this.#lastIndex = this.#parts.storage.snapshot().metadata.index;
  }
}
