import type { Action } from "../../../sim/actions/actions.ts";
import type { WorldEvent } from "../../../sim/world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";
import { EVENTS_MAX } from "../../model/world.ts";
import { partitionNoun } from "../richText.ts";

type Event = WorldEvent["event"];

/** An event of the current step, with its description. */
export interface News extends WorldEvent {
  readonly view: EventView;
}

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
  /** Oldest first, and keyed so that an event replaces the one that it outdates. */
  readonly #news = new Map<string | number, News>();

  get news(): readonly News[] {
    return [...this.#news.values()];
  }

  of<Kind extends Event["kind"]>(kind: Kind): readonly NewsOf<Kind>[] {
    return this.news.filter(({ event }) => event.kind === kind) as NewsOf<Kind>[];
  }

  start(id: number, action: Action, isSetup: boolean): void {
    if (SOCKET_ACTIONS.includes(action.kind)) return;
    this.startId = id;
    this.isSending = action.kind === "produce" || action.kind === "resend";
    this.isSetup = isSetup;
    this.#news.clear();
  }

  observe(one: WorldEvent, view: EventView | null, context: EventContext): void {
    const { event } = one;
    if (view === null) return;
    const key = (view.drama === "loss" ? null : stateChangedBy(one)) ?? one.id;
    this.#news.delete(key);
    // Timing out a leader has no effect, so no other event would answer the user.
    const isTimeout =
      event.kind === "actionTaken" &&
      event.action.kind === "timeOut" &&
      context.node(event.action.node).role === "leader";
    if (view.importance === 1 && !context.isManual && !isTimeout) return;
    this.#news.set(key, { ...one, view });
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
      return event.command.kind === "setPartitionLeader" && event.noOpReason === null
        ? partitionNoun(event.command).ref
        : null;
    default:
      return null;
  }
}
