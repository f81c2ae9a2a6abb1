import { assert } from "../base/assert.ts";
import { nodeName } from "../base/format.ts";
import type { Index, NodeId } from "../base/ids.ts";
import { ReplicationError } from "../replicate/call.ts";
import { Calls, COMMAND_BYTES_MAX } from "../replicate/calls.ts";
import { CLUSTER_VERSION } from "../replicate/cluster.ts";
import { Member } from "../replicate/member.ts";
import type { Packet } from "../replicate/packet.ts";
import { Roster } from "../replicate/roster.ts";
import { MemoryStorage } from "../raft/index.ts";
import type { ConfState, HardState, Ready } from "../raft/index.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { Call } from "../explore/faults/simWorld.ts";
import type { WorldNode } from "../explore/nodeWorld.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { splitChance } from "../base/chance.ts";
import type { Chance } from "../base/chance.ts";
import { Replica } from "./replica.ts";
import type { Replicas } from "./replicas.ts";

/** The part of the world that a node uses. */
export interface Surroundings {
  readonly seed: number;
  readonly options: RunOptions;
  readonly founders: readonly string[];
  readonly replicas: Replicas;
  startTimer(afterUs: number, fire: () => void): void;
  send(from: MemberNode, to: NodeId, packet: Packet): void;
  /** The node has stopped because it was removed. */
  retired(node: MemberNode): void;
}

/** One run of a node's process. */
export interface Life {
  readonly member: Member;
  readonly calls: Calls;
  readonly replica: Replica;
  /** Completes the write in flight. */
  pendingWrite: (() => void) | null;
}

/** The host of a `Member`, with a disk that loses unsynced commit indexes when its power fails. */
export class MemberNode implements WorldNode<Call> {
  readonly node: NodeId;
  readonly address: string;
  /** The member's ID; null until the node has joined. */
  id: NodeId | null;
  /** Null while the node is down. */
  life: Life | null = null;
  isRetired = false;
  /** The inputs that wait while the process is paused; null unless it is. */
  paused: (() => void)[] | null = null;
  readonly #world: Surroundings;
  readonly #chance: Chance;
  readonly #storage: MemoryStorage;
  #synced: HardState | null = null;
  #starts = 0;

  constructor(node: NodeId, world: Surroundings) {
    this.node = node;
    this.address = nodeName(node);
    this.id = world.founders.includes(this.address) ? node : null;
    this.#world = world;
    this.#chance = splitChance(world.seed, "host", node, 0);
    this.#storage = new MemoryStorage(Roster.of(world.founders).confState);
  }

  get isRunning(): boolean {
    return this.life !== null;
  }

  act({ kind }: ActionBody | Call): boolean {
    const { life, paused, id } = this;
    if (life === null) {
      if (kind !== "restart" || id === null || this.isRetired) return false;
      this.#start(id);
    } else if (kind === "kill" || kind === "killProcess") {
      if (kind === "killProcess") life.pendingWrite?.();
      else if (this.#synced !== null) this.#storage.setHardState(this.#synced);
      this.#stop(life, new ReplicationError("STOPPED", "The process was killed."));
    } else if (kind === "pause" && paused === null) this.paused = [];
    else if (kind === "resume" && paused !== null) {
      this.paused = null;
      for (const input of paused) input();
    } else if (kind === "timeOut") this.step(({ member }) => member.node.campaign());
    else return false;
    return true;
  }

  /** Gives an input to the process, unless that has ended. */
  step(input: (life: Life) => void, life: Life | null = this.life): void {
    if (life === null || life !== this.life) return;
    if (this.paused !== null) return void this.paused.push(() => this.step(input, life));
    try {
      input(life);
      life.member.work();
      life.calls.check();
    } catch (error) {
      if (!(error instanceof ReplicationError) || error.code !== "REMOVED") throw error;
      this.isRetired = true;
      this.#stop(life, error);
      this.#world.retired(this);
    }
  }

  #start(id: NodeId): void {
    const world = this.#world;
    const { electionTicks, snapshotEntries, tickUs } = world.options;
    // Snapshots stay frequent however large the state is.
    const expansionFactor = 0;
    const replica = new Replica(this.address, world.replicas, this.#chance);
    const place = { id, start: ++this.#starts, address: this.address, founders: world.founders };
    const parts = {
      machine: replica,
      codec: world.replicas.workload.codec,
      clusterId: this.address,
      version: CLUSTER_VERSION,
      storage: this.#storage,
      random: this.#chance.below,
    };
    const member = new Member(
      { ...place, ...parts, electionTicks, snapshotEntries, expansionFactor },
      {
        send: (to, packet) => world.send(this, to, packet),
        flush: () => this.#afterWrite(life, false, () => member.flushed()),
        save: (ready) => this.#save(life, ready),
        saveSnapshot: (...snapshot) => this.#saveSnapshot(life, ...snapshot),
        leaderChanged: () => {},
        snapshotFailed: (reason) => assert(false, reason),
        shouldYield: () => this.#shouldYield(life),
      },
    );
    const life: Life = {
      member,
      replica,
      calls: new Calls(member, COMMAND_BYTES_MAX),
      pendingWrite: null,
    };
    const tick = (): void => {
      if (this.life !== life) return;
      world.startTimer(tickUs, tick);
      if (this.paused === null) this.step(() => member.tick());
    };
    this.life = life;
    world.startTimer(this.#chance.between(1, tickUs), tick);
    this.step(() => {});
  }

  /** Applying takes time, in which messages arrive. */
  #shouldYield(life: Life): boolean {
    if (this.#chance.below(4) > 0) return false;
    const us = this.#chance.between(1, this.#world.options.latencyMaxUs);
    this.#world.startTimer(us, () => this.step(() => {}, life));
    return true;
  }

  #stop(life: Life, reason: ReplicationError): void {
    this.life = null;
    this.paused = null;
    life.calls.close(reason);
  }

  #save(life: Life, { snapshot, entries, hardState, mustSync }: Ready): void {
    const storage = this.#storage;
    life.pendingWrite = () => {
      life.pendingWrite = null;
      if (snapshot !== null) storage.applySnapshot(snapshot);
      storage.append(entries);
      if (hardState !== null) storage.setHardState(hardState);
      if (mustSync) this.#synced = storage.initialState().hardState;
    };
    this.#afterWrite(life, mustSync, () => {
      life.pendingWrite?.();
      life.member.saved();
    });
  }

  #saveSnapshot(life: Life, index: Index, data: Uint8Array, confState: ConfState): void {
    const storage = this.#storage;
    this.#afterWrite(life, true, () => {
      if (typeof storage.createSnapshot(index, data, confState) !== "string") {
        storage.setConfState(confState);
        storage.compact(index);
      }
      life.member.snapshotSaved();
    });
  }

  #afterWrite(life: Life, isSynced: boolean, done: () => void): void {
    const { syncMinUs, syncMaxUs } = this.#world.options;
    const us = isSynced ? this.#chance.between(syncMinUs, syncMaxUs) : 1;
    this.#world.startTimer(us, () => this.step(done, life));
  }
}
