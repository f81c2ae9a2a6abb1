import type { NodeId, Offset } from "../../base/ids.ts";
import { dynamicConfigsOf } from "../../metadata/dynamicConfigs.ts";
import { isAlive } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata, TopicMetadata } from "../../metadata/index.ts";
import { parseThrottledReplicas } from "../../metadata/throttledReplicas.ts";
import type { Clock } from "../clock.ts";
import type { BrokerConfig } from "../config.ts";
import { replicationTimeoutUs, roundTripTimeoutUs } from "../timeouts.ts";
import { sizeOfRead } from "./replicaLog.ts";
import type { ReplicaLog } from "./replicaLog.ts";

type Side = "leader" | "follower";
type Place = Pick<PartitionMetadata, "topic" | "partition">;

interface Parts {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly metadata: () => ClusterMetadata;
}

/** The records of one partition on their way to one replica. */
interface Transfer {
  readonly log: ReplicaLog;
  readonly to: NodeId;
  /** The lower of the two configured rates, under which the credit was earned. */
  readonly rate: number;
  creditBytes: number;
  /** The size of the next message, or of its first batch. */
  neededBytes: number;
  /** True from a rejected request until the next tick, so that no later message overtakes it. */
  isWaiting: boolean;
  requestedAtUs: number;
}

/**
 * Limits the rate at which this broker sends records to replicas that are not in sync (KIP-73), in both
 * replication modes. Each transfer earns an equal share of the rates at every tick, and pays before it sends.
 *
 * The leader enforces the follower's rate too, because only the leader knows whether a commit waits for that
 * follower. The brokers that copy to one follower therefore split its rate evenly.
 */
export class Throttle {
  readonly #parts: Parts;
  readonly #transfers = new Map<string, Transfer>();
  #tickedAtUs: number;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#tickedAtUs = parts.clock.nowUs;
  }

  /**
   * The number of bytes from this offset that may be sent now to a replica that is out of sync: at least one
   * batch, or 0 if the caller must try again after a tick.
   */
  allowance(log: ReplicaLog, to: NodeId, from: Offset): number {
    const rate = this.#lowerRate(log, to);
    if (rate === Infinity) return Infinity;
    const read = log.read(from, log.logEndOffset, 0);
    // Joined batches are small but of unknown size, so the first one may be paid for afterward.
    const isJoined = read.kind === "onDisk" && read.batches[0]?.producerBatches !== undefined;
    return this.#request(log, to, rate, isJoined ? 1 : sizeOfRead(read));
  }

  #request(log: ReplicaLog, to: NodeId, rate: number, neededBytes: number): number {
    const key = keyOf(log, to);
    const requestedAtUs = this.#parts.clock.nowUs;
    let transfer = this.#transfers.get(key);
    if (transfer?.log !== log || transfer.rate !== rate) {
      // Credit from a higher rate would delay the effect of a lower one.
      const creditBytes = transfer?.log === log && transfer.rate < rate ? transfer.creditBytes : 0;
      transfer = { log, to, rate, creditBytes, neededBytes, isWaiting: false, requestedAtUs };
      this.#transfers.set(key, transfer);
    }
    transfer.requestedAtUs = requestedAtUs;
    if (transfer.isWaiting) return 0;
    transfer.neededBytes = neededBytes;
    transfer.isWaiting = transfer.creditBytes < neededBytes;
    return transfer.isWaiting ? 0 : Math.floor(transfer.creditBytes);
  }

  /** Pays for records that were sent under an `allowance`. */
  spend(log: ReplicaLog, to: NodeId, sizeBytes: number): void {
    const transfer = this.#transfers.get(keyOf(log, to));
    if (transfer === undefined) return;
    transfer.creditBytes -= sizeBytes;
    transfer.neededBytes = 0;
  }

  /** Pays for a message that cannot be split. Returns false if it has to wait. */
  admits(log: ReplicaLog, to: NodeId, sizeBytes: number): boolean {
    const rate = this.#lowerRate(log, to);
    if (rate === Infinity || sizeBytes === 0) return true;
    if (this.#request(log, to, rate, sizeBytes) === 0) return false;
    this.spend(log, to, sizeBytes);
    return true;
  }

  /** Hands out credit. Returns true if a transfer may be waiting for it. */
  tick(): boolean {
    const { clock, config } = this.#parts;
    // A transfer saves enough to use its whole share although it sends only once per round trip.
    const savedUs = roundTripTimeoutUs(config);
    const elapsedUs = Math.min(clock.nowUs - this.#tickedAtUs, savedUs);
    this.#tickedAtUs = clock.nowUs;
    if (this.#transfers.size === 0) return false;
    const earning: Transfer[] = [];
    for (const [key, transfer] of this.#transfers) {
      const { rate, creditBytes, neededBytes, requestedAtUs } = transfer;
      const savedBytesMax = (rate * savedUs) / 1_000_000 / this.#transfers.size;
      transfer.isWaiting = false;
      if (clock.nowUs - requestedAtUs > replicationTimeoutUs(config)) this.#transfers.delete(key);
      else if (creditBytes < neededBytes + savedBytesMax) earning.push(transfer);
    }
    for (const [transfer, share] of this.#shares(earning)) {
      transfer.creditBytes += (Math.min(share, transfer.rate) * elapsedUs) / 1_000_000;
    }
    return true;
  }

  /** Each transfer's bytes per second. The part of this broker's rate that a slow follower leaves goes to the others. */
  #shares(transfers: readonly Transfer[]): Map<Transfer, number> {
    const { config } = this.#parts;
    const metadata = this.#parts.metadata();
    const shares = new Map(transfers.map((transfer) => [transfer, Infinity]));
    for (const to of new Set(transfers.map((transfer) => transfer.to))) {
      const limited = transfers.filter(
        (one) => one.to === to && rateOf(metadata, "follower", one.log, to) < Infinity,
      );
      if (limited.length === 0) continue;
      const count = new Set([config.id, ...leadersCopyingTo(metadata, to)]).size * limited.length;
      for (const one of limited) shares.set(one, rateOf(metadata, "follower", one.log, to) / count);
    }
    const limited = [...shares]
      .filter(([{ log }]) => rateOf(metadata, "leader", log, config.id) < Infinity)
      .sort(([, a], [, b]) => (a === b ? 0 : a - b));
    let left = brokerRate(metadata, "leader", config.id);
    for (const [at, [transfer, followerShare]] of limited.entries()) {
      const share = Math.min(followerShare, left / (limited.length - at));
      shares.set(transfer, share);
      left -= share;
    }
    return shares;
  }

  #lowerRate(log: ReplicaLog, to: NodeId): number {
    return throttledRate(this.#parts.metadata(), log, this.#parts.config.id, to);
  }
}

/** The lower of the rates that apply while a follower is out of sync, in bytes per second; Infinity if none does. */
export function throttledRate(
  metadata: ClusterMetadata,
  place: Place,
  leader: NodeId,
  follower: NodeId,
): number {
  if (metadata.dynamicConfigs === undefined) return Infinity;
  const sent = rateOf(metadata, "leader", place, leader);
  return Math.min(sent, rateOf(metadata, "follower", place, follower));
}

const keyOf = ({ key }: ReplicaLog, to: NodeId): string => `${key} ${to}`;

/** The running brokers that lead a partition in which this follower is throttled and out of sync. */
function leadersCopyingTo(metadata: ClusterMetadata, follower: NodeId): NodeId[] {
  return [...metadata.partitions.values()]
    .filter(({ replicas, isr }) => replicas.includes(follower) && !isr.includes(follower))
    .filter((of) => isAlive(metadata, of.leader) && isListed(metadata, "follower", of, follower))
    .map(({ leader }) => leader);
}

/** A broker's bytes per second if the topic lists its replica as throttled; otherwise Infinity. */
function rateOf(metadata: ClusterMetadata, side: Side, place: Place, node: NodeId): number {
  return isListed(metadata, side, place, node) ? brokerRate(metadata, side, node) : Infinity;
}

function brokerRate(metadata: ClusterMetadata, side: Side, node: NodeId): number {
  const of = (broker: string): string | undefined =>
    dynamicConfigsOf(metadata, "broker", broker)[`${side}.replication.throttled.rate`];
  return Number(of(String(node)) ?? of("") ?? Infinity);
}

/** Saves parsing a topic's lists for every message. */
const LISTS = new WeakMap<TopicMetadata, Record<Side, "all" | ReadonlySet<string>>>();

function isListed({ topics }: ClusterMetadata, side: Side, place: Place, node: NodeId): boolean {
  const topic = topics.get(place.topic);
  if (topic?.otherOptions === undefined) return false;
  const lists = LISTS.get(topic) ?? {
    leader: listOf(topic, "leader"),
    follower: listOf(topic, "follower"),
  };
  LISTS.set(topic, lists);
  const list = lists[side];
  return list === "all" || list.has(`${place.partition}:${node}`);
}

function listOf({ otherOptions }: TopicMetadata, side: Side): "all" | ReadonlySet<string> {
  const text = otherOptions?.[`${side}.replication.throttled.replicas`] ?? "";
  const list = parseThrottledReplicas(text) ?? [];
  return list === "all" ? list : new Set(list.map(({ partition, node }) => `${partition}:${node}`));
}
