import { isLeader } from "./faults/actor.ts";
import { remediesOf } from "./faults/remedies.ts";
import type { Remedy } from "./faults/remedies.ts";
import type { NodeOf, SimWorld } from "./faults/simWorld.ts";
import { World } from "../world/world.ts";
import type { WorldHooks } from "../world/world.ts";

/** Creates one kind of world, and reads the state of its nodes. */
export interface WorldKind<W extends SimWorld = SimWorld> {
  /** An exception ends the search instead of being a finding, because the code under test runs elsewhere. */
  readonly rethrows?: boolean;
  create(run: W["run"], hooks?: WorldHooks): W;
  /** Changes when a node makes progress, but not with heartbeats and empty fetches. */
  fingerprint(world: W): number;
  isLeader(node: NodeOf<W>): boolean;
  remedies(world: W): Iterable<Remedy>;
}

/** Brokers run more code when they emit events, so they do in one of this many runs. */
const EVENT_ODDS = 12;

export const searchHooks = ({ seed }: World["run"]): WorldHooks => ({
  keepRecent: false,
  haltsAtAnomaly: true,
  ...(seed % EVENT_ODDS === 0 && { onEvent: () => {} }),
});

/** Brokers with their disks and clients. */
export const CLUSTER: WorldKind<World> = {
  create: (run, hooks) => new World(run, { ...searchHooks(run), ...hooks }),
  fingerprint,
  isLeader,
  remedies: remediesOf,
};

function fingerprint({ processes }: World): number {
  let hash = 0;
  for (const { broker } of processes) {
    hash = Math.imul(hash, 1_000_003);
    if (broker === null) continue;
    const { raft, wal } = broker;
    hash += broker.appliedIndex + (broker.snapshotSaving === null ? 1 : 2);
    if (wal !== null) hash += 61 * wal.lastSequence + 3_719 * wal.durableSequence;
    if (raft !== null) hash += 7 * raft.term + 131 * raft.lastIndex + 8_191 * raft.lead;
  }
  return hash | 0;
}
