import { NO_NODE } from "../../../core/base/ids.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import { isolate, plain, reboot } from "../../../core/explore/faults/moves.ts";
import { endFaults, ISR, REPLICATION_OPTIONS, starve } from "../../../core/explore/profiles/isr.ts";
import { replace } from "../../../core/explore/profiles/membership.ts";
import { KAFKA_CONFIGS } from "../../../core/explore/profiles/options.ts";
import {
  anyPartitionLeader,
  partitionOf,
  partitionSituation,
  produce,
  produceAt,
  reassign,
  TOPIC,
} from "../../../core/explore/profiles/partitionMoves.ts";
import { minIsrOf } from "../../../core/metadata/minIsr.ts";
import { mostUpToDateBroker } from "../../../core/machines/node/mostUpToDateBroker.ts";
import type { Process } from "../../../core/machines/node/process.ts";
import type { World } from "../../../core/world/world.ts";
import { electController, loseDisk, observersOf, shapes } from "./observers.ts";

const PARTITION = { topic: TOPIC, partition: 0 } as const;

/** Pairs of a replication factor and a minimum ISR. */
const TOPICS = [
  [2, 2],
  [2, 2],
  [3, 2],
  [3, 2],
  [3, 2],
  [3, 3],
  [3, 3],
  [3, 1],
] as const;

function replicasOf(world: World): Process[] {
  const { replicas = [] } = partitionOf(world) ?? {};
  return world.processes.filter(({ node }) => replicas.includes(node));
}

/** Observers come first, because they can all fail while the controllers keep their majority. */
function moveToObservers(director: Director, count: number): void {
  const observers = observersOf(director.world).map(({ node }) => node);
  const replicas = director
    .someNodes(Infinity)
    .sort((a, b) => Number(observers.includes(b)) - Number(observers.includes(a)))
    .slice(0, count);
  director.act({ kind: "admin", command: { kind: "reassign", ...PARTITION, replicas } });
}

function create(director: Director): void {
  const [replicationFactor, minInsyncReplicas] = director.pick(TOPICS);
  const shape = { partitionCount: 1, replicationFactor, minInsyncReplicas };
  director.act({ kind: "createTopic", topic: TOPIC, ...shape });
  director.calm("heartbeat");
  moveToObservers(director, replicationFactor);
  director.calm("heartbeat");
}

function alter(
  director: Director,
  minInsyncReplicas: number,
  uncleanLeaderElection: boolean,
): void {
  const config = { minInsyncReplicas, uncleanLeaderElection };
  director.act({ kind: "admin", command: { kind: "alterTopic", topic: TOPIC, ...config } });
}

const changeMinIsr: Move = (director) =>
  alter(
    director,
    director.chance.between(1, replicasOf(director.world).length || 1),
    director.oneIn(8),
  );

const move: Move = (director, at) =>
  director.oneIn(3) ? reassign(director, at) : moveToObservers(director, director.pick([1, 2, 3]));

const recreate: Move = (director) => {
  director.act({ kind: "deleteTopic", topic: TOPIC });
  director.calm();
  create(director);
};

/** Loses the disk of a replica that may have just left the ISR. */
const wipe: Move = (director, { node }) => {
  if (director.world.run.actions.some(({ kind }) => kind === "backUpDisk")) return;
  if (!observersOf(director.world).some((observer) => observer.node === node)) return;
  // No replication survives the loss of the last in-sync replica.
  const { isr = [] } = partitionOf(director.world) ?? {};
  if (isr.includes(node)) return;
  director.act({ kind: "backUpDisk", node });
  director.act({ kind: "wipeDisk", node });
};

/** Fails the replicas one by one, usually the leader last, and then brings some of them back. */
function cascade(director: Director): void {
  endFaults(director, 1);
  director.player.wait({ kind: "settled" });
  const last = director.oneIn(4) ? undefined : anyPartitionLeader(director);
  const replicas = replicasOf(director.world);
  const order = director
    .someNodes(Infinity)
    .flatMap((node) => replicas.filter((one) => one.node === node))
    .sort((a, b) => Number(a === last) - Number(b === last));
  for (const replica of order) {
    const leader = anyPartitionLeader(director) ?? replica;
    director.pick([produce(-1), produce(-1), produceAt])(director, leader);
    director.calm();
    const faults = [plain("kill"), plain("kill"), plain("pause"), isolate] as const;
    director.pick(replica === leader ? faults : [...faults, starve])(director, replica);
    if (!director.oneIn(5)) director.until(["partitionChanged"], "election");
    director.calm();
    if (!director.oneIn(3)) continue;
    director.pick([changeMinIsr, changeMinIsr, move, wipe, replace])(director, replica);
    director.calm();
  }
  const early = order.filter((one) => director.oneIn(one === last ? 6 : 2) || one === order[0]);
  for (const { node, action } of director.remedies()) {
    if (early.some((one) => one.node === node)) director.act(action);
  }
  director.until(["leadsPartition"], "election");
  director.request();
  director.calm("heartbeat");
}

/** Brings the ISR below its minimum, does something that may end eligibility, and fails the leader. */
function withEligible(director: Director): void {
  const { world } = director;
  endFaults(director, 1);
  director.player.wait({ kind: "settled" });
  const leader = anyPartitionLeader(director);
  if (leader === undefined) return;
  const followers = replicasOf(world).filter((one) => one !== leader);
  const minimum = director.oneIn(4) ? followers.length + 1 : 2;
  alter(director, minimum, false);
  for (const follower of followers) {
    produce(-1)(director, leader);
    director.calm();
    isolate(director, follower);
    director.until(["partitionChanged"], "election");
    director.calm();
  }
  const eligible = followers.find(({ node }) => partitionOf(world)?.eligible?.includes(node));
  if (eligible === undefined) return;
  const behind = followers.find(({ node }) => !partitionOf(world)?.eligible?.includes(node));
  // Only a replica that is not eligible can win an unclean election.
  const returning = director.oneIn(3) ? eligible : (behind ?? eligible);
  if (returning !== eligible) alter(director, minimum, true);
  else if (director.oneIn(2)) alter(director, 1, false);
  else if (director.oneIn(4)) move(director, leader);
  else wipe(director, eligible);
  director.calm("heartbeat");
  produceAt(director, leader);
  director.calm();
  director.act({ kind: "kill", node: leader.node });
  director.act({ kind: "heal", nodes: [returning.node] });
  director.sleep(world.options.brokerSessionTimeoutUs);
  director.player.wait({ kind: "settled" });
}

const atReplica =
  (fault: Move): Move =>
  (director, at) =>
    fault(director, director.pick(replicasOf(director.world)) ?? at);

/** The number of replicas that the ISR lacks for its minimum. */
function shortfall(world: World): number {
  const partition = partitionOf(world);
  const topic = mostUpToDateBroker(world.processes)?.metadata.topics.get(TOPIC);
  return partition && topic ? Math.max(0, minIsrOf(topic, partition) - partition.isr.length) : 0;
}

/** A partition whose ISR falls below its minimum, and often to nothing, while the controllers keep their majority. */
export const MIN_ISR: Profile = {
  options: [
    shapes([4, 1], [4, 1], [4, 1], [5, 1], [3, 1], [5, 3], [6, 3]),
    ...REPLICATION_OPTIONS,
    KAFKA_CONFIGS,
    [{}, {}, { snapshotEntries: 4, snapshotTrailingEntries: 0 }],
  ],
  setup(director) {
    electController(director);
    create(director);
  },
  round: (director) => director.pick([ISR.round, cascade, withEligible, withEligible])(director),
  requests: ISR.requests,
  faults: [
    ...ISR.faults,
    [atReplica(plain("kill")), 8],
    [atReplica(reboot), 2],
    [atReplica(loseDisk), 2],
    [atReplica(wipe), 2],
    [atReplica(replace), 1],
    [changeMinIsr, 5],
    [move, 3],
    [recreate, 1],
  ],
  triggers: ISR.triggers,
  situation: (world) => `${shortfall(world)} ${partitionSituation(world)}`,
  milestones: {
    "an ISR that is two replicas short of its minimum": (world) => shortfall(world) > 1,
    "a move of a partition below its minimum": (world) =>
      shortfall(world) > 0 && partitionOf(world)!.addingReplicas.length > 0,
    "an offline partition below its minimum, with a controller": (world) =>
      partitionOf(world)?.leader === NO_NODE && shortfall(world) > 0 && world.majority.length > 0,
  },
};
