import { NO_INDEX } from "../base/ids.ts";
import type { Index, NodeId, Offset } from "../base/ids.ts";
import {
  EMPTY_METADATA,
  NO_TOPIC_ID,
  partitionKey,
  topicOfId,
  withTopicNames,
} from "../metadata/clusterMetadata.ts";
import { generationOfMember } from "../broker/consensus/memberId.ts";
import type { ClusterMetadata, PartitionKey } from "../metadata/clusterMetadata.ts";
import { diffPartitions, unpublished } from "../metadata/published.ts";
import { ErrorCode } from "../wire/errorCode.ts";
import type {
  ClientApi,
  ClientRequest,
  ClientResponse,
  DeleteRecordsRequest,
  FetchRequest,
  FetchResponse,
  ProduceRequest,
  ProduceResponse,
} from "../wire/index.ts";
import type { TransactionRecord } from "../clients/history.ts";
import type { HistoryLog } from "../clients/historyLog.ts";
import { AcknowledgedKept } from "./partition/acknowledgedKept.ts";
import type { BrokerProbe, GroupProbe, MachineProbe, ReplicaProbe } from "./brokerProbe.ts";
import type { Breach, Rule, RuleFilter, Waiver } from "./checker.ts";
import { ELIGIBLE_COMPLETE, eligibleProblem } from "./partition/eligibleComplete.ts";
import { fetchProblem } from "./partition/fetchedRecords.ts";
import { OffsetRules } from "./offsets/offsetRules.ts";
import { OneOwner } from "./oneOwner.ts";
import { OFFSETS_KEPT, READS_COMMITTED } from "./rules.ts";
import { LeaderInSync } from "./partition/leaderInSync.ts";
import type { Loss, PartitionHistory } from "./partition/partitionHistory.ts";
import { PartitionRules } from "./partition/partitionRules.ts";
import { MemberWatch } from "./raft/raftGroupRules.ts";
import { ReplicaWatch } from "./partition/replicaWatch.ts";
import { policyOf } from "./partition/topicPolicy.ts";
import type { TopicPolicy } from "./partition/topicPolicy.ts";
import { touchedIn } from "./touchedPartitions.ts";
import type { Touched } from "./touchedPartitions.ts";
import { TransactionRules } from "./transactions/transactionRules.ts";
import { WallClocks } from "./partition/wallClocks.ts";

/** A replica on a running broker. */
interface WatchedReplica {
  readonly rules: PartitionRules;
  readonly replica: ReplicaWatch;
  readonly group: GroupProbe | null;
  /** Null in "isr" mode. */
  readonly member: MemberWatch | null;
  /** The policy according to this broker's metadata. */
  policy: TopicPolicy;
}

/** A running broker and its state at the last check. */
interface LiveBroker {
  readonly broker: BrokerProbe;
  readonly machine: MachineProbe;
  /** The broker's pending DeleteRecords requests. */
  readonly deletions: Set<DeleteRecordsRequest>;
  appliedIndex: Index | -1;
  /** The Raft group of an added replica starts some time after the metadata has changed. */
  groupCount: number;
  readonly kept: Map<PartitionKey, WatchedReplica>;
  /** The replicas whose compaction waits for min.compaction.lag.ms, and may start when a disk operation completes. */
  readonly delayed: Map<PartitionKey, WatchedReplica>;
}

const OFFSET_APIS: ReadonlySet<ClientApi> = new Set([
  "offsetCommit",
  "txnOffsetCommit",
  "offsetFetch",
  "offsetDelete",
  "deleteGroups",
]);

/** Checks the partition invariants against the most recent metadata that any broker has applied. */
export class BrokerRules {
  readonly #leaderInSync = new LeaderInSync();
  readonly rules: readonly Rule[] = [this.#leaderInSync.rule, ...PartitionRules.rules];
  isChecked: RuleFilter = () => true;
  readonly #partitions = new Map<PartitionKey, PartitionRules>();
  /** Null until a client uses a transaction. */
  transactions: TransactionRules | null = null;
  /** Null until a client uses the group protocol of KIP-848. */
  #owners: OneOwner | null = null;
  /** Null until a client uses committed offsets. */
  #offsets: OffsetRules | null = null;
  readonly #deleted = new Set<PartitionKey>();
  sentTransactions: readonly TransactionRecord[] = [];
  earlyCommitters: ReadonlySet<number> = new Set();
  haltsAtAnomaly = false;
  readonly #live = new Map<NodeId, LiveBroker>();
  #metadata: ClusterMetadata = EMPTY_METADATA;
  #appliedIndex = NO_INDEX;
  readonly #losses: Loss[] = [];
  readonly #waivers: Waiver[] = [];
  readonly #atArrival = new WeakMap<ClientRequest, ClusterMetadata>();
  /** Each pending fetch with the partitions that its session implies. */
  readonly #fullFetches = new WeakMap<FetchRequest, FetchRequest>();
  readonly clocks: WallClocks = new WallClocks();
  /** An audit's further check of a replica that a step has changed. */
  replicaChanged: (replica: ReplicaWatch) => Breach | null = () => null;

  /** Follows what the simulated clients do. */
  watch(history: HistoryLog): void {
    this.sentTransactions = history.transactions;
    this.earlyCommitters = history.earlyCommitters;
    const { onProcessed } = history;
    history.onProcessed = (run) => {
      onProcessed?.(run);
      this.#offsets?.processed.processed(run);
    };
  }

  /** The records lost in unclean elections so far, oldest first. */
  get losses(): readonly Loss[] {
    return this.#losses;
  }

  /** The invariants waived so far, oldest first. A waiver outlives its topic, like the losses. */
  get waivers(): readonly Waiver[] {
    const areOffsetsWaived = this.#offsets !== null && !this.isClean;
    return [
      ...this.#waivers,
      ...(this.transactions?.waivers ?? []),
      ...(areOffsetsWaived ? [{ rule: OFFSETS_KEPT.name, partition: "the cluster" }] : []),
    ];
  }

  /** False after any unclean election. */
  get isClean(): boolean {
    return this.#waivers.length === 0;
  }

  /** The most recent metadata that any broker has applied. */
  get metadata(): ClusterMetadata {
    return this.#metadata;
  }

  get appliedIndex(): Index {
    return this.#appliedIndex;
  }

  /** The estimated memory of the partitions' histories, which outlast retention and compaction. */
  get sizeBytes(): number {
    let bytes = 0;
    for (const rules of this.#partitions.values()) bytes += rules.sizeBytes;
    return bytes;
  }

  wasDeleted(key: PartitionKey): boolean {
    return this.#deleted.has(key);
  }

  historyOf(key: PartitionKey): PartitionHistory | undefined {
    return this.#partitions.get(key)?.history;
  }

  get #transactions(): TransactionRules {
    return (this.transactions ??= new TransactionRules(this));
  }

  started(broker: BrokerProbe, machine: MachineProbe, nowUs: number): Breach | null {
    this.#live.set(broker.id, {
      broker,
      machine,
      deletions: new Set(),
      appliedIndex: -1,
      groupCount: 0,
      kept: new Map(),
      delayed: new Map(),
    });
    return this.stepped(broker.id, nowUs) ?? this.#checkAllKept(broker.id, null);
  }

  ended(node: NodeId): void {
    this.#live.delete(node);
  }

  /**
   * Checks the state that a step of this broker may have changed. Retention and compaction never run on a
   * message (`isMessage`), so a replica that it has left unchanged needs no check of its deletions.
   */
  stepped(
    node: NodeId,
    nowUs: number,
    touched: Touched = null,
    isMessage: boolean = false,
  ): Breach | null {
    const live = this.#live.get(node);
    if (live === undefined) return null;
    const { broker, machine } = live;
    this.clocks.read(machine.wallClockMs(nowUs), nowUs);
    let breach: Breach | null = null;
    const hasApplied = broker.appliedIndex !== live.appliedIndex;
    const mayDelete = !isMessage || hasApplied || live.deletions.size > 0;
    const groupCount = broker.raftPartitions?.groups.size ?? 0;
    if (hasApplied || groupCount !== live.groupCount) {
      live.groupCount = groupCount;
      live.appliedIndex = broker.appliedIndex;
      const isNewer = broker.appliedIndex > this.#appliedIndex;
      const adopted = new Set<PartitionKey>();
      if (isNewer) breach = this.#adopt(broker, adopted);
      this.#findReplicas(live, touched);
      for (const each of this.#live.keys()) breach ??= this.#checkAllKept(each, adopted);
      // The broker may have dropped a replica that the newest metadata still lists.
      breach ??= this.#checkAllKept(node, touched);
    }
    if (breach !== null) return breach;
    const due = live.deletions.size > 0 ? null : touched;
    for (const kept of touchedIn(live.kept, due)) breach ??= this.#check(kept, live, mayDelete);
    if (mayDelete && due !== null)
      for (const kept of live.delayed.values()) breach ??= this.#check(kept, live, mayDelete);
    return breach ?? this.transactions?.checkResponses() ?? null;
  }

  /** Called when a request reaches a broker, and again when the broker responds. */
  serving(
    node: NodeId,
    request: ClientRequest,
    isPending: boolean,
    client = Infinity,
  ): Breach | null {
    const live = this.#live.get(node);
    if (live === undefined) return null;
    if (isPending && request.api === "consumerGroupHeartbeat")
      (this.#owners ??= new OneOwner()).arrived(request);
    if (isPending && request.api === "joinGroup") this.#owners?.forget(request);
    if (isPending && startsTransactions(request)) this.#transactions.observe(request, null);
    if (isPending && (request.api === "produce" || request.api === "fetch"))
      this.#atArrival.set(request, live.broker.metadata);
    if (isPending && request.api === "fetch" && request.sessionId)
      this.#fullFetches.set(request, live.broker.expandFetch?.(request) ?? request);
    if (request.api === "deleteRecords") live.deletions[isPending ? "add" : "delete"](request);
    if (OFFSET_APIS.has(request.api)) this.#offsets ??= new OffsetRules(this, this.clocks);
    else if (request.api !== "fetch" && request.api !== "listOffsets") return null;
    return this.#offsets?.serving(live.broker, request, isPending, client) ?? null;
  }

  /** Called when a broker responds to a produce request with acks=all. */
  acknowledged(by: NodeId, request: ProduceRequest, response: ProduceResponse): Breach | null {
    let breach: Breach | null = null;
    const { topics } = this.#live.get(by)?.broker.metadata ?? EMPTY_METADATA;
    const requested = withTopicNames(topics, request.partitions);
    const results = withTopicNames(topics, response.partitions);
    for (const { topic, partition, errorCode, baseOffset } of results) {
      if (errorCode !== ErrorCode.NONE) continue;
      const partitionRequest = requested.findLast(
        (p) => p.topic === topic && p.partition === partition,
      );
      const rules = this.#partitions.get(partitionKey(topic, partition));
      const records = partitionRequest?.records ?? null;
      if (records === null || rules === undefined) continue;
      // A broker with stale metadata may still serve a deleted topic with the same name.
      const topicId = topics.get(topic)?.topicId;
      if (topicId !== rules.history.topicId) continue;
      // A response waits for earlier responses on its connection, so its topic may be deleted before it is
      // sent.
      const earlierId = this.#atArrival.get(request)?.topics.get(topic)?.topicId ?? topicId;
      if (earlierId !== topicId) continue;
      breach ??= this.#acknowledge(rules, by, baseOffset as Offset, records);
    }
    return breach;
  }

  /** Called when a broker responds to a request of a transactional producer or a group member. */
  coordinated(by: NodeId, request: ClientRequest, response: ClientResponse): Breach | null {
    this.transactions?.observe(request, response);
    const broker = this.#live.get(by)?.broker;
    if (broker !== undefined && OFFSET_APIS.has(request.api))
      return this.#offsets?.responded(broker, request, response) ?? null;
    if (request.api !== "consumerGroupHeartbeat" || response.api !== request.api || !this.isClean)
      return null;
    return this.#owners?.responded(by, this.#metadata, request, response) ?? null;
  }

  /** The broker's metadata when a produce or fetch request reached it. */
  metadataAtArrival(request: ClientRequest): ClusterMetadata {
    return this.#atArrival.get(request) ?? EMPTY_METADATA;
  }

  /** Called when a broker responds to a consumer's fetch. */
  fetched(by: NodeId, request: FetchRequest, response: FetchResponse): Breach | null {
    const { topics } = this.metadataAtArrival(request);
    const { partitions } = this.#fullFetches.get(request) ?? request;
    for (const returned of response.partitions) {
      if (returned.records.length === 0) continue;
      const name = returned.topicId === NO_TOPIC_ID ? "topic" : "topicId";
      const requested = partitions.findLast(
        (one) => one.partition === returned.partition && one[name] === returned[name],
      );
      if (requested === undefined) continue;
      const topic = topics.get(requested.topic) ?? topicOfId(topics, requested.topicId);
      const history =
        topic && this.#partitions.get(partitionKey(topic.topic, requested.partition))?.history;
      if (history === undefined || history.topicId !== topic?.topicId) continue;
      this.#offsets?.fetched(request, history.key, returned.records);
      const log = this.#live.get(by)?.broker.replicas.get(history.key);
      const evidence = fetchProblem(by, history, requested.fetchOffset, returned, log);
      if (evidence !== null) return { rule: READS_COMMITTED, ...evidence };
      if (request.isolationLevel !== 1 || !history.hasTransactions) continue;
      const breach = this.#transactions.fetched(by, history, requested.fetchOffset, returned);
      if (breach !== null) return breach;
    }
    return null;
  }

  #acknowledge(
    rules: PartitionRules,
    by: NodeId,
    baseOffset: Offset,
    records: Uint8Array,
  ): Breach | null {
    const { history, acknowledgedKept } = rules;
    const watch = this.#live.get(by)?.kept.get(history.key)?.replica;
    const evidence = acknowledgedKept.acknowledge(by, watch, baseOffset, records);
    if (evidence === null) return this.#checkPartition(rules);
    if (history.isClean) return { rule: AcknowledgedKept.rule, ...evidence };
    // A deposed leader acknowledged the record after the unclean election, so it is lost.
    const lost = watch?.log.batches.find((batch) => batch.baseOffset === baseOffset);
    if (lost !== undefined) this.#recordLoss(history.loss(baseOffset, lost.recordCount));
    return null;
  }

  /** Adopts this broker's metadata as the reference for later checks, and adds the partitions that differ to `adopted`. */
  #adopt({ id, metadata, appliedIndex }: BrokerProbe, adopted: Set<PartitionKey>): Breach | null {
    const before = this.#metadata;
    this.#metadata = metadata;
    this.#appliedIndex = appliedIndex;
    let breach: Breach | null = null;
    const { rule } = this.#leaderInSync;
    for (const [key, , partition] of diffPartitions(before, metadata)) {
      adopted.add(key);
      if (partition === undefined) {
        this.#forget(key);
        continue;
      }
      const topic = unpublished(metadata).topics.get(partition.topic);
      const topicId = topic?.topicId ?? NO_TOPIC_ID;
      if (this.historyOf(key)?.topicId !== topicId) this.#forget(key);
      const known = this.#partitions.get(key);
      const text = this.#leaderInSync.check(id, known?.history.metadata ?? null, partition);
      if (text !== null) breach ??= { rule, text, nodes: [id], partition: key };
      // A single step may apply both an election and the command that disables unclean elections.
      const allowsUnclean =
        partition.forcedEpoch !== known?.history.metadata.forcedEpoch ||
        [topic, unpublished(before).topics.get(partition.topic)].some(
          (each) => each?.config.uncleanLeaderElection,
        );
      if (known !== undefined) known.history.adopt(partition, allowsUnclean);
      else
        this.#partitions.set(
          key,
          new PartitionRules(partition, topicId, this.clocks, this.isChecked),
        );
      if (known?.history.isClean === false) this.#waive(key);
    }
    return breach;
  }

  #waive(partition: PartitionKey): void {
    if (this.#waivers.some((waiver) => waiver.partition === partition)) return;
    for (const { name } of PartitionRules.waivedIfUnclean)
      this.#waivers.push({ rule: name, partition });
  }

  /** Ends the history of a partition whose topic was deleted, if there is one. */
  #forget(key: PartitionKey): void {
    const history = this.historyOf(key);
    if (history === undefined) return;
    history.isOver = true;
    this.#deleted.add(key);
    this.#partitions.delete(key);
  }

  /** Finds a broker's replicas and their roles, which change only when its metadata does. */
  #findReplicas(live: LiveBroker, touched: Touched): void {
    const { broker, kept: all, delayed } = live;
    const { topics } = unpublished(broker.metadata);
    const policies = new Map<string, TopicPolicy>();
    for (const key of touched ?? new Set([...broker.replicas.keys(), ...all.keys()])) {
      const log = broker.replicas.get(key);
      const rules = this.#partitions.get(key);
      delayed.delete(key);
      if (log === undefined || rules?.history.topicId !== log.topicId) {
        all.delete(key);
        continue;
      }
      const group = broker.raftPartitions?.groups.get(key) ?? null;
      const known = all.get(key);
      const isKnown = known?.rules === rules && known.replica.log === log && known.group === group;
      const { topic } = rules.history.metadata;
      const policy = policies.get(topic) ?? policyOf(topics.get(topic), broker.config);
      policies.set(topic, policy);
      const kept = isKnown ? known : watchReplica(live, rules, log, group, policy);
      kept.policy = policy;
      all.set(key, kept);
      if (policy.compacts && policy.minCompactionLagMs > 0) delayed.set(key, kept);
      kept.replica.setRole(broker.led.get(key) ?? null, group);
      const loss = rules.noteUncleanLeader(kept.replica);
      if (loss !== null) this.#recordLoss(loss);
    }
  }

  /** Accumulates the losses of one election. */
  #recordLoss(loss: Loss): void {
    const { topic, partition, leaderEpoch } = loss;
    const at = this.#losses.findLastIndex(
      (known) =>
        known.topic === topic && known.partition === partition && known.leaderEpoch === leaderEpoch,
    );
    const known = this.#losses[at];
    if (known === undefined) {
      this.#losses.push(loss);
      return;
    }
    const fromOffset = known.fromOffset < loss.fromOffset ? known.fromOffset : loss.fromOffset;
    this.#losses[at] = { ...loss, fromOffset, records: known.records + loss.records };
  }

  #check(
    { rules, replica, member, policy }: WatchedReplica,
    live: LiveBroker,
    mayDelete: boolean,
  ): Breach | null {
    if (rules.history.isOver) return null;
    const breach = member === null ? null : (rules.raft?.check(member) ?? null);
    // An index in a partition's Raft log is not an offset.
    if (breach !== null) return { ...breach, partition: rules.history.key, position: undefined };
    const hasChanged = replica.refresh();
    if (!hasChanged && !mayDelete) return null;
    return (
      (hasChanged ? rules.check(replica) : null) ??
      (hasChanged ? this.#offsets?.check(replica) : null) ??
      rules.checkDeletions(replica, policy, requestedStart(live, rules.history.key)) ??
      (hasChanged ? this.#checkKept(rules, replica.node) : null) ??
      (hasChanged && rules.history.metadata.eligible ? this.#checkPartition(rules) : null) ??
      (hasChanged && rules.history.hasTransactions ? this.#transactions.check(replica) : null) ??
      (hasChanged ? this.replicaChanged(replica) : null)
    );
  }

  /** Checks that a running broker has all the records that it is required to have. */
  #checkAllKept(node: NodeId, touched: Touched): Breach | null {
    let breach: Breach | null = null;
    for (const rules of touchedIn(this.#partitions, touched))
      breach ??= this.#checkKept(rules, node);
    return breach;
  }

  #checkPartition(rules: PartitionRules): Breach | null {
    let breach: Breach | null = null;
    for (const node of rules.history.metadata.replicas) breach ??= this.#checkKept(rules, node);
    return breach;
  }

  #checkKept(rules: PartitionRules, node: NodeId): Breach | null {
    const live = this.#live.get(node);
    if (live === undefined) return null;
    const kept = live.kept.get(rules.history.key);
    const replica = kept?.rules === rules ? kept.replica : null;
    const isDiskLost = live.machine.diskLosses > 0;
    const evidence = rules.acknowledgedKept.check(node, replica, isDiskLost);
    if (evidence !== null) return { rule: AcknowledgedKept.rule, ...evidence };
    // A lost disk stays listed until the controller learns of the loss, but its broker serves nothing.
    const lack = isDiskLost ? null : eligibleProblem(rules.history, node, replica);
    return lack && { rule: ELIGIBLE_COMPLETE, ...lack };
  }
}

const startsTransactions = (request: ClientRequest): boolean =>
  request.api === "writeTxnMarkers" ||
  (request.api === "initProducerId" && request.transactionalId !== null);

/** The highest log start offset in this broker's pending DeleteRecords requests; 0 if there is none. */
function requestedStart({ deletions }: LiveBroker, key: PartitionKey): number {
  if (deletions.size === 0) return 0;
  const offsets = [...deletions]
    .flatMap(({ partitions }) => partitions)
    .filter(({ topic, partition }) => partitionKey(topic, partition) === key)
    // -1 means the high watermark.
    .map(({ offset }) => (offset === -1 ? Infinity : offset));
  return Math.max(0, ...offsets);
}

/** Builds the whole object at once, because V8 reads a spread copy of it much more slowly. */
function watchReplica(
  { broker: { id }, machine: { diskLosses } }: LiveBroker,
  rules: PartitionRules,
  log: ReplicaProbe,
  group: GroupProbe | null,
  policy: TopicPolicy,
): WatchedReplica {
  const replica = new ReplicaWatch(id, rules.history, log);
  if (group === null) return { rules, replica, group, member: null, policy };
  const { state, loop } = group;
  const { storage } = loop;
  // The batches are compared individually elsewhere, so the log end offset is enough here.
  const hashState = (): number => log.logEndOffset;
  const member = new MemberWatch({
    id,
    generation: generationOfMember(group.raft.id),
    diskLosses,
    source: group,
    storage,
    state,
    hashState,
  });
  return { rules, replica, group, member, policy };
}
