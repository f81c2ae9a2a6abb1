import type { WorldEvent } from "../../../world/worldEvent.ts";
import { clientName, USER_CLIENT } from "../../cluster/eventContext.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { RecordReader } from "../../cluster/recordReader.ts";
import type { EventView } from "../../model/event.ts";
import type { RichText } from "../../model/text.ts";
import { nodeNoun, partitionNoun, recordName, say } from "../richText.ts";
import { nodeFold } from "./folds.ts";
import type { News, Results } from "./results.ts";

/** The user's latest record that a leader has appended. A Raft group has its entry before it has an offset. */
interface Appended {
  readonly name: string;
  readonly node: number;
  readonly partition: string;
  readonly entry: { readonly index: number; readonly term: number } | null;
  offset: number | null;
}

/** Follows the user's record, among any others, from its append over its copies to its acknowledgment. */
export class RecordSteps {
  /** The record's name while a broker begins to serve its request. */
  #served: { readonly name: string; readonly node: number; readonly atUs: number } | null = null;
  #appended: Appended | null = null;

  /** Adds an append or a copy to the results. Returns the event's view, which names the record in an acknowledgment. */
  observe(
    one: WorldEvent,
    view: EventView | null,
    context: EventContext,
    results: Results,
  ): EventView | null {
    const { node, event, atUs } = one;
    if (event.kind === "requestReceived") {
      const { request, clientId } = event;
      const isOwn = clientId === clientName(USER_CLIENT) && request.api === "produce";
      const batch = isOwn ? request.partitions[0]?.records : null;
      const key = batch && new RecordReader().recordsOf(batch, true)[0]?.key;
      this.#served = key == null ? null : { name: recordName(key), node, atUs };
    } else if (event.kind === "recordsAppended" || event.kind === "partitionEntryReached") {
      if (context.followed === null || context.followed === partitionNoun(event).text)
        this.#store({ ...one, event }, context, results);
    } else if (event.kind === "produceAnswered" && context.followed === null) {
      const own = this.#appended;
      const isOwn =
        own?.node === node &&
        own.partition === partitionNoun(event).text &&
        own.offset === event.baseOffset;
      if (!isOwn || event.acks === 0 || event.errorCode !== 0 || view?.drama) return view;
      const what = say`${nodeNoun(node)} acknowledged ${own.name}.`;
      const why = view?.why ?? say`It has offset ${event.baseOffset} in ${partitionNoun(event)}.`;
      return { ...viewOf(one, what, why), tone: "ok", importance: 2, subject: `event:${one.id}` };
    }
    return view;
  }

  #store(one: Stored, context: EventContext, results: Results): void {
    const { node, event, atUs } = one;
    const [n, place, served] = [nodeNoun(node), partitionNoun(event), this.#served];
    const isEntry = event.kind === "partitionEntryReached";
    const isAppend = isEntry ? event.stage === "proposed" : event.asLeader && !event.entry;
    if (isAppend && served?.node === node && served.atUs === atUs) {
      const [entry, offset] = isEntry ? [event, null] : [null, event.baseOffset];
      this.#appended = { name: served.name, node, partition: place.text, entry, offset };
      this.#served = null;
      const what = say`${n} appended ${served.name}${context.isPlain ? "" : say` to ${place}`}.`;
      for (const other of context.nodes.keys()) results.delete(`copied:${other}`);
      return results.set("appended", step(one, what, say`Only a leader takes records.`));
    }
    const own = this.#appended;
    if (own?.partition !== place.text) return;
    const { entry } = own;
    // Another record has taken its offset.
    if (isAppend && !isEntry && event.baseOffset <= (own.offset ?? -1)) this.#appended = null;
    if (!isEntry && entry && event.entry?.index === entry.index && event.entry.term === entry.term)
      own.offset = event.baseOffset;
    const isCopy = isEntry
      ? event.stage === "durable" && event.term === entry?.term && event.index >= entry.index
      : !event.asLeader && entry === null && event.baseOffset === own.offset;
    if (!isCopy || node === own.node || results.about("appended") === undefined) return;
    const news = step(one, say`${n} copied ${own.name}.`, say`The leader had appended it.`);
    results.set(
      `copied:${node}`,
      news,
      nodeFold("copied", node, () => `copied ${own.name}`),
    );
  }
}

type Stored = WorldEvent & {
  readonly event: { readonly kind: "recordsAppended" | "partitionEntryReached" };
};

const viewOf = ({ id, atUs }: WorldEvent, what: RichText, why: RichText): EventView => ({
  id,
  atUs,
  what,
  why,
  tone: "plain",
  drama: null,
  importance: 1,
  // The newest record.
  subject: "record:",
});

const step = (one: WorldEvent, what: RichText, why: RichText): News => ({
  ...one,
  rank: "record",
  view: viewOf(one, what, why),
});
