import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { isInternalTopic } from "../../broker/replicas/internalTopic.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { mostUpToDateBroker } from "../../machines/node/mostUpToDateBroker.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";

/** An interval in which a partition had one leader, or none. */
export interface Lead {
  /** `NO_NODE` if there was no leader. */
  readonly node: NodeId;
  readonly fromUs: number;
}

/** Replicas that were removed from a partition's ISR. */
export interface IsrShrink {
  readonly atUs: number;
  readonly key: PartitionKey;
  readonly nodes: readonly NodeId[];
}

/** Records the leader and ISR changes of all partitions. */
export class LeaderNotes {
  /**
   * The leaders of each partition in chronological order. Each leadership lasts until the next one starts.
   */
  readonly leads = new Map<PartitionKey, Lead[]>();
  readonly isrShrinks: IsrShrink[] = [];
  /** The current ISR of each partition. */
  readonly isr = new Map<PartitionKey, readonly NodeId[]>();
  #seen = "";

  /** Must be called after every step of the world. Returns whether a leader may have changed. */
  look({ processes, nowUs }: Pick<World, "processes" | "nowUs">): boolean {
    // Leadership changes only when a node applies metadata, starts, stops or pauses.
    const seen = processes.map(processSignature).join();
    if (seen === this.#seen) return false;
    this.#seen = seen;
    const known = mostUpToDateBroker(processes)?.metadata.partitions ?? [];
    for (const [key, { topic, isr }] of known) {
      if (isInternalTopic(topic)) continue;
      if (!this.leads.has(key)) this.leads.set(key, []);
      const nodes = this.isr.get(key)?.filter((node) => !isr.includes(node)) ?? [];
      if (nodes.length > 0) this.isrShrinks.push({ atUs: nowUs, key, nodes });
      this.isr.set(key, isr);
    }
    for (const [key, leads] of this.leads) {
      const node = leaderOf(processes, key);
      if (node !== leads.at(-1)?.node) leads.push({ node, fromUs: nowUs });
    }
    return true;
  }
}

const processSignature = ({ state, isPaused, incarnation, broker }: Process): string =>
  `${state} ${isPaused} ${incarnation} ${broker?.appliedIndex}`;

/** The leader with the highest epoch. An isolated former leader may not know that it has been replaced. */
function leaderOf(processes: readonly Process[], key: PartitionKey): NodeId {
  let leader = NO_NODE;
  let epoch = -1;
  for (const { node, state, isPaused, broker } of processes) {
    if (state !== "running" || isPaused || broker === null) continue;
    const group = broker.raftPartitions?.leaders.get(key);
    const ledEpoch =
      group?.leaderId === node ? group.leaderEpoch : (broker.led.get(key)?.leaderEpoch ?? -1);
    if (ledEpoch <= epoch) continue;
    leader = node;
    epoch = ledEpoch;
  }
  return leader;
}
