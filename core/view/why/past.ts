import type { Message } from "../../raft/message.ts";
import type { CausedEvent, CauseLog, Delivery, HistoryKind, Turn } from "../../sim/index.ts";
import type { WorldSource } from "../source.ts";
import { Faults } from "./faults.ts";

type EventKind = CausedEvent["event"]["kind"];

/** An event of a known kind. */
export type EventOf<Kind extends EventKind> = Omit<CausedEvent, "event"> & {
  readonly event: CausedEvent["event"] & { readonly kind: Kind };
};

/** A message that its receiver has handled. */
export type Handled = Delivery & { readonly handledIn: Turn };

/** A Raft leader's time as the leader. */
export interface Leadership {
  readonly elected: EventOf<"roleChanged">;
  /** The leader's step down, crash or stop; null if it still leads. */
  readonly end: CausedEvent | null;
}

const ENDS_PROCESS: ReadonlySet<EventKind> = new Set<EventKind>([
  "powerLost",
  "processKilled",
  "stopped",
  "outOfService",
]);

/** A run's recorded history up to a point in time. Everything later is hidden. */
export class Past {
  readonly world: WorldSource;
  readonly atUs: number;
  readonly events: readonly CausedEvent[];
  readonly messages: readonly Delivery[];
  readonly #log: CauseLog;
  #faults: Faults | null = null;

  constructor(log: CauseLog, world: WorldSource, atUs: number, lastEventId = Infinity) {
    this.#log = log;
    this.world = world;
    this.atUs = atUs;
    this.events = upTo(log.events, (one) => one.atUs <= atUs && one.id <= lastEventId);
    this.messages = upTo(log.messages, ({ flight }) => flight.sentAtUs <= atUs);
  }

  /** The history up to an earlier time. */
  at(atUs: number): Past {
    return new Past(this.#log, this.world, atUs);
  }

  /** The history just before an event. */
  before({ id, atUs }: CausedEvent): Past {
    return new Past(this.#log, this.world, atUs, id - 1);
  }

  get faults(): Faults {
    return (this.#faults ??= new Faults(this.events, this.world.options));
  }

  /** Whether nothing of this kind has been dropped since `fromUs`. */
  keeps(kind: HistoryKind, fromUs = 0): boolean {
    return this.#log.keptFromUs[kind] <= Math.max(0, fromUs);
  }

  last<Kind extends EventKind>(
    kind: Kind,
    matches: (one: EventOf<Kind>) => boolean = () => true,
  ): EventOf<Kind> | null {
    return (this.events.findLast((one) => isKind(one, kind) && matches(one)) as never) ?? null;
  }

  first<Kind extends EventKind>(
    kind: Kind,
    matches: (one: EventOf<Kind>) => boolean,
  ): EventOf<Kind> | null {
    return (this.events.find((one) => isKind(one, kind) && matches(one)) as never) ?? null;
  }

  isHandled(message: Delivery): message is Handled {
    return message.handledIn !== null && message.handledIn.atUs <= this.atUs;
  }

  /** The messages between two nodes or clients, by name. */
  between(from: string, to: string, matches: (one: Delivery) => boolean): Delivery[] {
    return this.messages.filter(
      (one) => one.flight.from.name === from && one.flight.to.name === to && matches(one),
    );
  }

  /** The handled messages between two nodes, in the order in which they were handled. */
  handled(from: number, to: number, matches: (one: Delivery) => boolean): Handled[] {
    return this.between(`n${from}`, `n${to}`, matches)
      .filter((one) => this.isHandled(one))
      .sort((one, other) => one.handledIn.id - other.handledIn.id);
  }

  /** The ids of all nodes that have started. */
  get nodes(): readonly number[] {
    const started = this.events.filter((one) => isKind(one, "processStarted"));
    return [...new Set(started.map(({ node }) => node))].sort((a, b) => a - b);
  }

  /** The voters of the metadata log, as far as `node` knows. */
  voters(node: number): readonly number[] {
    const change = this.last("membershipChanged", (one) => one.node === node);
    return change?.event.voters ?? this.nodes.slice(0, this.world.options.nodeCount);
  }

  /** The latest leadership among those that match. */
  leadership(matches: (elected: Leadership["elected"]) => boolean = () => true): Leadership | null {
    let elected: Leadership["elected"] | null = null;
    for (const one of this.events) {
      if (!isKind(one, "roleChanged") || one.event.to !== "leader" || !matches(one)) continue;
      if (elected === null || one.event.term >= elected.event.term) elected = one;
    }
    if (elected === null) return null;
    const { id, node } = elected;
    const end = this.events.find(
      (one) =>
        one.id > id &&
        one.node === node &&
        (one.event.kind === "roleChanged" || ENDS_PROCESS.has(one.event.kind)),
    );
    return { elected, end: end ?? null };
  }

  /** The node's last role change since it started. */
  role(node: number): EventOf<"roleChanged"> | null {
    const startedId = this.last("processStarted", (one) => one.node === node)?.id ?? 0;
    return this.last("roleChanged", (one) => one.node === node && one.id > startedId);
  }
}

export function isKind<Kind extends EventKind>(
  one: CausedEvent | null,
  kind: Kind,
): one is EventOf<Kind> {
  return one?.event.kind === kind;
}

/** Returns the Raft message if it belongs to this group and has one of these types. Group 0 is the metadata log. */
export function raftMessage(
  delivery: Delivery | null,
  group: number,
  ...types: readonly Message["type"][]
): Message | null {
  const payload = delivery?.flight.payload;
  const isMatch =
    payload?.kind === "raft" && payload.group === group && types.includes(payload.message.type);
  return isMatch ? payload.message : null;
}

/** Matches the Raft messages of a group that have one of these types. */
export const isRaft =
  (group: number, ...types: readonly Message["type"][]) =>
  (one: Delivery): boolean =>
    raftMessage(one, group, ...types) !== null;

/** The leading items for which `isIncluded` holds. */
function upTo<Item>(items: readonly Item[], isIncluded: (item: Item) => boolean): readonly Item[] {
  return items.slice(0, items.findLastIndex(isIncluded) + 1);
}
