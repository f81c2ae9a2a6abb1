/** An operator's work on a cluster that is in poor shape, but suffers no new fault meanwhile. */
import type { NodeId } from "../../../core/base/ids.ts";
import { originOf, targetOf } from "../../../core/metadata/index.ts";
import type { Director, Move } from "../../../core/explore/director.ts";
import * as faults from "../../../core/explore/faults/moves.ts";
import { endFaults } from "../../../core/explore/profiles/isr.ts";
import { replace } from "../../../core/explore/profiles/membership.ts";
import {
  partitionOf,
  produce,
  produceFor,
  TOPIC,
} from "../../../core/explore/profiles/partitionMoves.ts";
import { isHeld } from "../../../core/machines/network/messageSelector.ts";
import { HEALTHY_LINK } from "../../../core/machines/network/linkFaults.ts";
import { electionUs } from "../../../core/machines/options/runOptions.ts";
import { weighted } from "../../../core/base/chance.ts";
import type { Weights } from "../../../core/base/chance.ts";

function moveTo(director: Director, replicas: readonly NodeId[]): void {
  director.act({
    kind: "admin",
    command: { kind: "reassign", topic: TOPIC, partition: 0, replicas },
  });
}

export const move: Move = (director) =>
  moveTo(director, director.someNodes(director.pick([1, 2, 3, 3, 3, 4])));

export const cancel: Move = (director) => {
  const partition = partitionOf(director.world);
  if (partition !== undefined) moveTo(director, originOf(partition));
};

/** Drops and adds this many replicas, and usually keeps or adds the given node. A move gets a new target. */
const resize =
  (dropped: number, added: number): Move =>
  (director, at) => {
    const partition = partitionOf(director.world);
    if (partition === undefined) return;
    const target = targetOf(partition);
    const nodes = [
      ...new Set([...(director.oneIn(4) ? [] : [at.node]), ...director.someNodes(Infinity)]),
    ];
    const kept = nodes.filter((node) => target.includes(node)).slice(0, target.length - dropped);
    const replicas = [...kept, ...nodes.filter((node) => !target.includes(node)).slice(0, added)];
    if (replicas.length > 0) moveTo(director, replicas);
  };

const changeLeader: Move = (director, at) => {
  resize(0, 0)(director, at);
  director.calm();
  faults.electPreferredLeaders(director, at);
};

const repair: Move = (director) => {
  const down = director.pick(director.world.processes.filter(({ state }) => state !== "running"));
  if (down !== undefined) director.act({ kind: "repair", node: down.node });
};

export const queryHealth: Move = (director) =>
  director.act({ kind: "admin", command: { kind: "health" } });

const OPERATIONS: Weights<Move> = [
  [resize(0, 1), 3],
  [resize(1, 0), 3],
  [resize(1, 1), 3],
  [move, 2],
  [cancel, 1],
  [changeLeader, 2],
  [repair, 1],
];

/** Enough batches that a copy takes many round trips. */
const writeBacklog: Move = (director) =>
  produceFor(director, director.pick([200_000, 800_000, 800_000]), {
    idempotent: true,
    valueBytes: 100,
  });

const moveAway: Move = (director, { node }) => {
  const link = {
    ...HEALTHY_LINK,
    extraLatencyUs: director.pick([20_000, 40_000, 60_000, 100_000]),
  };
  for (const { node: to } of director.world.processes) {
    if (to !== node) director.act({ kind: "setLink", ...link, from: node, to, bothWays: true });
  }
};

const missWrites: Move = (director, at) => {
  director.act({ kind: "kill", node: at.node });
  director.calm("election");
  writeBacklog(director, at);
  director.act({ kind: "restart", node: at.node });
};

const shrinkDisk: Move = (director, { node }) => {
  const { files } = director.world.disk(node);
  const usedBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const capacityBytes = usedBytes + director.pick([1, 1_000, 4_000]);
  director.act({ kind: "limitDisk", node, capacityBytes });
};

const AILMENTS: Weights<Move> = [
  [moveAway, 2],
  [missWrites, 4],
  [replace, 2],
  [shrinkDisk, 2],
  [faults.plain("kill"), 3],
  [faults.isolate, 1],
];

const WATCHES_MAX = 8;

export function operationRound(director: Director): void {
  const { world, chance } = director;
  const pause = (...timeouts: [number, ...number[]]): void =>
    director.sleep(director.pick(timeouts) * electionUs(world.options));
  // A late message would be a new fault, after which nothing is promised.
  director.lateMessagesLeft = 0;
  endFaults(director, 1);
  for (const flight of world.flights().filter(isHeld)) director.actOn("releaseMessage", flight);
  director.player.wait({ kind: "settled" });
  const { replicas = [] } = partitionOf(world) ?? {};
  const isReplica = director.oneIn(2);
  const candidates = world.processes.filter(({ node }) => replicas.includes(node) === isReplica);
  const at = director.pick(candidates) ?? director.anyNode();
  if (director.oneIn(2)) writeBacklog(director, at);
  // Distance makes every other ailment last.
  if (director.oneIn(2)) moveAway(director, at);
  if (director.oneIn(6)) weighted(chance, AILMENTS)(director, director.anyNode());
  weighted(chance, AILMENTS)(director, at);
  pause(0, 0, 1, 4);
  for (let left = director.pick([0, 0, 1, 1, 1, 2, 3]); left > 0; left--) {
    weighted(chance, OPERATIONS)(director, at);
    if (director.oneIn(2)) director.until(["partitionChanged"], "heartbeat");
    else director.calm();
  }
  // The operator keeps watching for as long as the cluster has work left.
  for (let turn = 0; turn < 2 || (turn < WATCHES_MAX && !world.isSettled); turn++) {
    produce(-1, director.oneIn(2))(director, at);
    pause(1, 2, 2);
    queryHealth(director, at);
    director.calm();
  }
  director.player.wait({ kind: "settled" });
}
