import type { NodeId } from "../../base/ids.ts";
import type { Broker, BrokerConfig } from "../../broker/index.ts";
import { isReassigning, originOf, targetOf } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { minIsrOf, minIsrOriginOf } from "../../metadata/minIsr.ts";
import { names, writePathOf } from "./writePath.ts";
import type { WritePath } from "./writePath.ts";

/** The brokers that reach each other, at the time of one check. */
export interface Sample {
  readonly nowUs: number;
  readonly metadata: ClusterMetadata;
  readonly config: BrokerConfig;
  readonly reachable: readonly Broker[];
  /** The reachable brokers whose disks have space, and that are not too slow for Raft's timeouts. */
  readonly able: readonly NodeId[];
  /** The longest election timeout, divided by two. */
  readonly timeoutUs: number;
}

/** A state of a partition that has lasted without any progress. */
export interface Spell {
  readonly text: string;
  /** The leader's epoch or term, because a new leader starts afresh. */
  readonly epoch: number | null;
  readonly sinceUs: number;
}

/** The next offset that a replica has to reach, and when that was the end of the committed records. */
interface Goal {
  readonly broker: Broker;
  readonly offset: number;
  readonly atUs: number;
  /** Whether the replica has reached an earlier goal since it started. */
  readonly wasCaughtUp: boolean;
}

/** Follows whether one partition acknowledges writes, and whether it could spare a broker. */
export class PartitionAvailability {
  readonly #key: string;
  readonly #goals = new Map<NodeId, Goal>();
  /** The replicas that could acknowledge a write before an operation; null if nothing is promised. */
  promisedBy: readonly NodeId[] | null = null;
  /** Why writes are not acknowledged. */
  outage: Spell | null = null;
  /** Which broker the partition could not spare, although it has enough replicas. */
  weakness: Spell | null = null;
  /** Whether the partition has no leader that accepts writes, or may wait for a follower. */
  isInterrupted = false;

  constructor(key: string) {
    this.#key = key;
  }

  /** Notes the replicas that can acknowledge a write now, if there are any. */
  promise(sample: Sample, path = this.#pathIn(sample)): void {
    const { metadata, able } = sample;
    const partition = metadata.partitions.get(this.#key)!;
    const inSync = path.inSync.filter((id) => able.includes(id));
    const needsAll = partition.group === 0 && inSync.length < path.inSync.length;
    if (path.epoch !== null && path.obstacle === null && !needsAll && path.suffice(inSync))
      this.promisedBy = inSync;
  }

  /** `isAtRest` is false while the effects of a fault may still appear. */
  check(sample: Sample, isAtRest: boolean): void {
    const { metadata, nowUs } = sample;
    const partition = metadata.partitions.get(this.#key)!;
    const path = this.#pathIn(sample);
    const { epoch, obstacle, uncommitted } = path;
    this.#updateGoals(sample, partition, path);
    const mayWait = partition.group === 0 && this.#hasReturningFollower(sample, path);
    this.isInterrupted = epoch === null || obstacle !== null || mayWait;
    const position = `${partition.group === 0 ? "offset" : "entry"} ${uncommitted}`;
    const stall = uncommitted === null || mayWait ? null : `${position} is not committed`;
    const isOwnFault = obstacle !== null && epoch !== null && this.#isCatchingUp(partition, path);
    const continued = (spell: Spell | null, text: string | null): Spell | null => {
      if (text === null) return null;
      return spell?.text === text && spell.epoch === epoch
        ? spell
        : { text, epoch, sinceUs: nowUs };
    };
    this.outage = continued(this.outage, isOwnFault ? null : (obstacle ?? stall));
    this.weakness = continued(this.weakness, this.#weaknessOf(sample, partition, path));
    // As in Kafka, the minimum is capped at the number of replicas, so adding one raises it.
    const topic = metadata.topics.get(partition.topic)!;
    const isCapped =
      minIsrOriginOf(topic) !== "majority" &&
      originOf(partition).length < topic.config.minInsyncReplicas;
    if (partition.group === 0 && isCapped) this.promisedBy = null;
    else if (this.promisedBy !== null || (isAtRest && isChanging(metadata, partition)))
      this.promise(sample, path);
  }

  /** Whether a write would have to wait now. Changes nothing. */
  isBlocked(sample: Sample): boolean {
    const { obstacle, uncommitted } = this.#pathIn(sample);
    return obstacle !== null || uncommitted !== null;
  }

  #pathIn({ metadata, reachable }: Sample): WritePath {
    return writePathOf(this.#key, metadata, reachable);
  }

  #updateGoals({ nowUs }: Sample, partition: PartitionMetadata, { replicas }: WritePath): void {
    const logs = replicas.map((broker) => broker.replicas.get(this.#key));
    const offset = Math.max(0, ...logs.map((log) => log?.highWatermark ?? 0));
    for (const id of this.#goals.keys())
      if (!partition.replicas.includes(id)) this.#goals.delete(id);
    replicas.forEach((broker, at) => {
      const known = this.#goals.get(broker.id);
      const goal = known?.broker === broker ? known : undefined;
      const wasCaughtUp = (logs[at]?.logEndOffset ?? 0) >= (goal?.offset ?? offset);
      if (wasCaughtUp || goal === undefined)
        this.#goals.set(broker.id, { broker, offset, atUs: nowUs, wasCaughtUp });
    });
  }

  /** As in Kafka, the high watermark waits for a follower outside the ISR that was caught up within the lag limit. */
  #hasReturningFollower({ nowUs, config, timeoutUs }: Sample, path: WritePath): boolean {
    return path.replicas.some(({ id }) => {
      const { wasCaughtUp, atUs } = this.#goals.get(id)!;
      const isRecent = nowUs - atUs <= config.replicaLagTimeMaxUs + timeoutUs;
      return wasCaughtUp && isRecent && !path.inSync.includes(id);
    });
  }

  /** Followers leave the ISR without any operation if the producers are faster than they are. */
  #isCatchingUp({ group }: PartitionMetadata, { replicas }: WritePath): boolean {
    const endOf = (broker: Broker): number => broker.replicas.get(this.#key)?.logEndOffset ?? 0;
    const end = Math.max(...replicas.map(endOf));
    return (
      group === 0 && replicas.some((one) => this.promisedBy?.includes(one.id) && endOf(one) < end)
    );
  }

  #weaknessOf(sample: Sample, partition: PartitionMetadata, path: WritePath): string | null {
    const { metadata, nowUs, timeoutUs } = sample;
    const current = path.replicas
      .map(({ id }) => id)
      .filter((id) => nowUs - this.#goals.get(id)!.atUs < LAG_TIMEOUTS * timeoutUs);
    const sets = [originOf(partition), targetOf(partition), ...(partition.preparedVoters ?? [])];
    const enough =
      partition.group === 0 ? minIsrOf(metadata.topics.get(partition.topic)!, partition) + 1 : 3;
    if (sets.some(({ length }) => length < enough)) return null;
    if (current.every((node) => path.suffice(current.filter((id) => id !== node)))) return null;
    const left = partition.replicas.filter(
      (id) => current.includes(id) && path.inSync.includes(id),
    );
    return `it cannot spare a broker, with only ${names(left)} in sync`;
  }
}

/** A replica lags once it lacks a record that was committed this many election timeouts ago. */
const LAG_TIMEOUTS = 2;

/** Whether a move, a leader change or the repair of a replica is under way. */
export function isChanging({ nodes }: ClusterMetadata, partition: PartitionMetadata): boolean {
  const isRefilled = (id: NodeId): boolean =>
    !partition.isr.includes(id) && nodes.get(id)!.generation > 0;
  return (
    isReassigning(partition) ||
    partition.transferee !== undefined ||
    partition.replicas.some(isRefilled)
  );
}
