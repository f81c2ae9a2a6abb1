import type { NodeView } from "@chronik/core/view";
import { resendCommands } from "../command/clientCommands.ts";
import { acts } from "../command/command.ts";
import type { Command } from "../command/command.ts";
import { objectCommands } from "../command/objectCommands.ts";
import type { ObjectCommands } from "../command/objectCommands.ts";
import { selects } from "../command/panelCommands.ts";
import { possibleCommands } from "../command/realBrokers.ts";
import type { PageState } from "../../page.ts";
import { chosenConsumers, clientsField } from "../../panels/clients/simulatedClients.ts";
import { isRaftLesson, lessonExtras, raftStoryCommands } from "./raftStoryCommands.ts";
import {
  clientRecordCommands,
  raftRecordCommands,
  replicaRecordCommands,
} from "./recordCommands.ts";

/** The commands that a lesson puts before "More…" for a node or a client; null for other objects. */
export function storyCommands(ref: string, state: PageState): ObjectCommands | null {
  const whole = objectCommands(ref, state);
  const node = state.world?.nodes[ref.replace(/^node:/, "")];
  if (whole === null || (node === undefined && !ref.startsWith("client:"))) return null;
  if (node === undefined && ref !== "client:c1")
    return { ...whole, commands: [...restartCommands(ref, state), ...whole.commands] };
  const own = node === undefined ? [] : nodeCommands(node, whole.commands, state);
  const records = possibleCommands(recordCommands(node, state), state);
  return { title: whole.title, commands: [...own, ...records] };
}

function restartCommands(ref: string, state: PageState): readonly Command[] {
  const group = state.world?.clients.find(({ name }) => ref === `client:${name}`)?.group;
  const consumers = group == null ? [] : chosenConsumers(group, { ...state, selectedClient: null });
  if (consumers.length === 0) return [];
  return Object.entries(state.lesson?.restarts ?? {}).map(([name, settings]) => ({
    id: name,
    name,
    section: "settings",
    disabledReason: null,
    does: acts({ kind: "restartClient", ...clientsField(consumers), ...settings }),
  }));
}

function recordCommands(node: NodeView | undefined, state: PageState): readonly Command[] {
  if (node !== undefined && node.process !== "running") return [];
  if (isRaftLesson(state))
    return [
      ...raftRecordCommands(node, state),
      ...(node ? [] : lessonExtras(resendCommands(state), state)),
    ];
  return node === undefined ? clientRecordCommands(state) : replicaRecordCommands(node, state);
}

function nodeCommands(
  node: NodeView,
  all: readonly Command[],
  state: PageState,
): readonly Command[] {
  const { world, realBrokers } = state;
  const { name, process, hasPower, isPaused, isDamaged } = node;
  const isCutOff = world?.cuts.some(({ nodes }) => nodes.includes(name)) ?? false;
  const runs = process === "running";
  const isRaft = isRaftLesson(state);
  const isSlow = world?.diskFaults[name]?.slow ?? false;
  // A command keeps its usual name unless it has a simpler one here.
  const offers: readonly (readonly [id: string, isOffered: boolean, name?: string | undefined])[] =
    [
      ["repair", isDamaged],
      ["restart", !runs, hasPower ? undefined : `Power on ${name}`],
      ["pause", isPaused],
      ["kill", runs],
      ["killProcess", runs && !isRaft, `Kill ${name}’s process`],
      ["cut", runs || isCutOff],
      [
        "fault:slow",
        isSlow || (runs && (!isRaft || state.lesson!.menu.includes("fault:slow"))),
        isSlow ? `Restore ${name}’s disk speed` : `Slow down ${name}’s disk`,
      ],
    ];
  const disk: Command = {
    id: `disk:${name}`,
    name: `Inspect ${name}’s disk`,
    section: "node",
    disabledReason: null,
    does: selects({ kind: "disk", node: name }),
  };
  return [
    ...offers.flatMap(([id, isOffered, text]) => {
      const command = isOffered ? all.find((one) => one.id === `${id}:${name}`) : undefined;
      return command === undefined ? [] : [{ ...atTopLevel(command, text), section: "node" }];
    }),
    ...possibleCommands(raftStoryCommands(node, all, state), state).map((command) => ({
      ...atTopLevel(command),
      section: "raft",
    })),
    ...(realBrokers == null && !isRaft ? [disk] : []),
  ];
}

/** A lesson shows every command at the top level, under its full name. */
function atTopLevel(command: Command, name: string = command.name): Command {
  const { short: _, submenu: _submenu, isOn: _isOn, ...rest } = command;
  return { ...rest, name };
}
