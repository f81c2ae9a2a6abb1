import { formatSeconds, nodeName } from "../../base/format.ts";
import type { Broker } from "../../broker/index.ts";
import { fetchTimeoutUs } from "../../broker/timeouts.ts";
import type { ActionWorld } from "../../actions/action.ts";
import type { Action } from "../../actions/actions.ts";
import type { History, RequestRecord } from "../../clients/history.ts";
import type { Breach } from "../checker.ts";
import { isQuorum } from "../raft/quorum.ts";
import { HEALTHY_IS_TRUE, OPERATIONS_HARMLESS } from "../rules.ts";
import { toleratedCoreOf } from "./core.ts";
import type { Core } from "./core.ts";
import { isChanging, PartitionAvailability } from "./partitionAvailability.ts";
import type { Sample } from "./partitionAvailability.ts";
import { names } from "./writePath.ts";

/** In a handover, the metadata commits and spreads, and each follower finds its position and fetches twice. */
const HANDOVER_HOPS = 12;

const OPERATIONS: ReadonlySet<string> = new Set([
  "reassign",
  "rebalance",
  "electPreferredLeaders",
  "repair",
  "removeNode",
]);
/** These change neither the replicas that a write needs nor their health. Any other action counts as a fault. */
const REQUESTS: ReadonlySet<string> = new Set([
  "produce",
  "consume",
  "startProducer",
  "startConsumer",
  "stopClient",
  "restartClient",
  "setWork",
  "setLoad",
  "createTopic",
  "health",
]);

const kindOf = (action: Action): string =>
  action.kind === "admin" ? action.command.kind : action.kind;

interface ClusterSample extends Sample {
  readonly controller: Broker | null;
  readonly hopUs: number;
  /** Facts about the reachable brokers. It is a fault if one of them ends. */
  readonly assets: readonly string[];
}

/** Checks the two promises to operators. Unlike the deadlines of `Progress`, they also hold while clients are active. */
export class Availability {
  readonly #world: ActionWorld;
  readonly #history: History;
  readonly #timeoutUs: number;
  /** By topic ID and partition, because a recreated topic starts afresh. */
  #partitions = new Map<string, PartitionAvailability>();
  #assets: readonly string[] = [];
  #controllerTerm = 0;
  /** When a fault last started or ended, or the controller changed. */
  #disturbedAtUs = 0;
  #isAtRest = false;
  #isOperating = false;
  /** The commands of operations that may still be running. */
  #commands: number[] = [];
  /** The health queries that have not been judged yet. */
  #queries: number[] = [];

  constructor(world: ActionWorld, history: History, timeoutUs: number) {
    this.#world = world;
    this.#history = history;
    this.#timeoutUs = timeoutUs;
  }

  /** False while a partition that is bound by a promise cannot acknowledge a write. */
  get isSettled(): boolean {
    if (![...this.#partitions.values()].some(({ promisedBy }) => promisedBy !== null)) return true;
    const sample = this.#sample();
    if (sample === null) return true;
    return [...sample.metadata.partitions.keys()].every((key) => {
      const partition = this.#partitions.get(idOf(sample, key));
      return partition?.promisedBy == null || !partition.isBlocked(sample);
    });
  }

  /** Whether all faults are so old that they can have no further effect. */
  get isAtRest(): boolean {
    return this.#isAtRest;
  }

  /** Whether the last check found a reason for a client to wait. */
  isInterrupted(controller: Broker, key: string): boolean {
    return this.#partitions.get(idOf(controller, key))?.isInterrupted ?? true;
  }

  /** Called before each action. */
  acting(action: Action): void {
    const kind = kindOf(action);
    if (kind === "health") this.#queries.push(this.#history.operations.length + 1);
    if (REQUESTS.has(kind)) return;
    if (!OPERATIONS.has(kind)) return this.disturbed();
    const wasOperating = this.#isOperating;
    this.#isOperating = true;
    this.#commands.push(this.#history.operations.length + 1);
    const sample = this.#sample();
    if (sample === null) return this.disturbed();
    this.#noteLosses(sample);
    // An earlier operation may rely on a replica that proved itself before the fault.
    if (wasOperating && !this.#isAtRest) return;
    for (const key of sample.metadata.partitions.keys())
      this.#partitionOf(sample, key).promise(sample);
  }

  /** Ends all promises. */
  disturbed(): void {
    this.#disturbedAtUs = this.#world.nowUs;
    this.#isAtRest = false;
    for (const partition of this.#partitions.values()) partition.promisedBy = null;
  }

  /** `core` saves computing it again, unless it is empty. */
  check(core: Core): Breach | null {
    const sample = this.#sample(core.brokers.length > 0 ? core : undefined);
    if (sample === null) {
      this.disturbed();
      return null;
    }
    this.#noteLosses(sample);
    const { nowUs, metadata, controller, config, hopUs } = sample;
    const term = controller?.raft?.term ?? 0;
    if (controller === null || term !== this.#controllerTerm) this.#disturbedAtUs = nowUs;
    this.#controllerTerm = term;
    const handoverUs =
      Math.max(2 * this.#timeoutUs, fetchTimeoutUs(config, 2 * hopUs) + config.fetchBackoffUs) +
      HANDOVER_HOPS * hopUs;
    // A failure is noticed within a session or an election timeout.
    const restsFromUs =
      this.#disturbedAtUs +
      Math.max(config.brokerSessionTimeoutUs, 2 * this.#timeoutUs) +
      handoverUs;
    this.#isAtRest = nowUs >= restsFromUs;
    const { operations } = this.#history;
    this.#commands = this.#commands.filter((id) => operations[id - 1]?.state === "running");
    this.#isOperating = this.#commands.length > 0;

    const claim = this.#takeClaim(controller);
    const partitions = new Map<string, PartitionAvailability>();
    let breach: Breach | null = null;
    for (const [key, of] of metadata.partitions) {
      const partition = this.#partitionOf(sample, key);
      partitions.set(idOf(sample, key), partition);
      partition.check(sample, this.#isAtRest);
      this.#isOperating ||= isChanging(metadata, of);
      const { promisedBy, outage, weakness } = partition;
      if (
        promisedBy !== null &&
        outage !== null &&
        nowUs >= Math.max(outage.sinceUs + handoverUs, restsFromUs)
      ) {
        const text = `Although ${names(promisedBy)} stayed up and connected, ${key} has acknowledged no write for ${formatSeconds(nowUs - outage.sinceUs)} during or after an operation: ${outage.text}.`;
        breach ??= { rule: OPERATIONS_HARMLESS, text, nodes: promisedBy, partition: key };
      }
      if (claim === null || claim.sentAtUs < restsFromUs) continue;
      const detectionUs = handoverUs + (of.group === 0 ? config.replicaLagTimeMaxUs : 0);
      const flaw = [outage, weakness].find(
        (one) => one && one.sinceUs + detectionUs <= claim.sentAtUs,
      );
      if (flaw == null) continue;
      const text = `${nodeName(claim.node)} reported "healthy", although this had been true of ${key} for ${formatSeconds(claim.sentAtUs - flaw.sinceUs)}: ${flaw.text}.`;
      breach ??= { rule: HEALTHY_IS_TRUE, text, nodes: [claim.node], partition: key };
    }
    this.#partitions = partitions;
    return breach;
  }

  #partitionOf(sample: Sample, key: string): PartitionAvailability {
    const id = idOf(sample, key);
    if (!this.#partitions.has(id)) this.#partitions.set(id, new PartitionAvailability(key));
    return this.#partitions.get(id)!;
  }

  /** A broker may also fail without an action, as after a torn write or on a small disk. */
  #noteLosses({ assets }: ClusterSample): void {
    if (this.#assets.some((one) => !assets.includes(one))) this.disturbed();
    this.#assets = assets;
  }

  /** The latest query since the last check to which the controller responded "healthy". */
  #takeClaim(controller: Broker | null): RequestRecord | null {
    if (this.#queries.length === 0) return null;
    const { operations, requests } = this.#history;
    const ended = this.#queries.filter((id) => operations[id - 1]?.state !== "running");
    this.#queries = this.#queries.filter((id) => !ended.includes(id));
    const isClaim = ({ operation, node, outcome }: RequestRecord): boolean =>
      ended.includes(operation) &&
      node === controller?.id &&
      outcome.kind === "answered" &&
      outcome.result?.facts.some(({ value }) => value === "healthy") === true;
    return requests.findLast(isClaim) ?? null;
  }

  /** Null unless the brokers whose disks have space are a connected majority. */
  #sample(
    { brokers, slow, hopUs }: Core = toleratedCoreOf(this.#world, true),
  ): ClusterSample | null {
    const { nowUs, processes } = this.#world;
    const [newest] = brokers.toSorted((a, b) => b.appliedIndex - a.appliedIndex);
    if (newest === undefined) return null;
    const { metadata, config, raft } = newest;
    const able = brokers
      .map(({ id }) => id)
      .filter((id) => !slow.has(id) && !processes[id - 1]!.disk.isFull);
    if (raft !== null && !isQuorum(raft.status().confState, (id) => able.includes(id))) return null;
    const leads = (one: Broker): boolean =>
      able.includes(one.id) &&
      (raft === null || (one.raft?.role === "leader" && one.raft.term >= raft.term));
    return {
      nowUs,
      metadata,
      config,
      reachable: brokers,
      able,
      timeoutUs: this.#timeoutUs,
      controller: brokers.find(leads) ?? null,
      hopUs,
      assets: brokers.flatMap(({ id, isDiskFull }) => [
        `${id} runs ${processes[id - 1]!.incarnation}`,
        ...(able.includes(id) ? [`${id} is able`] : []),
        ...(isDiskFull ? [] : [`${id} has space`]),
      ]),
    };
  }
}

function idOf({ metadata }: Pick<Sample, "metadata">, key: string): string {
  return `${metadata.topics.get(metadata.partitions.get(key)?.topic ?? "")?.topicId} ${key}`;
}
