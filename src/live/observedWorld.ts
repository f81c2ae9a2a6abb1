import { decodeBase64, index, NO_NODE } from "@chronik/core/base";
import type { ObservedBroker } from "@chronik/core/broker";
import {
  applyCommand,
  decodeCommand,
  decodeMetadata,
  EMPTY_METADATA,
  nodeId,
  partitionChanges,
  partitionKey,
} from "@chronik/core/metadata";
import type { ClusterMetadata, PartitionChange, SetPartitionLeader } from "@chronik/core/metadata";
import type { Entry } from "@chronik/core/raft";
import { DEFAULT_RUN_OPTIONS, Ledger, NO_DISK_FAULTS, observeGroups } from "@chronik/core/sim";
import type { ActionBody, RunOptions, WorldEvent } from "@chronik/core/sim";
import type { BrokerSource, ProcessSource, RaftSource, WorldSource } from "@chronik/core/view";
import { BrokerClients } from "./brokerClients.ts";
import type { ProxyEndpoint } from "./brokerProxy.ts";

const NO_HISTORY = {
  requests: [],
  operations: [],
  acknowledged: [],
  unacknowledged: [],
  reads: [],
  seeks: [],
  commits: [],
  staleReads: [],
};

/**
 * Adapts real brokers to the interface that the projector expects of a simulated world. Events are inferred
 * from the differences between two polls.
 */
export class ObservedWorld implements WorldSource {
  readonly options: RunOptions;
  readonly cuts = [];
  readonly links = [];
  readonly losses = [];
  /** Has only the lines of offsets, because the brokers report no records. */
  readonly ledger = new Ledger();
  readonly rules = [];
  readonly violation = null;
  /** Null if the brokers are read-only. */
  readonly #clients: BrokerClients | null;
  readonly #onEvent: (event: WorldEvent) => void;
  /** When the page started watching, on the brokers' clocks. */
  beginsAtUs = 0;
  #observed: readonly (ObservedBroker | null)[] = [];
  processes: readonly ProcessSource[] = [];
  #eventCount = 0;
  /** The last metadata log index for which events were emitted; null until a broker has responded. */
  #emittedIndex: number | null = null;
  /** The metadata at that index. */
  #emittedMetadata = EMPTY_METADATA;
  nowUs = 0;
  /** The offset from the browser's clock to the brokers' clocks. */
  #aheadUs = 0;

  /** `proxy` is null if the page may not send requests to the brokers. */
  constructor(
    first: readonly (ObservedBroker | null)[],
    onEvent: (event: WorldEvent) => void,
    proxy: ProxyEndpoint | null = null,
  ) {
    this.options = { ...DEFAULT_RUN_OPTIONS, ...CLIENT_OPTIONS, nodeCount: first.length };
    this.#onEvent = onEvent;
    this.update(first);
    this.#clients = proxy && new BrokerClients(this, proxy);
  }

  /** Performs an action of the page's clients. Returns the reason if it is rejected, otherwise null. */
  act(action: ActionBody): string | null {
    return this.#clients?.act(action) ?? null;
  }

  get clients(): WorldSource["clients"] {
    return this.#clients?.probes ?? [];
  }

  /** Contains only requests, because the other fields depend on records, which the brokers do not report. */
  get history(): WorldSource["history"] {
    return { ...NO_HISTORY, requests: this.#clients?.history.requests ?? [] };
  }

  /** The brokers' current time, extrapolated between polls. */
  get presentUs(): number {
    return clockUs() + this.#aheadUs;
  }

  /** The partition count of each topic. */
  get topics(): Map<string, number> {
    const topics = [...(this.#newest?.metadata.topics ?? [])];
    return new Map(topics.map(([topic, { partitionCount }]) => [topic, partitionCount]));
  }

  /** The broker with the highest applied index in the metadata log. */
  get #newest(): BrokerSource | undefined {
    const known = this.processes.flatMap(({ broker }) => broker ?? []);
    return known.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0];
  }

  requestChanged(event: Extract<WorldEvent["event"], { readonly request: number }>): void {
    this.#emit(NO_NODE, event);
  }

  get network(): WorldSource["network"] {
    const { latencyMinUs, latencyMaxUs } = this.options;
    return { latencyMinUs, latencyMaxUs, lossPercent: 0 };
  }

  flights(): [] {
    return [];
  }

  writes(): [] {
    return [];
  }

  disk() {
    return { files: [], faults: NO_DISK_FAULTS };
  }

  /** Applies a poll result. A null entry is a broker that did not respond. */
  update(observed: readonly (ObservedBroker | null)[]): void {
    const before = this.#observed;
    const processes = this.processes;
    this.#observed = observed;
    const latest = latestUs(observed);
    // Stays 0 until the first broker responds.
    if (this.beginsAtUs === 0) this.beginsAtUs = latest;
    this.nowUs = Math.max(this.nowUs, latest - this.beginsAtUs);
    // The response with the lowest latency gives the best estimate, and time must not go backward.
    this.#aheadUs = Math.max(this.#aheadUs, latest - clockUs());
    this.processes = observed.map((broker, at) =>
      broker === null
        ? this.#lost(processes[at], at + 1, before[at] != null)
        : this.#process(broker, processes[at]),
    );
    for (const [at, broker] of observed.entries())
      this.#emitChanges(at + 1, before[at] ?? null, broker);
    this.#emitApplied();
    const brokers = this.processes.flatMap(({ broker }) => broker ?? []);
    observeGroups(this.ledger, brokers, this.nowUs);
  }

  #process(broker: ObservedBroker, before: ProcessSource | undefined): ProcessSource {
    const sinceUs = Math.max(0, broker.startedAtUs - this.beginsAtUs);
    return {
      node: nodeId(broker.id),
      rack: broker.rack,
      isStandalone: broker.raft === null && broker.outOfService === undefined,
      state: "running",
      hasPower: true,
      sinceUs,
      incarnation: (before?.incarnation ?? 0) + (before?.sinceUs === sinceUs ? 0 : 1),
      nextTickAtUs: this.nowUs + this.options.tickUs,
      isPaused: broker.isPaused ?? false,
      clock: UNSKEWED_CLOCK,
      broker: brokerSource(broker, before?.broker ?? null),
      remains: null,
    };
  }

  #lost(before: ProcessSource | undefined, id: number, isNew: boolean): ProcessSource {
    return {
      node: nodeId(id),
      rack: before?.rack ?? null,
      isStandalone: false,
      state: "crashed",
      hasPower: true,
      sinceUs: isNew ? this.nowUs : (before?.sinceUs ?? 0),
      incarnation: before?.incarnation ?? 0,
      nextTickAtUs: 0,
      isPaused: false,
      clock: UNSKEWED_CLOCK,
      broker: null,
      remains: before?.broker ?? before?.remains ?? null,
    };
  }

  #emitChanges(id: number, before: ObservedBroker | null, now: ObservedBroker | null): void {
    if (now === null) {
      if (before !== null) this.#emit(id, { kind: "processKilled" });
      return;
    }
    if (before?.startedAtUs !== now.startedAtUs) {
      this.#emit(id, { kind: "processStarted", incarnation: this.processes[id - 1]!.incarnation });
    }
    const [was, is] = [before?.raft?.status, now.raft?.status];
    if (is === undefined) return;
    if (was?.term !== is.term) {
      this.#emit(id, { kind: "termRaised", from: was?.term ?? is.term, to: is.term });
    }
    const from = was?.role ?? "follower";
    if (from !== is.role) {
      const cause = is.role === "leader" ? "electionWon" : "leaderFound";
      this.#emit(id, { kind: "roleChanged", from, to: is.role, term: is.term, cause });
    }
    if (was !== undefined && is.commit > was.commit) {
      this.#emit(id, { kind: "committed", from: was.commit, to: is.commit });
    }
  }

  /** Emits an event for each metadata command applied since the last poll. */
  #emitApplied(): void {
    this.#emittedIndex ??= this.#introducePartitions();
    if (this.#emittedIndex === null) return;
    for (const { node, broker } of this.processes) {
      if (broker?.raft == null || broker.appliedIndex <= this.#emittedIndex) continue;
      const entries = readEntries(broker.raft, this.#emittedIndex + 1, broker.appliedIndex + 1);
      const commands = entries.flatMap(({ index, data }) => {
        const decoded = data.length === 0 ? null : decodeCommand(data);
        return decoded?.ok === true ? { index, command: decoded.command } : [];
      });
      for (const [at, { index, command }] of commands.entries()) {
        if (command.kind === "setPartitionLeader") this.#emitProposed(node, command);
        const before = this.#emittedMetadata;
        // A broker reports only the tail of its log, so the last command makes up for any that were missed.
        this.#emittedMetadata =
          at === commands.length - 1 ? broker.metadata : applyCommand(before, command).state;
        const changes = changesBetween(before, this.#emittedMetadata);
        this.#emit(node, { kind: "commandApplied", index, command, noOpReason: null, changes });
      }
      this.#emittedIndex = broker.appliedIndex;
    }
  }

  /**
   * Infers the cause of a leader change: a preferred leader election, unless the previous leader was fenced.
   */
  #emitProposed(node: number, { topic, partition, leader, unclean }: SetPartitionLeader): void {
    const known = this.#emittedMetadata.partitions.get(partitionKey(topic, partition));
    if (known === undefined) return;
    const from = known.leader;
    const isLive = this.#newest?.metadata.nodes.get(from)?.isFenced === false;
    const loss = known.eligible?.includes(leader) ? "eligible" : "leaderLost";
    const cause = from === leader ? "restarted" : isLive ? "preferred" : loss;
    this.#emit(node, { kind: "leaderProposed", topic, partition, from, leader, unclean, cause });
  }

  /**
   * Narration describes changes, so it needs each partition's initial leader and ISR. Synthetic assignments
   * supply them without being narrated. Returns the applied index, or null if no broker has responded.
   */
  #introducePartitions(): number | null {
    const newest = this.#newest;
    if (newest === undefined) return null;
    const changes = changesBetween(EMPTY_METADATA, newest.metadata);
    for (const [at, change] of changes.entries()) {
      const { topic, partition, replicas } = change.after!;
      this.#emit(NO_NODE, {
        kind: "commandApplied",
        // Each partition was assigned by a separate log entry, so these indexes are positive.
        index: index(newest.appliedIndex - changes.length + at + 1),
        command: { kind: "assignPartition", topic, partition, replicas },
        noOpReason: null,
        changes: [change],
      });
    }
    this.#emittedMetadata = newest.metadata;
    return newest.appliedIndex;
  }

  #emit(node: number, event: WorldEvent["event"]): void {
    this.#eventCount += 1;
    const one = { id: this.#eventCount, atUs: this.nowUs, node: nodeId(node), event };
    this.ledger.happened(one);
    this.#onEvent(one);
  }
}

/** Compares epochs, because each poll decodes new objects. */
const changesBetween = (old: ClusterMetadata, now: ClusterMetadata): readonly PartitionChange[] =>
  partitionChanges(old, now).filter(
    ({ before, after }) =>
      before?.partitionEpoch !== after?.partitionEpoch ||
      before?.leaderEpoch !== after?.leaderEpoch,
  );

/** Real brokers are slower: an admin command can take up to five seconds. */
const CLIENT_OPTIONS: Partial<RunOptions> = {
  clientRequestTimeoutUs: 10_000_000,
  clientDeliveryTimeoutUs: 15_000_000,
  clientCreateTimeoutUs: 15_000_000,
};

const UNSKEWED_CLOCK = {
  percent: 100,
  worldUs: (shownUs: number) => shownUs,
  spanUs: (shownUs: number) => shownUs,
};

const clockUs = (): number => Math.round(performance.now() * 1_000);

const latestUs = (observed: readonly (ObservedBroker | null)[]): number =>
  Math.max(0, ...observed.map((broker) => broker?.nowUs ?? 0));

/** Caches the last decoded metadata, because views detect changes by object identity. */
const KNOWN_METADATA = new Map<string, ClusterMetadata>();

function parseMetadata(text: string): ClusterMetadata {
  let metadata = KNOWN_METADATA.get(text);
  if (metadata === undefined) {
    const decoded = decodeMetadata(decodeBase64(text));
    if (!decoded.ok) throw new Error(`Cannot decode the brokers' metadata: ${decoded.message}`);
    ({ metadata } = decoded);
    KNOWN_METADATA.clear();
    KNOWN_METADATA.set(text, metadata);
  }
  return metadata;
}

function brokerSource(observed: ObservedBroker, before: BrokerSource | null): BrokerSource {
  const { raft, groups } = observed;
  const source = raft && raftSource(raft, before?.raft ?? null);
  return {
    metadata: parseMetadata(observed.metadata),
    appliedIndex: observed.appliedIndex,
    openReady: null,
    lastReady: null,
    lastSyncedReady: null,
    lastSnapshot: null,
    heldStages: new Set(),
    damage: null,
    stopped: null,
    isDiskFull: observed.isDiskFull,
    diskProblem: observed.outOfService ?? null,
    repairObstacle: observed.repairObstacle ?? null,
    pendingProduces: [],
    groups: groups.map(({ members, offsets, ...group }) => ({
      ...group,
      members: new Map(
        members.map((one) => [one.memberId, { ...one, assignment: decodeBase64(one.assignment) }]),
      ),
      offsets: new Map(offsets),
    })),
    raft: source,
    storage: source?.storage ?? null,
    replicas: new Map(
      observed.replicas.map((log) => [
        partitionKey(log.topic, log.partition),
        { ...log, batches: [] },
      ]),
    ),
    led: new Map(),
    raftPartitions: null,
  };
}

/**
 * A broker's Raft status and the tail of its log. Entries that are already in `before` keep their identity.
 */
function raftSource(
  { status, entries, durableIndex }: NonNullable<ObservedBroker["raft"]>,
  before: RaftSource | null,
): RaftSource & Pick<BrokerSource, "storage"> {
  const known = new Map(readEntries(before, 0, Infinity).map((entry) => [entry.index, entry]));
  const tail = entries.map((entry) => {
    const same = known.get(entry.index);
    return same?.term === entry.term ? same : { ...entry, data: decodeBase64(entry.data) };
  });
  const termAt: RaftSource["termAt"] = (at) =>
    tail.find((entry) => entry.index === at)?.term ?? status.term;
  return {
    ...status,
    status: () => status,
    entries: (from, past) => tail.filter((entry) => entry.index >= from && entry.index < past),
    termAt,
    storage: { firstIndex: () => status.firstIndex, lastIndex: () => durableIndex, term: termAt },
  };
}

function readEntries(raft: RaftSource | null, from: number, past: number): readonly Entry[] {
  const entries = raft?.entries(index(from), index(past)) ?? [];
  return typeof entries === "string" ? [] : entries;
}
