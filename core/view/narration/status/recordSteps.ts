import type { WorldEvent } from "../../../sim/world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";
import type { RichText } from "../../model/text.ts";
import { entryNoun, nodeNoun, partitionNoun, say } from "../richText.ts";
import { copyFold } from "./folds.ts";
import type { News, Results } from "./results.ts";

/** Adds the append of the user's record, and its copies, to the results of the action that sent it. */
export function noteRecordStep(
  one: WorldEvent,
  view: EventView | null,
  context: EventContext,
  results: Results,
): void {
  const { node, event } = one;
  const isAppend =
    context.followed === null
      ? event.kind === "recordsAppended"
      : event.kind === "entryProposed" && (event.data?.length ?? 0) > 0;
  // Only a leader's append has a view, and only while no other producer is running.
  if (isAppend && view !== null) {
    const what = event.kind === "entryProposed" ? appended(node, event.index) : view.what;
    return results.set("appended", step(one, what, view.why));
  }
  const append = results.about("appended");
  if (append === undefined || append.node === node) return;
  if (event.kind !== "recordsAppended" && event.kind !== "partitionEntryReached") return;
  const name = copied(append, one, context.followed);
  if (!name) return;
  const news = step(one, say`${nodeNoun(node)} copied ${name}.`, say`The leader had appended it.`);
  results.set(`copied:${node}`, news, copyFold(partitionNoun(event), node, name));
}

const appended = (node: number, index: number): RichText =>
  say`${nodeNoun(node)} appended the record as ${entryNoun(index)}.`;

/** Names the appended record if the event stores it on a follower. */
function copied(
  { event: own }: WorldEvent,
  { event }: WorldEvent,
  followed: string | null,
): RichText | null {
  if (own.kind === "entryProposed" && event.kind === "partitionEntryReached") {
    const isCopy =
      partitionNoun(event).text === followed &&
      event.stage === "durable" &&
      event.term === own.term &&
      event.index >= own.index;
    return isCopy ? [entryNoun(own.index)] : null;
  }
  if (own.kind !== "recordsAppended" || event.kind !== "recordsAppended") return null;
  const place = partitionNoun(own);
  const isCopy = partitionNoun(event).text === place.text && event.baseOffset === own.baseOffset;
  return isCopy ? say`offset ${own.baseOffset} of ${place}` : null;
}

const step = (one: WorldEvent, what: RichText, why: RichText): News => ({
  ...one,
  rank: "record",
  view: {
    id: one.id,
    atUs: one.atUs,
    what,
    why,
    tone: "plain",
    drama: null,
    importance: 1,
    // The newest record.
    subject: "record:",
  },
});
