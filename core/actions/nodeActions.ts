import { integer, oneOf, optional, withRule } from "../base/field.ts";
import { nodeId } from "../base/ids.ts";
import { longSpan, say } from "../base/richText.ts";
import type { RichText } from "../base/richText.ts";
import { READY_STAGE_TITLES, READY_STAGES } from "../broker/io.ts";
import type { ReadyStage } from "../broker/io.ts";
import type { PartitionMetadata } from "../metadata/clusterMetadata.ts";
import { isObserver } from "../metadata/majority.ts";
import { NODES_MAX, WALL_CLOCK_MAX_MS } from "../machines/options/runOptions.ts";
import { label } from "./action.ts";
import type { ActionText, ActionWorld, ActionTable } from "./action.ts";
import { namesAre, node, nodes, onOff, optionalGroup } from "./fields.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import type { ReadyLoop } from "../broker/consensus/readyLoop.ts";

/** Actions on a node's process, clocks and power. */

/** An action whose only field is a node. */
export interface NodeAction<Kind extends string> {
  readonly kind: Kind;
  readonly node: number;
}

/** An action on one of a node's Raft groups. */
export interface MemberAction<Kind extends string> extends NodeAction<Kind> {
  /** A partition in "raft" mode, such as "orders-0". Default: the metadata group. */
  readonly raftGroup?: string;
}

/** Powers off the node, which loses its memory and unsynced disk writes. */
const kill: ActionTable<NodeAction<"kill">> = {
  fields: { node },
  check: (action, world) => mustRun(action.node, world, "kill"),
  take: (action, world) => world.losePower(processOf(action.node, world)),
  describe: (_, { name }) => ({
    did: say`powered off ${name}`,
    effect: say`${name} lost power`,
    fault: "power failure",
  }),
  command: label("Power off"),
};

/** Kills the process, like `kill -9`. The machine stays up and still flushes the page cache. */
const killProcess: ActionTable<NodeAction<"killProcess">> = {
  fields: { node },
  check: (action, world) => mustRun(action.node, world, "kill"),
  take: (action, world) => world.killProcess(processOf(action.node, world)),
  describe: (_, { name }) => ({
    did: say`killed the process on ${name}`,
    effect: say`${name} killed`,
    fault: "kill",
  }),
  command: label("Kill process", "on"),
};

/** Hands over the broker's leadership and then ends its process, like SIGTERM. */
const shutDown: ActionTable<NodeAction<"shutDown">> = {
  fields: { node },
  isTraced: true,
  check: ({ node }, world) =>
    mustStep(node, world, "shut down") ??
    (processOf(node, world).isShuttingDown ? `n${node} is already shutting down.` : null),
  take: (action, world) => world.shutDown(processOf(action.node, world)),
  describe: (_, { name }) => shutdownText(name),
  command: label("Shut down"),
};

const shutdownText = (name: RichText): ActionText => ({
  did: say`began a controlled shutdown of ${name}`,
  effect: say`${name} is shutting down`,
  note: "It tries to hand over its leadership to other brokers before it stops.",
});

/** Only the handover of `shutDown`, without its waits. The broker keeps running, fenced, until it is killed. */
export const handOver: ActionTable<NodeAction<"handOver">> = {
  fields: { node },
  isTraced: true,
  check: (action, world) => mustStep(action.node, world, "shut down"),
  take: (action, world) => {
    const process = processOf(action.node, world);
    process.isShuttingDown = true;
    world.step(process, { kind: "handOver" });
  },
  describe: (_, { name }) => shutdownText(name),
};

/** Starts a new broker that recovers from the node's disk. */
const restart: ActionTable<NodeAction<"restart">> = {
  fields: { node },
  check: (action, world) => mustBeDown(action.node, world),
  take: (action, world) => world.restart(processOf(action.node, world)),
  describe: (_, { name }) => ({ did: say`restarted ${name}`, effect: say`${name} restarted` }),
  command: label("Restart"),
};

/** Makes the node start an election, as if its election timer had expired. */
const timeOut: ActionTable<MemberAction<"timeOut">> = {
  fields: { node, raftGroup: optionalGroup },
  check: (action, world) =>
    action.raftGroup === undefined && isObserver(world.options, action.node)
      ? `n${action.node} is an observer, so it has no election timer.`
      : (mustVote(action.node, world) ?? mustRunGroup(action, world, "time out")),
  take: ({ node, raftGroup }, world) =>
    world.step(processOf(node, world), { kind: "timeOut", raftGroup }),
  describe: (_, { name, isController }) => ({
    did: say`timed out ${name}`,
    effect: say`${name} timed out`,
    fault: "election",
    note: isController
      ? "It is already the Raft leader, so nothing happens."
      : "It now assumes that there is no Raft leader.",
    tone: "plain",
    isMinor: true,
  }),
  command: label("Time out"),
};

/**
 * Pauses the process, like SIGSTOP or a long garbage collection. Inputs are queued and the disk keeps
 * working. The process is not notified of the pause when it resumes.
 */
const pause: ActionTable<NodeAction<"pause">> = {
  fields: { node },
  isTraced: true,
  check: (action, world) =>
    mustRun(action.node, world, "pause") ??
    (isPaused(action.node, world) ? `n${action.node} is already paused.` : null),
  take: (action, world) => processOf(action.node, world).pause(),
  describe: (_, { name, isController }) => ({
    did: say`paused ${name}`,
    effect: say`${name} paused`,
    fault: "pause",
    note: isController
      ? "It was the Raft leader, and a paused leader sends no heartbeats."
      : "Its process is frozen: incoming messages queue up, and nothing is sent.",
    isMarked: true,
  }),
  command: label("Pause"),
};

const resume: ActionTable<NodeAction<"resume">> = {
  fields: { node },
  isTraced: true,
  check: (action, world) =>
    mustRun(action.node, world, "resume") ??
    (isPaused(action.node, world) ? null : `n${action.node} is not paused.`),
  take: (action, world) => world.resume(processOf(action.node, world)),
  describe: (_, { name }) => ({
    did: say`resumed ${name}`,
    effect: say`${name} resumed`,
    note: "It does not know that time has passed, and handles its queued messages first.",
    isMarked: true,
  }),
  command: label("Resume"),
};

/** Sets the rate of the node's clock, without making it jump. */
export interface SkewClockAction {
  readonly kind: "skewClock";
  readonly node: number;
  /** 100 is real time, and 50 is half speed. */
  readonly percent: number;
}

const skewClock: ActionTable<SkewClockAction> = {
  fields: {
    node,
    percent: withRule(
      integer(10, 1_000),
      (min, max) => `The clock rate must be between ${min} and ${max} percent.`,
    ),
  },
  isTraced: true,
  check: (action, world) =>
    processOf(action.node, world).clock.percent === action.percent
      ? `n${action.node}'s clock already runs at ${action.percent} percent.`
      : null,
  take: ({ node, percent }, world) => processOf(node, world).clock.setPercent(percent, world.nowUs),
  describe: ({ percent }, { name }) => ({
    did: say`set the clock rate on ${name} to ${percent}%`,
    effect: say`clock on ${name} at ${percent}%`,
    ...(percent === 100
      ? { note: "The clock keeps the drift that it has accumulated.", tone: "ok" }
      : {
          fault: "clock skew",
          note: `Its timers expire ${percent > 100 ? "sooner" : "later"} than the other nodes expect.`,
        }),
  }),
  command: ({ percent }, node) => ({
    name: `Set clock rate on ${node} to ${percent}%`,
    short: `${percent}%`,
  }),
};

/** Steps the node's wall clock, as an operator or NTP does. Its monotonic clock is not affected. */
export interface MoveWallClockAction {
  readonly kind: "moveWallClock";
  readonly node: number;
  /** A negative value moves the clock back. */
  readonly byMs: number;
}

const moveWallClock: ActionTable<MoveWallClockAction> = {
  fields: { node, byMs: integer(-WALL_CLOCK_MAX_MS, WALL_CLOCK_MAX_MS) },
  isTraced: true,
  check: ({ node, byMs }, world) => {
    const toMs = processOf(node, world).clock.wallClockMs(world.nowUs) + byMs;
    return toMs < 0 || toMs > WALL_CLOCK_MAX_MS
      ? `Moving n${node}'s wall clock by ${byMs} ms would take it outside the years 1970 to 2199.`
      : null;
  },
  take: ({ node, byMs }, world) => {
    processOf(node, world).clock.wallOffsetUs += byMs * 1_000;
  },
  describe: ({ byMs }, { name }) => ({
    did: say`moved the wall clock on ${name} ${byMs < 0 ? "back" : "forward"} by ${longSpan(Math.abs(byMs))}`,
    effect: say`wall clock on ${name} moved`,
    fault: "clock jump",
    note: "Retention uses this clock; timeouts use a monotonic one, which does not jump.",
  }),
};

/** Sets or clears a breakpoint before a stage of the node's Ready loop. A restart clears it. */
export interface HoldStageAction extends MemberAction<"holdStage"> {
  readonly stage: ReadyStage;
  readonly on: boolean;
}

const holdStage: ActionTable<HoldStageAction> = {
  fields: { node, stage: oneOf(READY_STAGES), on: onOff, raftGroup: optionalGroup },
  words: ["node", "stage", "on"],
  isTraced: true,
  check: (action, world) => {
    const { node, stage, on } = action;
    const error = mustVote(node, world) ?? mustRunGroup(action, world, "hold");
    const held = partitionLoopOf(action, world)?.held ?? processOf(node, world).broker?.heldStages;
    const isHeld = held?.has(stage) ?? false;
    if (error !== null || isHeld !== on) return error;
    return on ? `n${node} is already held at that stage.` : `n${node} is not held at that stage.`;
  },
  take: ({ node, stage, on, raftGroup }, world) =>
    world.step(processOf(node, world), { kind: "holdStage", stage, on, raftGroup }),
  describe: ({ stage, on, raftGroup }, { name }) => ({
    did: say`${on ? "set" : "removed"} a breakpoint on ${name} before ${READY_STAGE_TITLES[stage]}`,
    effect: say`Ready loop on ${name} ${on ? "held" : "released"}`,
    fault: on ? "breakpoint" : undefined,
    note: on
      ? raftGroup === undefined
        ? "Its next metadata log Ready stops there; topic records are still written."
        : "Its next Ready in this Raft group stops there."
      : "Any Ready waiting there continues immediately.",
  }),
  command: ({ stage }, node) => {
    const short = `before ${READY_STAGE_TITLES[stage]}`;
    return { name: `Hold ${node} ${short}`, short };
  },
};

/** Makes the node take a snapshot. */
const snapshot: ActionTable<MemberAction<"snapshot">> = {
  fields: { node, raftGroup: optionalGroup },
  check: (action, world) => mustRunGroup(action, world, "snapshot"),
  take: ({ node, raftGroup }, world) =>
    world.step(processOf(node, world), { kind: "takeSnapshot", raftGroup }),
  describe: (_, { name }) => ({
    did: say`triggered a snapshot on ${name}`,
    effect: say`${name} started a snapshot`,
  }),
  command: label("Take a snapshot", "on"),
};

/** An action on the power of several nodes, such as those of a rack. */
export interface PowerAction<Kind extends string> {
  readonly kind: Kind;
  /** Default: all nodes. */
  readonly nodes?: readonly number[];
}

const poweredBy = ({ nodes }: PowerAction<string>, { processes }: ActionWorld): NodeProcess[] =>
  processes.filter(({ node }) => nodes?.includes(node) ?? true);

const NO_NODES = "The list of nodes is empty. Omit it to select all nodes.";

/** Powers off nodes simultaneously. */
const powerCut: ActionTable<PowerAction<"powerCut">> = {
  fields: { nodes: optional(nodes) },
  check: (action, world) => {
    if (action.nodes?.length === 0) return NO_NODES;
    if (poweredBy(action, world).some(({ state }) => state === "running")) return null;
    const state = action.nodes ? `${namesAre(action.nodes)} not` : "No node is";
    return `${state} running, so there is nothing to power off.`;
  },
  take: (action, world) => {
    for (const process of poweredBy(action, world)) {
      if (process.state !== "crashed") world.losePower(process);
    }
  },
  describe: ({ nodes }, { name }) => ({
    did: say`powered off ${nodes ? name : "all nodes"}`,
    effect: say`${nodes ? name : "all nodes"} lost power`,
    fault: "power failure",
    note: "Everything in memory and all unsynced writes are lost.",
    tone: "bad",
    isMarked: true,
  }),
  command: (action, target) =>
    action.nodes ? label("Power off")(action, target) : { name: "Power off all nodes" },
};

/** Starts those of the nodes that are not running. */
const powerOn: ActionTable<PowerAction<"powerOn">> = {
  fields: { nodes: optional(nodes) },
  check: (action, world) => {
    if (action.nodes?.length === 0) return NO_NODES;
    if (poweredBy(action, world).some(({ state }) => state !== "running")) return null;
    return `${action.nodes ? namesAre(action.nodes) : "All nodes are"} already running.`;
  },
  take: (action, world) => {
    for (const process of poweredBy(action, world)) {
      if (process.state !== "running") world.restart(process);
    }
  },
  describe: ({ nodes }, { name }) => ({
    did: nodes ? say`restarted ${name}` : "powered on all nodes",
    effect: nodes ? say`${name} restarted` : "power restored",
    note: "Each node recovers from its own disk.",
    tone: "ok",
    isMarked: true,
  }),
  command: (action, target) =>
    action.nodes ? label("Restart")(action, target) : { name: "Power on all nodes" },
};

/** Starts a new node with an empty disk, and has client 1 ask the cluster to add it. */
const addNode: ActionTable<{ readonly kind: "addNode" }> = {
  fields: {},
  check: (_, world) =>
    world.processes.length < NODES_MAX
      ? mustVote(1, world)
      : `The cluster already has the maximum of ${NODES_MAX} nodes.`,
  take: (_, world) => world.addNode(),
  describe: (_, target) => ({
    did: "added a node",
    effect: "node added",
    note: target.isObserver
      ? "It starts with an empty disk, and becomes an observer, which has no vote."
      : "It starts with an empty disk, catches up as a learner, and then becomes a voter.",
  }),
  command: () => ({ name: "Add a node" }),
};

/** The node must exist. */
export function processOf(node: number, { processes }: ActionWorld): NodeProcess {
  return processes[node - 1]!;
}

export function mustRun(node: number, world: ActionWorld, verb: string): string | null {
  if (processOf(node, world).state === "running") return null;
  return `n${node} is not running, so there is nothing to ${verb}.`;
}

export function mustBeDown(node: number, world: ActionWorld): string | null {
  return processOf(node, world).state === "running" ? `n${node} is already running.` : null;
}

export function mustVote(node: number, world: ActionWorld): string | null {
  return processOf(node, world).isStandalone ? `n${node} runs without Raft.` : null;
}

/** Returns why a broker cannot process an input now (down, paused or out of service), or null if it can. */
export function mustStep(node: number, world: ActionWorld, verb: string): string | null {
  const error = mustRun(node, world, verb);
  if (error !== null) return error;
  if (isPaused(node, world)) return `n${node} is paused. Resume it first.`;
  return processOf(node, world).broker?.diskProblem == null
    ? null
    : `n${node} is out of service until its disk is confirmed or replaced.`;
}

/** Like `mustStep`, and the broker must also have opened the action's group. */
export function mustRunGroup(
  action: MemberAction<string>,
  world: ActionWorld,
  verb: string,
): string | null {
  const { node, raftGroup } = action;
  const error = mustStep(node, world, verb);
  if (error !== null || raftGroup === undefined || partitionLoopOf(action, world)) return error;
  const partition = raftPartitionOf(raftGroup, world);
  if (partition === undefined) return noGroup(raftGroup);
  const name = world.options.emptyRaftLogs ? "the Raft group" : raftGroup;
  return partition.replicas.includes(nodeId(node))
    ? `n${node} is waiting to open ${name}. Let it reach a majority of the voters first.`
    : `n${node} is not a member of ${name}.`;
}

export function partitionLoopOf(
  { node, raftGroup = "" }: MemberAction<string>,
  world: ActionWorld,
): ReadyLoop | undefined {
  return processOf(node, world).broker?.raftPartitions?.groups.get(raftGroup)?.loop;
}

/** The newest metadata of a partition in "raft" mode, even if only a node that is off has it. */
export function raftPartitionOf(
  name: string,
  { processes }: ActionWorld,
): PartitionMetadata | undefined {
  const [newest] = processes
    .flatMap((one) => one.broker ?? one.remains ?? [])
    .sort((a, b) => b.appliedIndex - a.appliedIndex);
  const partition = newest?.metadata.partitions.get(name);
  return partition?.group === 0 ? undefined : partition;
}

export const noGroup = (name: string): string =>
  `There is no Raft group ${name}. Name a partition of a topic in raft mode.`;

const isPaused = (node: number, world: ActionWorld): boolean => processOf(node, world).isPaused;

export const nodeActions = {
  kill,
  killProcess,
  shutDown,
  restart,
  timeOut,
  pause,
  resume,
  skewClock,
  moveWallClock,
  holdStage,
  snapshot,
  powerCut,
  powerOn,
  addNode,
};
