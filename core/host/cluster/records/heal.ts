import { isAlive, isMember, memberIds } from "../../../metadata/index.ts";
import { DISK_FAULTS } from "../../../sim/disk/diskFaults.ts";
import type { Process, World } from "../../../sim/index.ts";
import type { NetworkSettings } from "../../../sim/network/linkFaults.ts";
import type { ClusterContext } from "../context.ts";
import { NotYet } from "./call.ts";
import type { Call } from "./call.ts";
import { toController } from "./routes.ts";

/** Clock differences up to this size are rounding. */
const CLOCK_ERROR_MS = 1;

/** Undoes every fault on requests, in the network, on disks and on brokers, and stops the simulated clients. */
export async function undoFaults(call: Call, network: NetworkSettings): Promise<void> {
  const { context } = call;
  const { world } = context;
  for (const { kind, client } of world.clients) {
    if (kind !== "producer" && kind !== "consumer") continue;
    context.act({ kind: "stopClient", client, crash: true });
  }
  if (world.requestFaults.length > 0) context.act({ kind: "clearFaults" });
  healNetwork(context, network);
  for (const process of world.processes) healBroker(context, process);
  for (const process of world.processes) {
    const { node } = process;
    const isArmed = (): boolean => world.disk(node).faults.failSync || world.disk(node).faults.tear;
    if (!isArmed() || process.broker?.outOfService !== null) continue;
    // These faults cannot be withdrawn, so set them off with a write instead of leaving them to the next test.
    context.act({ kind: "snapshot", node });
    await call.until(() => {
      if (process.state !== "running" || process.broker?.snapshotSaving === null) return;
      throw new NotYet(`n${node} is writing a snapshot.`);
    });
    healBroker(context, process);
  }
  const { metadata } = await call.until(toController);
  for (const { node, state } of world.processes) {
    const known = metadata.nodes.get(node);
    const isRemoved = known?.state === "removed" && known.isReplacing !== true;
    // A broker that has stopped again has a corrupt disk.
    if (state === "running" && !isRemoved) continue;
    if (state === "running") context.act({ kind: "kill", node });
    context.act({ kind: "repair", node });
  }
}

/** Throws `NotYet` until every broker is registered and in the ISR of all its partitions. */
export function checkHealthy(world: World): void {
  const { metadata } = toController(world);
  // A broker whose disk is being replaced is not a member for a moment.
  const initial = world.processes.slice(0, world.options.nodeCount).map(({ node }) => node);
  for (const node of new Set([...initial, ...memberIds(metadata)])) {
    const { broker } = world.processes[node - 1]!;
    const problem = broker?.stopped ?? broker?.outOfService ?? "";
    if (problem === "" && isAlive(metadata, node)) continue;
    throw new NotYet(`n${node} has not rejoined the cluster. ${problem}`.trim());
  }
  for (const [key, { replicas, isr }] of metadata.partitions) {
    const late = replicas.find((node) => isMember(metadata, node) && !isr.includes(node));
    if (late !== undefined) throw new NotYet(`n${late} has not rejoined the ISR of ${key}.`);
  }
}

function healNetwork(context: ClusterContext, network: NetworkSettings): void {
  const { world } = context;
  if (world.cuts.length > 0) context.act({ kind: "heal" });
  for (const { from, to } of world.links.slice()) {
    const healthy = { bothWays: false, isCut: false, lossPercent: 0, extraLatencyUs: 0 };
    context.act({ kind: "setLink", from, to, ...healthy });
  }
  const settings = ["latencyMinUs", "latencyMaxUs", "lossPercent"] as const;
  if (settings.some((name) => world.network[name] !== network[name])) {
    context.act({ kind: "setNetwork", ...network });
  }
  for (const { id, heldAtUs, isWaiting } of world.flights()) {
    if (heldAtUs !== null && !isWaiting) context.act({ kind: "releaseMessage", message: id });
  }
}

function healBroker(context: ClusterContext, process: Process): void {
  const { world } = context;
  const { node, clock } = process;
  for (const fault of DISK_FAULTS) {
    if (world.disk(node).faults[fault]) context.act({ kind: "diskFault", node, fault, on: false });
  }
  if (clock.percent !== 100) context.act({ kind: "skewClock", node, percent: 100 });
  const byMs = world.wallClockMs - clock.wallClockMs(world.nowUs);
  if (Math.abs(byMs) > CLOCK_ERROR_MS) context.act({ kind: "moveWallClock", node, byMs });
  if (process.state !== "running") context.act({ kind: "restart", node });
  if (process.isPaused) context.act({ kind: "resume", node });
  for (const stage of Array.from(process.broker?.heldStages ?? [])) {
    context.act({ kind: "holdStage", node, stage, on: false });
  }
}
