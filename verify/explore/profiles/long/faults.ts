/** The moves that a long run adds to the shared ones, because it must end faults and stay recoverable. */
import type { NodeId } from "../../../../core/base/ids.ts";
import type { DiskOperation } from "../../../../core/wal/disk.ts";
import type { ActionBody } from "../../../../core/actions/actions.ts";
import { DISK_FAULTS, DISK_FAULT_TABLE } from "../../../../core/machines/disk/diskFaults.ts";
import type { DiskFault } from "../../../../core/machines/disk/diskFaults.ts";
import type { Actor, Move } from "../../../../core/explore/faults/actor.ts";
import { anyFlight, disturb, flipBit } from "../../../../core/explore/faults/moves.ts";
import { remediesOf } from "../../../../core/explore/faults/remedies.ts";
import type { Remedy } from "../../../../core/explore/faults/remedies.ts";
import { mostUpToDateBroker } from "../../../../core/machines/node/mostUpToDateBroker.ts";
import { inject, metadataOf, waitForEvent } from "./script.ts";
import type { Moves } from "./script.ts";

const diskFaultsFor = (where: "everywhere" | "oneNode"): readonly DiskFault[] =>
  DISK_FAULTS.filter((fault) => DISK_FAULT_TABLE[fault].chaos === where);
const ONE_NODE_FAULTS = diskFaultsFor("oneNode");
const TOLERATED_FAULTS = [...diskFaultsFor("everywhere"), ...ONE_NODE_FAULTS];

/** Redirects a move, because a leader that is paused or isolated keeps writes that will never be committed. */
export const oftenAtController =
  (move: Move): Move =>
  (actor) =>
    move(actor, actor.oftenTheLeader());

/** Applies one remedy of this kind. */
export const undo =
  (kind: ActionBody["kind"]): Move =>
  (actor) => {
    const remedies = [...remediesOf(actor.world)].filter(({ action }) => action.kind === kind);
    const remedy = actor.pick(remedies);
    if (remedy !== undefined) apply(actor, remedy);
  };

/** Leaves a corrupt disk alone, because a repair would hide corruption that no fault has caused. */
export function endFaults(actor: Actor): void {
  for (const remedy of remediesOf(actor.world)) {
    if (remedy.action.kind !== "repair") apply(actor, remedy);
  }
}

export function apply(actor: Actor, { action }: Remedy): void {
  if (!("message" in action)) return void actor.act(action);
  const flight = actor.world.flights().find(({ id }) => id === action.message);
  if (flight !== undefined) actor.actOn("releaseMessage", flight);
}

/** Never fills a disk, which would stall the clients. */
export const mildDiskFault: Move = (actor, { node }) =>
  toggleDiskFault(actor, node, actor.pick(TOLERATED_FAULTS.filter((each) => each !== "full"))!);

/** Makes at most one disk slow and one full at a time. */
export const anyDiskFault: Move = (actor, at) => {
  const { world } = actor;
  const fault = actor.pick([...TOLERATED_FAULTS, ...ONE_NODE_FAULTS])!;
  const affected = world.processes.find(({ node }) => world.disk(node).faults[fault]);
  const onlyOne = ONE_NODE_FAULTS.includes(fault) ? affected : undefined;
  toggleDiskFault(actor, (onlyOne ?? at).node, fault);
};

function toggleDiskFault(actor: Actor, node: NodeId, fault: DiskFault): void {
  actor.act({ kind: "diskFault", node, fault, on: !actor.world.disk(node).faults[fault] });
}

/** Rare operations are drawn as often as common ones, so that power failures interrupt them too. */
const DISK_OPERATIONS: readonly DiskOperation["kind"][] = [
  "append",
  "append",
  "sync",
  "syncDirectory",
  "create",
  "rename",
  "remove",
  "truncate",
];

/** Waits briefly for a disk operation of a random kind, and powers off the node that performs it. */
export function killInDiskOperation(actor: Actor): void {
  const { world } = actor;
  const kind = actor.pick(DISK_OPERATIONS);
  const limitUs = world.nowUs + 500_000;
  do {
    for (const { node, state } of world.processes) {
      const write = world.writes(node).at(-1);
      if (state === "running" && write?.operation.kind === kind && write!.endsAtUs > world.nowUs) {
        actor.act({ kind: "kill", node });
        return;
      }
    }
  } while (world.nowUs < limitUs && waitForEvent(actor));
}

/** The node whose disk was corrupted or wiped most recently. */
export function lastHarmedDisk({ world }: Actor): number | null {
  const last = world.run.actions.findLast(
    (one) => one.kind === "flipBit" || one.kind === "wipeDisk",
  );
  return last?.node ?? null;
}

/** Only one disk is corrupt at a time, because a three-node cluster cannot survive the loss of two. */
export const corruptOneDisk: Move = (actor, at) => {
  const harmed = lastHarmedDisk(actor);
  if (harmed !== null && !hasRecovered(actor, harmed)) return;
  if (at.state === "stopped" || !isReplaceable(actor, at.node)) return;
  // A founder that restarts before its first write waits for all the others, so it would be a second lost disk.
  const { processes } = actor.world;
  if (processes.some(({ node }) => actor.world.disk(node).files.length === 0)) return;
  flipBit(actor, at);
};

export function repair(actor: Actor): void {
  for (const { action } of remediesOf(actor.world)) {
    if (action.kind === "repair" && isReplaceable(actor, action.node)) actor.act(action);
  }
}

/** A broker reads its whole disk at startup, so a running member's disk is not corrupt. */
function hasRecovered(actor: Actor, at: number): boolean {
  const { node, state, broker } = actor.world.processes[at - 1]!;
  const listed = metadataOf(actor).nodes.get(node);
  return (
    state === "running" && listed?.state === "member" && listed.generation === broker?.generation
  );
}

/** Whether two other nodes are running, and every partition has another in-sync replica. */
function isReplaceable({ world }: Actor, node: number): boolean {
  const others = world.processes.filter((each) => each.node !== node && each.state === "running");
  const known = mostUpToDateBroker(others);
  if (others.length < 2 || known === null) return false;
  return [...known.metadata.partitions.values()].every(({ isr }) =>
    isr.some((member) => member !== node),
  );
}

/** Favors the messages of clients, which are in flight too briefly to be drawn often. */
const delayMessage: Move = (actor, at) => {
  const ofClients = actor.world.flights().filter(({ from, to }) => from.kind !== to.kind);
  const flight = actor.oneIn(2) ? actor.pick(ofClients) : anyFlight(actor, at);
  const byUs = actor.chance.between(1, 4_000_000);
  if (flight !== undefined) actor.actOn("delayMessage", flight, byUs);
};

const MESSAGE_FAULTS: Moves = [
  [disturb("dropMessage"), 4],
  [disturb("holdMessage"), 6],
  [undo("releaseMessage"), 5],
  [disturb("duplicateMessage"), 10],
  [delayMessage, 8],
];

export function disturbMessages(actor: Actor): void {
  for (let left = actor.chance.between(1, 6); left > 0; left--) inject(actor, MESSAGE_FAULTS);
}
