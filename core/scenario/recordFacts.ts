import { utf8Encode } from "../base/utf8.ts";
import { DirectiveError } from "./datadriven/arguments.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import type { PartitionMetadata } from "../metadata/index.ts";
import { partitionOfKey } from "../wire/partitioner.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import type { World } from "../world/world.ts";

/** The partition to which each key of a topic hashes. */
export function hashFacts({ processes }: World, topic = ""): (key: string) => string {
  const count = mostUpToDateBroker(processes)?.metadata.topics.get(topic)?.partitionCount;
  if (count === undefined) throw new DirectiveError(`there is no topic ${topic}`);
  return (key) => String(partitionOfKey(utf8Encode(key), count));
}

/** A fact about the records that were sent to a partition, or null if the name is unknown. */
export function recordFact(
  world: World,
  partition: PartitionMetadata,
  name: string,
): string | null {
  const isHere = (place?: { readonly topic: string; readonly partition: number }): boolean =>
    place?.topic === partition.topic && place.partition === partition.partition;
  const { operations, acknowledged } = world.history;
  const last = operations.findLast(({ record }) => isHere(record));
  switch (name) {
    case "lastAcks":
      return last?.record?.acks === -1 ? "all" : String(last?.record?.acks ?? "none");
    case "lastKey":
      return last?.record?.key ?? "none";
    case "lastSend":
      return last?.state ?? "none";
    case "lastTookMs":
      return last?.endedAtUs == null
        ? "none"
        : String(Math.round((last.endedAtUs - last.startedAtUs) / 1000));
    case "unreadableMs": {
      const leader = world.processes.find(({ node }) => node === partition.leader)?.broker;
      const log = leader?.replicas.get(partitionKey(partition.topic, partition.partition));
      const held = acknowledged.find(
        (record) => isHere(record) && record.offset >= (log?.highWatermark ?? Infinity),
      );
      return String(Math.floor((world.nowUs - (held?.atUs ?? world.nowUs)) / 1000));
    }
    default:
      return null;
  }
}

/** The values of the last two records that a running consumer has read, in that order. */
export function lastValues({ history }: World, client: number): string {
  const runs = history.reads.filter((run) => run.client === client).slice(-2);
  return runs
    .flatMap(({ values }) => values)
    .slice(-2)
    .join(" ");
}
