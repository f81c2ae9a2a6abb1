import { index, NO_INDEX } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import type { RaftConfig } from "../config.ts";
import { CheckedRawNode } from "../contract/checkedRawNode.ts";
import { confStateOf } from "../log/memoryStorage.ts";
import type { MemoryStorage } from "../log/memoryStorage.ts";
import { decodeConfChange } from "../membership/confChange.ts";
import type { ConfChange } from "../membership/confChange.ts";
import type { ConfState, Entry, Snapshot } from "../message.ts";
import { RawNode } from "../rawNode.ts";
import type { Disk } from "./disk.ts";
import { hostOf, STAGES } from "./host.ts";
import type { Host, HostContext } from "./host.ts";

/** The cluster or simulation in which a member runs. */
export interface Surroundings extends Pick<HostContext, "choose" | "took" | "send"> {
  readonly config: Omit<RaftConfig, "storage">;
  /** Whether the node is a `CheckedRawNode`. */
  readonly isChecked: boolean;
  /** Called after the node has applied a membership change to the configuration `before`. */
  changed(before: ConfState, change: ConfChange): void;
}

/** One node with its host, its disk and a state machine that hashes all entries. It starts as crashed. */
export class Member {
  readonly id: NodeId;
  readonly disk: Disk;
  /** Entries applied since the last restart. */
  readonly applied: Entry[] = [];
  appliedIndex: Index = NO_INDEX;
  digest = 0;
  confState: ConfState = confStateOf([]);
  node: RawNode | null = null;
  host: Host | null = null;
  readonly #surroundings: Surroundings;
  /** Index of the last restored snapshot. Earlier entries are skipped. */
  #restoredTo: Index = NO_INDEX;

  constructor(disk: Disk, surroundings: Surroundings) {
    this.id = surroundings.config.id;
    this.disk = disk;
    this.#surroundings = surroundings;
  }

  /** The node; throws if it has crashed. */
  get running(): RawNode {
    if (this.node === null) throw new Error(`node ${this.id} is down`);
    return this.node;
  }

  get storage(): MemoryStorage {
    return this.disk.storage;
  }

  /** Runs the earliest stage that has work. Returns false if there is none. */
  work(): boolean {
    const stage = STAGES.find((each) => (this.host?.workAt(each) ?? "none") !== "none");
    if (stage !== undefined) this.host!.run(stage);
    return stage !== undefined;
  }

  workAll(): void {
    while (this.work());
  }

  /** The last `lostWrites` of the unsynced writes do not survive. */
  crash(lostWrites: number = Infinity): void {
    if (this.node === null) return;
    this.node = null;
    this.host = null;
    this.disk.crash(lostWrites);
    this.applied.length = 0;
    this.#restoredTo = NO_INDEX;
  }

  restart(): void {
    if (this.node !== null) return;
    const { disk } = this;
    const { config, isChecked, choose, took, send } = this.#surroundings;
    disk.reopen();
    const { saved, storage } = disk;
    const { metadata, data } = storage.snapshot();
    this.appliedIndex = saved?.index ?? metadata.index;
    this.digest = saved?.digest ?? Number(text(data));
    this.confState = storage.initialState().confState;
    const full = { storage, ...config, ...(saved !== null && { applied: saved.index }) };
    this.node = isChecked ? new CheckedRawNode(full) : new RawNode(full);
    this.host = hostOf(config.storageWrites ?? "sync", this.node, {
      disk,
      choose,
      took,
      send,
      restore: (snapshot) => this.#restore(snapshot),
      apply: (entries) => this.#apply(entries),
    });
  }

  /** Persists the state machine, so that a restart continues from here. */
  save(): void {
    if (this.node === null) return;
    const { appliedIndex, confState, digest } = this;
    this.disk.save({ index: appliedIndex, confState, digest });
  }

  /** A new member cannot use a snapshot whose ConfState lacks it, so this must follow a membership change. */
  renewSnapshot(): void {
    const { index: at, confState } = this.storage.snapshot().metadata;
    if (at > 0 && confState !== this.confState) this.snapshot();
  }

  snapshot(): void {
    this.disk.snapshot(this.appliedIndex, bytes(String(this.digest)), this.confState);
  }

  /** Compacts all but the last `trailing` applied entries, unless a Ready is in progress. */
  compact(trailing = 0): void {
    const { node, host, appliedIndex } = this;
    if (host?.isIdle !== true || node?.applied !== appliedIndex) return;
    this.snapshot();
    this.disk.compact(index(appliedIndex - trailing));
  }

  #restore({ metadata, data }: Snapshot): void {
    if (metadata.index < this.appliedIndex)
      throw new Error(`Node ${this.id} got a snapshot that is older than its applied index.`);
    this.appliedIndex = metadata.index;
    this.#restoredTo = metadata.index;
    this.confState = metadata.confState;
    this.digest = Number(text(data));
  }

  #apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index <= this.#restoredTo) continue;
      if (entry.index !== this.appliedIndex + 1)
        throw new Error(`Node ${this.id} applied entry ${entry.index} after ${this.appliedIndex}.`);
      if (!this.disk.holds(entry))
        throw new Error(`Node ${this.id} applied entry ${entry.index} before storing it.`);
      this.appliedIndex = entry.index;
      this.applied.push(entry);
      this.digest = hashed(this.digest, entry.data);
      if (entry.context !== undefined) this.digest = hashed(this.digest, entry.context);
      if (entry.type !== "EntryNormal") this.#applyChange(entry);
    }
  }

  #applyChange(entry: Entry): void {
    const change = decodeConfChange(entry);
    if ("error" in change) throw new Error(change.error);
    const before = this.confState;
    this.confState = this.running.applyConfChange(change);
    this.#surroundings.changed(before, change);
  }
}

function hashed(digest: number, data: Uint8Array): number {
  for (let at = 0; at < data.length; at++) digest = (digest * 31 + data[at]!) % 1_000_003;
  return digest;
}

export const bytes = (value: string): Uint8Array =>
  Uint8Array.from(value, (char) => char.charCodeAt(0));

export const text = (data: Uint8Array): string => String.fromCharCode(...data);
