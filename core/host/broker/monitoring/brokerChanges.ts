import type { Broker } from "../../../broker/index.ts";
import { isReassigning, metadataVersionOf, diffPartitions } from "../../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../../metadata/index.ts";

/** A state change worth logging. Partitions are named like "orders-0", and brokers by id. */
export type BrokerChange =
  | { readonly event: "electionStarted"; readonly term: number }
  /** The controller is the leader of the metadata log; null while there is none. */
  | {
      readonly event: "controllerChanged";
      readonly controller: number | null;
      readonly term: number;
    }
  | { readonly event: "leadershipGained"; readonly partitions: readonly string[] }
  | { readonly event: "leadershipLost"; readonly partitions: readonly string[] }
  /** These partitions have no leader. */
  | { readonly event: "partitionsOffline"; readonly partitions: readonly string[] }
  /** Reported only by the partition's leader. */
  | {
      readonly event: "isrShrunk" | "isrExpanded";
      readonly partition: string;
      readonly from: readonly number[];
      readonly to: readonly number[];
    }
  /** Completed or canceled. Reported only by the partition's leader. */
  | {
      readonly event: "reassignmentEnded";
      readonly partition: string;
      readonly replicas: readonly number[];
    }
  | { readonly event: "brokerFenced"; readonly broker: number }
  | { readonly event: "brokerUnfenced"; readonly broker: number }
  | { readonly event: "metadataVersionRaised"; readonly version: number }
  | { readonly event: "diskFull" }
  | { readonly event: "diskSpaceReturned" };

/**
 * Detects changes by comparing the broker's state after each step. Enabling the broker's own events would add
 * overhead to every record.
 */
export class BrokerChanges {
  readonly #listener: (change: BrokerChange) => void;
  #metadata: ClusterMetadata | null = null;
  #controller = 0;
  #isCandidate = false;
  #isDiskFull = false;

  constructor(listener: (change: BrokerChange) => void) {
    this.#listener = listener;
  }

  stepped(broker: Broker): void {
    this.#compareRaft(broker);
    const { metadata, isDiskFull } = broker;
    if (isDiskFull !== this.#isDiskFull) {
      this.#isDiskFull = isDiskFull;
      this.#listener({ event: isDiskFull ? "diskFull" : "diskSpaceReturned" });
    }
    if (metadata === this.#metadata) return;
    const before = this.#metadata;
    this.#metadata = metadata;
    // The recovered state is the baseline, not a change.
    if (before === null) return;
    const version = metadataVersionOf(metadata);
    if (version > metadataVersionOf(before))
      this.#listener({ event: "metadataVersionRaised", version });
    if (before.nodes !== metadata.nodes) this.#compareNodes(before, metadata);
    this.#comparePartitions(broker, before);
  }

  #compareRaft({ raft }: Broker): void {
    if (raft === null) return;
    const { role, lead, term } = raft;
    const isCandidate = role === "candidate";
    if (isCandidate && !this.#isCandidate) this.#listener({ event: "electionStarted", term });
    this.#isCandidate = isCandidate;
    if (lead === this.#controller) return;
    this.#controller = lead;
    this.#listener({ event: "controllerChanged", controller: lead === 0 ? null : lead, term });
  }

  #compareNodes(before: ClusterMetadata, { nodes }: ClusterMetadata): void {
    for (const { node, isFenced } of nodes.values()) {
      const wasFenced = before.nodes.get(node)?.isFenced ?? false;
      if (isFenced === wasFenced) continue;
      this.#listener({ event: isFenced ? "brokerFenced" : "brokerUnfenced", broker: node });
    }
  }

  #comparePartitions({ id, metadata }: Broker, before: ClusterMetadata): void {
    const gained: string[] = [];
    const lost: string[] = [];
    const offline: string[] = [];
    for (const [key, old, now] of diffPartitions(before, metadata)) {
      const was = old?.leader ?? 0;
      if (now?.leader === id && was !== id) gained.push(key);
      if (now?.leader !== id && was === id) lost.push(key);
      if (now?.leader === 0 && was !== 0) offline.push(key);
      if (now?.leader === id && old !== undefined) this.#compareReplicas(key, old, now);
    }
    if (gained.length > 0) this.#listener({ event: "leadershipGained", partitions: gained });
    if (lost.length > 0) this.#listener({ event: "leadershipLost", partitions: lost });
    if (offline.length > 0) this.#listener({ event: "partitionsOffline", partitions: offline });
  }

  #compareReplicas(partition: string, old: PartitionMetadata, now: PartitionMetadata): void {
    if (isReassigning(old) && !isReassigning(now))
      return this.#listener({ event: "reassignmentEnded", partition, replicas: now.replicas });
    // A Raft group's ISR lists its voters, which a reassignment changes on purpose.
    if (now.group > 0 && isReassigning(now)) return;
    const from = old.isr.filter((node) => !old.lagging?.includes(node));
    const to = now.isr.filter((node) => !now.lagging?.includes(node));
    if (to.length === from.length) return;
    const event = to.length < from.length ? "isrShrunk" : "isrExpanded";
    this.#listener({ event, partition, from, to });
  }
}
