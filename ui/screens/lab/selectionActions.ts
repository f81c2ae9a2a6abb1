import { DISK_FAULTS } from "@chronik/core/view";
import type { NodeView } from "@chronik/core/view";
import { clientCommands } from "../../controls/command/clientCommands.ts";
import { clusterCommands } from "../../controls/command/clusterCommands.ts";
import { does } from "../../controls/command/command.ts";
import type { Command } from "../../controls/command/command.ts";
import { resetMenu } from "../../controls/command/consumerCommands.ts";
import { DELAYS_US, messageCommands } from "../../controls/command/messageCommands.ts";
import { nodeCommands, stageCommands } from "../../controls/command/nodeCommands.ts";
import { objectCommands } from "../../controls/command/objectCommands.ts";
import { panelCommands } from "../../controls/command/panelCommands.ts";
import { partitionCommands } from "../../controls/command/partitionCommands.ts";
import { cutCommands, processCommands } from "../../controls/command/processCommands.ts";
import { possibleCommands } from "../../controls/command/realBrokers.ts";
import { requestFaultCommands } from "../../controls/command/requestFaultCommands.ts";
import { readySteps, timeCommands } from "../../controls/command/timeCommands.ts";
import { playDisabledReason } from "../../controls/time/playButton.ts";
import type { PageState } from "../../page.ts";
import { chosenConsumers, consumersOf, isRunning } from "../../panels/clients/simulatedClients.ts";
import { leaderOf } from "../../scenes/cluster/group.ts";
import { showsBoard } from "./tools/tabs.ts";

/**
 * The buttons beside the selection, in order. Each is a command whose `short` is its label and whose `section` is
 * its heading, or one of those below.
 */
export function selectionActions(state: PageState): readonly Command[] {
  const all = actionsFor(state);
  // Opening an object's full menu works on real brokers too.
  return all.filter((one) => one.id === "all" || possibleCommands([one], state).length > 0);
}

/** The values that the actions depend on. The overview's rarely change, which saves work in every frame. */
export function actionInputs(state: PageState): readonly unknown[] {
  const { world, realBrokers } = state;
  if (!showsBoard(state)) return [state];
  const leader = crownedNode(state);
  return [realBrokers, world?.nodeNames, world?.cuts, leader?.name, leader?.process];
}

/** A leader still leads while a candidate is in a later term, which in Manual mode can be for long. */
const crownedNode = ({ world }: PageState): NodeView | undefined =>
  leaderOf(Object.values(world?.nodes ?? {}));

/** The section of the main action and its companion. */
export const PRIMARY = "primary";
/** The section of the overview's two faults. */
export const LEADER = "leader";

/** The section of the three faults of a message or a consumer. */
export const THREE = "three";
/** A section without a heading. */
export const PLAIN = "plain";

/** A command's id, and its label if that is not the command's name. */
type Choice = string | readonly [id: string, label: string];

function section(
  title: string,
  from: readonly Command[],
  ...choices: readonly Choice[]
): Command[] {
  return choices.flatMap((choice) => {
    const [id, label] = typeof choice === "string" ? [choice] : choice;
    const command = from.find((one) => one.id === id);
    return command ? [{ ...command, short: label ?? command.name, section: title }] : [];
  });
}

function actionsFor(state: PageState): readonly Command[] {
  const { selection, world } = state;
  if (selection !== null && "node" in selection) {
    const node = world?.nodes[selection.node];
    return node === undefined ? [] : nodeActions(selection.kind, node, state);
  }
  if (selection?.kind === "message") return messageActions(selection.message, state);
  if (selection?.kind === "partition") return partitionActions(selection.partition, state);
  if (selection?.kind === "group") return groupActions(selection.group, state);
  if (selection?.kind === "transaction")
    return transactionActions(selection.transactionalId, state);
  const leader = crownedNode(state)?.name ?? null;
  return leaderFaults(LEADER, leader, ["Kill the leader", "Isolate the leader"], state);
}

/** Kills or isolates a leader. The buttons stay in place, disabled, while there is none. */
function leaderFaults(
  title: string,
  leader: string | null,
  [kill, cut]: readonly [string, string],
  state: PageState,
): readonly Command[] {
  const { world } = state;
  const node = world?.nodes[leader ?? world.nodeNames[0] ?? ""];
  if (node === undefined) return [];
  const [stops] = processCommands(node, state);
  const isolates = cutCommands(node, state).find(({ id }) => id === `cut:${node.name}`);
  if (stops === undefined || isolates === undefined) return [];
  const isCut = world?.cuts.some(({ nodes }) => nodes.includes(node.name)) === true;
  const none = leader === null ? "There is no leader." : null;
  const cannotCut = isCut ? `${node.name} is already isolated.` : isolates.disabledReason;
  return [
    {
      ...stops,
      id: "kill",
      short: kill,
      section: title,
      disabledReason: none ?? stops.disabledReason,
    },
    { ...isolates, id: "cut", short: cut, section: title, disabledReason: none ?? cannotCut },
  ];
}

function opens(title: string, id: string, name: string, ref: string, submenu?: string): Command {
  const menu = { kind: "menu", ref, ...(submenu !== undefined && { submenu }) } as const;
  return { id, name, section: title, disabledReason: null, does: [menu] };
}

const allCommandsOf = (title: string, ref: string): Command =>
  opens(title, "all", "All commands", ref);

function nodeActions(
  scene: "log" | "ready" | "disk",
  node: NodeView,
  state: PageState,
): readonly Command[] {
  const { name } = node;
  const [pause, cut, snapshot] = [`pause:${name}`, `cut:${name}`, `snapshot:${name}`];
  // As a switch, it is not mistaken for the button that pauses time.
  const own = nodeCommands(name, state).map((command) =>
    command.id === pause ? { ...command, name: `Pause ${name}`, isOn: node.isPaused } : command,
  );
  const isRunning = node.process === "running";
  const stop = state.realBrokers === "owned" ? `killProcess:${name}` : `kill:${name}`;
  const power = isRunning ? stop : `restart:${name}`;
  const killNine: readonly Choice[] =
    power === `kill:${name}` ? [[`killProcess:${name}`, "kill -9"]] : [];
  const diskFaults = (faults: readonly string[]): readonly Command[] =>
    section(
      "Disk faults",
      own.map((command) => ({ ...command, name: command.short ?? command.name })),
      ...[...faults.map((fault) => `fault:${fault}`), "tear", "failSync"].map(
        (id) => `${id}:${name}`,
      ),
    );
  if (scene === "ready") {
    return [
      ...readyPrimary(node, state),
      ...diskFaults(["slow", "lyingSync"]),
      ...section("Node", own, power, pause, cut),
      allCommandsOf("Node", `node:${name}`),
    ];
  }
  if (scene === "disk") {
    return [
      ...section(PRIMARY, own, power, ...killNine),
      ...diskFaults(DISK_FAULTS),
      ...section("Files", own, [snapshot, "Take a snapshot"]),
      allCommandsOf("Files", `disk:${name}`),
    ];
  }
  const submenu = (label: string, id: string): readonly Command[] => {
    const title = own.find((command) => command.id.startsWith(id))?.submenu?.name;
    return title === undefined ? [] : [opens("Faults", id, label, `node:${name}`, title)];
  };
  return [
    ...section("Faults", own, power, [`timeOut:${name}`, "Time out"], pause, cut),
    ...submenu("Clock rate", "clock:"),
    ...submenu("Links", "linkMenu:"),
    ...section(
      "Node",
      own,
      [snapshot, "Take a snapshot"],
      [`received:${name}`, "Requests received"],
    ),
    ...section("Node", clusterCommands(state), "addNode"),
    allCommandsOf("Node", `node:${name}`),
  ];
}

/** Moves the Ready on: releases its hold, finishes its fsync, or takes the smallest step. */
function readyPrimary(node: NodeView, state: PageState): readonly Command[] {
  const { name } = node;
  const { gate = null, stages = [] } = state.world?.readies[name] ?? {};
  const next = section(PRIMARY, readySteps(name, name), [`nextReady:${name}`, "Next Ready"]);
  if (gate?.state === "writing" && state.realBrokers == null) {
    const spanUs = Math.max(1, gate.endsAtUs - (state.world?.nowUs ?? 0));
    const finish = {
      id: "finish",
      name: "Finish the fsync",
      section: PRIMARY,
      disabledReason: playDisabledReason(state),
    };
    return [{ ...finish, does: does({ kind: "runFor", spanUs }) }, ...next];
  }
  const held = stages.find(({ isHeld, state }) => isHeld && state === "here");
  const [release] = held === undefined ? [] : stageCommands(node, held.name, state);
  if (release !== undefined) return [{ ...release, section: PRIMARY }, ...next];
  return [...section(PRIMARY, timeCommands(state), ["nextMoment", "Next step"]), ...next];
}

function messageActions(id: number, state: PageState): readonly Command[] {
  const { message, world } = state;
  const flight =
    world?.flights.find((one) => one.id === id) ?? (message === "missing" ? null : message?.flight);
  if (flight?.id !== id) return [];
  const own = messageCommands(flight, state);
  return [
    ...section(PRIMARY, own, [`deliver:${id}`, `Deliver to ${flight.to}`]),
    ...section(
      THREE,
      own,
      [`drop:${id}`, "Drop"],
      [`delay:${id}:${DELAYS_US[0]}`, "Delay"],
      [`duplicate:${id}`, "Duplicate"],
    ),
  ];
}

function partitionActions(name: string, state: PageState): readonly Command[] {
  const partition = state.world?.partitions[name];
  if (partition === undefined) return [];
  const { leader, topic } = partition;
  const kill = leader === null ? "Kill its leader" : `Kill its leader, ${leader}`;
  return [
    ...leaderFaults("Faults", leader, [kill, "Isolate its leader"], state),
    ...section(
      "Faults",
      [...requestFaultCommands(state), ...panelCommands(state)],
      ["injectFault:Produce:dropResponse", "Drop next response"],
      ["faults", "Inject a fault…"],
    ),
    ...section(
      "Partition",
      partitionCommands(name, state),
      [`read:${name}`, "Read back"],
      [`producer:${topic}`, "Start a producer"],
      [`reassign:${name}`, "Reassign"],
    ),
    allCommandsOf("Partition", `partition:${name}`),
  ];
}

function groupActions(group: string, state: PageState): readonly Command[] {
  const own = objectCommands(`group:${group}`, state)?.commands ?? [];
  const model = chosenConsumers(group, state).at(-1);
  const join = `join:${group}:${model?.groupProtocol ?? "classic"}`;
  if (model !== undefined)
    return [
      ...section(PRIMARY, own, [join, "Add a consumer"]),
      ...memberActions(group, state),
      opens(PLAIN, "resetOffsets", "Reset offsets", `group:${group}`, resetMenu(group)),
      allCommandsOf(PLAIN, `group:${group}`),
    ];
  return [
    ...section(PRIMARY, own, [join, "Add a consumer"], [`join:${group}:consumer`, "KIP-848"]),
    ...section(
      "Faults",
      own,
      [`rebalanceGroup:${group}`, "Rebalance"],
      [`expireMember:${group}:`, "Expire all members"],
    ),
    ...section("Group", panelCommands(state), ["clients", "Clients and offsets"]),
    ...(own.length === 0 ? [] : [allCommandsOf("Group", `group:${group}`)]),
  ];
}

/** These act on the consumer that the user has picked, or else on the newest one to which they apply. */
function memberActions(group: string, state: PageState): readonly Command[] {
  const all = consumersOf(group, state.world).map(({ client }) => client);
  const { client } = chosenConsumers(group, state).at(-1)!;
  const down = all.findLast((one) => !isRunning(one, state.world));
  const restarted = client === state.selectedClient ? client : (down ?? client);
  const button = (verb: string, id: string, of: number): Command => {
    const commands = clientCommands(`c${of}`, state);
    const [command] = section(THREE, commands, `${id}:c${of}`);
    const disabledReason = `c${of} is not running.`;
    return command ?? { id, name: `${verb} c${of}`, section: THREE, disabledReason, does: [] };
  };
  return [
    button("Crash", "crash", client),
    button("Stop", "stop", client),
    button("Restart", "restartClient", restarted),
  ];
}

function transactionActions(id: string, state: PageState): readonly Command[] {
  const producers = state.world?.transactions?.producers ?? [];
  const producer = producers.findLast(({ transactionalId }) => transactionalId === id);
  const clients = section("Producer", panelCommands(state), ["clients", "Show clients"]);
  if (producer === undefined) return clients;
  const { name, isInTransaction } = producer;
  const own = clientCommands(name, state);
  const writes = own.filter((command) => command.id.startsWith("write:"));
  const primary: readonly Choice[] = isInTransaction
    ? [
        [`commit:${name}`, "Commit"],
        [`abort:${name}`, "Abort"],
      ]
    : [[`begin:${name}`, "Begin a transaction"]];
  return [
    ...section(PRIMARY, own, ...primary),
    ...writes.map((command) => ({ ...command, section: "Records" })),
    ...section("Faults", own, `crash:${name}`, [`transactional:${id}`, "Start a successor"]),
    ...clients,
    allCommandsOf("Producer", `client:${name}`),
  ];
}
