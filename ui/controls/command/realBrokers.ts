import type { ActionBody } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import type { Command, Effect } from "./command.ts";
import { groupScoped } from "./groupScope.ts";

/** Client and admin actions. All other actions need a simulated machine. */
const POSSIBLE: ReadonlySet<ActionBody["kind"]> = new Set([
  "produce",
  "consume",
  "createTopic",
  "deleteTopic",
  "removeNode",
  "admin",
  "startProducer",
  "startConsumer",
  "stopClient",
]);

/** The actions that `chronik demo` supports on the processes it started. */
const PROCESS_ACTIONS: ReadonlySet<ActionBody["kind"]> = new Set([
  "killProcess",
  "restart",
  "pause",
  "resume",
]);

export const isProcessAction = ({ kind }: Pick<ActionBody, "kind">): boolean =>
  PROCESS_ACTIONS.has(kind);

export const ONLY_WATCHED = "These brokers can only be watched.";
const OUT_OF_REACH =
  "These brokers are real: the page cannot control their processes, disks or network.";
const ONLY_PROCESSES =
  "These brokers are real: the page can kill, restart and pause them, but cannot control their disks or network.";

/** Why an action is not supported on real brokers; null if it is. */
export function unsupportedReason(
  kind: ActionBody["kind"],
  realBrokers: NonNullable<PageState["realBrokers"]>,
): string | null {
  if (realBrokers === "watched") return ONLY_WATCHED;
  if (POSSIBLE.has(kind)) return null;
  if (realBrokers === "changeable") return OUT_OF_REACH;
  return PROCESS_ACTIONS.has(kind) ? null : ONLY_PROCESSES;
}

/** For menus: drops the commands that work only on simulated brokers, or only for another Raft group. */
export function possibleCommands(
  commands: readonly Command[],
  state: PageState,
): readonly Command[] {
  const { realBrokers } = state;
  if (realBrokers == null) return groupScoped(commands, state);
  return commands.filter(
    ({ does }) =>
      // These effects open clock and link commands.
      does.every(({ kind }) => kind !== "palette" && kind !== "menu") &&
      firstUnsupportedReason(does, realBrokers) === null,
  );
}

/** For the palette: disables the commands that work only on simulated brokers, with the reason. */
export function explainedCommands(
  commands: readonly Command[],
  { realBrokers }: PageState,
): readonly Command[] {
  if (realBrokers == null) return commands;
  return commands.map((command) => {
    const disabledReason =
      firstUnsupportedReason(command.does, realBrokers) ?? command.disabledReason;
    return disabledReason === command.disabledReason ? command : { ...command, disabledReason };
  });
}

function firstUnsupportedReason(
  effects: readonly Effect[],
  realBrokers: NonNullable<PageState["realBrokers"]>,
): string | null {
  for (const effect of effects) {
    const disabledReason = effectUnsupportedReason(effect, realBrokers);
    if (disabledReason !== null) return disabledReason;
  }
  return null;
}

function effectUnsupportedReason(
  effect: Effect,
  realBrokers: NonNullable<PageState["realBrokers"]>,
): string | null {
  if (effect.kind === "why")
    return "These brokers are real: the page cannot replay them to find a cause.";
  if (effect.kind !== "intent") return null;
  const { intent } = effect;
  switch (intent.kind) {
    case "act":
      return unsupportedReason(intent.action.kind, realBrokers);
    case "startClient":
    case "command":
      return realBrokers === "watched" ? ONLY_WATCHED : null;
    case "cutDraft":
      return OUT_OF_REACH;
    default:
      return null;
  }
}
