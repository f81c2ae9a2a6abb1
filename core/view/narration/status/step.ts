import { cached } from "../../../base/maps.ts";
import type { MetadataCommand } from "../../../metadata/command.ts";
import type { Action } from "../../../actions/actions.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";
import { EVENTS_MAX } from "../../model/world.ts";
import type { RichText, Tone } from "../../model/text.ts";
import { actionOf } from "../events/actionEventView.ts";
import { recurrenceText } from "../events/consumerEventView.ts";
import { partitionNoun } from "../richText.ts";
import { foldsOf } from "./folds.ts";
import { isResult, rankOf } from "./importance.ts";
import type { Asked } from "./importance.ts";
import { RecordSteps } from "./recordSteps.ts";
import { Results } from "./results.ts";
import type { News, Result } from "./results.ts";

type Event = WorldEvent["event"];
type ActionTaken = Extract<Event, { kind: "actionTaken" }>;

type NewsOf<Kind> = Omit<News, "event"> & { readonly event: Extract<Event, { kind: Kind }> };

/** An external client takes these actions, not the user. */
const SOCKET_ACTIONS: readonly Action["kind"][] = ["connect", "send", "close", "syncWallClock"];

/** Unless it is a fault, such an action ends one or reads, and leaves the earlier harm to records in the news. */
const SEQUELS: readonly Action["kind"][] = [
  "restart",
  "powerOn",
  "resume",
  "heal",
  "setLink",
  "setNetwork",
  "diskFault",
  "clearFaults",
  "consume",
  "restartClient",
];

/** Collects the events since the user's last action. */
export class Step {
  /** The id of the action's event. */
  startId = 0;
  /** Whether the user has yet to act. */
  isSetup = false;
  /** The time of the last action that was not a sequel to the one before. */
  episodeStartUs = 0;
  /** The action in words. Null during the setup, and for a read-only action. */
  action: { readonly atUs: number; readonly what: RichText; readonly tone: Tone } | null = null;
  asked: Asked = { action: null, isFault: false, transactionalIds: new Set() };
  #results = new Results();
  /** The consumers to which each kind of event has happened in each group, and how often. */
  readonly #recurrences = new Map<string, { clients: Set<number>; times: number }>();
  readonly #record = new RecordSteps();
  /** Oldest first, and keyed so that an event replaces the one that it outdates. */
  readonly #news = new Map<string | number, News>();

  /** Whether the action sends a record. */
  get isSending(): boolean {
    return this.asked.action?.kind === "produce" || this.asked.action?.kind === "resend";
  }

  get news(): readonly News[] {
    return [...this.#news.values()];
  }

  /** Empty during the setup. */
  get results(): readonly Result[] {
    return this.#results.all;
  }

  of<Kind extends Event["kind"]>(kind: Kind): readonly NewsOf<Kind>[] {
    return this.news.filter(({ event }) => event.kind === kind) as NewsOf<Kind>[];
  }

  start({ id, atUs }: WorldEvent, taken: ActionTaken, context: EventContext): void {
    const { action } = taken;
    if (SOCKET_ACTIONS.includes(action.kind)) return;
    this.startId = id;
    this.isSetup = context.setupActions.has(action);
    const { sentence, tone, fault } = actionOf(taken, context);
    if (fault !== undefined || !SEQUELS.includes(action.kind)) this.episodeStartUs = atUs;
    const transactionalIds = new Set(this.asked.transactionalIds);
    if (action.kind === "startTransactionalProducer") transactionalIds.add(action.transactionalId);
    this.asked = { action, isFault: fault !== undefined, transactionalIds };
    this.action = this.isSetup || sentence === null ? null : { atUs, what: sentence, tone };
    this.#results = new Results();
    this.#news.clear();
    this.#recurrences.clear();
  }

  observe(one: WorldEvent, own: EventView | null, context: EventContext): void {
    const { event } = one;
    const view = this.isSetup ? own : this.#record.observe(one, own, context, this.#results);
    if (view === null) return;
    const state = stateChangedBy(one);
    const news = {
      ...one,
      view: this.#counted(event, view),
      rank: rankOf(one, view, this.asked, context),
    };
    if (!this.isSetup) this.#noteResult(news, state, context);
    const key = (view.drama === "loss" ? null : state) ?? one.id;
    this.#news.delete(key);
    // Timing out a leader has no effect, so no other event would answer the user.
    const isTimeout =
      event.kind === "actionTaken" &&
      event.action.kind === "timeOut" &&
      context.node(event.action.node).role === "leader";
    if (view.importance === 1 && !context.isManual && !isTimeout) return;
    this.#news.set(key, news);
    if (this.#news.size > EVENTS_MAX) this.#news.delete(this.#news.keys().next().value!);
  }

  /** An event that keeps happening says how often. */
  #counted(event: Event, view: EventView): EventView {
    if (event.kind !== "pollDeadlineMissed" && event.kind !== "commitFailed") return view;
    const seen = cached(this.#recurrences, `${event.kind}:${event.group}`, () => ({
      clients: new Set<number>(),
      times: 0,
    }));
    seen.clients.add(event.client);
    if (++seen.times === 1) return view;
    return { ...view, what: recurrenceText(event, seen.times, seen.clients.size === 1) };
  }

  #noteResult(news: News, state: string | null, context: EventContext): void {
    const { event, view } = news;
    const results = this.#results;
    if (state !== null) results.delete(state);
    if (!isResult(news.rank)) return;
    // An acknowledgment outdates the errors of earlier attempts, and its arrival adds nothing to it.
    if (event.kind === "produceAnswered") results.delete("requestEnded");
    if (event.kind === "requestEnded" && view.tone === "ok" && results.about("produceAnswered"))
      return;
    const folds = event.kind === "commandApplied" ? foldsOf(event.command, context) : [];
    for (const fold of folds) results.set(state ?? fold.subject!, news, fold);
    if (folds.length === 0) results.set((isAboutState(news) && state) || subjectOf(news), news);
  }
}

/** A later event can make such a sentence false. */
const isAboutState = ({ event }: News): boolean =>
  event.kind === "commandApplied" || (event.kind === "roleChanged" && event.to === "leader");

/** A result replaces the earlier one with the same subject. */
function subjectOf({ node, event, rank }: News): string {
  if (rank === "disaster" || rank === "duplicate") return `${rank}:${event.kind}`;
  if ("groupId" in event) return `group:${event.groupId}`;
  switch (event.kind) {
    case "commandApplied":
      return event.command.kind;
    case "membershipChanged":
      return `members:${event.voters.join()}:${event.learners.join()}`;
    case "brokerSessionEnded":
      return `session:${event.broker}`;
    case "transactionChanged":
      return `${event.state === "Empty" ? "epoch" : "transaction"}:${event.transactionalId}`;
    case "requestEnded":
    case "produceAnswered":
      return event.kind;
    default:
      return `${event.kind}:${node}`;
  }
}

/** Names the state that an event's sentence describes, if a later event can make that sentence false. */
function stateChangedBy({ node, event }: WorldEvent): string | null {
  switch (event.kind) {
    case "roleChanged":
    case "powerLost":
    case "processKilled":
    case "stopped":
    case "recovered":
    case "groupOpened":
      return `role:${node}`;
    case "diskFull":
    case "diskSpaceReturned":
      return `disk:${node}`;
    case "commandApplied":
      return event.noOpReason === null ? stateSetBy(event.command) : null;
    default:
      return null;
  }
}

function stateSetBy(command: MetadataCommand): string | null {
  switch (command.kind) {
    case "setPartitionLeader":
      return partitionNoun(command).ref;
    case "reportPartitionLeader":
      return command.lagging === undefined ? partitionNoun(command).ref : null;
    case "fenceBroker":
    case "unfenceBroker":
      return `fence:${command.node}`;
    case "reassignPartition":
    case "completeReassignment":
      return `move:${partitionNoun(command).text}`;
    default:
      return null;
  }
}
