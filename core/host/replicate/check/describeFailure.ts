import { inspect } from "node:util";
import { formatList, nodeName, nodeNames } from "../../../base/format.ts";
import { NO_INDEX } from "../../../base/ids.ts";
import type { Call, SimAction } from "../../../explore/faults/simWorld.ts";
import type { Verdict } from "../../../explore/verdict.ts";
import type { MemberCall, MemberWorld } from "../../../replicateCheck/memberWorld.ts";
import type { Envelope, Mistake, Witness } from "../../../replicateCheck/replicas.ts";
import { MACHINE_RUNS } from "../../../replicateCheck/rules.ts";
import type { UserWorkload } from "./userWorkload.ts";

const COMMANDS_SHOWN = 40;

export interface Failure {
  readonly world: MemberWorld;
  readonly verdict: Verdict;
  /** False if the run itself passed, and only a restore of one of its states failed. */
  readonly hasFaults: boolean;
}

/** The commands up to the failure, by index. */
export const commandsOf = ({ replicas }: MemberWorld): (readonly [number, Envelope])[] =>
  [...replicas.applied]
    .filter(([index]) => index <= (replicas.mistake?.index ?? Infinity))
    .map(([index, { envelope }]) => [index, envelope]);

/** What went wrong, the likely cause, and the commands and faults that lead there. */
export function describeFailure({ world, verdict, hasFaults }: Failure, seed: number): string {
  const { replicas } = world;
  const { mistake } = replicas;
  const { impure, scheduling } = (replicas.workload as UserWorkload).effects;
  const commands = commandsOf(world).map(
    ([index, envelope]) => `entry ${index}: ${show(replicas.commandOf(envelope))}`,
  );
  const skipped = commands.length - COMMANDS_SHOWN;
  if (skipped > 1) commands.splice(0, skipped, `${skipped} earlier commands`);
  const faults = world.run.actions.flatMap((action) => faultOf(action) ?? []);
  const isOurs = mistake === null && verdict.rule !== MACHINE_RUNS.name;
  const lines = [
    mistake === null || scheduling.size === 0
      ? verdict.text
      : `${verdict.text} The machine scheduled work with ${formatList([...scheduling])}.`,
    ...(mistake === null ? [] : explain(mistake, [...impure], scheduling.size > 0)),
    ...(isOurs ? ["This looks like a bug in replicate() itself. Please report it."] : []),
    ...list("Commands", commands),
    ...(hasFaults ? list("Faults", faults) : []),
    `Repeat it with the option seed: ${seed}.`,
  ];
  return lines.join("\n");
}

/** One line for each machine, with its value and its history. */
export function describeWitnesses({ witnesses, difference }: Mistake): string[] {
  const values = difference === undefined ? [] : [difference.expected, difference.actual];
  return witnesses.map((witness, at) => {
    const value = at in values ? ` has ${show(values[at])}, and` : "";
    return `  ${witness.name}${value} ${historyOf(witness)}.`;
  });
}

function explain(
  mistake: Mistake,
  impureCalls: readonly string[],
  hasScheduled: boolean,
): string[] {
  const { witnesses, difference } = mistake;
  const lines = describeWitnesses(mistake);
  if (hasScheduled)
    lines.push(
      "A callback runs at another point of the log on each node. Change the state only in apply, and propose a command for a later change.",
    );
  const restores = witnesses.flatMap(({ restored }) => restored ?? []);
  if (impureCalls.length > 0 && difference !== undefined)
    lines.push(
      `The machine called ${formatList(impureCalls)}. Put the time, random IDs and values of the node into the command.`,
    );
  if (restores.length > 0)
    lines.push(
      "Check that snapshot() returns the whole state, and that restore() replaces all of it. Class instances arrive as plain objects.",
    );
  else if (impureCalls.length === 0 && !hasScheduled && difference !== undefined)
    lines.push(
      "The machine keeps state outside its instance, uses randomness, or changes its state in snapshot().",
    );
  return lines;
}

function historyOf({ restored }: Witness): string {
  if (restored === null) return "applied the whole log";
  const when =
    restored.index === NO_INDEX ? "before the first command" : `after entry ${restored.index}`;
  return `restored the state ${when}${restored.wasUsed ? " over an earlier one" : ""}`;
}

/** Null for a request, and for an action that only moves the run along. */
function faultOf(action: SimAction): string | null {
  const node = "node" in action ? nodeName(Number(action.node)) : "";
  switch (action.kind) {
    case "call": {
      const call = action as Call as MemberCall;
      if (call.method === "abort") return `a caller on ${node} gives up`;
      if (call.method === "finish") return "all faults end";
      if (!("peer" in call)) return null;
      const verbs = { join: "joins", remove: "is removed", transfer: "is made the leader" };
      return `${nodeName(call.peer)} ${verbs[call.method]}`;
    }
    case "kill":
    case "killProcess":
      return `${node} crashes`;
    case "restart":
    case "pause":
    case "resume":
      return `${node} ${action.kind}s`;
    case "powerCut":
      return "all nodes crash";
    case "powerOn":
      return "all nodes restart";
    case "cut":
      return `${nodeNames(action.nodes)} is cut off`;
    case "heal":
      return "the network heals";
    case "setLink":
      return `the link from ${nodeName(action.from)} to ${nodeName(action.to)} changes`;
    case "dropMessage":
      return "a message is lost";
    case "holdMessage":
    case "delayMessage":
      return "a message is delayed";
    case "duplicateMessage":
      return "a message is duplicated";
    default:
      return null;
  }
}

const list = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [`${title}: none`] : [`${title}:`, ...items.map((item) => `  ${item}`)];

export const show = (value: unknown): string =>
  inspect(value, { depth: 4, breakLength: Infinity, maxArrayLength: 20, maxStringLength: 200 });
