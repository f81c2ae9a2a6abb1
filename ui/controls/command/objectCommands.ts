import { flightLabel } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { clientCommands, requestCommands } from "./clientCommands.ts";
import { clusterCommands, powerCommands } from "./clusterCommands.ts";
import type { Command } from "./command.ts";
import { does } from "./command.ts";
import { lessonCommands } from "./lessonCommands.ts";
import { linkCommands } from "./linkCommands.ts";
import { brushedFlight, messageCommands } from "./messageCommands.ts";
import { holdCommands, nodeCommands, stageCommands, diskMenuCommands } from "./nodeCommands.ts";
import { pageCommands } from "./pageCommands.ts";
import { isInternal, partitionCommands, topicCommands } from "./partitionCommands.ts";
import { possibleCommands } from "./realBrokers.ts";
import { requestFaultCommands } from "./requestFaultCommands.ts";
import { branchCommands, eventJumpCommands, readySteps, timeCommands } from "./timeCommands.ts";

/** An object on the page, and its commands. */
export interface ObjectCommands {
  /** For example "n1", "link n1 to n2" or "entry 20". */
  readonly title: string;
  readonly commands: readonly Command[];
}

/** Looks up an object by brush id (see `WorldView`). Null if it does not exist or has no commands. */
export function objectCommands(ref: string, state: PageState): ObjectCommands | null {
  const own = ownCommands(ref, state);
  if (own === null) return null;
  const all = [...own.commands, ...eventJumpCommands(ref, own.title, state)];
  const commands = possibleCommands(all, state);
  return commands.length === 0 ? null : { ...own, commands };
}

function ownCommands(ref: string, state: PageState): ObjectCommands | null {
  const [kind, name = "", more = ""] = ref.split(":");
  switch (kind) {
    case "node": {
      const own = nodeCommands(name, state);
      return { title: name, commands: own.length === 0 ? [] : [...own, ...powerCommands(state)] };
    }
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
    case "partition":
    case "record":
      return { title: name, commands: partitionCommands(name, state) };
    case "client":
      return { title: name, commands: clientCommands(name, state) };
    case "request":
      return { title: `request ${name}`, commands: requestCommands(Number(name), state) };
    case "batch": {
      const node = state.world?.nodes[name];
      if (node === undefined) return null;
      const commands = [...readySteps(name, state.selectedNode), ...holdCommands(node, state)];
      return { title: `Ready ${more} on ${name}`, commands };
    }
    case "stage": {
      const node = state.world?.nodes[name];
      if (node === undefined) return null;
      return { title: `${name}’s Ready loop`, commands: stageCommands(node, more, state) };
    }
    case "entry":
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
export function selectCommands({ world, selectedNode }: PageState): readonly Command[] {
  return (world?.nodeNames ?? []).map((node, at) => ({
    id: `select:${node}`,
    name: `Select ${node}`,
    words: "node open",
    key: `${at + 1}`,
    section: "select",
    isOn: node === selectedNode,
    disabledReason: null,
    does: does({ kind: "selectNode", node }),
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
    ...clusterCommands(state),
    ...branchCommands(state),
    ...pageCommands(state),
    ...topics.filter((topic) => !isInternal(topic)).flatMap((topic) => topicCommands(topic, state)),
    ...partitions.flatMap((name) => partitionCommands(name, state)),
    ...(world?.clients ?? []).flatMap(({ name }) => clientCommands(name, state)),
    ...(inFlight.length === 0 ? messageCommands(null, state) : []),
    ...inFlight.flatMap((flight) => messageCommands(flight, state)),
    ...nodes.flatMap((from, at) =>
      nodes.slice(at + 1).flatMap((to) => linkCommands(from, to, state)),
    ),
    ...requestFaultCommands(state),
  ];
  return [...new Map(all.map((command): [string, Command] => [command.id, command])).values()];
}
