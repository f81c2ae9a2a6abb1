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

/** Records which running broker leads each partition. */
export class LeaderNotes {
  /**
   * The leaders of each partition in chronological order. Each leadership lasts until the next one starts.
   */
  readonly leads = new Map<PartitionKey, Lead[]>();
  #seen = "";

  /** Must be called after every step of the world. */
  look({ processes, nowUs }: Pick<World, "processes" | "nowUs">): void {
    // Leadership changes only when a node applies metadata, starts, stops or pauses.
    const seen = processes.map(processSignature).join();
    if (seen === this.#seen) return;
    this.#seen = seen;
    const known = mostUpToDateBroker(processes)?.metadata.partitions ?? [];
    for (const [key, { topic }] of known) {
      if (!isInternalTopic(topic) && !this.leads.has(key)) this.leads.set(key, []);
    }
    for (const [key, leads] of this.leads) {
      const node = leaderOf(processes, key);
      if (node !== leads.at(-1)?.node) leads.push({ node, fromUs: nowUs });
    }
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
