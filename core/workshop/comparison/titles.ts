import { capitalize, nodeNoun, plainText, say } from "../../base/richText.ts";
import type { RichText } from "../../base/richText.ts";
import { actionDescription } from "../../actions/actions.ts";
import type { Flight } from "../../machines/network/network.ts";
import { flightView, messageNoun } from "../../view/cluster/flightView.ts";
import type { PlayedAction } from "./record.ts";

type Titled = Pick<PlayedAction, "action" | "flight">;

/** Names an action by its effect, because the search took it and not the visitor. */
export const actionTitle = (played: Titled): string => capitalize(plainText(actionEffect(played)));

/** Whether the action's title has this node as its subject. */
export const isTitleAbout = (played: Titled, node: number | null): boolean =>
  node !== null && actionEffect(played)[0]?.ref === nodeNoun(node).ref;

function actionEffect({ action, flight }: Titled): RichText {
  const target = flight === null ? {} : { name: say`${messageName(flight)} to ${flight.to.name}` };
  return actionDescription(action, target).effect;
}

/** For example "n2’s vote". */
export function messageName(flight: Flight): string {
  const { kind, answer, refused } = flightView(flight);
  const from = flight.from.kind === "node" ? flight.from.name : "The client";
  if (kind === "fetch") return `${from}’s fetch${answer ? " response" : ""}`;
  if (kind === "produce") return `${from}’s ${answer ? (refused ? "error" : "ack") : "record"}`;
  return `${from}’s ${messageNoun(flight)}`;
}
