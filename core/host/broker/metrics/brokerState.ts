import type { Broker } from "../../../broker/index.ts";
import { canCommit, inSyncOf, originOf } from "../../../metadata/index.ts";
import type { NodeId, PartitionKey } from "../../../metadata/index.ts";
import type { BrokerHealth } from "../monitoring/health.ts";
import { gauge } from "./exposition.ts";
import type { Labels, Metric } from "./exposition.ts";

type Measured = readonly (readonly [Labels, number])[];

/** Gauges computed from the broker's current state. */
export function brokerState(broker: Broker, health: BrokerHealth): readonly Metric[] {
  return [...clusterState(broker, health), ...partitionState(broker), ...groupState(broker)];
}

function clusterState(
  { id, raft, appliedIndex, metadata, isDiskFull }: Broker,
  health: BrokerHealth,
): readonly Metric[] {
  const partitions = [...metadata.partitions.values()];
  const led = partitions.filter(({ leader }) => leader === id);
  const alive = [...metadata.nodes.keys()].filter((node) => health.isAlive(node));
  const isAlive = (node: NodeId): boolean => alive.includes(node);
  const isLacking = led.filter(
    (one) => inSyncOf(metadata, one).filter(isAlive).length < originOf(one).length,
  );
  const offline = partitions.filter((one) =>
    one.group === 0 ? !isAlive(one.leader) : !canCommit(metadata, one, isAlive),
  );
  return [
    gauge("chronik_raft_term", "Current term of the metadata log.", raft?.term ?? 0),
    gauge(
      "chronik_raft_leader",
      "Id of the controller, which leads the metadata log; 0 if there is none.",
      raft?.lead ?? id,
    ),
    gauge(
      "chronik_raft_commit_index",
      "Commit index of the metadata log.",
      raft?.commit ?? appliedIndex,
    ),
    gauge(
      "chronik_raft_applied_index",
      "Index of the last metadata entry that this broker has applied.",
      appliedIndex,
    ),
    gauge(
      "chronik_brokers_alive",
      "Unfenced brokers. Without a controller, only those that this broker hears from.",
      alive.length,
    ),
    gauge("chronik_partitions_led", "Partitions that this broker leads.", led.length),
    gauge(
      "chronik_partitions_under_replicated",
      "Partitions that this broker leads and that have out-of-sync replicas.",
      isLacking.length,
    ),
    gauge(
      "chronik_partitions_offline",
      "Partitions in the cluster without a live leader.",
      offline.length,
    ),
    gauge("chronik_disk_full", "1 while the disk is full.", isDiskFull ? 1 : 0),
  ];
}

function partitionState({ replicas, metadata, wal }: Broker): readonly Metric[] {
  const of = (measure: (key: PartitionKey) => number): Measured =>
    Array.from(replicas, ([key, { topic, partition }]) => [{ topic, partition }, measure(key)]);
  const logOf = (key: PartitionKey) => replicas.get(key)!;
  return [
    gauges(
      "chronik_partition_log_start_offset",
      "Offset of the first readable record in the local replica.",
      of((key) => metadata.partitions.get(key)?.logStartOffset ?? 0),
    ),
    gauges(
      "chronik_partition_log_end_offset",
      "Offset after the last record in the local replica.",
      of((key) => logOf(key).logEndOffset),
    ),
    gauges(
      "chronik_partition_high_watermark",
      "Offset after the last record that consumers may read.",
      of((key) => logOf(key).highWatermark),
    ),
    gauges(
      "chronik_partition_size_bytes",
      "Size of the local replica's segment files. Newer records are in the write-ahead log.",
      of((key) => logOf(key).flushed.files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)),
    ),
    gauge("chronik_wal_size_bytes", "Size of the write-ahead log.", wal?.writtenBytes ?? 0),
  ];
}

/** Metrics of the groups that this broker coordinates. */
function groupState({ groups, replicas }: Broker): readonly Metric[] {
  const offsets = groups.flatMap((group) =>
    Array.from(group.offsets, ([key, { topic, partition, committedOffset: offset }]) => ({
      labels: { group: group.groupId, topic, partition },
      offset,
      // The high watermark is known only if this broker has a replica.
      end: replicas.get(key)?.highWatermark,
    })),
  );
  return [
    gauges(
      "chronik_consumer_group_members",
      "Members of a consumer group that this broker coordinates.",
      groups.map(({ groupId, members }) => [{ group: groupId }, members.size]),
    ),
    gauges(
      "chronik_consumer_group_offset",
      "Committed offset of the consumer group.",
      offsets.map(({ labels, offset }) => [labels, offset]),
    ),
    gauges(
      "chronik_consumer_group_lag",
      "Records after the group's committed offset, for partitions with a replica on this broker.",
      offsets.flatMap(({ labels, offset, end }) =>
        end === undefined ? [] : [[labels, Math.max(0, end - offset)]],
      ),
    ),
  ];
}

const gauges = (name: string, help: string, measured: Measured): Metric => ({
  name,
  type: "gauge",
  help,
  samples: measured.map(([labels, value]) => ({ labels, value })),
});
