import type { NodeId } from "../../../../core/base/ids.ts";
import type { ReplicaLog } from "../../../../core/broker/index.ts";
import { partitionKey } from "../../../../core/metadata/clusterMetadata.ts";
import type { PartitionMetadata } from "../../../../core/metadata/clusterMetadata.ts";
import { policyOf } from "../../../../core/invariants/partition/topicPolicy.ts";
import { isMissing } from "../../../../core/clients/records.ts";
import { mostUpToDateBroker } from "../../../../core/machines/node/mostUpToDateBroker.ts";
import { CommittedData } from "../../../../core/invariants/committedData.ts";
import { storedBatches } from "./storedBatches.ts";
import type { World } from "../../../../core/world/world.ts";

/** An in-sync replica with all of its records, including those that are only on disk. */
interface Replica {
  readonly node: NodeId;
  readonly log: ReplicaLog;
  readonly data: CommittedData;
}

/**
 * Describes a record that was acknowledged with acks=all but is missing from an in-sync replica; null if
 * there is none. A record may be missing only if it is before the log start offset, or if it is superseded in
 * a compacted topic.
 */
export function findLostAcknowledgedRecord(world: World): string | null {
  const broker = mostUpToDateBroker(world.processes);
  if (broker === null) return null;
  const { metadata, config } = broker;
  for (const [key, partition] of metadata.partitions) {
    const { compacts } = policyOf(metadata.topics.get(partition.topic), config);
    const acknowledged = world.history.acknowledged.filter(
      (record) => record.acks === -1 && partitionKey(record.topic, record.partition) === key,
    );
    for (const { node, log, data } of readReplicas(world, partition)) {
      const lost = acknowledged.find(
        (record) =>
          record.offset >= log.logStartOffset &&
          isMissing(record.value, data.byOffset.get(record.offset)) &&
          !(compacts && data.isSuperseded(record)),
      );
      if (lost !== undefined)
        return `n${node} has lost ${lost.value} at offset ${lost.offset} of ${key}`;
    }
  }
  return null;
}

/** Describes a key whose latest value differs between two replicas that have committed the whole log; null if there is none. */
export function differingReplicas(world: World): string | null {
  for (const [name, partition] of mostUpToDateBroker(world.processes)?.metadata.partitions ?? []) {
    const all = readReplicas(world, partition);
    const end = Math.max(...all.map(({ log }) => log.logEndOffset));
    const replicas = all.filter(({ log }) => log.highWatermark === end);
    const start = Math.max(...replicas.map(({ log }) => log.logStartOffset));
    const valueOn = ({ data }: Replica, key: string): string => {
      const latest = data.latest.get(key);
      const isGone = latest === undefined || latest.isTombstone || latest.offset < start;
      return isGone ? "no value" : `${latest.value} at offset ${latest.offset}`;
    };
    for (const key of new Set(replicas.flatMap(({ data }) => [...data.latest.keys()]))) {
      const first = replicas[0]!;
      const other = replicas.find((replica) => valueOn(replica, key) !== valueOn(first, key));
      if (other === undefined) continue;
      return `key ${key} of ${name} has ${valueOn(first, key)} on n${first.node}, but ${valueOn(other, key)} on n${other.node}`;
    }
  }
  return null;
}

function readReplicas(
  world: World,
  { topic, partition, isr }: PartitionMetadata,
): readonly Replica[] {
  return isr.flatMap((node) => {
    const log = world.processes[node - 1]?.broker?.replicas.get(partitionKey(topic, partition));
    if (log === undefined) return [];
    return { node, log, data: new CommittedData(storedBatches(log, world.disk(node))) };
  });
}
