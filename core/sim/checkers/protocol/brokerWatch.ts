import { nodeName } from "../../../base/format.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { Broker, BrokerInput, PeerMessage, ReplicaLog } from "../../../broker/index.ts";
import { partitionKey, withTopicNames } from "../../../metadata/clusterMetadata.ts";
import type { ClusterMetadata, PartitionKey } from "../../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../../wire/errorCode.ts";
import type { FetchRequest, FetchResponse, ProduceResponse } from "../../../wire/index.ts";
import type { Report, Rule, ViolationSite } from "../checker.ts";
import { EPOCHS_FENCED, FAILED_SYNC_STOPS, PERSIST_FIRST, RECOVERY_COMPLETE } from "../rules.ts";
import type { BrokerRaft } from "./brokerRaft.ts";
import { PartitionLeader } from "./partitionLeader.ts";
import type { SyncedLog } from "./syncedLog.ts";

/** The number of unanswered fetches to remember. */
const FETCHES_KEPT = 64;

/** Checks one incarnation of a broker against its inputs and its disk. */
export class BrokerWatch {
  readonly broker: Broker;
  readonly raft: BrokerRaft;
  #leaders = new Map<PartitionKey, PartitionLeader>();
  readonly #synced: SyncedLog;
  readonly #report: Report;
  /** By correlation ID. */
  readonly #fetches = new Map<number, FetchRequest>();
  /** The logs that the response in the current step must not change. */
  #fenced: { readonly log: ReplicaLog; readonly end: number; readonly epoch: number }[] = [];
  #appliedIndex = -1;

  constructor(broker: Broker, synced: SyncedLog, raft: BrokerRaft, report: Report) {
    this.broker = broker;
    this.raft = raft;
    this.#synced = synced;
    this.#report = report;
    for (const log of broker.replicas.values()) {
      const end = synced.endOf(log);
      // A follower that starts over at the leader's log start offset records that in a segment file.
      if (log.group > 0 || end === 0 || log.logEndOffset === end) continue;
      const text = `recovered ${log.key} up to offset ${log.logEndOffset}, but the log that it had synced ends at ${end}`;
      this.#fail(RECOVERY_COMPLETE, text, { partition: log.key, position: log.logEndOffset });
    }
  }

  /** Called before the broker handles a message. */
  receiving(from: NodeId, message: PeerMessage): void {
    if (message.kind === "raft") return;
    if (message.kind === "request") {
      if (message.request.api !== "fetch") return;
      for (const one of message.request.partitions)
        this.#leaders.get(partitionKey(one.topic, one.partition))?.fetching(from, one);
    } else if (message.response.api === "fetch") {
      this.#noteFenced(message.correlationId, message.response);
    }
  }

  /** `input` is null after the broker has started. */
  stepped(input: BrokerInput | null, newest: ClusterMetadata): void {
    const { broker } = this;
    if (broker.appliedIndex !== this.#appliedIndex) this.#findRoles();
    for (const leader of this.#leaders.values()) leader.stepped(newest, this.#synced);
    if (this.#fenced.length > 0) this.#checkFenced();
    if (input?.kind !== "diskCompletion") return;
    if (input.completion.error?.message.startsWith("fsync") && broker.stopped === null)
      this.#fail(FAILED_SYNC_STOPS, "kept running after an fsync had failed");
    const overstated = this.#synced.overstatedSequence;
    if (overstated !== null)
      this.#fail(PERSIST_FIRST, `marked WAL record ${overstated} as durable before it was synced`);
    const missing = this.#synced.missingSnapshot;
    if (missing === null) return;
    const text = `recorded a snapshot up to entry ${missing.index} in its log before the snapshot's file was durable`;
    this.#fail(PERSIST_FIRST, text, missing.group === 0 ? { position: missing.index } : {});
  }

  /** A follower's fetch acknowledges all records before its offset. */
  fetching(correlationId: number, request: FetchRequest): void {
    const fetches = this.#fetches;
    fetches.set(correlationId, request);
    if (fetches.size > FETCHES_KEPT) fetches.delete(fetches.keys().next().value!);
    for (const { topic, partition, fetchOffset } of request.partitions) {
      if (fetchOffset > 0)
        this.#checkSynced(partitionKey(topic, partition), fetchOffset - 1, "its leader");
    }
  }

  /** Called when the broker responds to a produce request with acks=1. */
  produced({ partitions }: ProduceResponse, atArrival: ClusterMetadata): void {
    const named = withTopicNames(atArrival.topics, partitions);
    for (const { topic, partition, errorCode, baseOffset } of named) {
      const key = partitionKey(topic, partition);
      // The response may have waited behind others, while the partition changed hands.
      const isSame = atArrival.partitions.get(key) === this.broker.led.get(key)?.metadata;
      if (errorCode === ErrorCode.NONE && isSame) this.#checkSynced(key, baseOffset, "a producer");
    }
  }

  #checkSynced(key: PartitionKey, offset: number, to: string): void {
    const log = this.broker.replicas.get(key);
    if (log === undefined || offset < log.firstOffset) return;
    const end = this.#synced.endOf(log);
    if (offset < end || log.batches.at(-1)?.recordCount === 0) return;
    const text = `acknowledged offset ${offset} of ${key} to ${to}, but the log on its disk ends before offset ${end}`;
    this.#fail(PERSIST_FIRST, text, { partition: key, position: end });
  }

  #noteFenced(correlationId: number, { partitions }: FetchResponse): void {
    const request = this.#fetches.get(correlationId);
    this.#fetches.delete(correlationId);
    for (const [at, { records, divergingEpoch }] of partitions.entries()) {
      const requested = request?.partitions[at];
      if (requested === undefined || (records.length === 0 && divergingEpoch === null)) continue;
      const key = partitionKey(requested.topic, requested.partition);
      const log = this.broker.replicas.get(key);
      const epoch = requested.currentLeaderEpoch;
      if (log !== undefined && this.broker.metadata.partitions.get(key)?.leaderEpoch !== epoch)
        this.#fenced.push({ log, end: log.logEndOffset, epoch });
    }
  }

  #checkFenced(): void {
    for (const { log, end, epoch } of this.#fenced) {
      if (log.logEndOffset === end) continue;
      const current = this.broker.metadata.partitions.get(log.key)?.leaderEpoch;
      const text = `changed its log of ${log.key} in leader epoch ${current} after a fetch from epoch ${epoch}`;
      this.#fail(EPOCHS_FENCED, text, { partition: log.key });
    }
    this.#fenced = [];
  }

  /** A broker's leaderships change only when it applies metadata. */
  #findRoles(): void {
    const { broker } = this;
    this.#appliedIndex = broker.appliedIndex;
    const leaders = new Map<PartitionKey, PartitionLeader>();
    for (const [key, led] of broker.led) {
      const known = this.#leaders.get(key);
      leaders.set(key, known?.led === led ? known : new PartitionLeader(broker, led, this.#report));
    }
    this.#leaders = leaders;
  }

  #fail(rule: Rule, text: string, site: ViolationSite = {}): void {
    const { id } = this.broker;
    this.#report(rule, `${nodeName(id)} ${text}.`, { nodes: [id], ...site });
  }
}
