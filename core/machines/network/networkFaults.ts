import { assert } from "../../base/assert.ts";
import { splitChance } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import { cached } from "../../base/maps.ts";
import { LinkFaults } from "./linkFaults.ts";
import type { Cut, LinkChange, LinkFault, NetworkSettings } from "./linkFaults.ts";
import { coveredFraction } from "./network.ts";
import type { ClientPayload, DeliveryOrder, Flight, MovingFlight, Network } from "./network.ts";
import type { RunOptions } from "../options/runOptions.ts";

/** Injects network faults: partitions, lossy or slow links, and faults on individual messages. */
export interface NetworkFaults {
  readonly cuts: readonly Cut[];
  /** The inter-broker links that have a fault, with one entry per direction. */
  readonly links: readonly LinkFault[];
  readonly settings: NetworkSettings;
  cut(nodes: readonly number[], nowUs: number): void;
  /** Removes these nodes from every network partition, or heals all of them if `nodes` is null. */
  heal(nodes: readonly number[] | null, nowUs: number): void;
  setLink(change: LinkChange, nowUs: number): void;
  setNetwork(settings: NetworkSettings, nowUs: number): void;
  drop(message: number, nowUs: number): void;
  hold(message: number, nowUs: number): void;
  release(message: number, nowUs: number): void;
  duplicate(message: number, nowUs: number): void;
  delay(message: number, byUs: number, nowUs: number): void;
}

/** The interface through which network faults access the world. */
export interface FaultyNetworkHost {
  readonly seed: number;
  readonly options: RunOptions;
  readonly network: Network;
  /** Called with the copy of a duplicated message. */
  readonly duplicated: (flight: Flight) => void;
  readonly dropped: (flight: Flight) => void;
  /** Called when a dropped message breaks a client connection. Both ends must be notified. */
  readonly connectionBroke: (connection: number) => void;
}

export function createNetworkFaults(world: FaultyNetworkHost): NetworkFaults {
  return new InjectedNetworkFaults(world);
}

/**
 * Inter-broker messages can be reordered or duplicated, which Raft and the fetch protocol must tolerate.
 * Client connections behave like TCP: messages queue behind a held one, and a dropped message breaks the
 * connection.
 */
class InjectedNetworkFaults implements NetworkFaults, DeliveryOrder {
  readonly #world: FaultyNetworkHost;
  readonly #links: LinkFaults;
  readonly #duplicateChances = new Map<string, Chance>();
  /** Client messages that were held or delayed, and those waiting behind them. */
  readonly #outOfOrder = new Set<MovingFlight>();

  constructor(world: FaultyNetworkHost) {
    this.#world = world;
    this.#links = new LinkFaults(world.network, world.options);
  }

  get cuts(): readonly Cut[] {
    return this.#links.cuts;
  }

  get links(): readonly LinkFault[] {
    return this.#links.links;
  }

  get settings(): NetworkSettings {
    return this.#links.settings;
  }

  cut(nodes: readonly number[], nowUs: number): void {
    this.#links.cut(nodes, nowUs);
  }

  heal(nodes: readonly number[] | null, nowUs: number): void {
    this.#links.heal(nodes, nowUs);
  }

  setLink(change: LinkChange, nowUs: number): void {
    this.#links.setLink(change, nowUs);
  }

  setNetwork(settings: NetworkSettings, nowUs: number): void {
    this.#links.setNetwork(settings, nowUs);
  }

  hold(message: number, nowUs: number): void {
    const flight = this.#flight(message);
    flight.heldAtUs = nowUs;
    this.#keepOrder(flight);
  }

  release(message: number, nowUs: number): void {
    this.#resume(this.#flight(message), nowUs);
  }

  #flight(message: number): MovingFlight {
    const flight = this.#world.network.flight(message);
    assert(flight !== null, "the message is in flight");
    return flight;
  }

  delay(message: number, byUs: number, nowUs: number): void {
    const flight = this.#flight(message);
    // A message leaves the inbox, and returns behind the others.
    if (flight.isInInbox && flight.heldAtUs !== null) this.#resume(flight, nowUs);
    flight.isInInbox = false;
    if (flight.heldAtUs === null) {
      flight.movesFromFraction = coveredFraction(flight, nowUs);
      flight.movesFromUs = nowUs;
      flight.arrivesAtUs += byUs;
      this.#world.network.scheduleArrival(flight, nowUs);
    } else {
      // A held message keeps the delay until it is released.
      flight.arrivesAtUs += byUs;
    }
    this.#keepOrder(flight);
  }

  /**
   * Resumes a message with its remaining latency. One that was waiting at its receiver arrives immediately.
   */
  #resume(flight: MovingFlight, nowUs: number): void {
    assert(flight.heldAtUs !== null, "a message must be held or waiting to be resumed");
    const restUs = Math.max(1, flight.arrivesAtUs - flight.heldAtUs);
    flight.movesFromFraction = coveredFraction(flight, nowUs);
    flight.movesFromUs = nowUs;
    flight.arrivesAtUs = nowUs + restUs;
    flight.heldAtUs = null;
    flight.isWaiting = false;
    this.#world.network.scheduleArrival(flight, nowUs);
  }

  /** Sends the copy now with its own latency, as if the sender had retransmitted it. */
  duplicate(message: number, nowUs: number): void {
    const { from, to, payload } = this.#flight(message);
    const { network, seed, duplicated } = this.#world;
    const link = `${from.name}>${to.name}`;
    const chance = cached(this.#duplicateChances, link, () =>
      splitChance(seed, "duplicate", from.id, to.id),
    );
    const { latencyMinUs, latencyMaxUs } = network.link(from, to);
    const arrivesAtUs = nowUs + chance.between(latencyMinUs, latencyMaxUs);
    duplicated(
      network.sendTimed({ from, to, payload, sentAtUs: nowUs, arrivesAtUs, isDuplicate: true }),
    );
  }

  drop(message: number, nowUs: number): void {
    const flight = this.#flight(message);
    const connection = clientPayload(flight)?.connection;
    if (connection === undefined) return this.#lose(flight, nowUs);
    for (const one of this.#world.network.inFlight) {
      if (clientPayload(one)?.connection === connection) this.#lose(one, nowUs);
    }
    this.#world.connectionBroke(connection);
  }

  #lose(flight: MovingFlight, nowUs: number): void {
    const { network, dropped } = this.#world;
    // Resume a held message first, so that the view shows its loss at the point where it was held.
    if (flight.heldAtUs !== null) this.#resume(flight, nowUs);
    network.lose(flight, nowUs);
    dropped(flight);
  }

  #keepOrder(flight: MovingFlight): void {
    if (clientPayload(flight) === null) return;
    this.#outOfOrder.add(flight);
    this.#world.network.deliveryOrder = this;
  }

  mustWait(flight: MovingFlight, nowUs: number): boolean {
    for (const one of this.#outOfOrder) {
      if (one.id >= flight.id || !isSameStream(one, flight)) continue;
      flight.heldAtUs = nowUs;
      flight.isWaiting = true;
      this.#outOfOrder.add(flight);
      return true;
    }
    return false;
  }

  /** Delivers the connection's next message if it is waiting at its receiver. */
  ended(flight: MovingFlight, nowUs: number): void {
    if (!this.#outOfOrder.delete(flight)) return;
    let next: MovingFlight | null = null;
    for (const one of this.#outOfOrder) {
      if (!one.isWaiting || !isSameStream(one, flight)) continue;
      if (next === null || one.id < next.id) next = one;
    }
    if (next !== null) this.#resume(next, nowUs);
    if (this.#outOfOrder.size === 0) this.#world.network.deliveryOrder = null;
  }
}

/** Whether both messages are on the same connection and travel in the same direction. */
function isSameStream(a: MovingFlight, b: MovingFlight): boolean {
  return a.from === b.from && clientPayload(a)?.connection === clientPayload(b)?.connection;
}

function clientPayload({ payload }: Flight): ClientPayload | null {
  return "connection" in payload ? payload : null;
}
