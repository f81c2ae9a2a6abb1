import { nodeName } from "../../base/format.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../../broker/index.ts";
import type { LedPartition } from "../../broker/replicas/ledPartition.ts";
import { prefixOfFileName } from "../../broker/segments/segmentFile.ts";
import { partitionKey } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionKey } from "../../metadata/index.ts";
import { splitChance } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import type { NodeProcess } from "../../machines/node/process.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { Breach } from "../checker.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import { producerExpirationMs } from "../partition/topicPolicy.ts";
import { WallClocks } from "../partition/wallClocks.ts";
import {
  ASSIGNMENTS_VALID,
  EPOCHS_FENCED,
  LOGS_BOUNDED,
  PARTITIONS_RECOVER,
  REQUESTS_ANSWERED,
} from "../rules.ts";
import { checkFetchResponse, fetchArrived, logOf, readableBytes } from "./fetchResponses.ts";
import type { ArrivedFetch } from "./fetchResponses.ts";
import { FollowerWatch } from "./followerWatch.ts";
import { IsrWatch } from "./isrWatch.ts";
import { entryAt } from "./logFacts.ts";
import type { Fail } from "./logFacts.ts";
import { LogWatch } from "./logWatch.ts";
import type { Machine } from "./logWatch.ts";

/** The number of followers' unanswered fetches to remember. */
const FETCHES_KEPT = 64;

/** The state that the watches of all brokers share. */
interface Cluster {
  readonly clocks: WallClocks;
  readonly checksProgress: boolean;
  readonly checksSpecifications: boolean;
  readonly historyOf: (key: PartitionKey) => PartitionHistory | undefined;
  /** The last epoch in which a broker has led each partition with followers. */
  readonly ledEpochs: WeakMap<PartitionHistory, Map<NodeId, number>>;
  /** False while no wall clock has run for as long as it takes a producer to expire. */
  mayExpire: boolean;
}

/** Checks each step of Kafka's replication when it is taken, on the leader and on its followers. */
export class ReplicationRules {
  readonly #cluster: Cluster;
  readonly #found: (breach: Breach, atUs: number) => void;
  readonly #watches = new WeakMap<Broker, BrokerReplicas>();
  #input: BrokerInput | null = null;
  #nowUs = 0;

  constructor(
    historyOf: Cluster["historyOf"],
    { checkProgress = false, checkSpecifications = false }: RunOptions,
    found: (breach: Breach, atUs: number) => void,
  ) {
    const clocks = new WallClocks();
    this.#cluster = {
      clocks,
      checksProgress: checkProgress,
      checksSpecifications: checkSpecifications,
      historyOf,
      ledEpochs: new WeakMap(),
      mayExpire: false,
    };
    this.#found = found;
  }

  stepping({ broker, clock }: NodeProcess, input: BrokerInput, nowUs: number): void {
    this.#input = input;
    this.#watches.get(broker!)?.stepping(input, clock.shownUs(nowUs));
  }

  /** Called with the outputs of each step, and with those of a broker that has just started. */
  stepped(
    { broker, disk, clock }: NodeProcess,
    outputs: readonly BrokerOutput[],
    nowUs: number,
  ): void {
    const input = this.#input;
    this.#input = null;
    this.#nowUs = nowUs;
    if (broker?.stopped !== null || broker.diskProblem !== null) return;
    this.#cluster.clocks.read(clock.wallClockMs(nowUs), nowUs);
    let watch = this.#watches.get(broker);
    if (watch === undefined) {
      const fail: Fail = (rule, partition, text, position) => {
        const site = { nodes: [broker.id], partition, position };
        this.#found({ rule, text: `${nodeName(broker.id)} ${text}.`, ...site }, this.#nowUs);
      };
      const chance = splitChance(nowUs, "queries", broker.id, 0);
      watch = new BrokerReplicas({ broker, disk, chance, fail }, this.#cluster);
      this.#watches.set(broker, watch);
    }
    watch.stepped(input, outputs, clock.shownUs(nowUs));
  }
}

/** The replicas of one incarnation of a broker. Times are on its own clock. */
class BrokerReplicas implements Machine {
  readonly broker: Broker;
  readonly disk: Machine["disk"];
  readonly chance: Chance;
  readonly fail: Fail;
  readonly #cluster: Cluster;
  readonly #follower: FollowerWatch;
  #logs = new Map<PartitionKey, LogWatch>();
  /** The logs that the broker has deleted, until their files are gone. */
  #deleted: LogWatch[] = [];
  #leaders = new Map<PartitionKey, IsrWatch>();
  /** By follower and correlation ID. */
  readonly #fetches = new Map<string, ArrivedFetch>();
  /** The number of ticks for which each pending fetch has waited. */
  readonly #waitedTicks = new WeakMap<object, number>();
  #metadata: ClusterMetadata | null = null;
  #areFilesChecked = false;
  #tickAtUs = 0;
  /** The ticks since a log last changed, at which the broker had nothing to write. */
  #quietTicks = 0;

  constructor(
    { broker, disk, chance, fail }: Pick<Machine, "broker" | "disk" | "chance" | "fail">,
    cluster: Cluster,
  ) {
    this.broker = broker;
    this.disk = disk;
    this.chance = chance;
    this.fail = fail;
    this.#cluster = cluster;
    this.#follower = new FollowerWatch(broker, fail);
  }

  get checksSpecifications(): boolean {
    return this.#cluster.checksSpecifications;
  }

  nowMs(): number {
    return this.#cluster.clocks.nowMs;
  }

  readonly mayHaveExpired = (atMs: number): boolean => {
    const { clocks, mayExpire } = this.#cluster;
    return mayExpire && clocks.longestSinceMs(atMs) >= this.#expirationMs;
  };

  readonly #canPropose = (): boolean => {
    const { raft, isInService } = this.broker;
    if (raft === null || raft.lead === NO_NODE || !isInService) return false;
    return raft.status().leadTransferee === NO_NODE;
  };

  get #expirationMs(): number {
    return producerExpirationMs(this.broker.config);
  }

  stepping(input: BrokerInput, nowUs: number): void {
    if (input.kind !== "peerMessage" || input.message.kind === "raft") return;
    const { from, message } = input;
    if (message.kind === "response") {
      if (message.response.api === "fetch")
        this.#follower.receiving(from, message.correlationId, message.response, nowUs);
    } else if (message.request.api === "fetch") {
      const fetches = this.#fetches;
      fetches.set(
        `${from} ${message.correlationId}`,
        fetchArrived(this.broker, message.request, false),
      );
      if (fetches.size > FETCHES_KEPT) fetches.delete(fetches.keys().next().value!);
    }
  }

  stepped(input: BrokerInput | null, outputs: readonly BrokerOutput[], nowUs: number): void {
    const { broker } = this;
    const cluster = this.#cluster;
    cluster.mayExpire ||= cluster.clocks.longestMs >= this.#expirationMs;
    const isNewMetadata = broker.metadata !== this.#metadata;
    if (isNewMetadata || broker.replicas.size !== this.#logs.size) this.#findRoles();
    const message =
      input?.kind === "peerMessage" && input.message.kind === "request" ? input.message : null;
    const fetch = message?.request.api === "fetch" ? message.request : null;
    for (const one of fetch?.partitions ?? []) {
      const leader = this.#leaders.get(partitionKey(one.topic, one.partition));
      leader?.fetched(fetch!.replicaId as NodeId, one, fetch!.replicaEpoch, nowUs);
    }
    const isTick = input?.kind === "tick";
    this.#follower.stepped();
    for (const leader of this.#leaders.values()) leader.stepped(isTick, nowUs);
    for (const log of this.#deleted) log.stepped();
    if (this.#deleted.length > 0) this.#deleted = this.#deleted.filter((log) => log.hasStaleFiles);
    for (const log of this.#logs.values()) {
      if (!log.stepped()) continue;
      this.#areFilesChecked = false;
      this.#quietTicks = 0;
    }
    for (const output of outputs) if (output.kind === "send") this.#sending(output, fetch, nowUs);
    if (cluster.checksProgress && (isNewMetadata || isTick)) this.#follower.checkNewEpochs();
    if (!isTick || !cluster.checksProgress) return;
    this.#checkPending();
    // A broker that was paused starts its back-off only now.
    if (nowUs - this.#tickAtUs > broker.config.tickUs + 1) this.#follower.postpone(nowUs);
    this.#tickAtUs = nowUs;
    const isWriting = this.disk.current !== null || outputs.some(({ kind }) => kind === "disk");
    if (isWriting || broker.isDiskFull || broker.brokerEpoch === null)
      this.#follower.postpone(nowUs);
    else this.#checkIdle(nowUs);
  }

  #sending(
    { to, message }: Extract<BrokerOutput, { kind: "send" }>,
    received: object | null,
    nowUs: number,
  ): void {
    if (message.kind === "request" && message.request.api === "fetch")
      return this.#follower.sending(to, message.correlationId, message.request, nowUs);
    if (message.kind !== "response" || message.response.api !== "fetch") return;
    const name = `${to} ${message.correlationId}`;
    const fetch = this.#fetches.get(name);
    if (fetch === undefined) return;
    this.#fetches.delete(name);
    // A duplicate of a fetch may be pending beside it.
    const isImmediate =
      fetch.request === received &&
      !this.broker.pendingFetches.some(({ request }) => request === received);
    const wasCompacted = (key: PartitionKey): boolean =>
      this.#cluster.historyOf(key)?.wasCompacted ?? true;
    checkFetchResponse(
      this.broker,
      fetch,
      message.response,
      { isImmediate, wasCompacted },
      this.fail,
    );
  }

  /** A leader must not resume an epoch in which it had followers, because it has lost its proposals. */
  #checkEpochIsNew({ log, leaderEpoch, followers }: LedPartition, hasStarted: boolean): void {
    const { ledEpochs, historyOf } = this.#cluster;
    const { key, topicId } = log;
    const history = historyOf(key);
    if (history?.topicId !== topicId || followers.size === 0) return;
    const epochs = ledEpochs.get(history) ?? new Map<NodeId, number>();
    if (hasStarted && epochs.get(this.broker.id) === leaderEpoch)
      this.fail(
        EPOCHS_FENCED,
        key,
        `has resumed its epoch ${leaderEpoch} of ${key} after a restart`,
      );
    ledEpochs.set(history, epochs.set(this.broker.id, leaderEpoch));
  }

  /** Roles change only with the metadata. */
  #findRoles(): void {
    const { broker } = this;
    const { id, metadata, replicas, brokerEpoch } = broker;
    const { historyOf } = this.#cluster;
    this.#metadata = metadata;
    this.#areFilesChecked = false;
    const logs = new Map<PartitionKey, LogWatch>();
    const leaders = new Map<PartitionKey, IsrWatch>();
    for (const [key, log] of replicas) {
      const known = metadata.partitions.get(key);
      const isAssigned =
        known?.replicas.includes(id) && metadata.topics.get(log.topic)?.topicId === log.topicId;
      // Until a broker has registered, its metadata may be older than its logs.
      if (brokerEpoch !== null && !isAssigned)
        this.fail(
          ASSIGNMENTS_VALID,
          key,
          `keeps a replica of ${key} that its metadata does not assign to it`,
        );
      const start = Math.max(known?.logStartOffset ?? 0, log.firstOffset);
      if (brokerEpoch !== null && log.logStartOffset < start)
        this.fail(
          ASSIGNMENTS_VALID,
          key,
          `starts ${key} at offset ${log.logStartOffset}, but the records before ${start} are deleted`,
        );
      // A broker without peers has no ISR change to forget, so it needs no new epoch after a restart.
      const isAlone = metadata.nodes.size === 1 && known?.leader === id && known.group === 0;
      if (brokerEpoch !== null && isAlone && this.#cluster.checksProgress && !broker.led.has(key))
        this.fail(PARTITIONS_RECOVER, key, `does not lead ${key}, which has no other replica`);
      const history = historyOf(key);
      const watch = this.#logs.get(key);
      if (watch?.log === log) logs.set(key, watch);
      else if (history?.topicId === log.topicId) logs.set(key, new LogWatch(log, history, this));
    }
    for (const [key, led] of broker.led) {
      const { log, leaderEpoch } = led;
      const before = this.#leaders.get(key);
      this.#checkEpochIsNew(led, before?.led !== led);
      if (before?.led === led) {
        leaders.set(key, before);
        continue;
      }
      // The step that makes a broker the leader may already append to the log.
      const inherited = log.batches.findLast((batch) => batch.leaderEpoch < leaderEpoch);
      const start =
        before?.led.log === log ? before.startOffset : (inherited?.lastOffset ?? -1) + 1;
      leaders.set(key, new IsrWatch(broker, led, start, this.fail, this.#canPropose));
    }
    for (const [key, watch] of this.#logs) if (logs.get(key) !== watch) this.#deleted.push(watch);
    this.#logs = logs;
    this.#leaders = leaders;
  }

  /** Checks that no request keeps waiting for something that has happened. */
  #checkPending(): void {
    const { broker } = this;
    const { config, metadata, led } = broker;
    const late = (what: string, key: PartitionKey): void =>
      this.fail(
        REQUESTS_ANSWERED,
        key,
        `still holds a ${what} request for ${key} that it could respond to`,
      );
    for (const { acks, partitions } of broker.pendingProduces) {
      for (const { key, waits, errorCode } of partitions) {
        if (waits.kind !== "replicas" || errorCode !== null) continue;
        const log = led.get(key)?.log;
        const end = (acks === 1 ? log?.durableEndOffset : log?.highWatermark) ?? Infinity;
        if (end > waits.lastOffset) late("produce", key);
      }
    }
    for (const pending of broker.pendingFetches) {
      const { request, tickets } = pending;
      if (tickets !== null) continue;
      const waitedTicks = this.#waitedTicks.get(pending) ?? 0;
      this.#waitedTicks.set(pending, waitedTicks + 1);
      for (const one of request.partitions) {
        const key = partitionKey(one.topic, one.partition);
        const known = metadata.partitions.get(key);
        if (known !== undefined && known.group > 0) continue;
        const log = logOf(broker, one);
        const isOver =
          log === undefined ||
          (one.currentLeaderEpoch >= 0 && one.currentLeaderEpoch !== known?.leaderEpoch) ||
          (waitedTicks - 1) * config.tickUs > request.maxWaitMs * 1_000;
        // The size of an entry that was joined with earlier batches says only that it has some of the wanted ones.
        const isJoined = log && entryAt(log, one.fetchOffset)?.baseOffset !== one.fetchOffset;
        const bytes = Math.min(
          readableBytes(broker, request, one),
          one.maxBytes,
          isJoined ? 1 : Infinity,
        );
        if (isOver || bytes >= Math.max(1, request.minBytes)) late("fetch", key);
      }
    }
  }

  #checkIdle(nowUs: number): void {
    const { broker } = this;
    this.#follower.checkIdle(nowUs);
    for (const log of this.#logs.values()) log.checkIdle();
    // A producer's arrival is sampled at one check, and it expires at a later one.
    const { tickUs } = broker.config;
    const haveExpired = ++this.#quietTicks * tickUs > 3 * (this.#expirationMs * 1_000 + tickUs);
    const areClocksTrue = this.#cluster.clocks.longestSinceMs(this.nowMs()) <= 2;
    for (const { key, group, producers } of haveExpired && areClocksTrue
      ? broker.replicas.values()
      : []) {
      if (group === 0 && producers.states.size > producers.transactions.open.size)
        this.fail(LOGS_BOUNDED, key, `still remembers an expired producer of ${key}`);
    }
    if (this.#areFilesChecked) return;
    this.#areFilesChecked = true;
    const logs = [...broker.replicas.values()].flatMap((log) => [log, log.incoming ?? log]);
    const used = new Set(logs.flatMap(({ flushed }) => flushed.files.map(({ file }) => file)));
    const stray = this.disk.files.find(
      ({ name }) => prefixOfFileName(name) !== null && !used.has(name),
    );
    if (stray !== undefined)
      this.fail(LOGS_BOUNDED, undefined, `keeps ${stray.name}, which belongs to none of its logs`);
  }
}
