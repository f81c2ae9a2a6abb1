import type { BrokerInput } from "../broker/io.ts";
import type { RaftDecision } from "../raft/trace.ts";
import type { Action } from "../actions/actions.ts";
import type { DiskWrite } from "../machines/disk/disk.ts";
import type { Flight, Payload } from "../machines/network/network.ts";
import { entryBytes, MESSAGE_BYTES, payloadBytes } from "../machines/network/network.ts";
import type { WorldEvent } from "./worldEvent.ts";
import { withRoleLoop } from "./worldEvent.ts";

/** The handling of one input by a node or client: a message, a completed write, a timer or an action. */
export interface Turn {
  /** Increases in the order in which the inputs were handled. */
  readonly id: number;
  readonly atUs: number;
  /** The id of the last event before this turn. */
  readonly eventId: number;
  /** The message that was handled, or null. */
  readonly message: Delivery | null;
  /** The disk write that completed, or null. */
  readonly write: Pick<DiskWrite, "startedAtUs" | "endsAtUs" | "sync"> | null;
}

/** A message, linked to the turns that sent and handled it. */
export interface Delivery {
  readonly flight: Flight;
  readonly sentIn: Turn;
  /** Null while the message is in flight or queued at its receiver, and if it was lost. */
  readonly handledIn: Turn | null;
  /** How the message was lost, or null. */
  readonly loss: "cut" | "loss" | "nodeDown" | "dropped" | null;
  /** The event and the turn in which it was lost; absent if it was not. */
  readonly lostIn?: { readonly eventId: number; readonly turnId: number } | undefined;
  /** What Raft decided when it handled the message; absent if it has not. */
  readonly decisions?: readonly RaftDecision[] | undefined;
}

/** An event, linked to the turn that caused it. */
export interface CausedEvent extends WorldEvent {
  readonly turn: Turn;
}

/**
 * The kinds of history that a `CauseLog` limits separately: heartbeats and idle fetches, records and client
 * requests, and elections and metadata changes.
 */
export type HistoryKind = "routine" | "records" | "control";

const HISTORY_KINDS: readonly HistoryKind[] = ["routine", "records", "control"];
/** An index into `HISTORY_KINDS`. Faults are never dropped, because they stay in force. */
const [ROUTINE, RECORDS, CONTROL, FAULT] = [0, 1, 2, 3];
const BYTES_MAX = { routine: 2_000_000, records: 4_000_000, control: 8_000_000 };
const EVENT_BYTES = 200;
/** The limits above leave room for a cause of this size. */
const SMALL_CAUSE_BYTES = 1_000;

interface Kept {
  rank: number;
  readonly bytes: number;
}

interface KeptDelivery extends Delivery, Kept {
  sentIn: Turn;
  handledIn: Turn | null;
  loss: Delivery["loss"];
  lostIn: Delivery["lostIn"];
  decisions: Delivery["decisions"];
}

interface KeptTurn extends Turn {
  readonly message: KeptDelivery | null;
}

/** The last message of one type that a node handled from a peer, and the first one that it has missed since. */
interface Stream {
  heard: KeptDelivery | null;
  missed: KeptDelivery | null;
}

/**
 * Links a run's events and messages to their causes, in bounded memory. Pass it as `WorldHooks.causes`; it
 * only observes, so the run and its trace hash stay the same. `explain` in `@chronik/core/view` reads it.
 */
export class CauseLog {
  /**
   * The estimated size of all messages so far.
   *
   * @internal
   */
  sentBytes = 0;
  readonly #bytesMax: readonly number[];
  readonly #trimAfterBytes: number;
  readonly #keptFromUs = { routine: 0, records: 0, control: 0 };
  #events: (CausedEvent & Kept)[] = [];
  #messages: KeptDelivery[] = [];
  readonly #inFlight = new Map<number, KeptDelivery>();
  readonly #queued = new WeakMap<BrokerInput, KeptTurn>();
  readonly #streams = new Map<number, Stream>();
  #turn: KeptTurn = { id: 0, atUs: 0, eventId: 0, message: null, write: null };
  #eventId = 0;
  #addedBytes = 0;
  /** The number of the followed partition's group, whose history is kept like the metadata's. */
  #followed = 0;

  /** `bytesMax` limits the estimated size of each kind of history, separately for events and for messages. */
  constructor(bytesMax: Readonly<Record<HistoryKind, number>> = BYTES_MAX) {
    this.#bytesMax = HISTORY_KINDS.map((kind) => bytesMax[kind]);
    this.#trimAfterBytes = Math.max(...this.#bytesMax) / 2;
  }

  /** Oldest first. Omits the steps of the Ready loop and the disk, except for taking a Ready that needs an fsync. */
  get events(): readonly CausedEvent[] {
    return this.#events;
  }

  /** In the order in which they were sent. */
  get messages(): readonly Delivery[] {
    return this.#messages;
  }

  /** The time from which each kind of history is complete. */
  get keptFromUs(): Readonly<Record<HistoryKind, number>> {
    return this.#keptFromUs;
  }

  /** Starts the turn of a timer, an action or a completed write. Only the world calls this. */
  begin(atUs: number, write: DiskWrite | null = null): void {
    // Copying the times lets the written bytes be freed.
    const times = write && { startedAtUs: write.startedAtUs, endsAtUs: atUs, sync: write.sync };
    this.#begin(atUs, null, times);
  }

  /** Starts the turn of a message that has reached its receiver. Only the world calls this. */
  arrived(flight: Flight, atUs: number): void {
    this.#begin(atUs, this.#end(flight), null);
  }

  /** Notes that a paused node or a muted connection has queued this turn's input. Only the world calls this. */
  queued(input: BrokerInput): void {
    if (this.#queued.has(input)) return;
    this.#queued.set(input, this.#turn);
    const { message } = this.#turn;
    if (message === null) return;
    message.handledIn = null;
    this.#missed(message);
  }

  /** Notes that a broker handles an input, which may have been queued. Only the world calls this. */
  handling(input: BrokerInput, atUs: number): void {
    const queued = this.#queued.get(input);
    if (queued !== undefined) this.#begin(atUs, queued.message, queued.write);
    const { message } = this.#turn;
    const stream = message && this.#streamOf(message);
    if (stream === null) return;
    stream.heard = message;
    stream.missed = null;
  }

  /** Notes a message that this turn sends. Only the world calls this. */
  sent(flight: Flight): void {
    const sentIn = this.#turn;
    const hasEvents = this.#events.at(-1)?.turn === sentIn;
    const rank = Math.max(
      rankOfMessage(flight.payload, this.#followed),
      hasEvents ? RECORDS : ROUTINE,
    );
    const ownBytes = MESSAGE_BYTES + payloadBytes(flight.payload);
    const bytes = ownBytes + (this.#messages.at(-1)?.sentIn === sentIn ? 0 : causeBytes(sentIn));
    const message = {
      flight,
      sentIn,
      handledIn: null,
      loss: null,
      lostIn: undefined,
      decisions: undefined,
      rank,
      bytes,
    };
    this.#messages.push(message);
    this.#inFlight.set(flight.id, message);
    this.sentBytes += ownBytes;
    this.#addedBytes += bytes;
  }

  /** Notes how Raft handled this turn's message. Only the world calls this. */
  decided(decisions: readonly RaftDecision[]): void {
    if (this.#turn.message !== null) this.#turn.message.decisions = decisions;
  }

  /** Notes an event of this turn. Only the world calls this. */
  happened(one: WorldEvent): void {
    const { id, atUs, node, event } = withRoleLoop(one);
    this.#eventId = id;
    if (event.kind === "groupOpened") this.#followed = event.group ?? 0;
    if (event.kind === "messageLost") {
      const lost = this.#end(event.flight);
      if (lost === null) return;
      lost.loss = event.reason;
      lost.lostIn = { eventId: id, turnId: this.#turn.id };
      this.#missed(lost);
      if (lost.rank < CONTROL) return;
    } else if (IMPLIED.has(event.kind) || (event.kind === "readyTaken" && !event.mustSync)) return;
    const turn = this.#turn;
    // Only a request that has waited behind others on its connection is served in a turn that is not its own.
    const payload = turn.message?.flight.payload;
    if (
      event.kind === "requestReceived" &&
      payload?.kind === "clientFrame" &&
      payload.frame === event.frame
    )
      return;
    const rank = rankOfEvent(event);
    const bytes = eventBytes(event) + (this.#events.at(-1)?.turn === turn ? 0 : causeBytes(turn));
    this.#events.push({ id, atUs, node, event, turn, rank, bytes });
    this.#addedBytes += bytes;
    keep(turn.message, Math.min(rank, CONTROL));
    if (event.kind === "actionTaken") keep(this.#inFlight.get(event.message?.id ?? 0), CONTROL);
    if (!TIMEOUTS.has(event.kind)) return;
    // A timeout keeps its last reset, and the first message that failed to reset it.
    for (const { heard, missed } of this.#streams.values()) {
      if (heard?.flight.to.id === node) keep(heard, CONTROL);
      if (missed?.flight.to.id === node || missed?.flight.from.id === node) keep(missed, CONTROL);
    }
  }

  #begin(atUs: number, message: KeptDelivery | null, write: Turn["write"]): void {
    if (this.#addedBytes > this.#trimAfterBytes) this.#trim();
    this.#turn = { id: this.#turn.id + 1, atUs, eventId: this.#eventId, message, write };
    if (message !== null) message.handledIn = this.#turn;
  }

  #end({ id }: Flight): KeptDelivery | null {
    const message = this.#inFlight.get(id) ?? null;
    this.#inFlight.delete(id);
    return message;
  }

  #missed(message: KeptDelivery): void {
    const stream = this.#streamOf(message);
    if (stream !== null) stream.missed ??= message;
  }

  /** Null for a message that resets no timer. */
  #streamOf({ flight: { from, to, payload } }: Delivery): Stream | null {
    const type = streamType(payload, this.#followed);
    if (type === -1) return null;
    const key = (type * 256 + from.id) * 256 + to.id;
    let stream = this.#streams.get(key);
    if (stream === undefined) this.#streams.set(key, (stream = { heard: null, missed: null }));
    return stream;
  }

  #trim(): void {
    this.#addedBytes = 0;
    const resets = new Set([...this.#streams.values()].flatMap((one) => [one.heard, one.missed]));
    this.#events = this.#newest(this.#events, ({ atUs }) => atUs);
    this.#messages = this.#newest(this.#messages, (message) => {
      if (resets.has(message) || this.#inFlight.has(message.flight.id)) return null;
      // Otherwise a chain of fetches and their responses would keep the whole run alive.
      message.sentIn = { ...message.sentIn, message: null };
      return message.flight.lostAtUs ?? message.handledIn?.atUs ?? message.flight.sentAtUs;
    });
  }

  /** Returns the items within the limits. `drop` returns the time of an item, or null if it must stay. */
  #newest<Item extends Kept>(items: readonly Item[], drop: (item: Item) => number | null): Item[] {
    const left = [...this.#bytesMax];
    const kept = items.toReversed().filter((item) => {
      const kind = HISTORY_KINDS[item.rank];
      if (kind === undefined || (left[item.rank]! -= item.bytes) >= 0) return true;
      const atUs = drop(item);
      if (atUs !== null) this.#keptFromUs[kind] = Math.max(this.#keptFromUs[kind], atUs + 1);
      return atUs === null;
    });
    return kept.toReversed();
  }
}

function eventBytes(event: WorldEvent["event"]): number {
  if (event.kind === "commandApplied") return EVENT_BYTES * (1 + event.changes.length);
  if ("frame" in event) return EVENT_BYTES + (event.frame?.length ?? 0);
  return EVENT_BYTES + ("ready" in event ? MESSAGE_BYTES + entryBytes(event.ready) : 0);
}

/** An event or a message keeps the message of its turn in memory, even after the log has dropped that one. */
function causeBytes({ message }: Turn): number {
  if (message === null) return 0;
  return Math.max(0, payloadBytes(message.flight.payload) - SMALL_CAUSE_BYTES);
}

function keep(message: Kept | null | undefined, rank: number): void {
  if (message != null && message.rank < rank) message.rank = rank;
}

type EventKind = WorldEvent["event"]["kind"];

const IMPLIED: ReadonlySet<EventKind> = new Set<EventKind>([
  "readyAdvanced",
  "writeStarted",
  "writeCompleted",
  "requestAnswered",
  "produceWaiting",
]);

const TIMEOUTS: ReadonlySet<EventKind> = new Set<EventKind>([
  "roleChanged",
  "brokerSessionEnded",
  "isrProposed",
]);

const CONTROL_EVENTS: ReadonlySet<EventKind> = new Set<EventKind>([
  ...TIMEOUTS,
  "termRaised",
  "raftDeclined",
  "readyTaken",
  "leaderLearned",
  "voteGranted",
  "voteRefused",
  "entryProposed",
  "logTruncated",
  "committed",
  "commandApplied",
  "membershipChanged",
  "leaderProposed",
  "partitionLeaderChanged",
  "isrChanged",
  "eligibleChanged",
  "replicaTruncated",
  "recordsExpired",
  "logStartMoved",
  "groupRebalanceBegan",
  "groupEpochBumped",
  "groupGenerationFormed",
  "groupAssigned",
  "groupEmptied",
  "memberReconciled",
  "pollDeadlineMissed",
  "commitFailed",
  "poisonRead",
  "positionReset",
  "consumerFailed",
]);

const FAULT_EVENTS: ReadonlySet<EventKind> = new Set<EventKind>([
  "processStarted",
  "started",
  "recovered",
  "groupOpened",
  "ruleBroken",
  "processKilled",
  "powerLost",
  "stopped",
  "outOfService",
]);

/** A real client takes these actions for as long as it runs. */
const SOCKET_ACTIONS: ReadonlySet<Action["kind"]> = new Set<Action["kind"]>([
  "connect",
  "send",
  "close",
  "syncWallClock",
]);

function rankOfEvent(event: WorldEvent["event"]): number {
  if (event.kind === "actionTaken") return SOCKET_ACTIONS.has(event.action.kind) ? RECORDS : FAULT;
  if (FAULT_EVENTS.has(event.kind)) return FAULT;
  return CONTROL_EVENTS.has(event.kind) ? CONTROL : RECORDS;
}

/** A routine message gains the rank of the events that it causes. */
function rankOfMessage(payload: Payload, followed: number): number {
  switch (payload.kind) {
    case "raft": {
      const { type } = payload.message;
      if (type === "MsgHeartbeat" || type === "MsgHeartbeatResp") return ROUTINE;
      const isOther = payload.group > 0 && payload.group !== followed;
      return isOther && (type === "MsgApp" || type === "MsgAppResp") ? RECORDS : CONTROL;
    }
    case "request":
    case "response":
      return ROUTINE;
    default:
      return RECORDS;
  }
}

/** Numbers the routine messages whose absence makes a timer expire. Returns -1 for all others. */
function streamType(payload: Payload, followed: number): number {
  if (payload.kind === "raft") {
    const type = STREAMS.indexOf(payload.message.type);
    if (payload.group === 0 || type === -1) return type;
    return payload.group === followed ? STREAMS.length + 1 + type : -1;
  }
  if (payload.kind === "request") return STREAMS.indexOf(payload.request.api);
  return payload.kind === "response" && payload.response.api === "fetch" ? STREAMS.length : -1;
}

const STREAMS: readonly string[] = ["MsgHeartbeat", "MsgHeartbeatResp", "fetch", "brokerHeartbeat"];
