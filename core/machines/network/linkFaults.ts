import { isLinkCut } from "../../base/links.ts";
import { nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { Link, Network } from "./network.ts";
import { NODES_MAX } from "../options/runOptions.ts";
import type { RunOptions } from "../options/runOptions.ts";

/** The fields of `setLink` for a healthy link. */
export const HEALTHY_LINK = {
  bothWays: false,
  isCut: false,
  lossPercent: 0,
  extraLatencyUs: 0,
} as const;

/** A network partition that isolates these brokers from the others. */
export interface Cut {
  /** In ascending order. */
  readonly nodes: readonly NodeId[];
  readonly sinceUs: number;
}

/** The fault on one direction of an inter-broker link. */
export interface LinkFault {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly isCut: boolean;
  /** Overrides `NetworkSettings.lossPercent` unless it is 0. */
  readonly lossPercent: number;
  readonly extraLatencyUs: number;
}

/** The new settings of a link. Setting all faults to zero or false restores it. */
export interface LinkChange {
  readonly from: number;
  readonly to: number;
  /** Whether to apply the same settings to the reverse direction. */
  readonly bothWays: boolean;
  /** Whether all messages in this direction are lost. */
  readonly isCut: boolean;
  /** The percentage of messages that are lost. */
  readonly lossPercent: number;
  /** Added to the latency of every message. */
  readonly extraLatencyUs: number;
}

/** The latency and loss rate of all links between brokers. */
export interface NetworkSettings {
  readonly latencyMinUs: number;
  readonly latencyMaxUs: number;
  readonly lossPercent: number;
}

/** One direction between two nodes. */
interface Direction {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly link: Link;
  fault: LinkFault | null;
}

/** Network partitions, and faults on individual links. */
export class LinkFaults {
  readonly #network: Network;
  /** Sorted by `from`, then by `to`. */
  readonly #directions: readonly Direction[];
  #cuts: readonly Cut[] = [];
  #links: readonly LinkFault[] = [];
  #settings: NetworkSettings;

  constructor(network: Network, { latencyMinUs, latencyMaxUs }: RunOptions) {
    this.#network = network;
    this.#directions = createDirections(network);
    this.#settings = { latencyMinUs, latencyMaxUs, lossPercent: 0 };
  }

  get cuts(): readonly Cut[] {
    return this.#cuts;
  }

  /** The links that have a fault, with one entry per direction. */
  get links(): readonly LinkFault[] {
    return this.#links;
  }

  get settings(): NetworkSettings {
    return this.#settings;
  }

  /** Also drops in-flight messages that have not yet reached the midpoint of their link. */
  cut(nodes: readonly number[], nowUs: number): void {
    const ascending = nodes.map(nodeId).sort((a, b) => a - b);
    this.#cuts = [...this.#cuts, { nodes: ascending, sinceUs: nowUs }];
    this.#apply(nowUs);
  }

  /** Removes these nodes from every network partition, or heals all of them if `nodes` is null. */
  heal(nodes: readonly number[] | null, nowUs: number): void {
    this.#cuts = this.#cuts
      .map((cut) => {
        const left = cut.nodes.filter((node) => nodes !== null && !nodes.includes(node));
        return left.length === cut.nodes.length ? cut : { ...cut, nodes: left };
      })
      .filter((cut) => cut.nodes.length > 0);
    this.#apply(nowUs);
  }

  setLink(change: LinkChange, nowUs: number): void {
    const { from, to, bothWays, isCut, lossPercent, extraLatencyUs } = change;
    const doesSomething = isCut || lossPercent > 0 || extraLatencyUs > 0;
    for (const direction of this.#directions) {
      const isForward = direction.from === from && direction.to === to;
      const isBack = bothWays && direction.from === to && direction.to === from;
      if (!isForward && !isBack) continue;
      const fault = { from: direction.from, to: direction.to, isCut, lossPercent, extraLatencyUs };
      direction.fault = doesSomething ? fault : null;
    }
    this.#links = this.#directions.flatMap(({ fault }) => fault ?? []);
    this.#apply(nowUs);
  }

  setNetwork({ latencyMinUs, latencyMaxUs, lossPercent }: NetworkSettings, nowUs: number): void {
    this.#settings = { latencyMinUs, latencyMaxUs, lossPercent };
    this.#apply(nowUs);
  }

  #apply(nowUs: number): void {
    for (const direction of this.#directions) this.#applyTo(direction);
    const { inFlight, bookkeeping } = this.#network;
    for (const flight of [...inFlight, ...bookkeeping]) this.#network.scheduleLoss(flight, nowUs);
  }

  #applyTo({ from, to, link, fault }: Direction): void {
    const { latencyMinUs, latencyMaxUs } = this.#settings;
    link.isCut = isLinkCut(this, from, to);
    link.latencyMinUs = latencyMinUs + (fault?.extraLatencyUs ?? 0);
    link.latencyMaxUs = latencyMaxUs + (fault?.extraLatencyUs ?? 0);
    link.lossPercent = (fault?.lossPercent ?? 0) || this.#settings.lossPercent;
  }
}

/** Includes nodes that may be added later, because network partitions apply to them too. */
function createDirections(network: Network): readonly Direction[] {
  const nodes = Array.from({ length: NODES_MAX }, (_, i) => nodeId(i + 1));
  return nodes.flatMap((from) =>
    nodes.flatMap((to): Direction[] => {
      if (from === to) return [];
      const link = network.link(network.node(from), network.node(to));
      return [{ from, to, link, fault: null }];
    }),
  );
}
