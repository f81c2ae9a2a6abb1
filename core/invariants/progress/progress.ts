import { formatSeconds, nodeName } from "../../base/format.ts";
import type { Broker } from "../../broker/index.ts";
import { fetchTimeoutUs, requestTimeoutUs } from "../../broker/timeouts.ts";
import { partitionKey } from "../../metadata/index.ts";
import type { PartitionMetadata } from "../../metadata/index.ts";
import type { ActionWorld } from "../../actions/action.ts";
import type { Action, ActionOf } from "../../actions/actions.ts";
import type { History } from "../../clients/history.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Breach } from "../checker.ts";
import { NO_NEEDLESS_WORK, READS_SERVED, WRITES_ACKNOWLEDGED } from "../rules.ts";
import { Availability } from "./availability.ts";
import { mayMissHeartbeat, toleratedCoreOf } from "./core.ts";
import type { Core } from "./core.ts";
import { coordinatorPendingGoals, PendingGoals, groupName } from "./pendingGoals.ts";
import type { PendingGoal } from "./pendingGoals.ts";
import { mayBeRejected } from "./rejections.ts";
import { writePathOf } from "./writePath.ts";

/** Split votes make an election last for five deadlines less than once in a billion times. */
const SLOW_FACTOR = 5;
/** Covers the timeouts that are not run options, of which resending a snapshot is the longest. */
const DEADLINE_MIN_US = 6_000_000;
/** The longest work, the end of a transaction, has three steps, and a slow broker delays each by four hops. */
const SLOW_HOPS = 12;

/** The deadlines allow for writing this many WAL segments, each of which needs several fsyncs. */
const BACKLOG_SEGMENTS_MAX = 4;

/** A period in which no fault starts or ends. */
interface Calm {
  /** The brokers of the core, and their configuration. */
  readonly key: string;
  /** When each current goal was first seen. */
  goals: Map<string, number>;
  /** The last time when the cluster owed something, an operation was running, and proposals had a cause. */
  owedAtUs: number;
  activeAtUs: number;
  causedAtUs: number;
  /** The term in which each group had a stable leader. */
  readonly terms: PendingGoals["terms"];
  /** The end of the metadata log once nothing more was to be proposed. */
  quietIndex: number | null;
}

/** A record that was produced to a healthy cluster. */
interface Write {
  readonly operation: number;
  readonly key: string;
  /** The partition's metadata, if the cluster owed nothing. */
  readonly quiet: PartitionMetadata | null;
  /** Whether the client also has the time to follow a new leader. */
  readonly outlastsHandover: boolean;
}

/**
 * Checks liveness twice per election timeout. Deadlines run only in a calm period, so no schedule of faults
 * makes correct code miss one.
 */
export class Progress {
  readonly #world: ActionWorld;
  readonly #network: { readonly inFlight: ReadonlySet<Flight> };
  readonly #history: History;
  readonly #openTransactions: () => readonly PendingGoal[];
  readonly #timeoutUs: number;
  readonly #availability: Availability;
  #nextCheckUs = 0;
  #calm: Calm | null = null;
  #write: Write | null = null;
  /** The broker whose latest read started in a healthy cluster. */
  #reader: Broker | null = null;
  /** The number of leading operations that are known to have ended. */
  #endedCount = 0;

  constructor(
    world: ActionWorld,
    network: { readonly inFlight: ReadonlySet<Flight> },
    history: History,
    openTransactions: () => readonly PendingGoal[],
  ) {
    this.#world = world;
    this.#network = network;
    this.#history = history;
    this.#openTransactions = openTransactions;
    const { electionTicks, maxElectionTicks = 0, tickUs } = world.options;
    // The deadlines assume that no election timeout is more than twice as long as this.
    this.#timeoutUs = Math.max(electionTicks, maxElectionTicks / 2) * tickUs;
    this.#availability = new Availability(world, history, this.#timeoutUs);
  }

  get isSettled(): boolean {
    if (this.#write !== null && this.#stateOf(this.#write) !== "done") return false;
    const { all } = this.#pendingGoalsOf(toleratedCoreOf(this.#world));
    return all.length === 0 && this.#availability.isSettled;
  }

  #pendingGoalsOf(core: Core): PendingGoals {
    const world = this.#world;
    const goals = new PendingGoals(core, world);
    const open = [...this.#openTransactions(), ...coordinatorPendingGoals(core, world)];
    if (open.length === 0 || !goals.isWritable) return goals;
    // A request that was lost before the calm period is repeated after its timeout.
    const retryUs = Math.max(0, requestTimeoutUs(world.options) - DEADLINE_MIN_US);
    goals.all.push(...open.map((goal) => ({ ...goal, graceUs: (goal.graceUs ?? 0) + retryUs })));
    return goals;
  }

  /** Called before each action. */
  acting(action: Action): void {
    this.#calm = null;
    this.#reader = action.kind === "readMetadata" ? this.#healthyVoter(action.node) : null;
    if (action.kind !== "produce") this.#write = null;
    else if (action.node === null && action.acks !== 0 && !this.#hasOperation())
      this.#write = this.#expectedWrite(action);
    this.#availability.acting(action);
  }

  check(): Breach | null {
    const world = this.#world;
    const { nowUs } = world;
    if (nowUs < this.#nextCheckUs) return null;
    this.#nextCheckUs = nowUs + this.#timeoutUs / 2;
    const core = toleratedCoreOf(world);
    const isDelayed = this.#hasLateMessage(false) || core.brokers.some(hasBacklog);
    if (isDelayed) this.#availability.disturbed();
    const unavailable = this.#availability.check(core);
    if (core.brokers.length === 0 || isDelayed) {
      this.#calm = this.#write = this.#reader = null;
      return unavailable;
    }
    const goals = this.#pendingGoalsOf(core);
    const calm = this.#calmOf(core.brokers);
    const { config } = core.brokers[0]!;
    const deadlineUs =
      Math.max(
        DEADLINE_MIN_US,
        6 * this.#timeoutUs +
          Math.max(config.brokerSessionTimeoutUs, config.replicaLagTimeMaxUs) +
          2 * config.fetchBackoffUs,
      ) +
      SLOW_HOPS * core.slowHopUs;
    return (
      unavailable ??
      this.#checkPendingGoals(calm, goals, deadlineUs) ??
      this.#checkWrite(core.brokers, goals) ??
      this.#checkRead(goals) ??
      // A slow broker cannot stay the leader of a Raft group, and its proposals arrive late.
      (core.slow.size > 0 ? null : this.#checkQuiet(calm, goals, deadlineUs))
    );
  }

  #calmOf(core: readonly Broker[]): Calm {
    const { nowUs, processes } = this.#world;
    const key = core
      .map(
        ({ id, raft }) =>
          `${id} ${processes[id - 1]!.incarnation} ${raft?.status().confState.voters.join()}`,
      )
      .join(";");
    if (this.#calm?.key === key) return this.#calm;
    const times = { owedAtUs: nowUs, activeAtUs: nowUs, causedAtUs: nowUs };
    return (this.#calm = { key, ...times, goals: new Map(), terms: new Map(), quietIndex: null });
  }

  #checkPendingGoals(calm: Calm, { all }: PendingGoals, deadlineUs: number): Breach | null {
    const { nowUs } = this.#world;
    const before = calm.goals;
    calm.goals = new Map();
    for (const { rule, text, isSlow, graceUs = 0, ...site } of all) {
      const sinceUs = before.get(text) ?? nowUs;
      calm.goals.set(text, sinceUs);
      calm.owedAtUs = nowUs;
      if (nowUs - sinceUs >= graceUs + deadlineUs * (isSlow ? SLOW_FACTOR : 1))
        return { rule, text: `${text} for ${formatSeconds(nowUs - sinceUs)}.`, ...site };
    }
    return null;
  }

  #checkQuiet(calm: Calm, { terms, controller }: PendingGoals, deadlineUs: number): Breach | null {
    if (mayMissHeartbeat(this.#world)) return null;
    const { nowUs, clients } = this.#world;
    const graceUs = 2 * this.#timeoutUs;
    // An admin command may move leadership.
    if (this.#hasOperation()) calm.activeAtUs = nowUs;
    if (nowUs - calm.activeAtUs < graceUs) return null;
    const intervalUs = controller?.config.preferredLeaderCheckUs ?? 0;
    const mayRebalance = intervalUs > 0 && nowUs >= intervalUs;
    for (const [partition, term] of terms) {
      const stable = calm.terms.get(partition) ?? term;
      calm.terms.set(partition, stable);
      if (term === stable || (mayRebalance && isLedByPreferred(controller, partition))) continue;
      const text = `Without any fault, ${groupName(partition)} went from a stable leader in term ${stable} to term ${term}.`;
      return { rule: NO_NEEDLESS_WORK, text, partition, term };
    }
    if (controller === null) return null;
    const { appliedIndex, config } = controller;
    const hasCause =
      clients.probes.length > 1 || config.logRetentionCheckIntervalMs !== undefined || mayRebalance;
    if (hasCause) calm.causedAtUs = nowUs;
    // A dead broker is fenced after its session, and a cluster that keeps undoing its work never stops owing.
    const idleUs = nowUs - Math.max(calm.activeAtUs, calm.causedAtUs);
    const isDue =
      Math.min(idleUs, nowUs - calm.owedAtUs) >= graceUs + config.brokerSessionTimeoutUs ||
      idleUs >= SLOW_FACTOR * deadlineUs;
    if (hasCause) calm.quietIndex = null;
    else if (isDue) calm.quietIndex ??= appliedIndex;
    if (calm.quietIndex === null || appliedIndex <= calm.quietIndex) return null;
    const text = `Without any fault or request, the metadata log grew from ${calm.quietIndex} to ${appliedIndex} entries.`;
    return { rule: NO_NEEDLESS_WORK, text };
  }

  /** The work that is owed; null unless every node is up and no message is late. */
  #pendingGoalsWithoutFaults(): PendingGoals | null {
    const world = this.#world;
    const core = toleratedCoreOf(world);
    if (core.brokers.length < world.processes.length || this.#hasLateMessage(true)) return null;
    return new PendingGoals(core, world);
  }

  /** Null unless the cluster is healthy or merely busy, and the client waits long enough. */
  #expectedWrite(record: ActionOf<"produce">): Write | null {
    const { all = [], controller = null } = this.#pendingGoalsWithoutFaults() ?? {};
    if (controller === null) return null;
    const world = this.#world;
    const { options } = world;
    const key = partitionKey(record.topic, record.partition);
    const patienceUs = Math.min(
      options.clientDeliveryTimeoutUs,
      options.clientRequestTimeoutUs,
      options.produceTimeoutMs * 1_000,
    );
    const attemptUs = options.clientRetryBackoffUs + 4 * options.clientLatencyMaxUs;
    const { config, metadata } = controller;
    const { brokers, slowHopUs } = toleratedCoreOf(world);
    const fetchUs = fetchTimeoutUs(config, slowHopUs) + config.fetchBackoffUs;
    const neededUs = fetchUs + 4 * attemptUs + SLOW_HOPS * slowHopUs;
    const partition = metadata.partitions.get(key);
    if (patienceUs < neededUs || partition === undefined) return null;
    if (mayBeRejected(record, controller, world)) return null;
    const { epoch, obstacle } = writePathOf(key, metadata, brokers);
    if (epoch === null || obstacle !== null) return null;
    // A slow broker cannot stay the leader of a Raft group.
    const outlastsHandover = slowHopUs === 0 && options.clientDeliveryTimeoutUs >= 2 * neededUs;
    if (all.length > 0 && !(outlastsHandover && this.#availability.isAtRest)) return null;
    const operation = this.#history.operations.length;
    return { operation, key, quiet: all.length === 0 ? partition : null, outlastsHandover };
  }

  #checkWrite(core: readonly Broker[], { controller }: PendingGoals): Breach | null {
    const write = this.#write;
    if (write === null) return null;
    const { key, quiet, outlastsHandover } = write;
    const state = this.#stateOf(write);
    // An earlier fault may still stop a node, or cause an election that takes any time.
    const isDue =
      core.length === this.#world.processes.length &&
      controller !== null &&
      (controller.metadata.partitions.get(key) === quiet ||
        (outlastsHandover && !this.#availability.isInterrupted(controller, key)));
    if (state !== "running" || !isDue) this.#write = null;
    if (state !== "gaveUp" || !isDue) return null;
    const text = `A record for ${key} was never acknowledged, although all brokers were up and enough were in sync.`;
    return { rule: WRITES_ACKNOWLEDGED, text, partition: key };
  }

  /** Null unless the cluster is healthy and this node is a voter. */
  #healthyVoter(node: number): Broker | null {
    const goals = this.#pendingGoalsWithoutFaults();
    const controller = goals?.all.length === 0 ? goals.controller : null;
    const voters = controller?.raft?.status().confState.voters ?? [];
    const { brokers, slow } = toleratedCoreOf(this.#world);
    // A read times out with the election timeout.
    if (slow.size > 0) return null;
    return brokers.find(({ id }) => id === node && voters.includes(id)) ?? null;
  }

  #checkRead({ all }: PendingGoals): Breach | null {
    // An earlier fault may still cause an election.
    if (all.length > 0) this.#reader = null;
    if (this.#reader?.lastRead?.failure !== "timedOut") return null;
    const text = `A read on ${nodeName(this.#reader.id)} timed out, although all brokers were up and in sync.`;
    return { rule: READS_SERVED, text, nodes: [this.#reader.id] };
  }

  #stateOf({ operation }: Write): string | undefined {
    return this.#history.operations[operation]?.state;
  }

  #hasOperation(): boolean {
    const { operations } = this.#history;
    while ((operations[this.#endedCount]?.state ?? "running") !== "running") this.#endedCount++;
    return this.#endedCount < operations.length;
  }

  /** A delayed message is a fault until it has arrived. A held one is as good as lost, except to a client. */
  #hasLateMessage(includesHeld: boolean): boolean {
    const { networkFaults, options } = this.#world;
    const extraUs = Math.max(0, ...networkFaults.links.map((link) => link.extraLatencyUs));
    const latencyUs = networkFaults.settings.latencyMaxUs + extraUs;
    const limitUs = 2 * Math.max(latencyUs, options.clientLatencyMaxUs);
    for (const { sentAtUs, arrivesAtUs, heldAtUs } of this.#network.inFlight) {
      if (heldAtUs === null ? arrivesAtUs - sentAtUs > limitUs : includesHeld) return true;
    }
    return false;
  }
}

/** With small segments, one fetch response can keep a healthy disk busy for longer than any deadline. */
function hasBacklog({ wal, config }: Broker): boolean {
  return wal?.inFlight != null && wal.pendingBytes > BACKLOG_SEGMENTS_MAX * config.segmentBytesMax;
}

function isLedByPreferred(controller: Broker | null, partition = ""): boolean {
  const found = controller?.metadata.partitions.get(partition);
  return found !== undefined && found.leader === found.replicas[0];
}
