import type { NodeId } from "../../base/ids.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { DISK_FAULTS } from "../../machines/disk/diskFaults.ts";
import { isHeld } from "../../machines/network/messageSelector.ts";
import { HEALTHY_LINK } from "../../machines/network/linkFaults.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";

/** An action that ends one fault. */
export interface Remedy<Action extends ActionBody = ActionBody> {
  /** Null if the fault belongs to no single node. */
  readonly node: NodeId | null;
  readonly action: Action;
}

/** Clock differences up to this size are rounding. */
const CLOCK_ERROR_MS = 1;

/**
 * The remedies for all active faults, except a pending torn write or failed fsync, which cannot be withdrawn.
 * The world is read lazily, so a caller that applies each remedy in turn never gets an obsolete one.
 */
export function* remediesOf(world: World): Generator<Remedy, void> {
  if (world.requestFaults.length > 0) yield { node: null, action: { kind: "clearFaults" } };
  const { latencyMinUs, latencyMaxUs } = world.options;
  const { network } = world;
  const isLatencyChanged =
    network.latencyMinUs !== latencyMinUs || network.latencyMaxUs !== latencyMaxUs;
  if (isLatencyChanged || network.lossPercent > 0) {
    const settings = { latencyMinUs, latencyMaxUs, lossPercent: 0 };
    yield { node: null, action: { kind: "setNetwork", ...settings } };
  }
  for (const process of world.processes) {
    for (const action of nodeRemedies(process, world)) yield { node: process.node, action };
  }
  for (const flight of world.flights()) {
    if (isHeld(flight))
      yield { node: null, action: { kind: "releaseMessage", message: flight.id } };
  }
}

export function* linkRemedies(
  node: NodeId,
  faults: Pick<World, "cuts" | "links">,
): Generator<ActionBody, void> {
  if (faults.cuts.some(({ nodes }) => nodes.includes(node))) yield { kind: "heal", nodes: [node] };
  for (const { from, to } of faults.links) {
    if (from === node) yield { kind: "setLink", from, to, ...HEALTHY_LINK };
  }
}

function* nodeRemedies(process: Process, world: World): Generator<ActionBody, void> {
  const { node, clock } = process;
  for (const fault of DISK_FAULTS) {
    if (world.disk(node).faults[fault]) yield { kind: "diskFault", node, fault, on: false };
  }
  if (world.disk(node).capacityBytes) yield { kind: "limitDisk", node, capacityBytes: 0 };
  yield* linkRemedies(node, world);
  if (clock.percent !== 100) yield { kind: "skewClock", node, percent: 100 };
  const byMs = world.wallClockMs - clock.wallClockMs(world.nowUs);
  if (Math.abs(byMs) > CLOCK_ERROR_MS) yield { kind: "moveWallClock", node, byMs };
  if (process.state === "running" && process.isPaused) yield { kind: "resume", node };
  if (process.state !== "running") {
    yield { kind: process.broker?.damage == null ? "restart" : "repair", node };
    return;
  }
  for (const stage of Array.from(process.broker?.heldStages ?? [])) {
    yield { kind: "holdStage", node, stage, on: false };
  }
  for (const [raftGroup, { loop }] of process.broker?.raftPartitions?.groups ?? []) {
    for (const stage of loop.held) yield { kind: "holdStage", node, stage, on: false, raftGroup };
  }
}
