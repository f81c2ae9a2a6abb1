import { flightLabel } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { groupNames, transactionalIds } from "../../screens/lab/selection.ts";
import { stageMenu } from "../../screens/stage/stageMenu.ts";
import { acksCommands, clientCommands, requestCommands, resendCommands } from "./clientCommands.ts";
import { clusterCommands, powerCommands } from "./clusterCommands.ts";
import type { Command } from "./command.ts";
import { does } from "./command.ts";
import { consumerCommands } from "./consumerCommands.ts";
import { lessonCommands } from "./lessonCommands.ts";
import { linkCommands } from "./linkCommands.ts";
import { brushedFlight, messageCommands, readCommand } from "./messageCommands.ts";
import { holdCommands, nodeCommands, stageCommands, diskMenuCommands } from "./nodeCommands.ts";
import { pageCommands } from "./pageCommands.ts";
import { nodeSceneCommands, selects, showCommand, whyCommand } from "./panelCommands.ts";
import { isInternal, partitionCommands, topicCommands } from "./partitionCommands.ts";
import { rackCommands } from "./rackCommands.ts";
import {
  inboxCommands,
  manualCommands,
  messagesTo,
  raftGroupCommands,
} from "./raftGroupCommands.ts";
import { possibleCommands } from "./realBrokers.ts";
import { groupCommands, requestFaultCommands } from "./requestFaultCommands.ts";
import { withoutStageKeys } from "./stageKeys.ts";
import { branchCommands, eventJumpCommands, readySteps, timeCommands } from "./timeCommands.ts";

/** An object on the page, and its commands. */
export interface ObjectCommands {
  /** For example "n1", "link n1 to n2" or "entry 20". */
  readonly title: string;
  readonly commands: readonly Command[];
}

/** These objects have a "Why?" command. */
const EXPLAINED = /^(node|entry|partition|replica|request|event):/;

/** Looks up an object by brush id (see `WorldView`). Null if it does not exist or has no commands. */
export function objectCommands(ref: string, state: PageState): ObjectCommands | null {
  const own = ownCommands(ref, state);
  if (own === null) return null;
  const all = [...own.commands, ...eventJumpCommands(ref, own.title, state)];
  const exists = ref.startsWith("event:")
    ? isListed(ref, state)
    : all.length > 0 || isListed(ref, state);
  if (exists && EXPLAINED.test(ref)) all.push(whyCommand(ref, own.title));
  const commands = possibleCommands(all, state);
  return commands.length === 0 ? null : { ...own, commands };
}

/** Whether the run has this entry, or this event with an explanation. Neither has commands of its own. */
function isListed(ref: string, { world }: PageState): boolean {
  const [kind, number] = ref.split(":");
  if (kind === "event") return world?.events.some(({ subject }) => subject === ref) === true;
  return (
    kind === "entry" &&
    Object.values(world?.logs ?? {}).some((log) => log.lastIndex >= Number(number))
  );
}

function ownCommands(ref: string, state: PageState): ObjectCommands | null {
  const [kind, name = "", more = ""] = ref.split(":");
  switch (kind) {
    case "node": {
      const own = nodeCommands(name, state);
      const all = [
        ...manualCommands(name, state),
        ...own,
        ...nodeSceneCommands(name),
        ...powerCommands(state),
      ];
      return { title: name, commands: own.length === 0 ? [] : all };
    }
    case "rack":
      return { title: `rack ${name}`, commands: rackCommands(state, name) };
    case "disk": {
      const node = state.world?.nodes[name];
      return node === undefined
        ? null
        : { title: `${name}’s disk`, commands: diskMenuCommands(node, state) };
    }
    case "link": {
      const [from = "", to = ""] = name.split(">");
      return { title: `link ${from} to ${to}`, commands: linkCommands(from, to, state) };
    }
    case "message": {
      const flight = state.world?.flights.find(({ id }) => id === Number(name)) ?? null;
      if (flight === null) return null;
      return { title: flightLabel(flight), commands: messageCommands(flight, state) };
    }
    case "inbox": {
      const messages = messagesTo(name, state).map((flight) => ({
        ...readCommand(flight),
        short: flightLabel(flight),
      }));
      return { title: `${name}’s inbox`, commands: [...inboxCommands(name, state), ...messages] };
    }
    case "lecture":
      return { title: name, commands: stageMenu(name, allCommands(state), state) };
    case "partition":
    case "record":
      return { title: name, commands: partitionCommands(name, state) };
    case "replica":
      return { title: `${name} on ${more}`, commands: partitionCommands(name, state) };
    case "group": {
      const id = ref.slice("group:".length);
      const group = state.world?.groups.find((one) => one.name === id);
      const commands = [
        ...consumerCommands(id, state),
        ...(group ? groupCommands(group, state) : []),
      ];
      return { title: `group ${id}`, commands };
    }
    case "client":
      return { title: name, commands: clientCommands(name, state) };
    case "request":
      return { title: `request ${name}`, commands: requestCommands(Number(name), state) };
    case "batch": {
      const node = state.world?.nodes[name];
      if (node === undefined) return null;
      const commands = [...readySteps(name, state.selectedNode), ...holdCommands(node, state)];
      return { title: `Ready ${more} on ${name}`, commands: withoutStageKeys(commands, state) };
    }
    case "stage": {
      const node = state.world?.nodes[name];
      if (node === undefined) return null;
      return { title: `${name}’s Ready loop`, commands: stageCommands(node, more, state) };
    }
    case "entry":
    case "event":
    case "term":
      return { title: `${kind} ${name}`, commands: [] };
    default:
      return null;
  }
}

/** The commands that currently have a shortcut. Those for the hovered message take precedence. */
export function keyCommands(state: PageState): readonly Command[] {
  const flight = brushedFlight(state);
  const selected = state.selectedNode;
  return [
    ...(flight === null ? [] : messageCommands(flight, state)),
    ...lessonCommands(state),
    ...timeCommands(state),
    ...nodeCommands(selected, state),
    ...branchCommands(state),
    ...pageCommands(state),
    ...selectCommands(state),
  ].filter(({ key }) => key !== undefined);
}

/** One command per node; the key "1" selects the first. */
export function selectCommands({
  world,
  selectedNode,
  selection,
  route,
}: PageState): readonly Command[] {
  const kind = selection !== null && "node" in selection ? selection.kind : "log";
  return (world?.nodeNames ?? []).map((node, at) => ({
    id: `select:${node}`,
    name: `Select ${node}`,
    words: "node open",
    key: `${at + 1}`,
    section: "select",
    isOn: node === selectedNode,
    disabledReason: null,
    does: route.screen === "lab" ? selects({ kind, node }) : does({ kind: "selectNode", node }),
  }));
}

/** Every command, for the palette to search. */
export function allCommands(state: PageState): readonly Command[] {
  const { world } = state;
  const nodes = world?.nodeNames ?? [];
  const nowUs = world?.nowUs ?? 0;
  const partitions = world?.partitionNames ?? [];
  const topics = [...new Set(partitions.flatMap((name) => world?.partitions[name]?.topic ?? []))];
  const inFlight = (world?.flights ?? []).filter(
    ({ arrivesAtUs, lostAtUs, heldAtUs }) =>
      heldAtUs !== null || (arrivesAtUs > nowUs && (lostAtUs === null || lostAtUs > nowUs)),
  );
  const all = [
    ...lessonCommands(state),
    ...timeCommands(state),
    ...selectCommands(state),
    ...nodes.flatMap((node) => nodeCommands(node, state)),
    ...rackCommands(state),
    ...clusterCommands(state),
    ...raftGroupCommands(state),
    ...branchCommands(state),
    ...pageCommands(state),
    ...topics.filter((topic) => !isInternal(topic)).flatMap((topic) => topicCommands(topic, state)),
    ...partitions.flatMap((name) => partitionCommands(name, state)),
    ...acksCommands(state),
    ...resendCommands(state),
    ...(world?.clients ?? []).flatMap(({ name }) => clientCommands(name, state)),
    ...(world?.clientSettings ?? []).flatMap(({ client }) => clientCommands(`c${client}`, state)),
    ...groupNames(state).flatMap((group) => consumerCommands(group, state)),
    ...(inFlight.length === 0 ? messageCommands(null, state) : []),
    ...inFlight.flatMap((flight) => messageCommands(flight, state)),
    ...nodes.flatMap((from, at) =>
      nodes.slice(at + 1).flatMap((to) => linkCommands(from, to, state)),
    ),
    ...requestFaultCommands(state),
    ...nodes.flatMap((node) => [...nodeSceneCommands(node), whyCommand(`node:${node}`, node)]),
    ...partitions.flatMap((partition) => [
      showCommand({ kind: "partition", partition }, partition),
      whyCommand(`partition:${partition}`, partition),
    ]),
    ...groupNames(state).map((group) => showCommand({ kind: "group", group }, `group ${group}`)),
    ...transactionalIds(state).map((transactionalId) =>
      showCommand({ kind: "transaction", transactionalId }, `transaction ${transactionalId}`),
    ),
  ];
  return [...new Map(all.map((command): [string, Command] => [command.id, command])).values()];
}
