import type { MetadataCommand } from "../../../metadata/command.ts";
import type { Action } from "../../../sim/actions/actions.ts";
import type { WorldEvent } from "../../../sim/world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";
import { EVENTS_MAX } from "../../model/world.ts";
import type { RichText, Tone } from "../../model/text.ts";
import { actionOf } from "../events/actionEventView.ts";
import { partitionNoun } from "../richText.ts";
import { Results } from "./results.ts";
import type { News, Result } from "./results.ts";

type Event = WorldEvent["event"];
type ActionTaken = Extract<Event, { kind: "actionTaken" }>;

type NewsOf<Kind> = Omit<News, "event"> & { readonly event: Extract<Event, { kind: Kind }> };

/** An external client takes these actions, not the user. */
const SOCKET_ACTIONS: readonly Action["kind"][] = ["connect", "send", "close", "syncWallClock"];

/** Collects the events since the user's last action. */
export class Step {
  /** The id of the action's event. */
  startId = 0;
  /** Whether that action sends a record. */
  isSending = false;
  /** Whether the user has yet to act. */
  isSetup = false;
  /** The action in words. Null during the setup, and for a read-only action. */
  action: { readonly atUs: number; readonly what: RichText; readonly tone: Tone } | null = null;
  #isFault = false;
  #results = new Results();
  /** Oldest first, and keyed so that an event replaces the one that it outdates. */
  readonly #news = new Map<string | number, News>();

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
    this.isSending = action.kind === "produce" || action.kind === "resend";
    this.isSetup = context.setupActions.has(action);
    const { sentence, tone, fault } = actionOf(taken, context);
    this.#isFault = fault !== undefined;
    this.action = this.isSetup || sentence === null ? null : { atUs, what: sentence, tone };
    this.#results = new Results();
    this.#news.clear();
  }

  observe(one: WorldEvent, view: EventView | null, context: EventContext): void {
    const { event } = one;
    if (view === null) return;
    const state = stateChangedBy(one);
    const news = { ...one, view, followsFault: this.#isFault };
    if (!this.isSetup) this.#results.observe(news, state, context);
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
    case "reassignPartition":
    case "completeReassignment":
      return `move:${partitionNoun(command).text}`;
    default:
      return null;
  }
}
