import { formatCount } from "../../../base/format.ts";
import { isPausedByMove } from "../../../broker/index.ts";
import type { Broker, BrokerInput } from "../../../broker/index.ts";
import { canCommit, inSyncOf, isAlive, originOf } from "../../../metadata/index.ts";
import type { PartitionKey, PartitionMetadata } from "../../../metadata/index.ts";

const NAMED_MAX = 5;

/**
 * Decides whether a rolling restart may stop the next broker: each replica must have been in sync once since this
 * broker started. A later lag does not count, or one slow leader would make all its followers unready.
 */
export class Readiness {
  #broker: Broker | null = null;
  /** The replicas that have not been in sync yet; null until the broker has current metadata. */
  #behind: readonly PartitionKey[] | null = null;

  stepped(broker: Broker, input: BrokerInput | null): void {
    if (broker !== this.#broker) [this.#broker, this.#behind] = [broker, null];
    if (input?.kind === "tick" && this.#behind?.length !== 0) this.#update(broker);
  }

  /** Why a healthy broker is not ready; null if it is. */
  problem(): string | null {
    const broker = this.#broker;
    if (broker === null) return null;
    const awaited = this.#update(broker).filter((key) =>
      isAwaited(broker, broker.metadata.partitions.get(key)!),
    );
    if (awaited.length === 0) return null;
    const names =
      awaited.slice(0, NAMED_MAX).join(", ") + (awaited.length > NAMED_MAX ? ", …" : "");
    return `The broker is catching up on ${formatCount(awaited.length, "partition")}: ${names}.`;
  }

  #update({ id, isInService, metadata }: Broker): readonly PartitionKey[] {
    if (!isInService) return [];
    this.#behind = (this.#behind ?? [...metadata.partitions.keys()]).filter((key) => {
      const partition = metadata.partitions.get(key);
      return (
        partition?.replicas.includes(id) === true && !inSyncOf(metadata, partition).includes(id)
      );
    });
    return this.#behind;
  }
}

/** A replica is not awaited if the partition does not rely on it yet, or if it cannot catch up without an operator. */
function isAwaited({ id, metadata }: Broker, partition: PartitionMetadata): boolean {
  const isUp = (node: typeof id): boolean => isAlive(metadata, node);
  if (!(partition.group === 0 ? isUp(partition.leader) : canCommit(metadata, partition, isUp)))
    return false;
  // No throttle applies to the voter of a Raft group.
  if (partition.isr.includes(id)) return true;
  return originOf(partition).includes(id) && !isPausedByMove(metadata, partition, id);
}
