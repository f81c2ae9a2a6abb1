import { assert } from "../../../base/assert.ts";
import { joinBytes, NO_BYTES } from "../../../base/bytes.ts";
import { nodeId } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/config.ts";
import type { BrokerConfig } from "../../../broker/config.ts";
import { RaftStore } from "../../../broker/storage/raftStore.ts";
import { recover } from "../../../broker/storage/recover.ts";
import { snapshotOfFileName, WalWriter } from "../../../wal/index.ts";
import type { DiskOperation } from "../../../wal/index.ts";
import type { Chance } from "../../chance.ts";
import { LOGS_BOUNDED } from "../rules.ts";
import { expecting } from "./mismatch.ts";
import type { ScratchMember } from "./scratchMember.ts";

const expect = expecting(LOGS_BOUNDED);

export const CONFIG: BrokerConfig = {
  ...DEFAULT_BROKER_CONFIG,
  id: nodeId(1),
  peers: [1, 2, 3].map(nodeId),
  random: () => 0,
  segmentBytesMax: 500,
};

/** One incarnation of a broker's WAL and Raft store, on a disk that works only when it is told to. */
export class ScratchNode {
  readonly clock = { nowUs: 0 };
  readonly members = new Map<number, ScratchMember>();
  readonly files: Map<string, Uint8Array>;
  readonly wal: WalWriter;
  readonly store: RaftStore;
  /** A snapshot that finds no space is not retried before the next tick. */
  awaitsTick = false;
  /** The records up to this one must become durable without further input. */
  dueSequence: number;
  /** The segments that end before this record must be released without further input. */
  #freedSequence = 0;

  constructor(files: Map<string, Uint8Array>) {
    const recovery = finish(recover(CONFIG, files));
    if (!recovery.ok) assert(false, recovery.reason);
    const { recovered } = recovery;
    const parts = { nextOperationId: () => 0, neededElsewhere: () => Infinity };
    const carryOver = (): ReturnType<RaftStore["carryOver"]> => this.store.carryOver();
    this.files = files;
    this.wal = new WalWriter(recovered.walStart, { ...CONFIG, ...parts, carryOver });
    this.store = new RaftStore({ recovered, wal: this.wal, ...parts });
    this.store.begin();
    this.dueSequence = this.wal.lastSequence;
  }

  /** Called with the record of a snapshot or of a dropped group. */
  marked(sequence: number): void {
    const needed = [...this.members.values()].map((member) => member.oldestSequence);
    this.dueSequence = Math.max(this.dueSequence, sequence);
    this.#freedSequence = Math.min(sequence, ...needed);
  }

  /** Returns false if the WAL has nothing to do. */
  writeWal(): boolean {
    const operation = this.wal.nextOperation();
    if (operation === null) return false;
    this.#execute(operation);
    this.wal.complete({ id: operation.id, error: null, bytes: null });
    this.store.writeCompleted();
    return true;
  }

  /** Returns false if the store has nothing to do. */
  writeSnapshot(hasSpace: boolean): boolean {
    const { store } = this;
    const { saving } = store;
    const operation = store.nextOperation();
    if (operation === null) return false;
    const isFull = !hasSpace && operation.kind === "append";
    if (!isFull) this.#execute(operation);
    const error = isFull ? ({ kind: "full", message: "no space" } as const) : null;
    store.complete({ id: operation.id, error, bytes: null });
    if (saving === null || saving === store.saving) return true;
    this.awaitsTick ||= isFull;
    expect("the report of a full disk", store.isFull, isFull);
    this.members.get(saving.group)?.finished(saving.index, !isFull);
    return true;
  }

  /** Leaves a part of the WAL's next write on the disk. */
  losePower(chance: Chance): void {
    const write = this.wal.nextOperation();
    if (write?.kind !== "append") return;
    this.#execute({ ...write, bytes: write.bytes.subarray(0, chance.below(write.bytes.length)) });
  }

  run(): void {
    for (const member of this.members.values()) member.loop.run();
    for (const member of this.members.values()) member.check();
  }

  /** Works until the disk is idle, which must leave nothing unsynced that is due and nothing obsolete. */
  settle(): void {
    do this.run();
    while (this.writeWal() || this.writeSnapshot(true));
    const { durableSequence, segments } = this.wal;
    expect("the last synced record", durableSequence, Math.max(durableSequence, this.dueSequence));
    const freed = segments.filter(({ firstSequence }) => firstSequence <= this.#freedSequence);
    expect("the number of obsolete WAL segments", freed.slice(1).length, 0);
    const isOrphan = (file: string): boolean =>
      !this.members.has(snapshotOfFileName(file)?.group ?? 0);
    expect("a dropped group's remaining file", [...this.files.keys()].find(isOrphan), undefined);
  }

  #execute(operation: DiskOperation): void {
    if (operation.kind === "syncDirectory") return;
    const { files } = this;
    const { kind, file } = operation;
    const bytes = files.get(file) ?? NO_BYTES;
    if (kind === "create") files.set(file, NO_BYTES);
    if (kind === "append") files.set(file, joinBytes([bytes, operation.bytes]));
    if (kind === "truncate") files.set(file, bytes.subarray(0, operation.sizeBytes));
    if (kind === "rename") files.set(operation.to, bytes);
    if (kind === "rename" || kind === "remove") files.delete(file);
  }
}
