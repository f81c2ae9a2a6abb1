import { nodeName } from "../../base/format.ts";
import type { Index } from "../../base/ids.ts";
import { OFFSETS_RETENTION_MS } from "../../broker/groups/offsetExpiry.ts";
import { OFFSETS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import { partitionKey, withTopicNames } from "../../metadata/clusterMetadata.ts";
import type { ClusterMetadata, PartitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type { ClientRequest, ClientResponse, RequestOf, ResponseOf } from "../../wire/index.ts";
import { CLIENTS_MAX } from "../../machines/options/runOptions.ts";
import type { BrokerProbe } from "../brokerProbe.ts";
import type { Breach, Evidence } from "../checker.ts";
import { positionIn } from "../partition/committedBatches.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import type { ReplicaStep } from "../partition/replicaWatch.ts";
import type { WallClocks } from "../partition/wallClocks.ts";
import { OFFSETS_KEPT } from "../rules.ts";
import { ConsumedOffsets } from "./consumedOffsets.ts";
import type { Partitions } from "./consumedOffsets.ts";
import { LoggedOffsets, unreplicatedOffsets } from "./loggedOffsets.ts";
import type { LoggedOffset, OffsetHistory, OffsetRecord } from "./loggedOffsets.ts";
import { ProcessedOffsets } from "./processedOffsets.ts";
import { SentOffsets } from "./sentOffsets.ts";
import type { Commit, Deletion } from "./sentOffsets.ts";

interface Cluster extends Partitions {
  /** The most recent metadata that any broker has applied, and its index. */
  readonly metadata: ClusterMetadata;
  readonly appliedIndex: Index;
  /** False after an unclean election, which may lose commits or the records that they refer to. */
  readonly isClean: boolean;
  /** The consumers that have ever been set to commit before their work. */
  readonly earlyCommitters: ReadonlySet<number>;
}

/** The state of the cluster when a request reached a broker. */
interface Arrival {
  readonly client: number;
  readonly batchCount: number;
  /** Such a broker may be a deposed coordinator, which responds from its last state, as in Kafka. */
  readonly isBehind: boolean;
  /** The offsets topic's own max.message.bytes, according to the broker. */
  readonly bytesMax: number;
  /** For a fetch that requires stable offsets, the result of `unreplicatedOffsets`. */
  readonly unreplicated: readonly OffsetRecord[];
}

const NO_OFFSET = -1;
/** The timestamp with which ListOffsets asks for the end of a log. */
const LATEST = -1;
const NOT_COMMITTED = { committedOffset: NO_OFFSET, committedLeaderEpoch: -1, metadata: "" };

/**
 * Checks committed offsets against the clients' requests and the committed batches of the offsets topic. It reads
 * nothing from a group coordinator.
 */
export class OffsetRules {
  readonly processed: ProcessedOffsets;
  readonly #cluster: Cluster;
  readonly #clocks: WallClocks;
  readonly #sent = new SentOffsets();
  readonly #logged = new LoggedOffsets();
  readonly #consumed: ConsumedOffsets;
  readonly #arrivals = new WeakMap<ClientRequest, Arrival>();
  /** The number of replayed batches in each partition of the offsets topic. */
  readonly #replayedCounts = new Map<PartitionHistory, number>();
  /** False once a batch was only on disk when it was first seen. */
  #isLogKnown = true;

  /** Must be called before the first commit reaches a broker, so that earlier batches hold no offsets. */
  constructor(cluster: Cluster, clocks: WallClocks) {
    this.#cluster = cluster;
    this.#clocks = clocks;
    this.#consumed = new ConsumedOffsets(cluster);
    this.processed = new ProcessedOffsets(cluster);
    this.#watchPartitions();
  }

  /** Called when a request reaches a broker, and again when the broker responds. */
  serving(
    broker: BrokerProbe,
    request: ClientRequest,
    isPending: boolean,
    client: number,
  ): Breach | null {
    const { metadata, appliedIndex, isClean } = this.#cluster;
    if (request.api === "deleteGroups" || request.api === "offsetDelete")
      this.#sent.deleting(request, isPending, this.#clocks.nowMs);
    if (request.api === "listOffsets" && !isPending) this.#listed(request);
    if (!isPending) return null;
    const isBehind = broker.appliedIndex < appliedIndex;
    const { batchCount } = this.#logged;
    const isStable = request.api === "offsetFetch" && request.requireStable === true;
    const unreplicated = isStable ? unreplicatedOffsets(broker) : [];
    const { otherOptions } = broker.metadata.topics.get(OFFSETS_TOPIC) ?? {};
    const bytesMax = Number(otherOptions?.["max.message.bytes"] ?? Infinity);
    this.#arrivals.set(request, { client, batchCount, isBehind, bytesMax, unreplicated });
    if (request.api !== "offsetCommit" && request.api !== "txnOffsetCommit") return null;
    this.#sent.committing(request, metadata, this.#clocks.nowMs);
    // An external client, or a producer without a consumer, may commit any offset.
    const isConsumer = client <= CLIENTS_MAX && Boolean(request.memberId);
    if (!isClean) return null;
    const isAfterWork =
      isConsumer && request.api === "offsetCommit" && !this.#cluster.earlyCommitters.has(client);
    return breachOf(
      (isConsumer ? this.#consumed.commitProblem(client, request) : null) ??
        this.processed.commitProblem(client, request, isAfterWork),
    );
  }

  /** A consumer that is reset to the latest offset may commit that without reading. */
  #listed(request: RequestOf<"listOffsets">): void {
    const client = this.#arrivals.get(request)?.client ?? Infinity;
    for (const { topic, partition, timestampMs } of client <= CLIENTS_MAX
      ? request.partitions
      : []) {
      const history = this.#cluster.historyOf(partitionKey(topic, partition));
      if (history === undefined || timestampMs !== LATEST) continue;
      const end = (history.committed.at(-1)?.lastOffset ?? -1) + 1;
      this.#consumed.reached(client, history.key, end);
      this.processed.reset(client, history, end);
    }
  }

  /** Called when a broker returns records of this partition. */
  fetched(request: ClientRequest, key: PartitionKey, records: Uint8Array): void {
    const client = this.#arrivals.get(request)?.client ?? Infinity;
    if (client <= CLIENTS_MAX) this.#consumed.fetched(client, key, records);
  }

  /** Replays the batches that a replica of the offsets topic has just committed. */
  check({ history, log: { batches } }: ReplicaStep): Breach | null {
    if (history.metadata.topic !== OFFSETS_TOPIC || !this.#cluster.isClean) return null;
    if (this.#replayedCounts.size === 0) this.#watchPartitions(0);
    const fresh = history.committed.slice(this.#replayedCounts.get(history) ?? Infinity);
    if (fresh.length > 0) this.#replayedCounts.set(history, history.committed.length);
    const records = fresh.flatMap((batch) => {
      const bytes = batches[positionIn(batches, batch.lastOffset)]?.bytes ?? null;
      if (bytes === null) this.#isLogKnown = false;
      return bytes === null ? [] : this.#logged.replay(batch, bytes);
    });
    const unsent = records.find((one) => one.value !== null && !this.#sent.wasSent(one));
    if (unsent === undefined) return null;
    const details = this.#sent.sourceOf(unsent) ? " with this metadata, epoch and retention" : "";
    const text = `${history.key} has ${offsetText(unsent)}, but no client committed it${details}.`;
    return { rule: OFFSETS_KEPT, text, partition: history.key, position: unsent.position };
  }

  responded(broker: BrokerProbe, request: ClientRequest, response: ClientResponse): Breach | null {
    const arrival = this.#arrivals.get(request);
    if (arrival === undefined || !this.#isChecked) return null;
    if (request.api === "offsetFetch" && response.api === request.api)
      return breachOf(this.#fetchProblem(broker, arrival, request, response));
    if (request.api === "deleteGroups" || request.api === "offsetDelete")
      return breachOf(this.#deletionProblem(broker, arrival, request, response));
    const isCommit = request.api === "offsetCommit" || request.api === "txnOffsetCommit";
    if (!isCommit || (response.api !== "offsetCommit" && response.api !== "txnOffsetCommit"))
      return null;
    return breachOf(this.#commitProblem(broker, arrival, request, response.partitions));
  }

  /** `replayedCount` defaults to all batches so far. */
  #watchPartitions(replayedCount?: number): void {
    const partitionCount = this.#cluster.metadata.topics.get(OFFSETS_TOPIC)?.partitionCount ?? 0;
    for (let partition = 0; partition < partitionCount; partition++) {
      const history = this.#cluster.historyOf(partitionKey(OFFSETS_TOPIC, partition));
      if (history) this.#replayedCounts.set(history, replayedCount ?? history.committed.length);
    }
  }

  /** Groups lose their offsets if the offsets topic is deleted, gets more partitions or may delete records. */
  get #isChecked(): boolean {
    const { isClean, metadata } = this.#cluster;
    const histories = [...this.#replayedCounts.keys()];
    return (
      isClean &&
      this.#isLogKnown &&
      histories.length === metadata.topics.get(OFFSETS_TOPIC)?.partitionCount &&
      histories.every(({ isOver, deletableTo }) => !isOver && deletableTo === 0)
    );
  }

  /** An acknowledged offset must be in the committed log. */
  #commitProblem(
    { id, metadata: { topics } }: BrokerProbe,
    { batchCount, bytesMax }: Arrival,
    { groupId, partitions }: Commit,
    results: ResponseOf<"offsetCommit" | "txnOffsetCommit">["partitions"],
  ): Evidence | null {
    const requested = withTopicNames<Commit["partitions"][number]>(topics, partitions);
    for (const result of withTopicNames<(typeof results)[number]>(topics, results)) {
      const { topic, partition, errorCode } = result;
      if (errorCode !== ErrorCode.NONE || !topics.has(topic)) continue;
      const offsets = requested
        .filter((one) => one.topic === topic && one.partition === partition)
        .map(({ committedOffset }) => committedOffset);
      const logged = this.#logged
        .of(groupId, topic, partition)
        .logged.findLast(({ value }) => value !== null && offsets.includes(value.committedOffset));
      const isLogged = logged !== undefined && logged.loggedAt >= batchCount;
      if (isLogged && logged.value!.metadata.length < bytesMax) continue;
      const key = partitionKey(topic, partition);
      const reason = isLogged ? `takes only ${bytesMax} bytes` : "has not committed it";
      const text = `${nodeName(id)} acknowledged offset ${offsets.at(-1)} of ${key} for group ${groupId}, but ${OFFSETS_TOPIC} ${reason}.`;
      return { text, nodes: [id], partition: key };
    }
    return null;
  }

  /** After an acknowledged deletion, the committed log must have no offset that it had before the request. */
  #deletionProblem(
    broker: BrokerProbe,
    { batchCount, isBehind }: Arrival,
    request: Deletion,
    response: ClientResponse,
  ): Evidence | null {
    const isDone = ({ errorCode }: { errorCode: ErrorCode }): boolean =>
      errorCode === ErrorCode.NONE;
    const histories =
      response.api === "deleteGroups"
        ? response.groups
            .filter(isDone)
            .flatMap(({ groupId }) => [...this.#logged.ofGroup(groupId)])
        : request.api === "offsetDelete" && response.api === request.api
          ? response.partitions
              .filter(isDone)
              .map((one) => this.#logged.of(request.groupId, one.topic, one.partition))
          : [];
    for (const { current } of isBehind ? [] : histories) {
      const kept = current.at(-1);
      if (!kept?.value || kept.loggedAt >= batchCount || this.#mayHaveLapsed(broker, kept))
        continue;
      const text = `${nodeName(broker.id)} acknowledged the deletion of ${offsetText(kept)}, but ${OFFSETS_TOPIC} has not committed it.`;
      return { text, nodes: [broker.id], partition: partitionKey(kept.topic, kept.partition) };
    }
    return null;
  }

  #fetchProblem(
    broker: BrokerProbe,
    arrival: Arrival,
    request: RequestOf<"offsetFetch">,
    response: ResponseOf<"offsetFetch">,
  ): Evidence | null {
    const { topics } = broker.metadata;
    const unreplicated = request.requireStable === true ? unreplicatedOffsets(broker) : [];
    for (const [at, { groupId, partitions: requested }] of request.groups.entries()) {
      const group = response.groups[at];
      if (group?.errorCode !== ErrorCode.NONE) continue;
      const results = withTopicNames(topics, group.partitions);
      const omitted = [...(requested === null ? this.#logged.ofGroup(groupId) : [])]
        .flatMap(({ logged }) => logged.slice(0, 1))
        .filter((a) => !results.some((b) => a.topic === b.topic && a.partition === b.partition))
        .map((one) => ({ ...one, ...NOT_COMMITTED, errorCode: ErrorCode.NONE }));
      for (const result of [...results, ...omitted]) {
        const { topic, partition, committedOffset, errorCode } = result;
        const isUnstable = errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT;
        if ((errorCode !== ErrorCode.NONE && !isUnstable) || !topics.has(topic)) continue;
        const history = this.#logged.of(groupId, topic, partition);
        const isStable = request.requireStable === true && requested !== null;
        const writes = [arrival.unreplicated, unreplicated].map((records) =>
          records.some(
            (one) => one.groupId === groupId && one.topic === topic && one.partition === partition,
          ),
        );
        const reason = isUnstable
          ? instabilityProblem(arrival, request, history, writes.includes(true))
          : (this.#valueProblem(broker, arrival, history, committedOffset) ??
            detailsProblem(history, result) ??
            (isStable
              ? this.#stabilityProblem(broker, arrival, history, !writes.includes(false))
              : null));
        if (reason === null) continue;
        const value = committedOffset === NO_OFFSET ? "no offset" : `offset ${committedOffset}`;
        const key = partitionKey(topic, partition);
        const text = `${nodeName(broker.id)} returned ${value} of ${key} for group ${groupId}, but ${reason}.`;
        return { text, nodes: [broker.id], partition: key };
      }
    }
    return null;
  }

  /** The returned offset must have been the current one at some time since the request arrived. */
  #valueProblem(
    broker: BrokerProbe,
    { batchCount, isBehind }: Arrival,
    { current, logged }: OffsetHistory,
    returned: number,
  ): string | null {
    const first = isBehind ? -1 : current.findLastIndex(({ currentAt }) => currentAt < batchCount);
    const isReturned = ({ value }: LoggedOffset): boolean => value?.committedOffset === returned;
    if (current.slice(Math.max(first, 0)).some(isReturned)) return null;
    if (returned === NO_OFFSET) {
      // A tombstone does not justify itself, so the search goes back to the offset that it deleted.
      const from = current.findLastIndex(({ value }, at) => at <= first && value !== null);
      const kept = current[from];
      if (kept === undefined || current.slice(from).some((one) => this.#mayBeGone(broker, one)))
        return null;
      return `the group committed offset ${kept.value?.committedOffset}, which was not deleted and has not expired`;
    }
    const source = logged.findLast(isReturned);
    if (source === undefined) return `${OFFSETS_TOPIC} has not committed that offset`;
    const outcome = source.transaction?.outcome ?? "committed";
    if (outcome !== "committed") return `the transaction of that offset is ${outcome}`;
    const latest = current.at(-1)?.value;
    return latest ? `offset ${latest.committedOffset} has replaced it` : "it was deleted";
  }

  /** With `requireStable`, a consumer must wait for a transaction that may still replace the offset (KIP-447). */
  #stabilityProblem(
    broker: BrokerProbe,
    { batchCount, isBehind }: Arrival,
    { logged }: OffsetHistory,
    isWriting: boolean,
  ): string | null {
    if (isWriting) return "it has appended another one for a transaction";
    const last = logged.at(-1);
    if (isBehind || last?.transaction?.outcome !== "open" || last.loggedAt >= batchCount)
      return null;
    if (this.#mayBeGone(broker, last)) return null;
    return `an open transaction may still commit offset ${last.value?.committedOffset}`;
  }

  /** Whether a request, the deletion of its topic or its age may have removed an offset. */
  #mayBeGone(broker: BrokerProbe, record: LoggedOffset): boolean {
    const source = record.value === null ? undefined : this.#sent.sourceOf(record);
    if (source === undefined) return false;
    return this.#sent.isDeletedSince(record, source.atMs) || this.#mayHaveLapsed(broker, record);
  }

  /** The same without requests. */
  #mayHaveLapsed({ config }: BrokerProbe, record: LoggedOffset): boolean {
    const { topic, value } = record;
    const source = this.#sent.sourceOf(record);
    if (value === null || source === undefined) return false;
    const { commitTimestampMs, expireTimestampMs, topicId } = value;
    const retentionMs =
      expireTimestampMs === undefined
        ? (config.offsetsRetentionMs ?? OFFSETS_RETENTION_MS)
        : expireTimestampMs - commitTimestampMs;
    return (
      this.#cluster.metadata.topics.get(topic)?.topicId !== (topicId ?? source.topicId) ||
      this.#clocks.longestSinceMs(source.atMs) >= retentionMs
    );
  }
}

/** An offset comes with the metadata and leader epoch of its record. Older versions return no epoch. */
function detailsProblem(
  { logged }: OffsetHistory,
  { committedOffset, committedLeaderEpoch, metadata }: Commit["partitions"][number],
): string | null {
  const isSource = ({ value }: LoggedOffset): boolean =>
    value?.committedOffset === committedOffset &&
    value.metadata === metadata &&
    [-1, value.committedLeaderEpoch].includes(committedLeaderEpoch ?? -1);
  return committedOffset === NO_OFFSET || logged.findLast(isSource) !== undefined
    ? null
    : "its metadata or leader epoch is not the committed one";
}

/** Only a transaction makes an offset unstable, and its records may still be uncommitted. */
function instabilityProblem(
  { isBehind }: Arrival,
  { requireStable }: RequestOf<"offsetFetch">,
  { logged }: OffsetHistory,
  isWriting: boolean,
): string | null {
  const isOpen = ({ transaction }: LoggedOffset): boolean => transaction?.outcome === "open";
  const mayBeUnstable = isBehind || isWriting || logged.findLast(isOpen) !== undefined;
  return requireStable === true && mayBeUnstable
    ? null
    : "it had no reason to report the offset as unstable";
}

function offsetText({ groupId, topic, partition, value }: LoggedOffset): string {
  return `offset ${value?.committedOffset} of ${partitionKey(topic, partition)} for group ${groupId}`;
}

function breachOf(evidence: Evidence | null): Breach | null {
  return evidence && { rule: OFFSETS_KEPT, ...evidence };
}
