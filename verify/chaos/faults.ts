/** The moves that a long run adds to the shared ones, because it must end faults and stay recoverable. */
import type { NodeId } from "../../core/base/ids.ts";
import type { DiskOperation } from "../../core/wal/disk.ts";
import type { ActionBody } from "../../core/sim/actions/actions.ts";
import { DISK_FAULTS, DISK_FAULT_TABLE } from "../../core/sim/disk/diskFaults.ts";
import type { DiskFault } from "../../core/sim/disk/diskFaults.ts";
import type { Move } from "../../core/sim/explore/faults/actor.ts";
import { anyFlight, disturb, flipBit } from "../../core/sim/explore/faults/moves.ts";
import { remediesOf } from "../../core/sim/explore/faults/remedies.ts";
import { mostUpToDateBroker } from "../../core/sim/node/mostUpToDateBroker.ts";
import type { Driver, Moves } from "./driver.ts";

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
  (kind: ActionBody["kind"]): Move<Driver> =>
  (driver) => {
    const remedies = [...remediesOf(driver.world)].filter(({ action }) => action.kind === kind);
    const remedy = driver.pick(remedies);
    if (remedy !== undefined) driver.act(remedy.action);
  };

/** Leaves a corrupt disk alone, because a repair would hide corruption that no fault has caused. */
export function endFaults(driver: Driver): void {
  for (const { action } of remediesOf(driver.world)) {
    if (action.kind !== "repair") driver.act(action);
  }
}

/** Never fills a disk, which would stall the clients. */
export const mildDiskFault: Move<Driver> = (driver, { node }) =>
  toggleDiskFault(driver, node, driver.pick(TOLERATED_FAULTS.filter((each) => each !== "full"))!);

/** Makes at most one disk slow and one full at a time. */
export const anyDiskFault: Move<Driver> = (driver, at) => {
  const { world } = driver;
  const fault = driver.pick([...TOLERATED_FAULTS, ...ONE_NODE_FAULTS])!;
  const affected = world.processes.find(({ node }) => world.disk(node).faults[fault]);
  const onlyOne = ONE_NODE_FAULTS.includes(fault) ? affected : undefined;
  toggleDiskFault(driver, (onlyOne ?? at).node, fault);
};

function toggleDiskFault(driver: Driver, node: NodeId, fault: DiskFault): void {
  driver.act({ kind: "diskFault", node, fault, on: !driver.world.disk(node).faults[fault] });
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
export function killInDiskOperation(driver: Driver): void {
  const { world } = driver;
  const kind = driver.pick(DISK_OPERATIONS);
  const limitUs = world.nowUs + 500_000;
  do {
    for (const { node, state } of world.processes) {
      const write = world.writes(node).at(-1);
      if (state === "running" && write?.operation.kind === kind && write!.endsAtUs > world.nowUs) {
        driver.act({ kind: "kill", node });
        return;
      }
    }
  } while (world.nowUs < limitUs && world.stepTimestamp());
}

/** Only one disk is corrupt at a time, because a three-node cluster cannot survive the loss of two. */
export const corruptOneDisk: Move<Driver> = (driver, at) => {
  const { corruptedNode } = driver;
  if (corruptedNode !== null && !hasRecovered(driver, corruptedNode)) return;
  if (at.state === "stopped" || !isReplaceable(driver, at.node)) return;
  driver.corruptedNode = at.node;
  flipBit(driver, at);
};

export function repair(driver: Driver): void {
  for (const { action } of remediesOf(driver.world)) {
    if (action.kind === "repair" && isReplaceable(driver, action.node)) driver.act(action);
  }
}

/** A broker reads its whole disk at startup, so a running member's disk is not corrupt. */
function hasRecovered({ world, metadata }: Driver, node: NodeId): boolean {
  const { state, broker } = world.processes[node - 1]!;
  const listed = metadata.nodes.get(node);
  return (
    state === "running" && listed?.state === "member" && listed.generation === broker?.generation
  );
}

/** Whether two other nodes are running, and every partition has another in-sync replica. */
function isReplaceable({ world }: Driver, node: number): boolean {
  const others = world.processes.filter((each) => each.node !== node && each.state === "running");
  const known = mostUpToDateBroker(others);
  if (others.length < 2 || known === null) return false;
  return [...known.metadata.partitions.values()].every(({ isr }) =>
    isr.some((member) => member !== node),
  );
}

/** Favors the messages of clients, which are in flight too briefly to be drawn often. */
const delayMessage: Move<Driver> = (driver, at) => {
  const ofClients = driver.world.flights().filter(({ from, to }) => from.kind !== to.kind);
  const message = (driver.oneIn(2) ? driver.pick(ofClients) : anyFlight(driver, at))?.id;
  const byUs = driver.chance.between(1, 4_000_000);
  if (message !== undefined) driver.act({ kind: "delayMessage", message, byUs });
};

const MESSAGE_FAULTS: Moves = [
  [disturb("dropMessage"), 4],
  [disturb("holdMessage"), 6],
  [undo("releaseMessage"), 5],
  [disturb("duplicateMessage"), 10],
  [delayMessage, 8],
];

export function disturbMessages(driver: Driver): void {
  for (let left = driver.chance.between(1, 6); left > 0; left--) driver.inject(MESSAGE_FAULTS);
}
