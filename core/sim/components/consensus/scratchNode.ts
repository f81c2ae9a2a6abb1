import { assert } from "../../../base/assert.ts";
import { joinBytes, NO_BYTES } from "../../../base/bytes.ts";
import { index, nodeId } from "../../../base/ids.ts";
import type { Index, Term } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/config.ts";
import type { BrokerConfig, BrokerControls } from "../../../broker/config.ts";
import { ReadyLoop } from "../../../broker/consensus/readyLoop.ts";
import { KEPT_SEGMENTS_MAX, Snapshots } from "../../../broker/consensus/snapshots.ts";
import type { StateMachine } from "../../../broker/consensus/stateMachine.ts";
import { RaftStore } from "../../../broker/storage/raftStore.ts";
import { recover } from "../../../broker/storage/recover.ts";
import { message } from "../../../raft/index.ts";
import type { Entry, Message, MessageType, Snapshot } from "../../../raft/index.ts";
import { snapshotOfFileName, WalWriter } from "../../../wal/index.ts";
import type { DiskOperation } from "../../../wal/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { isWal } from "../../disk/walFiles.ts";
import { assertMatches } from "../componentRun.ts";

export const CONFIG: BrokerConfig = {
  ...DEFAULT_BROKER_CONFIG,
  id: nodeId(1),
  peers: [1, 2, 3].map(nodeId),
  random: () => 0,
  segmentBytesMax: 500,
};

/** Also valid as a partition's snapshot that needs no segments. */
export const STATE = new Uint8Array(20);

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
    const { recovered, event } = recovery;
    const { segments, truncate } = recovered.walStart;
    const cutBytes = truncate === null ? 0 : files.get(truncate.file)!.length - truncate.sizeBytes;
    const report = event?.kind === "recovered" ? event : undefined;
    assertMatches(
      "the reported number of WAL segments",
      report?.segmentCount,
      [...files.keys()].some(isWal) ? segments.length : undefined,
    );
    assertMatches("the reported size of a torn tail", report?.cutBytes ?? 0, cutBytes);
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

  /** Removes obsolete snapshots, and ends the write of one. Returns false if none is being written. */
  writeSnapshot(hasSpace: boolean): boolean {
    const { store } = this;
    const { saving } = store;
    while (store.saving === saving) {
      const operation = store.nextOperation();
      if (operation === null) return false;
      const isFull = !hasSpace && operation.kind === "append";
      if (!isFull) this.#execute(operation);
      const error = isFull ? ({ kind: "full", message: "no space" } as const) : null;
      store.complete({ id: operation.id, error, bytes: null });
    }
    this.awaitsTick ||= !hasSpace;
    assertMatches("the report of a full disk", store.isFull, !hasSpace);
    this.members.get(saving!.group)?.finished(saving!.index, hasSpace);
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
    assertMatches(
      "the last synced record",
      durableSequence,
      Math.max(durableSequence, this.dueSequence),
    );
    const freed = segments.filter(({ firstSequence }) => firstSequence <= this.#freedSequence);
    assertMatches("the number of obsolete WAL segments", freed.slice(1).length, 0);
    const isOrphan = (file: string): boolean =>
      !this.members.has(snapshotOfFileName(file)?.group ?? 0);
    assertMatches(
      "a dropped group's remaining file",
      [...this.files.keys()].find(isOrphan),
      undefined,
    );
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

/** A real Ready loop, whose state machine checks that each snapshot starts when it is due and not otherwise. */
export class ScratchMember implements StateMachine {
  appliedIndex: Index;
  appliedTerm: Term;
  canVote = true;
  readonly controls: BrokerControls = { preVote: true, heldLearners: new Set() };
  readonly sent: Message[] = [];
  readonly loop: ReadyLoop;
  readonly snapshots: Snapshots;
  readonly #node: ScratchNode;
  readonly #interval: number;
  readonly #pinnedBytesMax: number;
  /** The applied index when a snapshot last had a cause. */
  #wantedIndex = 0;
  /** The last snapshot that this member has started; 0 if that has failed. */
  #takenIndex = 0;
  #membershipIndex = 0;
  #isNeededByFollower = false;
  /** True if only other groups' snapshots may delay the one that is wanted. */
  #isNext = false;

  constructor(node: ScratchNode, group: number, chance: Chance) {
    const { store, wal, clock } = node;
    const storage = store.storageOf(group);
    ({ index: this.appliedIndex, term: this.appliedTerm } = storage.snapshot().metadata);
    this.#node = node;
    this.#interval = pick(chance, [0, 0, 2, 5, 1_000]);
    // After a restart, the WAL's size is exactly at the limit.
    this.#pinnedBytesMax = wal.closedBytes || CONFIG.segmentBytesMax;
    const parts = { storage, state: this, events: null };
    this.snapshots = new Snapshots({
      ...parts,
      store,
      intervalAfter: () => this.#interval,
      segmentBytesMax: this.#pinnedBytesMax / KEPT_SEGMENTS_MAX,
      trailingEntries: 0,
    });
    const send = (one: Message): void => void this.sent.push(one);
    const peers = { canVote: () => this.canVote, isReachable: () => true, send };
    const config = { ...CONFIG, controls: this.controls };
    const { snapshots } = this;
    this.loop = new ReadyLoop({ ...parts, config, id: CONFIG.id, clock, wal, snapshots, peers });
  }

  get snapshotIndex(): Index {
    return this.loop.storage.snapshot().metadata.index;
  }

  /** The WAL record of the first entry after the snapshot. */
  get oldestSequence(): number {
    const { storage } = this.loop;
    const first = this.#node.wal.index.firstIndex(storage.group) ?? 0;
    return storage.sequenceOf(index(Math.max(first, this.snapshotIndex + 1))) ?? Infinity;
  }

  receive(type: MessageType, from: number, fields: Partial<Message> = {}): void {
    const { term } = this.loop.raft;
    this.loop.step({ ...message(type, CONFIG.id), from: nodeId(from), term, ...fields });
  }

  apply(entry: Entry): void {
    ({ index: this.appliedIndex, term: this.appliedTerm } = entry);
    this.#noteCauses(false);
  }

  skip(entry: Entry): void {
    this.#membershipIndex = entry.index;
    this.apply(entry);
  }

  restore({ metadata }: Snapshot): void {
    ({ index: this.appliedIndex, term: this.appliedTerm } = metadata);
    this.#node.marked(this.loop.openReady!.sequence);
  }

  encode(): Uint8Array {
    const hasCause = this.#wantedIndex > this.#takenIndex && this.appliedIndex > this.#lastIndex;
    assertMatches("the need for a snapshot that has started", hasCause && !this.#isReplacing, true);
    this.#takenIndex = this.#wantedIndex = this.appliedIndex;
    this.#isNext = false;
    return STATE;
  }

  takeSnapshot(): void {
    this.#noteCauses(true);
    this.snapshots.take();
  }

  tickSnapshots(): void {
    this.#noteCauses(this.#isNeededByFollower);
    this.snapshots.tick();
  }

  /** A follower can use only a snapshot that reaches the index it requests and has the current members. */
  requestSnapshot(from: Index): void {
    const isUsable = this.snapshotIndex >= Math.max(from, this.#membershipIndex);
    const found = this.loop.storage.snapshot(from, nodeId(2));
    assertMatches("the availability of a follower's snapshot", typeof found === "object", isUsable);
    this.#isNeededByFollower ||= !isUsable;
  }

  /** Called when the write of one of the group's snapshots has ended. */
  finished(at: Index, isSaved: boolean): void {
    if (at !== this.#takenIndex) return;
    if (!isSaved) return void (this.#takenIndex = 0);
    assertMatches("the index of the latest snapshot", this.snapshotIndex, at);
    assertMatches("the WAL record of a compacted entry", this.loop.storage.sequenceOf(at), null);
    this.#isNeededByFollower = false;
    this.#node.marked(this.#node.wal.lastSequence);
  }

  check(): void {
    if (this.#node.store.saving !== null || this.#node.awaitsTick) return;
    const isDue = this.#isNext && this.#wantedIndex > this.#lastIndex && !this.#isReplacing;
    assertMatches("the need for a snapshot while the store is idle", isDue, false);
    assertMatches("the wait for an idle store", this.snapshots.isInstalling, false);
  }

  #noteCauses(isRequested: boolean): void {
    const { wal, store } = this.#node;
    const isLong =
      this.appliedIndex - this.#lastIndex >= this.#interval ||
      (this.oldestSequence < wal.segmentStart && wal.closedBytes >= this.#pinnedBytesMax);
    if (isRequested || (this.#interval > 0 && isLong)) this.#wantedIndex = this.appliedIndex;
    this.#isNext = store.saving?.group !== this.loop.storage.group;
  }

  get #lastIndex(): number {
    return Math.max(this.#takenIndex, this.snapshotIndex);
  }

  /** True while a snapshot from the leader has not been applied. */
  get #isReplacing(): boolean {
    return (this.loop.openReady?.ready.snapshot?.metadata.index ?? 0) > this.appliedIndex;
  }
}
