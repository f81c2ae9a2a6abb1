import { nodeName } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import { cached } from "../base/maps.ts";
import type { Breach } from "./checker.ts";
import { HEALTHY_BROKER_RUNS } from "./rules.ts";

/**
 * "failed": an operation returned an error. "corrupted": a bit flipped. "lied": a sync falsely reported
 * success. "lost": the disk was wiped or rolled back without being removed from the cluster.
 */
export type DiskHarm = "failed" | "corrupted" | "lied" | "lost";

interface DiskState {
  /** The highest disk generation seen on this node. */
  generation: number;
  losses: number;
  readonly harms: Set<DiskHarm>;
}

/**
 * Tracks the faults injected into each node's disk. A broker may stop only because of such a fault,
 * regardless of the reason it reports.
 */
export class Disks {
  readonly #disks = new Map<NodeId, DiskState>();
  /** False once any disk may have lost synced bytes unnoticed, even if it has been replaced since. */
  areSound = true;

  harmed(node: NodeId, harm: DiskHarm): void {
    if (harm === "lied" || harm === "lost") this.areSound = false;
    if (harm === "lost") this.#diskOf(node).losses++;
    this.#diskOf(node).harms.add(harm);
  }

  /** Faults remain on record until the cluster has replaced the disk. */
  started(node: NodeId, generation: number): void {
    const disk = this.#diskOf(node);
    if (generation <= disk.generation) return;
    disk.generation = generation;
    disk.losses = 0;
    disk.harms.clear();
  }

  /** A failed operation justifies a stop only for the process that saw the failure. */
  ended(node: NodeId): void {
    this.#diskOf(node).harms.delete("failed");
  }

  isHealthy(node: NodeId): boolean {
    return this.#diskOf(node).harms.size === 0;
  }

  /** See `MachineProbe.diskLosses`. */
  lossesOf(node: NodeId): number {
    return this.#diskOf(node).losses;
  }

  stopped(node: NodeId, reason: string): Breach | null {
    if (!this.isHealthy(node)) return null;
    return {
      rule: HEALTHY_BROKER_RUNS,
      nodes: [node],
      text: `${nodeName(node)} stopped although its disk is healthy: ${withoutAdvice(reason)}`,
    };
  }

  #diskOf(node: NodeId): DiskState {
    return cached(this.#disks, node, () => ({ generation: 0, losses: 0, harms: new Set() }));
  }
}

/** The contract rules whose messages name a culprit, although a bug anywhere can trigger them. */
const BLAMING_RULES = /^(?:internal|log-lost|committed-conflict|storage-contradicts-itself)$/;

/** Reduces the message of a `ContractError` to what happened, without its diagnosis and advice. */
function withoutAdvice(reason: string): string {
  const match = /^([^:.]*).*?(?: \((.*)\))? Rule ([a-z-]+), at (.*)\.$/s.exec(reason);
  if (match === null) return reason;
  const [, fact = "", detail, rule = "", step] = match;
  if (BLAMING_RULES.test(rule)) return `an assertion failed in ${step}: ${detail ?? rule}.`;
  return `the contract check in ${step} found that ${fact.charAt(0).toLowerCase()}${fact.slice(1)}.`;
}
