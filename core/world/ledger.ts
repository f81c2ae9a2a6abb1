import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import type { BrokerEvent } from "../broker/event.ts";
import { positionIn } from "../invariants/partition/committedBatches.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import type { PartitionKey, PartitionMetadata } from "../metadata/clusterMetadata.ts";
import { NO_TOPIC_ID } from "../wire/index.ts";
import { dropOf, holdersOf } from "./appendedBatch.ts";
import type { Acceptance, AppendedBatch, Drop, Moment } from "./appendedBatch.ts";
import { Consumption } from "./consumption/consumption.ts";
import { LogSummary } from "./consumption/logSummary.ts";
import type { WorldEvent } from "./worldEvent.ts";

type Of<Kind extends BrokerEvent["kind"]> = Extract<BrokerEvent, { kind: Kind }>;
type Place = Pick<PartitionMetadata, "topic" | "partition">;

/** A produce request: its ID in the clients' history, or an object that identifies it. */
export type RequestId = number | object;

/** The result of one request's records for one partition. */
export interface Write {
  readonly id: number;
  readonly isRejected: boolean;
  /** Null unless a leader has appended the records, or has recognized them as a retry of this batch. */
  batch: AppendedBatch | null;
}

/** One partition's history. Retention and compaction remove nothing from it, and a recreated topic gets a new one. */
export interface LedgerLog extends Place {
  readonly key: PartitionKey;
  readonly topicId: string;
  readonly createdAtUs: number;
  deleted: Moment | null;
  /** The latest committed metadata. */
  metadata: PartitionMetadata;
  /** The batches that the last leader had, in offset order, from `forgottenEnd` on. */
  readonly kept: AppendedBatch[];
  forgottenEnd: number;
  /** The batches that have ever been dropped. */
  dropped: AppendedBatch[];
  /** The highest epoch in which a leader has taken over or appended. */
  leaderEpoch: number;
  takeovers: (Moment & { readonly leaderEpoch: number })[];
  /** The log end offset of each node that knows the partition, by node ID. */
  readonly ends: number[];
  readonly writes: Map<RequestId, Write>;
  /** The writes that a Raft leader has proposed and that no node has applied, by index and term. */
  readonly proposals: Map<string, Write>;
  readonly summary: LogSummary;
}

/** A range of offsets that a leader had accepted, and that the partition's current `leader` lacks. */
export interface RevealedLoss {
  readonly from: number;
  readonly to: number;
  /** The last one with the strongest acks. */
  readonly acceptance: Acceptance;
  readonly leader: NodeId;
}

const BYTES_MAX = 16_000_000;
/** The objects behind one item, as measured in V8. */
const [BATCH_BYTES, ITEM_BYTES] = [500, 100];
const NO_DROPS: readonly Drop[] = [];

/**
 * Records each batch that a partition leader appends: the requests that carried it, the replicas that hold it, and
 * the event that dropped it. A record is known by its request or by its leader epoch and offset, never by its
 * contents. The ledger only observes, and the invariants do not read it.
 *
 * @internal
 */
export class Ledger {
  /** Changes whenever a batch that was in a log is dropped, or a dropped one returns. */
  revision = 0;
  /** The ledger has forgotten the batches and writes up to this event. */
  forgotten: Moment = { id: 0, atUs: -1, node: NO_NODE };
  readonly consumption = new Consumption((place) => this.summaryOf(place));
  readonly #bytesMax: number;
  /** Oldest first. */
  readonly #logs = new Map<PartitionKey, LedgerLog[]>();
  /** The name of each topic that exists, by its id. */
  readonly #topics = new Map<string, string>();
  /** Keyed by a request's frame, and by the records that a broker has decoded from it. */
  readonly #requests = new WeakMap<Uint8Array, RequestId>();
  readonly #revealed = new WeakMap<WorldEvent["event"], RevealedLoss>();
  #appliedIndex = 0;
  /** The last event of the older half, which is forgotten once the newer half is full. */
  #middle = this.forgotten;
  #olderBytes = 0;
  #newerBytes = 0;

  /** `bytesMax` limits the estimated size. */
  constructor(bytesMax: number = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  get sizeBytes(): number {
    return this.#olderBytes + this.#newerBytes;
  }

  /** The estimated size of the summaries and of the consumption, which cover the whole run. */
  get summaryBytes(): number {
    return this.logs.reduce((sum, log) => sum + log.summary.sizeBytes, this.consumption.sizeBytes);
  }

  get logs(): readonly LedgerLog[] {
    return [...this.#logs.values()].flat();
  }

  /** The summaries of the partitions that exist. */
  get summaries(): readonly LogSummary[] {
    return this.logs.filter(({ deleted }) => deleted === null).map(({ summary }) => summary);
  }

  /** Without a `topicId`, the partition is the one that exists now. */
  summaryOf(place: Place & { readonly topicId?: string | null }): LogSummary | undefined {
    const [topicId, { partition }] = [place.topicId ?? NO_TOPIC_ID, place];
    const topic = place.topic || (this.#topics.get(topicId) ?? "");
    return this.#logsAt({ topic, partition }).findLast((log) =>
      topicId === NO_TOPIC_ID ? log.deleted === null : log.topicId === topicId,
    )?.summary;
  }

  logOf(place: Place & { readonly topicId: string }): LedgerLog | undefined {
    return this.#logsAt(place).findLast(({ topicId }) => topicId === place.topicId);
  }

  /** The batch that an event has appended or copied. Undefined if it is forgotten. */
  batchOf(id: number, event: Of<"recordsAppended">): AppendedBatch | undefined {
    const log = this.logOf(event);
    return log && findCopied(log, id, event);
  }

  /** Undefined if no broker has handled the request, or if it is forgotten. */
  writeOf(request: RequestId, place: Place): Write | undefined {
    return this.#logsAt(place)
      .findLast(({ writes }) => writes.has(request))
      ?.writes.get(request);
  }

  /** The loss that a leader's takeover caused, or that a truncation or a stale leader's response brought to light. */
  lossIn(event: WorldEvent["event"]): RevealedLoss | undefined {
    return this.#revealed.get(event);
  }

  /** Notes the frame in which a client sends a request. */
  sent(frame: Uint8Array, request: RequestId): void {
    this.#requests.set(frame, request);
  }

  /** Must receive every event of a world from the start. */
  happened(one: WorldEvent): void {
    const { event } = one;
    this.consumption.happened(one);
    switch (event.kind) {
      case "highWatermarkAdvanced":
        if (event.asLeader) this.#logOn(one.node, event)?.summary.committed(one.atUs, event.to);
        return;
      case "segmentsCompacted":
        return this.#logOn(one.node, event)?.summary.compacted(one.node, event.removed ?? []);
      case "commandApplied":
        return this.#applied(one, event);
      case "requestReceived":
        return this.#received(event);
      case "produceDecided":
        return this.#decided(one, event);
      case "duplicateFound":
        return this.#deduplicated(one, event);
      case "produceAnswered":
        return this.#answered(one, event);
      case "recordsAppended":
        return this.#appended(one, event);
      case "replicaTruncated":
        return this.#truncated(one, event);
      case "partitionLeaderChanged":
        return this.#leaderChanged(one, event);
      default:
    }
  }

  #applied({ id, atUs, node }: Moment, { index, changes }: Of<"commandApplied">): void {
    if (index <= this.#appliedIndex) return;
    this.#appliedIndex = index;
    for (const { topicId, before, after } of changes) {
      const { topic, partition } = after ?? before;
      const log = this.logOf({ topic, partition, topicId });
      if (log !== undefined && after !== null) {
        log.metadata = after;
        log.summary.startMoved(atUs, after.logStartOffset ?? 0);
      } else if (log !== undefined) {
        log.deleted = { id, atUs, node };
        log.summary.isDeleted = true;
        this.#topics.delete(topicId);
      } else if (after !== null) {
        const created = newLog(after, topicId, atUs);
        created.summary.startMoved(atUs, after.logStartOffset ?? 0);
        this.#topics.set(topicId, topic);
        this.#logs.set(created.key, [...this.#logsAt(after), created]);
        this.#grow({ id, atUs, node }, BATCH_BYTES);
      }
    }
  }

  #received({ request, frame }: Of<"requestReceived">): void {
    if (request.api !== "produce") return;
    const id = this.#requests.get(frame);
    for (const { records } of request.partitions)
      if (id !== undefined && records !== null) this.#requests.set(records, id);
  }

  /** A forwarded request is decided again by the leader. */
  #decided(one: Moment, event: Of<"produceDecided">): void {
    const { records, errorCode, baseOffset, entry } = event;
    const request = records && this.#requests.get(records);
    const log = this.#logOn(one.node, event);
    if (request == null || log === undefined) return;
    const batch = baseOffset < 0 ? null : findHeld(log, one.node, baseOffset);
    const write = { id: one.id, isRejected: errorCode !== 0, batch };
    log.writes.set(request, write);
    if (entry !== undefined) log.proposals.set(entryKey(entry), write);
    this.#grow(one, ITEM_BYTES);
  }

  #deduplicated({ node }: Moment, event: Of<"duplicateFound">): void {
    const log = this.#logOn(node, event);
    if (log !== undefined && event.entry !== undefined)
      settle(log, event.entry, findHeld(log, node, event.baseOffset));
  }

  #answered({ node }: Moment, event: Of<"produceAnswered">): void {
    if (event.errorCode !== 0 || event.waitedFor !== "replicas") return;
    const log = this.#logOn(node, event);
    const batch = log && findHeld(log, node, event.baseOffset);
    if (batch == null) return;
    batch.acceptance ??= { acks: event.acks, node };
    this.#reveal(event, log!, [batch]);
  }

  #appended(one: Moment, event: Of<"recordsAppended">): void {
    const { id, atUs, node } = one;
    const log = this.logOf(event);
    if (log === undefined) return;
    release(log, one, event.baseOffset);
    log.ends[node] = event.lastOffset + 1;
    // In "raft" mode, each replica appends a committed batch on its own, and again after a restart.
    const { entry } = event;
    const known = entry === undefined && event.asLeader ? undefined : findCopied(log, id, event);
    const isNew = entry === undefined ? event.asLeader : event.baseOffset >= log.forgottenEnd;
    const batch = known ?? (isNew ? this.#add(log, { id, atUs, node }, event) : null);
    if (batch === null) return;
    batch.copies.push({ id, atUs, node, untilId: Infinity });
    if (entry !== undefined) settle(log, entry, batch);
    this.#grow(one, known === undefined ? BATCH_BYTES : ITEM_BYTES);
  }

  #add(log: LedgerLog, one: Moment, event: Of<"recordsAppended">): AppendedBatch {
    const [{ id, atUs, node }, { baseOffset, lastOffset, leaderEpoch }] = [one, event];
    const batch: AppendedBatch = {
      id,
      atUs,
      node,
      baseOffset,
      lastOffset,
      leaderEpoch,
      copies: [],
      drops: NO_DROPS,
      acceptance: null,
    };
    if (leaderEpoch < log.leaderEpoch) {
      const successor = log.takeovers.find((takeover) => takeover.leaderEpoch > leaderEpoch);
      drop(log, batch, { by: successor ?? one, from: one, untilId: Infinity, isPartial: false });
    } else {
      log.leaderEpoch = leaderEpoch;
      this.#dropFrom(log, one, baseOffset);
      log.kept.push(batch);
      log.summary.appended(batch, event.transaction);
    }
    return batch;
  }

  #truncated(one: Moment, event: Of<"replicaTruncated">): void {
    const log = this.#logOn(one.node, event);
    if (log === undefined) return;
    const isOwn = ({ acceptance }: AppendedBatch): boolean => acceptance?.node === one.node;
    this.#reveal(event, log, release(log, one, event.toOffset).filter(isOwn));
  }

  /** The new leader's log becomes the partition's. A Raft group's log has only committed batches, and loses none. */
  #leaderChanged({ id, atUs, node }: Moment, event: Of<"partitionLeaderChanged">): void {
    const { to, leaderEpoch, logEndOffset } = event;
    const log = this.logOf(event);
    if (log === undefined) return;
    log.ends[node] ??= 0;
    if (node === to) log.summary.leader = node;
    if (node !== to || log.metadata.group > 0) return;
    // A restarted leader resumes its epoch only if it has no followers.
    const isResumed = leaderEpoch === log.leaderEpoch && log.metadata.replicas.length === 1;
    if (leaderEpoch <= log.leaderEpoch && !isResumed) return;
    const takeover = { id, atUs, node, leaderEpoch };
    log.leaderEpoch = leaderEpoch;
    log.takeovers.push(takeover);
    release(log, takeover, logEndOffset);
    const returned = log.dropped
      .filter((batch) => dropOf(batch) !== undefined && holdersOf(batch).includes(node))
      .sort((a, b) => a.baseOffset - b.baseOffset);
    const lost = this.#dropFrom(log, takeover, returned[0]?.baseOffset ?? logEndOffset);
    for (const batch of returned) {
      dropOf(batch)!.untilId = id;
      log.kept.push(batch);
      log.summary.appended(batch);
      this.revision++;
    }
    if (!isResumed) this.#reveal(event, log, lost);
    this.#grow(takeover, ITEM_BYTES);
  }

  #dropFrom(log: LedgerLog, by: Moment, offset: number): readonly AppendedBatch[] {
    const isPartial = offset < log.forgottenEnd;
    if (isPartial) log.forgottenEnd = offset;
    const lost = log.kept.splice(positionIn(log.kept, offset));
    if (isPartial || lost.length > 0) log.summary.truncated(by.atUs, offset);
    for (const batch of lost) drop(log, batch, { by, from: by, untilId: Infinity, isPartial });
    this.revision += lost.length;
    return lost;
  }

  #reveal(event: BrokerEvent, log: LedgerLog, candidates: readonly AppendedBatch[]): void {
    const lost = candidates.filter((one) => one.acceptance !== null && dropOf(one));
    if (lost.length === 0) return;
    const withAcks = (acks: number): Acceptance | null | undefined =>
      lost.findLast(({ acceptance }) => acceptance!.acks === acks)?.acceptance;
    this.#revealed.set(event, {
      from: lost[0]!.baseOffset,
      to: lost.at(-1)!.lastOffset,
      acceptance: (withAcks(-1) ?? withAcks(1) ?? withAcks(0))!,
      leader: log.takeovers.at(-1)?.node ?? log.metadata.leader,
    });
  }

  #logsAt({ topic, partition }: Place): readonly LedgerLog[] {
    return this.#logs.get(partitionKey(topic, partition)) ?? [];
  }

  /** A node may not know yet that the topic has been recreated. */
  #logOn(node: NodeId, place: Place): LedgerLog | undefined {
    const logs = this.#logsAt(place);
    return logs.findLast(({ ends }) => ends[node] !== undefined) ?? logs.at(-1);
  }

  #grow({ id, atUs, node }: Moment, bytes: number): void {
    this.#newerBytes += bytes;
    if (this.#newerBytes + BATCH_BYTES <= this.#bytesMax / 2) return;
    [this.forgotten, this.#middle] = [this.#middle, { id, atUs, node }];
    [this.#olderBytes, this.#newerBytes] = [this.#newerBytes, 0];
    for (const [key, logs] of this.#logs) {
      const left = logs.filter(({ deleted }) => deleted === null || deleted.id > this.forgotten.id);
      for (const log of left) forget(log, this.forgotten.id);
      if (left.length === 0) this.#logs.delete(key);
      else this.#logs.set(key, left);
    }
  }
}

const newLog = (metadata: PartitionMetadata, topicId: string, createdAtUs: number): LedgerLog => ({
  topic: metadata.topic,
  partition: metadata.partition,
  key: partitionKey(metadata.topic, metadata.partition),
  topicId,
  createdAtUs,
  deleted: null,
  metadata,
  kept: [],
  forgottenEnd: 0,
  dropped: [],
  leaderEpoch: -1,
  takeovers: [],
  ends: [],
  writes: new Map(),
  proposals: new Map(),
  summary: new LogSummary(metadata.topic, metadata.partition, createdAtUs),
});

/** The newest matching batch that starts at an offset. */
function find(
  { kept, dropped }: LedgerLog,
  offset: number,
  matches: (batch: AppendedBatch) => boolean,
): AppendedBatch | undefined {
  const isMatch = (batch: AppendedBatch): boolean => batch.baseOffset === offset && matches(batch);
  const current = kept[positionIn(kept, offset)];
  return current !== undefined && isMatch(current) ? current : dropped.findLast(isMatch);
}

const findCopied = (
  log: LedgerLog,
  id: number,
  { baseOffset, leaderEpoch }: Of<"recordsAppended">,
): AppendedBatch | undefined =>
  find(log, baseOffset, (batch) => batch.leaderEpoch === leaderEpoch && batch.id <= id);

/** No event reports the batches that a replica gets in a snapshot, but those are committed. */
const findHeld = (log: LedgerLog, node: NodeId, offset: number): AppendedBatch | null =>
  find(log, offset, ({ copies }) =>
    copies.some((copy) => copy.node === node && copy.untilId === Infinity),
  ) ??
  find(log, offset, (batch) => dropOf(batch) === undefined) ??
  null;

function drop(log: LedgerLog, batch: AppendedBatch, one: Drop): void {
  if (batch.drops.length === 0) log.dropped.push(batch);
  batch.drops = [...batch.drops, one];
}

/** Notes that a replica's log ends at an offset, and returns the batches that it no longer has. */
function release(log: LedgerLog, { id, node }: Moment, offset: number): readonly AppendedBatch[] {
  const end = log.ends[node] ?? 0;
  log.ends[node] = offset;
  if (offset >= end) return [];
  return [...log.kept.slice(positionIn(log.kept, offset)), ...log.dropped].filter((batch) => {
    const copy = batch.copies.find((one) => one.node === node && one.untilId === Infinity);
    if (copy === undefined || batch.lastOffset < offset) return false;
    copy.untilId = id;
    return true;
  });
}

type Entry = NonNullable<Of<"recordsAppended">["entry"]>;

const entryKey = ({ index, term }: Entry): string => `${index} ${term}`;

function settle({ proposals }: LedgerLog, entry: Entry, batch: AppendedBatch | null): void {
  const write = proposals.size === 0 ? undefined : proposals.get(entryKey(entry));
  if (write === undefined) return;
  write.batch = batch;
  proposals.delete(entryKey(entry));
}

function forget(log: LedgerLog, lastId: number): void {
  const isNewer = ({ id }: Pick<Moment, "id">): boolean => id > lastId;
  const older = log.kept.splice(0, log.kept.findLastIndex((batch) => !isNewer(batch)) + 1);
  log.forgottenEnd = Math.max(log.forgottenEnd, (older.at(-1)?.lastOffset ?? -1) + 1);
  log.dropped = log.dropped.filter(isNewer);
  log.takeovers = log.takeovers.filter((one, at, all) => isNewer(one) || at === all.length - 1);
  for (const writes of [log.writes, log.proposals] as Map<unknown, Write>[])
    for (const [key, write] of writes) if (!isNewer(write)) writes.delete(key);
}
