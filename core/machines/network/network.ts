import { assert } from "../../base/assert.ts";
import type { NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { PeerMessage } from "../../broker/io.ts";
import type { Ready } from "../../raft/ready.ts";
import type { AdminRequest, AdminResponse, ClientApi, ClientRequest } from "../../wire/index.ts";
import { splitChance } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import { clientEndpoint, nodeEndpoint } from "./endpoint.ts";
import type { Endpoint } from "./endpoint.ts";
import { Recent } from "../../base/recent.ts";
import { NODES_MAX } from "../options/runOptions.ts";
import type { RunOptions } from "../options/runOptions.ts";

/** Recent messages keep their records in memory. */
const RECENT_BYTES_MAX = 16_000_000;
/** The estimated memory of a message without its records and entries. */
export const MESSAGE_BYTES = 400;
const PARTITION_BYTES = 100;

/** The content of a message between nodes, or between a client and a node. */
export type Payload =
  | (PeerMessage & {
      /** For a rejected append, the sender's term at its index, or 0 without an entry. The receiver does not read it. */
      readonly ownTerm?: number;
    })
  | ClientPayload
  | ProgramPayload;

/** A message of a program under `chronik raft check`. Brokers never send one. */
export interface ProgramPayload {
  readonly kind: "program";
  readonly body: MessageBody;
}

/** A JSON object of the node protocol. */
export interface MessageBody {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** The content of a message on a client's connection. Connections are numbered over the whole run. */
export type ClientPayload =
  | ClientFrame
  /** A frame from an external client that cannot be decoded. */
  | {
      readonly kind: "unreadableFrame";
      readonly client: number;
      readonly connection: number;
      readonly frame: Uint8Array;
    }
  | {
      readonly kind: "serverFrame";
      readonly client: number;
      readonly connection: number;
      readonly frame: Uint8Array;
      /** The bytes that the trace hashes in place of the frame. */
      readonly traced?: Uint8Array;
      /** The request's API and version, which are needed to decode the response. */
      readonly api: ClientApi;
      readonly apiVersion: number;
      readonly correlationId: number;
    }
  | {
      readonly kind: "adminRequest";
      readonly client: number;
      readonly connection: number;
      readonly correlationId: number;
      readonly request: AdminRequest;
    }
  | {
      readonly kind: "adminResponse";
      readonly client: number;
      readonly connection: number;
      readonly correlationId: number;
      readonly response: AdminResponse;
    }
  /** The sender closed the connection, or its process ended. */
  | {
      readonly kind: "connectionClosed";
      readonly client: number;
      readonly connection: number;
      /** The reason, if the broker closed the connection. */
      readonly reason?: string;
    };

/** A request on its way from a client to a broker. */
export interface ClientFrame {
  readonly kind: "clientFrame";
  readonly client: number;
  readonly connection: number;
  readonly frame: Uint8Array;
  /** The decoded frame, for the view and the checkers. */
  readonly request: ClientRequest;
  readonly api: ClientApi;
  readonly apiVersion: number;
  readonly correlationId: number;
}

/** A message that is in flight, or that recently arrived or was lost. */
export interface Flight {
  /** The sequence number of the message within its run, starting at 1. Bookkeeping counts down from -1. */
  readonly id: number;
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly payload: Payload;
  readonly sentAtUs: number;
  /** When the message arrives, or would have arrived if it had not been lost or held. */
  readonly arrivesAtUs: number;
  /**
   * When the message was lost (at its midpoint, on being dropped, or on reaching a node that is down), or
   * null.
   */
  readonly lostAtUs: number | null;
  /** How the message was lost; null if it was not. */
  readonly loss?: "cut" | "loss" | "nodeDown" | "dropped" | null;
  /** When the message was held or started waiting (see `isWaiting`). Null while it is moving. */
  readonly heldAtUs: number | null;
  /** Whether the message has reached its receiver, but must wait for an earlier one on its connection. */
  readonly isWaiting: boolean;
  /** When the message last started moving, and the fraction of its path (0 to 1) covered by then. */
  readonly movesFromUs: number;
  readonly movesFromFraction: number;
  /** Whether the message is an injected copy of an earlier one. */
  readonly isDuplicate: boolean;
  /** Whether the message has reached its receiver's inbox, where Manual mode holds it. */
  readonly isInInbox?: boolean;
}

/** The events that the network schedules. */
export type NetworkEvent =
  | { readonly kind: "arrive"; readonly flight: MovingFlight }
  | { readonly kind: "middle"; readonly flight: MovingFlight };

/** A flight that has neither arrived nor been lost. */
export interface MovingFlight extends Flight {
  readonly link: Link;
  /** Whether the link will drop the message at its midpoint. Decided when the message is sent. */
  readonly willBeLost: boolean;
  arrivesAtUs: number;
  lostAtUs: number | null;
  loss: Required<Flight>["loss"];
  heldAtUs: number | null;
  isWaiting: boolean;
  isInInbox: boolean;
  movesFromUs: number;
  movesFromFraction: number;
}

/** One direction between two endpoints. */
export interface Link {
  readonly chance: Chance;
  /** A separate random stream, so that message loss does not change latencies. */
  readonly lossChance: Chance;
  /** The latency and loss of bookkeeping messages. */
  readonly bookkeepingChance: Chance;
  latencyMinUs: number;
  latencyMaxUs: number;
  /** Whether all messages are dropped at the midpoint. */
  isCut: boolean;
  lossPercent: number;
  /** The latest scheduled arrival, ignoring faults. Later messages arrive after it, which preserves order. */
  lastArrivalUs: number;
}

/** Preserves message order on client connections after a message has been held or delayed. */
export interface DeliveryOrder {
  /** Whether an earlier message on the same connection has not arrived yet. */
  mustWait(flight: MovingFlight, nowUs: number): boolean;
  ended(flight: MovingFlight, nowUs: number): void;
}

/**
 * Carries messages between brokers and clients. Each directed link draws latencies from its own random stream
 * and preserves order like TCP, unless a fault holds or delays a message. `NetworkFaults` injects the faults.
 */
export class Network {
  readonly #seed: number;
  readonly #options: RunOptions;
  readonly #schedule: (atUs: number, event: NetworkEvent) => void;
  readonly #recent: Recent<Flight> | null;
  readonly #nodes: readonly Endpoint[];
  readonly #clients = new Map<number, Endpoint>();
  readonly #links = new Map<Endpoint, Map<Endpoint, Link>>();
  readonly #inFlight = new Set<MovingFlight>();
  readonly #bookkeeping = new Set<MovingFlight>();
  #sentCount = 0;
  #bookkeepingCount = 0;
  deliveryOrder: DeliveryOrder | null = null;
  /** The numbers of the Raft groups whose messages are held on arrival. */
  readonly manualGroups = new Set<number>();
  /** The group in Manual mode whose messages are delivered on arrival until the next action. */
  flowingGroup: number | null = null;

  /** If `keepRecent` is false, finished flights are not retained. */
  constructor(
    seed: number,
    options: RunOptions,
    schedule: (atUs: number, event: NetworkEvent) => void,
    keepRecent: boolean,
  ) {
    this.#seed = seed;
    this.#options = options;
    this.#schedule = schedule;
    this.#recent = keepRecent ? new Recent(RECENT_BYTES_MAX) : null;
    this.#nodes = Array.from({ length: NODES_MAX }, (_, i) => nodeEndpoint(i + 1));
  }

  /** Oldest first. */
  get inFlight(): ReadonlySet<MovingFlight> {
    return this.#inFlight;
  }

  /** The bookkeeping messages in flight, which `inFlight` and `recentFlights` omit. */
  get bookkeeping(): ReadonlySet<MovingFlight> {
    return this.#bookkeeping;
  }

  /** The in-flight message with this number, or null. */
  flight(id: number): MovingFlight | null {
    for (const flight of this.#inFlight) if (flight.id === id) return flight;
    return null;
  }

  /** The number of messages sent so far, which is also the highest message number. */
  get sentCount(): number {
    return this.#sentCount;
  }

  /** The messages that arrived or were lost within the last two seconds, in that order. */
  recentFlights(nowUs: number): readonly Flight[] {
    return this.#recent?.list(nowUs) ?? [];
  }

  node(id: NodeId): Endpoint {
    const endpoint = this.#nodes[id - 1];
    assert(endpoint !== undefined, "the node exists");
    return endpoint;
  }

  client(id: number): Endpoint {
    return cached(this.#clients, id, clientEndpoint);
  }

  send(from: Endpoint, to: Endpoint, payload: Payload, nowUs: number): Flight {
    const link = this.link(from, to);
    const isAside = isBookkeeping(payload);
    const chance = isAside ? link.bookkeepingChance : link.chance;
    // A flight of 1 µs would have no midpoint, at which a cut or a loss drops it.
    let arrivesAtUs = nowUs + Math.max(chance.between(link.latencyMinUs, link.latencyMaxUs), 2);
    if (!isAside) link.lastArrivalUs = arrivesAtUs = Math.max(arrivesAtUs, link.lastArrivalUs + 1);
    return this.sendTimed({ from, to, payload, sentAtUs: nowUs, arrivesAtUs, isDuplicate: false });
  }

  /** Sends a message with a given arrival time, which may be before that of earlier messages. */
  sendTimed(
    facts: Pick<Flight, "from" | "to" | "payload" | "sentAtUs" | "arrivesAtUs" | "isDuplicate">,
  ): Flight {
    const { from, to, payload, sentAtUs, arrivesAtUs, isDuplicate } = facts;
    const link = this.link(from, to);
    const isAside = isBookkeeping(payload);
    const lossChance = isAside ? link.bookkeepingChance : link.lossChance;
    const flight: MovingFlight = {
      id: isAside ? -++this.#bookkeepingCount : ++this.#sentCount,
      from,
      to,
      payload,
      sentAtUs,
      arrivesAtUs,
      lostAtUs: null,
      loss: null,
      heldAtUs: null,
      isWaiting: false,
      isInInbox: false,
      movesFromUs: sentAtUs,
      movesFromFraction: 0,
      isDuplicate,
      link,
      willBeLost: link.lossPercent > 0 && lossChance.below(100) < link.lossPercent,
    };
    this.#setOf(flight).add(flight);
    this.scheduleArrival(flight, sentAtUs);
    return flight;
  }

  /**
   * Schedules a flight's events from its current times. Previously scheduled events are ignored when they
   * fire.
   */
  scheduleArrival(flight: MovingFlight, nowUs: number): void {
    this.#schedule(flight.arrivesAtUs, { kind: "arrive", flight });
    this.scheduleLoss(flight, nowUs);
  }

  /** Schedules an event at the flight's midpoint if the message will be lost there. */
  scheduleLoss(flight: MovingFlight, nowUs: number): void {
    if (!flight.link.isCut && !flight.willBeLost) return;
    const middleUs = halfwayAtUs(flight);
    if (flight.heldAtUs === null && middleUs > nowUs) {
      this.#schedule(middleUs, { kind: "middle", flight });
    }
  }

  /** Drops the flight if it is at its midpoint and due to be lost. Returns the reason, or null. */
  passMiddle(flight: MovingFlight, nowUs: number): "cut" | "loss" | null {
    const { link, willBeLost, heldAtUs } = flight;
    if (heldAtUs !== null || halfwayAtUs(flight) !== nowUs || !this.#setOf(flight).has(flight))
      return null;
    if (!link.isCut && !willBeLost) return null;
    return this.#loseOnLink(flight, nowUs);
  }

  /** Ends the flight. Returns "notNow" if it has already ended, is held or waiting, or has been delayed. */
  arrive(
    flight: MovingFlight,
    nowUs: number,
    isReceiverUp: boolean,
  ): "arrived" | "lost" | "notNow" {
    if (flight.arrivesAtUs !== nowUs || flight.heldAtUs !== null) return "notNow";
    if (!this.#setOf(flight).has(flight)) return "notNow";
    if (this.deliveryOrder !== null && this.deliveryOrder.mustWait(flight, nowUs)) return "notNow";
    const { payload } = flight;
    if (
      payload.kind === "raft" &&
      !flight.isInInbox &&
      this.manualGroups.has(payload.group) &&
      payload.group !== this.flowingGroup
    ) {
      flight.isInInbox = true;
      flight.heldAtUs = nowUs;
      return "notNow";
    }
    if (isReceiverUp) this.#end(flight, nowUs);
    else this.lose(flight, nowUs, "nodeDown");
    return isReceiverUp ? "arrived" : "lost";
  }

  /** Makes the flight due now. If it would have been lost on the rest of its way, loses it and returns the reason. */
  hurry(flight: MovingFlight, nowUs: number): "cut" | "loss" | null {
    const { link, willBeLost } = flight;
    const isLost = (link.isCut || willBeLost) && coveredFraction(flight, nowUs) < 0.5;
    flight.movesFromFraction = isLost ? 0.5 : 1;
    flight.movesFromUs = nowUs;
    flight.arrivesAtUs = isLost ? nowUs + 1 : nowUs;
    flight.heldAtUs = null;
    flight.isInInbox = !isLost;
    if (!isLost) return null;
    return this.#loseOnLink(flight, nowUs);
  }

  #loseOnLink(flight: MovingFlight, nowUs: number): "cut" | "loss" {
    const loss = flight.link.isCut ? "cut" : "loss";
    this.lose(flight, nowUs, loss);
    return loss;
  }

  lose(flight: MovingFlight, nowUs: number, loss: MovingFlight["loss"] = "dropped"): void {
    flight.loss = loss;
    flight.lostAtUs = nowUs;
    this.#end(flight, nowUs);
  }

  #end(flight: MovingFlight, nowUs: number): void {
    if (this.#bookkeeping.delete(flight)) return;
    this.#inFlight.delete(flight);
    this.#recent?.add(flight, nowUs, payloadBytes(flight.payload));
    this.deliveryOrder?.ended(flight, nowUs);
  }

  #setOf({ id }: Flight): Set<MovingFlight> {
    return id < 0 ? this.#bookkeeping : this.#inFlight;
  }

  link(from: Endpoint, to: Endpoint): Link {
    let links = this.#links.get(from);
    if (links === undefined) {
      links = new Map();
      this.#links.set(from, links);
    }
    let link = links.get(to);
    if (link === undefined) {
      link = this.#createLink(from, to);
      links.set(to, link);
    }
    return link;
  }

  #createLink(from: Endpoint, to: Endpoint): Link {
    const options = this.#options;
    const isClient = from.kind === "client" || to.kind === "client";
    const stream = (concern: string): Chance =>
      splitChance(this.#seed, concern, randomStream(from), randomStream(to));
    return {
      chance: stream("network"),
      lossChance: stream("loss"),
      bookkeepingChance: stream("bookkeeping"),
      latencyMinUs: isClient ? options.clientLatencyMinUs : options.latencyMinUs,
      latencyMaxUs: isClient ? options.clientLatencyMaxUs : options.latencyMaxUs,
      isCut: false,
      lossPercent: 0,
      lastArrivalUs: 0,
    };
  }
}

/**
 * Whether a message only carries disk marks: the report of a sync, or a founder's roll call. These have their own ids
 * and random numbers and keep no order, so that they shift no other message.
 */
export function isBookkeeping(payload: Payload): boolean {
  if (payload.kind !== "request") return false;
  const { request } = payload;
  return (
    request.api === "diskStatus" ||
    (request.api === "groupHeartbeat" && request.groups.length === 0)
  );
}

/** The fraction of its path (0 to 1) that the flight has covered. `nowUs` must not precede `movesFromUs`. */
export function coveredFraction(flight: Flight, nowUs: number): number {
  const { movesFromUs, movesFromFraction, arrivesAtUs, heldAtUs } = flight;
  const passed = ((heldAtUs ?? nowUs) - movesFromUs) / (arrivesAtUs - movesFromUs);
  return movesFromFraction + (1 - movesFromFraction) * passed;
}

/**
 * The time at which the flight reaches its midpoint. At most `movesFromUs` if it had already passed that
 * point.
 */
function halfwayAtUs({ movesFromUs, movesFromFraction, arrivesAtUs }: Flight): number {
  const share = (0.5 - movesFromFraction) / (1 - movesFromFraction);
  return Math.floor(movesFromUs + share * (arrivesAtUs - movesFromUs));
}

function randomStream(endpoint: Endpoint): number {
  return endpoint.kind === "node" ? endpoint.id : -endpoint.id;
}

/** A produce request with acks=0 has no response. */
export function hasResponse(request: ClientRequest): boolean {
  return request.api !== "produce" || request.acks !== 0;
}

export const entryBytes = ({ entries, snapshot }: Pick<Ready, "entries" | "snapshot">): number =>
  entries.reduce((sum, { data }) => sum + data.length, snapshot?.data.length ?? 0);

/** The estimated memory of a message's records, entries or frame. */
export function payloadBytes(payload: Payload): number {
  if (payload.kind === "raft") return entryBytes(payload.message);
  if (payload.kind === "request" && payload.request.api === "copyRecords")
    return payload.request.records.length;
  let bytes = 0;
  if (payload.kind === "request" && payload.request.api === "fetch") {
    return payload.request.partitions.length * PARTITION_BYTES;
  }
  if (payload.kind === "response" && payload.response.api === "fetch") {
    for (const { records } of payload.response.partitions)
      bytes += PARTITION_BYTES + records.length;
  }
  return "frame" in payload ? payload.frame.length : bytes;
}
