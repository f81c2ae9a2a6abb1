import type { ClientView, PartitionView, WorldView } from "@chronik/core/view";
import { conditionOf } from "../marks/condition.ts";
import type { Condition } from "../marks/condition.ts";
import { isCopyOf, isSameRecord, phrase, recordPicture } from "./picture.ts";
import type { CellPicture, Focus, Phrase, Placed, RecordPicture } from "./picture.ts";
import { producerPicture } from "./producerPicture.ts";
import type { ProducerPicture } from "./producerPicture.ts";
import { faultNotes, recordCell } from "./replicaPicture.ts";

/** One topic, with a row per partition. */
export interface TopicPicture {
  readonly name: string;
  readonly partitionCount: number;
  readonly producer: ProducerPicture;
  readonly rows: readonly PartitionRowPicture[];
  /** The heading of the consumers. */
  readonly heading: Phrase;
  readonly members: readonly MemberPicture[];
  readonly endOffset: number;
}

/** A partition, as its leader stores it. */
export interface PartitionRowPicture {
  readonly name: string;
  readonly leader: { readonly name: string; readonly condition: Condition } | null;
  readonly note: Phrase;
  readonly endOffset: number;
  readonly cells: readonly CellPicture[];
  /** The offset that a consumer group has committed; null if there is none, or it is not shown. */
  readonly committed: number | null;
}

export interface MemberPicture {
  readonly client: string;
  readonly partitions: readonly string[];
  readonly status: Phrase;
  /** In the order in which the consumer received them. */
  readonly read: readonly RecordPicture[];
  /** Points out a record that was just read before one that was sent earlier, or that another consumer had read. */
  readonly remark: Phrase | null;
}

const READ_MAX = 12;

export function topicPicture(world: WorldView, topic: string, focus: Focus): TopicPicture | null {
  const all = Object.values(world.partitions).filter((partition) => partition.topic === topic);
  if (all.length === 0) return null;
  const drawn = all.filter(({ name }) => name in world.partitionDetails);
  const rows = drawn.map((partition) => rowPicture(partition, world, focus));
  const consumers = world.clients.filter((one) => one.kind === "consumer" && one.topic === topic);
  const reads = drawn.flatMap(({ name }) => world.partitionDetails[name]?.reads ?? []);
  const [group, ...others] = new Set(
    reads.filter((read) => read.from === null).map((read) => read.group),
  );
  const isOneGroup = group != null && others.length === 0;
  const headings = isOneGroup ? [`Consumer group “${group}”`, "Consumer group"] : ["Consumers"];
  return {
    name: topic,
    partitionCount: all.length,
    producer: producerPicture(
      world,
      all.map(({ name }) => name),
      focus,
    ),
    rows,
    heading: phrase("ink", ...(consumers.length === 0 ? [] : headings)),
    members: consumers.map((consumer) => memberPicture(consumer, drawn, world, focus)),
    endOffset: Math.max(0, ...rows.map(({ endOffset }) => endOffset)),
  };
}

function rowPicture(partition: PartitionView, world: WorldView, focus: Focus): PartitionRowPicture {
  const log = partition.replicaLogs.find(({ role }) => role === "leader");
  const node = world.nodes[partition.leader ?? ""];
  const records = log?.records ?? [];
  const keys = [...new Set(records.map(({ key }) => key))].filter((key) => key !== "").toSorted();
  const keysText = `${keys.length === 1 ? "key" : "keys"} ${keys.join(", ")}`;
  const isNew = focus.before !== null && !(partition.name in focus.before.partitions);
  const plain = keys.length > 0 ? phrase("quiet", keysText) : phrase("quiet", isNew ? "new" : "");
  const offsets = focus.shows("committed-offset") ? world.groups.flatMap((one) => one.offsets) : [];
  return {
    name: partition.name,
    leader: node === undefined ? null : { name: node.name, condition: conditionOf(node) },
    note:
      node === undefined ? phrase("bad", "offline") : (faultNotes(world, node.name)[0] ?? plain),
    endOffset: log?.logEndOffset ?? 0,
    cells: records.map((record) => recordCell(record, focus)),
    committed: offsets.find((one) => one.partition === partition.name)?.committed ?? null,
  };
}

function memberPicture(
  consumer: ClientView,
  drawn: readonly PartitionView[],
  { partitionDetails, sent }: WorldView,
  focus: Focus,
): MemberPicture {
  const reads = drawn.flatMap(({ name }) =>
    (partitionDetails[name]?.reads ?? [])
      .filter(({ client }) => client === consumer.name)
      .map((read) => ({ ...read, name })),
  );
  const partitions = reads.filter(({ isAssigned }) => isAssigned).map(({ name }) => name);
  const read = reads
    .flatMap(({ records }) => records)
    .toSorted((a, b) => a.atUs - b.atUs)
    .slice(-READ_MAX);
  const recent = read.filter(({ atUs }) => atUs > (focus.before?.nowUs ?? 0));
  return {
    client: consumer.name,
    partitions,
    status: consumerStatus(consumer, partitions),
    read: read.map((record) => recordPicture(record, "pale", focus)),
    remark: reorderingOf(recent, sent, focus) ?? redeliveryOf(consumer.name, recent, focus),
  };
}

function redeliveryOf(client: string, read: readonly Placed[], focus: Focus): Phrase | null {
  if (!focus.shows("committed-offset") || read.length === 0) return null;
  const former = Object.values(focus.before?.partitionDetails ?? {})
    .flatMap(({ reads }) => reads)
    .find(
      (other) =>
        other.client !== client &&
        read.every((record) => other.records.some((one) => isSameRecord(one, record))),
    );
  if (former === undefined) return null;
  return phrase(
    "warn",
    `${former.client} had already read these`,
    `${former.client} read these too`,
  );
}

function reorderingOf(
  read: readonly Placed[],
  sent: WorldView["sent"],
  focus: Focus,
): Phrase | null {
  const ranks = read.map((record) => sent.findLastIndex((one) => isCopyOf(record, one)));
  const at = ranks.findLastIndex((rank, index) => rank >= 0 && rank < (ranks[index - 1] ?? -1));
  if (at === -1) return null;
  const [early, late] = read
    .slice(at - 1)
    .map((one) => recordPicture(one, "pale", focus).labels[0]);
  const overtook = `${early} overtook ${late}`;
  return phrase("warn", `${overtook}, which was sent first`, overtook, "out of order");
}

function consumerStatus(
  { state, assignedCount: count = 0 }: ClientView,
  partitions: readonly string[],
): Phrase {
  if (state === "failed") return phrase("bad", "failed");
  if (state !== "stable") return phrase("warn", state === "stopping" ? "leaving" : "rebalancing");
  if (count === 0) return phrase("bad", "idle: no partition", "idle");
  const total = `${count} ${count === 1 ? "partition" : "partitions"}`;
  return count === partitions.length
    ? phrase("quiet", partitions.join(", "), total)
    : phrase("quiet", total);
}
