import { nodeName } from "../../core/base/format.ts";
import { index } from "../../core/base/ids.ts";
import type { NodeId } from "../../core/base/ids.ts";
import { isEqual } from "../../core/base/isEqual.ts";
import { READY_STAGES } from "../../core/broker/io.ts";
import { MemoryStorage, NO_LIMIT_BYTES } from "../../core/raft/index.ts";
import type { ConfState, Message, ProgressStatus } from "../../core/raft/index.ts";
import { isConfChange } from "../../core/raft/message.ts";
import { Disk } from "../../core/raft/testing/disk.ts";
import { STAGES } from "../../core/raft/testing/host.ts";
import type { ActionBody } from "../../core/actions/actions.ts";
import { splitChance } from "../../core/base/chance.ts";
import type { Chance } from "../../core/base/chance.ts";
import { SyncedGroup } from "../../core/invariants/protocol/syncedLog.ts";
import { MEMBERSHIP_SAFE } from "../../core/invariants/rules.ts";
import { makeCall } from "./calls.ts";
import type { LibraryCall } from "./calls.ts";
import { Incarnation } from "./incarnation.ts";
import type { Group, Machine } from "./incarnation.ts";
import type { WorldNode } from "../../core/explore/nodeWorld.ts";
import { CALLS_KEPT } from "./rules.ts";

/** A machine that runs a bare `RawNode`. `holdStage` holds the host's stage at the position of the broker's. */
export class LibraryNode implements WorldNode<LibraryCall>, Machine {
  readonly node: NodeId;
  readonly disk: Disk;
  readonly synced = new SyncedGroup();
  readonly chance: Chance;
  /** Null while the node is down. */
  life: Incarnation | null = null;
  readonly #world: Group;

  constructor(node: NodeId, confState: ConfState, world: Group) {
    const { synced } = this;
    this.node = node;
    this.disk = new Disk(new MemoryStorage(confState));
    this.chance = splitChance(world.seed, "host", node, 0);
    this.#world = world;
    this.disk.onDurable = ({ snapshot, entries, hardState }) => {
      if (snapshot !== null) synced.startAfter(snapshot.metadata.index, true);
      for (const { index, term } of entries) synced.append(index, term);
      if (entries.some(isConfChange)) this.#checkChanges();
      if (hardState === null) return;
      synced.term = hardState.term;
      synced.vote = hardState.vote;
    };
  }

  /** A node that restarts two configurations behind could win an election without any current voter. */
  #checkChanges(): void {
    const { durable } = this.disk;
    const commit = durable.initialState().hardState?.commit ?? 0;
    const from = index(Math.max(commit + 1, durable.firstIndex()));
    const entries = durable.entries(from, index(durable.lastIndex() + 1), NO_LIMIT_BYTES);
    const [first, second] = typeof entries === "string" ? [] : entries.filter(isConfChange);
    if (first === undefined || second === undefined) return;
    const text = `${nodeName(this.node)} stored the membership change ${second.index} without storing that change ${first.index} is committed.`;
    this.#world.report(MEMBERSHIP_SAFE, text, { nodes: [this.node], position: second.index });
  }

  get isRunning(): boolean {
    return this.life !== null;
  }

  receive(message: Message): void {
    this.life?.receive(message);
  }

  /** Tells the sender of a message whether it has arrived or is lost. */
  sent({ type, to }: Message, hasArrived: boolean): void {
    const { life } = this;
    if (type !== "MsgSnap" || life === null) return;
    // The follower's response may arrive before the report.
    this.#world.startTimer(this.chance.between(1, 4 * this.#world.options.latencyMaxUs), () => {
      if (this.life === life) life.command(() => reportSnapshot(life, to, hasArrived));
    });
  }

  act(action: ActionBody | LibraryCall): boolean {
    const { life } = this;
    if (life === null) {
      if (action.kind !== "restart") return false;
      this.life = new Incarnation(this, this.#world);
      this.life.start();
      return true;
    }
    switch (action.kind) {
      case "call":
        return makeCall(life, action);
      case "kill":
      case "killProcess":
        life.member.crash(
          action.kind === "kill" ? [1, 2, Infinity, Infinity][this.chance.below(4)] : 0,
        );
        this.life = null;
        return true;
      case "timeOut":
        life.command(() => campaign(life));
        return true;
      case "holdStage": {
        const stage = STAGES[READY_STAGES.indexOf(action.stage)]!;
        if (life.heldStages.has(stage) === action.on) return false;
        life.heldStages[action.on ? "add" : "delete"](stage);
        life.work();
        return true;
      }
      default:
        return false;
    }
  }
}

function reportSnapshot({ raft, fail }: Incarnation, to: NodeId, hasArrived: boolean): void {
  const progress = (): ProgressStatus | undefined =>
    raft.status().progress.find(({ id }) => id === to);
  const was = progress();
  raft.reportSnapshot(to, hasArrived ? "finished" : "failed");
  const is = progress();
  if (was === undefined || is === undefined) return;
  const next = 1 + Math.max(was.match, hasArrived ? was.pendingSnapshot : 0);
  const isRight =
    was.state === "snapshot"
      ? is.state === "probe" && is.paused && is.next === next
      : isEqual(is, was);
  if (!isRight) fail(CALLS_KEPT, `mishandled the report of its snapshot for ${nodeName(to)}`);
}

function campaign({ raft, settings, fail }: Incarnation): void {
  const { role, term } = raft;
  raft.campaign();
  const isPreVote = raft.term === term;
  if ((raft.role !== role || !isPreVote) && isPreVote !== (settings.preVote ?? false))
    fail(CALLS_KEPT, `became a ${raft.role}, although preVote is ${isPreVote ? "off" : "on"}`);
}
