import { index, nodeId } from "../../../base/ids.ts";
import type { Index, Term } from "../../../base/ids.ts";
import type { BrokerControls } from "../../../broker/config.ts";
import { ReadyLoop } from "../../../broker/consensus/readyLoop.ts";
import { KEPT_SEGMENTS_MAX, Snapshots } from "../../../broker/consensus/snapshots.ts";
import type { StateMachine } from "../../../broker/consensus/stateMachine.ts";
import { message } from "../../../raft/index.ts";
import type { Entry, Message, MessageType, Snapshot } from "../../../raft/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { LOGS_BOUNDED } from "../rules.ts";
import { expecting } from "./mismatch.ts";
import { CONFIG } from "./scratchNode.ts";
import type { ScratchNode } from "./scratchNode.ts";

const expect = expecting(LOGS_BOUNDED);

/** Also valid as a partition's snapshot that needs no segments. */
export const STATE = new Uint8Array(20);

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
    this.#interval = pick(chance, [0, 2, 5, 1_000]);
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
    expect("the need for a snapshot that has started", hasCause && !this.#isReplacing, true);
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
    expect("the availability of a follower's snapshot", typeof found === "object", isUsable);
    this.#isNeededByFollower ||= !isUsable;
  }

  /** Called when the write of one of the group's snapshots has ended. */
  finished(at: Index, isSaved: boolean): void {
    if (at !== this.#takenIndex) return;
    if (!isSaved) return void (this.#takenIndex = 0);
    expect("the index of the latest snapshot", this.snapshotIndex, at);
    expect("the WAL record of a compacted entry", this.loop.storage.sequenceOf(at), null);
    this.#isNeededByFollower = false;
    this.#node.marked(this.#node.wal.lastSequence);
  }

  check(): void {
    if (this.#node.store.saving !== null || this.#node.awaitsTick) return;
    const isDue = this.#isNext && this.#wantedIndex > this.#lastIndex && !this.#isReplacing;
    expect("the need for a snapshot while the store is idle", isDue, false);
    expect("the wait for an idle store", this.snapshots.isInstalling, false);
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
