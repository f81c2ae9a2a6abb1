import { isMissing, valueName } from "../../clients/records.ts";
import type {
  AcknowledgedRecord,
  History,
  OperationRecord,
  RequestRecord,
  UnacknowledgedRecord,
} from "../../clients/history.ts";
import type { LossView } from "../model/clients.ts";
import { LOSSES_MAX } from "../model/world.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { lostRecords } from "./lostRecords.ts";
import { operationsWith } from "./records/attempts.ts";
import type { RecordReader } from "./recordReader.ts";
import { nodeName, seconds } from "../narration/richText.ts";
import type { TopicPartition } from "../narration/richText.ts";
import type { ProcessSource, ReplicaSource, WorldSource } from "../source.ts";
import { clientName, partitionName, USER_CLIENT } from "./eventContext.ts";
import type { EventContext, PartitionContext } from "./eventContext.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";

/** How long a record sent with acks=0 may still be in flight. */
const IN_FLIGHT_US = 2_000_000;

/** The state of a partition's most recent search. */
interface Search {
  /** Identifies the leader incarnation whose log was searched. */
  readonly incarnation: string;
  readonly refusedCount: number;
  /** When to search again for records that may have been in flight. */
  readonly againAtUs: number;
  readonly atUs: number;
}

/** An event after which a partition lacks the records from an offset on. */
interface Drop {
  readonly id: number;
  readonly atUs: number;
  readonly from: number;
  /** Set if a former leader accepted the records up to this offset. Otherwise a leader took over. */
  readonly to?: number;
  /** Whether a leader is known to have accepted some of them. */
  readonly isLoss: boolean;
}

/**
 * Finds lost records. Records can only be lost on a leader change, a leader restart, a truncation or an
 * acks=0 request, so each partition is searched once after each of those.
 */
export class Losses {
  readonly #records: RecordReader;
  /** Keyed by partition. */
  readonly #searches = new Map<string, Search>();
  readonly #drops = new Map<string, readonly Drop[]>();
  readonly #lost = new Map<string, LossView>();
  #list: readonly LossView[] = [];

  constructor(records: RecordReader) {
    this.#records = records;
  }

  /** Dates the losses, which a search may find much later. `context` must not have observed the event yet. */
  observe({ id, atUs, node, event }: WorldEvent, context: EventContext): void {
    if (event.kind !== "partitionLeaderChanged" && event.kind !== "produceAnswered") return;
    const partition = context.partitionOf(event);
    const lost = partition === undefined ? null : lostRecords(node, event, partition);
    const drop: Drop | false | null =
      event.kind === "produceAnswered"
        ? lost && { id, atUs, from: lost.from, to: lost.to, isLoss: true }
        : node === event.to && { id, atUs, from: event.logEndOffset, isLoss: lost !== null };
    if (!drop) return;
    const name = partitionName(event.topic, event.partition);
    this.#drops.set(name, [...(this.#drops.get(name) ?? []), drop].slice(-LOSSES_MAX));
  }

  of(
    world: WorldSource,
    metadata: ClusterMetadata,
    contexts: EventContext["partitions"],
  ): readonly LossView[] {
    const before = this.#lost.size;
    for (const [name, partition] of metadata.partitions) {
      const context = contexts.get(name);
      if (context !== undefined) this.#search(world, partition, context);
    }
    // A violation halts the run before any leader's log can be searched.
    for (const record of world.violation === null ? [] : world.history.acknowledged) {
      if (record.acks !== 1 && isLostIn(world, record))
        this.#add(world, record, "all", world.violation!.text);
    }
    if (this.#lost.size > before) this.#list = [...this.#lost.values()].slice(-LOSSES_MAX);
    return this.#list;
  }

  #search(
    world: WorldSource,
    partition: PartitionMetadata,
    { truncationCount, refusedCount }: PartitionContext,
  ): void {
    const { topic, leader, leaderEpoch } = partition;
    const name = partitionName(topic, partition.partition);
    const process = world.processes.find(({ node }) => node === leader);
    const log = logOf(process, name, leaderEpoch);
    if (process === undefined || log === null) return;
    const incarnation = `${leader} ${leaderEpoch} ${process.incarnation} ${truncationCount}`;
    const last = this.#searches.get(name);
    const refused = refusedCount - (last?.refusedCount ?? 0);
    const isSame = last?.incarnation === incarnation && refused === 0;
    const isHere = (one: TopicPartition): boolean =>
      one.topic === topic && one.partition === partition.partition;
    const missing = `missing on partition leader ${nodeName(leader)}`;
    // A former leader can acknowledge records that the current one never gets.
    const drop = this.#drops.get(name)?.at(-1);
    const sinceUs = isSame ? last.atUs : -Infinity;
    const isStale = drop?.to !== undefined && drop.atUs > sinceUs - IN_FLIGHT_US;
    for (const record of !isSame || isStale ? world.history.acknowledged : []) {
      if (record.atUs < sinceUs || !isHere(record)) continue;
      const held = this.#recordAt(log, record.offset);
      const hasOtherKey = held?.key !== undefined && held.key !== (record.key ?? "");
      if (!isMissing(record.value, held) && !(record.client === USER_CLIENT && hasOtherKey))
        continue;
      const fact = `offset ${record.offset}, acknowledged at ${seconds(record.atUs)}`;
      this.#add(world, record, record.acks === 1 ? "1" : "all", `${fact}; ${missing}`);
    }
    // A record with acks=0 can also be lost on its way, which no event of the partition shows.
    const { unacknowledged } = world.history;
    const hasNew = (): boolean =>
      (unacknowledged.at(-1)?.atUs ?? -1) >= sinceUs &&
      unacknowledged.some((one) => one.atUs >= sinceUs && isHere(one));
    const isDue =
      !isSame || (last.againAtUs === Infinity ? hasNew() : last.againAtUs <= world.nowUs);
    const againAtUs = isDue
      ? this.#searchUnacknowledged(world, name, log, isHere, missing, refused)
      : last.againAtUs;
    this.#searches.set(name, { incarnation, refusedCount, againAtUs, atUs: world.nowUs });
  }

  /**
   * Searches the whole log, because records sent with acks=0 have no known offset. Among the records that may
   * still be in flight, the first `refusedCount` count as lost. Returns the time at which to check the
   * remaining records.
   */
  #searchUnacknowledged(
    world: WorldSource,
    name: string,
    log: ReplicaSource,
    isHere: (record: UnacknowledgedRecord) => boolean,
    missing: string,
    refusedCount: number,
  ): number {
    const { history, nowUs, processes } = world;
    const sent = history.unacknowledged.filter(
      (record) => record.reason === "acks0" && isHere(record),
    );
    let againAtUs = Infinity;
    // Deleted records cannot be searched.
    if (sent.length === 0 || (log.batches[0]?.baseOffset ?? 0) > 0) return againAtUs;
    const kept = new Set<string>();
    for (const { bytes } of log.batches) {
      // Batches that exist only in segment files were committed earlier and are not searched again.
      if (bytes === null) return againAtUs;
      for (const { key, value } of this.#records.recordsOf(bytes, true))
        kept.add(valueName(value)).add(JSON.stringify([key, value]));
    }
    let refused = refusedCount;
    for (const record of sent) {
      // A running producer's values are unique, but the user's are not.
      const key = operationOf(history, record)?.record?.key;
      const content = key === undefined ? record.value : JSON.stringify([key, record.value]);
      if (kept.has(content) || this.#lost.has(idOf(name, record))) continue;
      const isDropped = (this.#dropOf(record)?.atUs ?? 0) > record.atUs + IN_FLIGHT_US / 4;
      // A paused broker may yet forward the record.
      const to = requestWith(history, record)?.node;
      const receiver = processes.find(({ node }) => node === to);
      const settledAtUs = (receiver?.isPaused ? nowUs : record.atUs) + IN_FLIGHT_US;
      if (!isDropped && settledAtUs >= nowUs && refused-- <= 0)
        againAtUs = Math.min(againAtUs, Math.max(settledAtUs + 1, nowUs + IN_FLIGHT_US / 4));
      else
        this.#add(
          world,
          record,
          "0",
          `sent at ${seconds(record.atUs)}, unacknowledged; ${missing}`,
        );
    }
    return againAtUs;
  }

  /** Decodes only one batch, because the page may have a log of hours. */
  #recordAt(
    log: ReplicaSource,
    offset: number,
  ): { readonly key?: string; readonly value: string | null } | undefined {
    const batch = log.batches.find(({ lastOffset }) => lastOffset >= offset);
    // The offset is unknown, or the record has since been deleted or moved to a segment file.
    if (offset < log.logStartOffset || batch?.bytes === null) return { value: null };
    const record =
      batch && this.#records.recordsOf(batch.bytes, true).find((one) => one.offset === offset);
    return record && { key: record.key, value: valueName(record.value) };
  }

  /** The event with which a record was lost. One that was sent with acks=0 has no offset, and may have no such event. */
  #dropOf(record: SentRecord): Drop | undefined {
    const { atUs, offset } = record;
    return this.#drops.get(partitionName(record.topic, record.partition))?.find((drop) => {
      const isInTime =
        drop.to === undefined ? drop.atUs >= atUs : Math.abs(drop.atUs - atUs) < IN_FLIGHT_US;
      if (offset === undefined) return isInTime && drop.isLoss;
      return isInTime && drop.from <= offset && offset <= (drop.to ?? Infinity);
    });
  }

  #add(world: WorldSource, record: SentRecord, acks: LossView["acks"], text: string): void {
    const { client, value, atUs } = record;
    const partition = partitionName(record.topic, record.partition);
    const id = idOf(partition, record);
    if (this.#lost.get(id)?.text === text) return;
    const drop = this.#dropOf(record);
    const own = operationOf(world.history, record);
    const request = own || drop ? undefined : requestWith(world.history, record);
    const cause = drop ? `event:${drop.id}` : request ? `request:${request.id}` : null;
    const settledAtUs = Math.min(world.nowUs, atUs + IN_FLIGHT_US);
    this.#lost.set(id, {
      id,
      partition,
      value,
      client: clientName(client),
      acks,
      atUs,
      text,
      ...(own && { key: own.record!.key }),
      lostAtUs: this.#lost.get(id)?.lostAtUs ?? Math.max(atUs, drop?.atUs ?? settledAtUs),
      subject: own ? `record:${own.id}` : (cause ?? `partition:${partition}`),
    });
  }
}

const operationOf = (history: History, record: SentRecord): OperationRecord | undefined =>
  record.client === USER_CLIENT
    ? operationsWith(history, record).findLast(({ endedAtUs }) => endedAtUs === record.atUs)
    : undefined;

/** The request that carried a record, or another that its client ended at the same time. */
function requestWith({ requests }: History, record: SentRecord): RequestRecord | undefined {
  const ended = requests.filter(
    ({ client, endedAtUs, facts }) =>
      endedAtUs === record.atUs && client === record.client && facts.kind === "produce",
  );
  const isOwn = ({ facts }: RequestRecord): boolean =>
    facts.kind === "produce" &&
    facts.topic === record.topic &&
    facts.partition === record.partition;
  return ended.find(isOwn) ?? ended[0];
}

/** Whether the run's violation reports the loss of the acknowledged record at this offset, or of one before it. */
export function isLostIn(
  { violation, rules }: WorldSource,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
): boolean {
  return (
    violation !== null &&
    rules.some(({ id, name }) => id === "acknowledged-kept" && name === violation.rule) &&
    violation.partition === partitionName(topic, partition) &&
    offset >= (violation.position ?? Infinity)
  );
}

type SentRecord = Omit<UnacknowledgedRecord, "reason"> &
  Partial<Pick<AcknowledgedRecord, "offset">>;

const idOf = (partition: string, { client, value, atUs }: SentRecord): string =>
  `${clientName(client)} ${partition} ${value} ${atUs}`;

/** Returns null until the leader has taken over, since clients cannot read its log before then. */
function logOf(
  process: ProcessSource | undefined,
  name: string,
  leaderEpoch: number,
): ReplicaSource | null {
  if (process === undefined || process.state !== "running") return null;
  const { broker } = process;
  const leads = broker?.led.get(name)?.leaderEpoch === leaderEpoch;
  const isRaft = broker?.raftPartitions?.isReadable(name) === true;
  return leads || isRaft ? (broker?.replicas.get(name) ?? null) : null;
}
