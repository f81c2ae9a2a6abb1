/** The faults and requests from which the explorer's profiles choose. */
import { READY_STAGES } from "../../broker/io.ts";
import { LENGTH_AT } from "../../wal/recordFormat.ts";
import type { DiskFault, DiskFile } from "../../machines/disk/diskFaults.ts";
import { isWal, recordsOf } from "../../machines/disk/walFiles.ts";
import { isHeld } from "../../machines/network/messageSelector.ts";
import { HEALTHY_LINK } from "../../machines/network/linkFaults.ts";
import type { LinkChange } from "../../machines/network/linkFaults.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Actor, AnyMove, MessageActionKind, Move } from "./actor.ts";
import type { SimNode, SimWorld } from "./simWorld.ts";

const NODE_COUNT_MAX = 6;
const CLOCK_PERCENTS = [10, 50, 80, 100, 100, 125, 200, 500] as const;
const LATENCY_MAX_US = 150_000;

// Nodes.

/** An action whose only field is the node. */
export const plain =
  (
    kind: "kill" | "killProcess" | "timeOut" | "pause" | "tear" | "failSync" | "snapshot",
  ): AnyMove =>
  (actor, { node }) =>
    actor.act({ kind, node });

/** An action without fields, which applies to all nodes. */
export const everywhere =
  (kind: "powerCut" | "powerOn" | "heal"): AnyMove =>
  (actor) =>
    actor.act({ kind });

/** Restarts the node before the others notice, so that it meets the messages that were on their way. */
export const reboot: AnyMove = (actor, { node }) => {
  actor.act({ kind: actor.oneIn(4) ? "killProcess" : "kill", node });
  actor.act({ kind: "restart", node });
};

export const rebootAll: AnyMove = (actor) => {
  actor.act({ kind: "powerCut" });
  actor.act({ kind: "powerOn" });
};

export const holdStage: AnyMove = (actor, { node }) =>
  actor.act({ kind: "holdStage", node, stage: actor.pick(READY_STAGES)!, on: true });

export const skewClock: AnyMove = (actor, { node }) =>
  actor.act({ kind: "skewClock", node, percent: actor.pick(CLOCK_PERCENTS) });

export const add =
  (kind: "addNode" | "addLearner"): AnyMove =>
  (actor) => {
    if (actor.world.processes.length < NODE_COUNT_MAX) actor.act({ kind });
  };

// The network.

export const isolate: AnyMove = (actor, { node }) => actor.act({ kind: "cut", nodes: [node] });

/** Changes one link of the node, in one direction or both. */
const linkFault =
  (draw: (actor: Actor<SimWorld>) => Partial<LinkChange>): AnyMove =>
  (actor, at) => {
    const ends = [at.node, actor.otherThan(at).node];
    const [from, to] = actor.oneIn(2) ? ends : ends.reverse();
    const link = { from: from!, to: to!, ...HEALTHY_LINK, bothWays: actor.oneIn(3) };
    actor.act({ kind: "setLink", ...link, ...draw(actor) });
  };

export const cutLink: AnyMove = linkFault(() => ({ isCut: true }));

export const lossyLink: AnyMove = linkFault(({ chance }) => ({
  lossPercent: chance.between(1, 100),
}));

export const slowLink: AnyMove = linkFault(({ chance }) => ({
  extraLatencyUs: chance.between(1, 300_000),
}));

export const setNetwork: AnyMove = (actor) => {
  const { chance } = actor;
  const latencyMinUs = chance.between(2, LATENCY_MAX_US);
  const latencyMaxUs = chance.between(latencyMinUs, LATENCY_MAX_US);
  const lossPercent = actor.oneIn(2) ? 0 : chance.between(1, 20);
  actor.act({ kind: "setNetwork", latencyMinUs, latencyMaxUs, lossPercent });
};

export const disturb =
  (kind: MessageActionKind): AnyMove =>
  (actor, at) => {
    const flight = anyFlight(actor, at);
    if (flight !== undefined) actor.actOn(kind, flight);
  };

/** A message to or from the node that is not held, usually the newest. */
export function anyFlight(actor: Actor<SimWorld>, { node }: SimNode): Flight | undefined {
  const name = `n${node}`;
  const flights = actor.world
    .flights()
    .filter((each) => !isHeld(each) && (each.from.name === name || each.to.name === name));
  return actor.oneIn(2) ? flights.at(-1) : actor.pick(flights);
}

// Disks.

export const diskFault =
  (fault: DiskFault): Move =>
  (actor, { node }) =>
    actor.act({ kind: "diskFault", node, fault, on: true });

/** Corrupts a durable byte, and restarts the node so that it has to notice. */
export const flipBit: Move = (actor, { node }) => {
  actor.act({ kind: "kill", node });
  const files = actor.world.disk(node).files.filter(({ durableBytes }) => durableBytes > 0);
  const file = actor.oneIn(2) ? actor.pick(files) : files.findLast(({ name }) => isWal(name));
  if (file !== undefined) {
    const byte = Math.min(byteToFlip(actor, file), file.durableBytes - 1);
    actor.act({ kind: "flipBit", node, file: file.name, byte, bit: actor.chance.below(8) });
  }
  actor.act({ kind: "restart", node });
};

/** Any byte, or one in the places where corruption most resembles a torn write. */
function byteToFlip(actor: Actor, file: DiskFile): number {
  const { chance } = actor;
  const { name, bytes, durableBytes } = file;
  const records = isWal(name) ? recordsOf(name, bytes.subarray(0, durableBytes)) : [];
  const starts = records.map(({ position }) => position);
  const start = actor.oneIn(2) ? starts.at(-1) : actor.pick(starts);
  if (start === undefined || actor.oneIn(4)) return chance.below(durableBytes);
  if (actor.oneIn(2)) return start + LENGTH_AT + chance.below(4);
  return chance.between(start, (starts[starts.indexOf(start) + 1] ?? durableBytes) - 1);
}

// Requests.

/**
 * Asks a leader, even a deposed one, to append an entry to the metadata log. A broker handles such requests one at
 * a time, but once the entry is committed, it appends one more for each partition in a burst.
 */
export const createTopic =
  (replicas: number, partitionCount = 1): Move =>
  (actor, at) => {
    const { world } = actor;
    actor.act({
      kind: "createTopic",
      topic: `topic-${world.history.operations.length + 1}`,
      partitionCount,
      replicationFactor: Math.min(replicas, world.options.nodeCount),
      minInsyncReplicas: 1,
      node: (at.broker?.raft?.role === "leader" ? at : (actor.anyLeader() ?? at)).node,
    });
  };

export const electPreferredLeaders: Move = (actor) =>
  actor.act({ kind: "admin", command: { kind: "electPreferredLeaders", topic: null } });
