import { actionDescription } from "../../../actions/actions.ts";
import type { ActionDescription } from "../../../actions/actions.ts";
import type { SimulationEvent } from "../../../world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { flightView } from "../../cluster/flightView.ts";
import { flightLabel } from "../flightLabel.ts";
import { say } from "../richText.ts";
import { isObserver } from "../../../metadata/majority.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

type ActionTaken = Extract<SimulationEvent, { kind: "actionTaken" }>;

/** Describes an action in the words of its table. Returns null if a later event describes the outcome. */
export function actionEventView(event: ActionTaken, context: EventContext): EventDraft | null {
  const { action, message } = event;
  if ("message" in action && message === undefined) return null;
  if (action.kind === "timeOut" && (action.raftGroup ?? null) !== context.followed) return null;
  const { sentence, note, tone, isMinor } = actionOf(event, context);
  if (sentence === null || note === undefined) return null;
  return draft(isMinor ? 1 : 2, tone, sentence, say`${note}`);
}

export function actionOf(
  { action, message, fault, racks }: ActionTaken,
  context: EventContext,
): ActionDescription {
  const node = "node" in action ? action.node : null;
  return actionDescription(action, {
    actor: fault === undefined ? context.actorOf(action) : `Fault ${fault}`,
    isController: node != null && context.node(node).role === "leader",
    // An action without a node may add one.
    isObserver: isObserver(context, node ?? context.nodes.size + 1),
    isPlain: context.isPlain,
    racks,
    ...(message && {
      name: [{ text: flightLabel(flightView(message)), ref: `message:${message.id}` }],
      isBetweenBrokers: message.from.kind === "node" && message.to.kind === "node",
    }),
  });
}
