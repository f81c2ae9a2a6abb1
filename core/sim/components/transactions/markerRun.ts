import { leaderEpoch, NO_NODE, nodeId } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { BrokerContext } from "../../../broker/context.ts";
import { BrokerCalls } from "../../../broker/transactions/brokerCalls.ts";
import { MarkerSender } from "../../../broker/transactions/markerSender.ts";
import type { Transaction } from "../../../broker/transactions/transaction.ts";
import { partitionKey } from "../../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../../metadata/index.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { Response, TransactionPartition } from "../../../wire/index.ts";
import type { OrderedMarkers } from "../../../wire/interBroker.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { assertNoProblem } from "../componentRun.ts";

/** A WriteTxnMarkers request. */
interface Sent {
  readonly to: NodeId;
  readonly request: OrderedMarkers;
  readonly respond: (response: Response) => void;
  readonly atUs: number;
  /** The receiver's broker epoch when the request was sent, or null if it was fenced. */
  readonly session: number | null;
  /** True once it has a response, or can no longer get one. */
  isOver: boolean;
}

/** The partitions that lack a transaction's marker, each with the request that it waits for. */
type Missing = Map<number, Sent | null>;

const SELF = nodeId(1);
const BROKERS = [SELF, nodeId(2), nodeId(3)];
const TOPIC = "orders";
const PARTITIONS = [0, 1, 2].map((partition) => ({ topic: TOPIC, partition }));
const TIMEOUT_US = 1_000;
const { NONE, INVALID_PRODUCER_EPOCH, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
const FENCED = ErrorCode.TRANSACTION_COORDINATOR_FENCED;
const RESULTS = [NONE, NONE, NONE, INVALID_PRODUCER_EPOCH, NOT_LEADER_OR_FOLLOWER, FENCED];

const STEP_COUNT = 120;
const STEPS = [
  ["decide", 4],
  ["respond", 8],
  ["tick", 8],
  ["elect", 4],
  ["fenceOrRestart", 2],
  ["deleteTopic", 1],
] as const;

export function playMarkers(chance: Chance, played: string[]): void {
  const run = new MarkerRun(chance);
  while (played.length < STEP_COUNT) {
    const step = weighted(chance, STEPS);
    played.push(step);
    run[step]();
    assertNoProblem("the coordinator would", run.wrong);
  }
}

/**
 * A `MarkerSender` and its `BrokerCalls` without a cluster. Each missing marker must have exactly one request in
 * progress to its leader, and a transaction must complete as soon as it has no missing marker.
 */
class MarkerRun {
  /** The first mistake, as the end of a sentence that starts with "the coordinator would". */
  wrong: string | null = null;
  readonly #chance: Chance;
  readonly #clock = { nowUs: 10 * TIMEOUT_US };
  readonly #metadata = {
    nodes: new Map(BROKERS.map((id) => [id, { brokerEpoch: Number(id), isFenced: false }])),
    topics: new Map([[TOPIC, { partitionCount: PARTITIONS.length }]]),
    partitions: new Map<string, Pick<PartitionMetadata, "leader" | "leaderEpoch">>(),
  };
  readonly #calls: BrokerCalls;
  readonly #sender: MarkerSender;
  readonly #sent: Sent[] = [];
  /** The decided transactions, by producer ID. */
  readonly #endings = new Map<number, Missing>();
  #lastId = 0;
  /** False while the coordinator cannot append the record that completes a transaction. */
  #canComplete = true;

  constructor(chance: Chance) {
    const metadata = this.#metadata as unknown as ClusterMetadata;
    const sendRequest = (to: NodeId, request: OrderedMarkers): number => {
      const id = ++this.#lastId;
      this.#received(to, request, (response) => calls.responded(id, response));
      return id;
    };
    const config = { id: SELF, requestTimeoutUs: TIMEOUT_US };
    const context = { clock: this.#clock, config, out: { sendRequest }, state: { metadata } };
    const calls = new BrokerCalls(context as BrokerContext, (origin, request) => {
      if (origin.kind === "local") this.#received(SELF, request as OrderedMarkers, origin.respond);
    });
    this.#chance = chance;
    this.#calls = calls;
    this.#sender = new MarkerSender({ self: SELF, metadata: () => metadata, calls, emit: null });
    for (const partition of PARTITIONS) this.elect(partition);
  }

  decide(): void {
    const producerId = ++this.#lastId;
    const partitions = PARTITIONS.filter(() => this.#chance.below(2) === 0);
    const transaction: Partial<Transaction> = { state: "PrepareCommit", producerId, partitions };
    const markers = this.#sender.start(transaction as Transaction, 0, () => {
      if (this.#endings.get(producerId)?.size !== 0)
        this.wrong ??= `complete the transaction of producer ${producerId} early, twice or as a zombie`;
      return this.#canComplete && this.#endings.delete(producerId);
    });
    const missing: Missing = new Map(partitions.map((one) => [one.partition, null]));
    this.#endings.set(producerId, missing);
    if (this.#chance.below(8) > 0) return this.#expectRequests([[producerId, missing]]);
    this.#sender.stop(markers);
    this.#endings.delete(producerId);
    this.#settle();
  }

  /** The response may be late, repeated or meant for another API. */
  respond(): void {
    if (this.#sent.length === 0) return;
    const sent = pick(this.#chance, this.#sent.slice(-3));
    if (this.#chance.below(4) === 0) sent.respond({ api: "addPartitionsToTxn", partitions: [] });
    const markers = sent.request.markers.map(({ producerId, partitions }) => ({
      producerId,
      partitions: partitions.map((one) => ({ ...one, errorCode: pick(this.#chance, RESULTS) })),
    }));
    for (const { producerId, partitions } of sent.isOver ? [] : markers) {
      const missing = this.#endings.get(producerId);
      for (const { partition, errorCode } of partitions) {
        if (errorCode === FENCED) this.#endings.delete(producerId);
        else if (errorCode !== NOT_LEADER_OR_FOLLOWER && missing?.get(partition) === sent)
          missing.delete(partition);
      }
    }
    sent.isOver = true;
    sent.respond({ api: "writeTxnMarkers", markers });
    this.#settle();
  }

  tick(): void {
    const nowUs = (this.#clock.nowUs += pick(this.#chance, [0, 1, 2]) * (TIMEOUT_US / 4));
    for (const sent of this.#sent)
      sent.isOver ||= nowUs >= sent.atUs + TIMEOUT_US || sent.session !== this.#sessionOf(sent.to);
    this.#calls.tick();
    this.#settle();
    for (const missing of this.#endings.values()) {
      for (const [partition, sent] of missing)
        if (sent?.isOver || sent?.to !== this.#leaderOf(partition)) missing.set(partition, null);
    }
    this.#canComplete = this.#chance.below(4) > 0;
    this.#sender.tick();
    this.#expectRequests([...this.#endings]);
  }

  /** Also creates the topic again if it was deleted. */
  elect({ partition }: TransactionPartition = pick(this.#chance, PARTITIONS)): void {
    const leader = pick(this.#chance, [...BROKERS, NO_NODE]);
    const known = { leader, leaderEpoch: leaderEpoch(++this.#lastId) };
    this.#metadata.topics.set(TOPIC, { partitionCount: PARTITIONS.length });
    this.#metadata.partitions.set(partitionKey(TOPIC, partition), known);
  }

  fenceOrRestart(): void {
    const known = this.#metadata.nodes.get(pick(this.#chance, BROKERS))!;
    if (this.#chance.below(2) === 0) known.brokerEpoch = ++this.#lastId;
    else known.isFenced = !known.isFenced;
  }

  deleteTopic(): void {
    this.#metadata.topics.clear();
    this.#metadata.partitions.clear();
  }

  #received(to: NodeId, request: OrderedMarkers, respond: Sent["respond"]): void {
    const { nowUs: atUs } = this.#clock;
    const sent = { to, request, respond, atUs, session: this.#sessionOf(to), isOver: false };
    this.#sent.push(sent);
    for (const { producerId, partitions } of request.markers) {
      const missing = this.#endings.get(producerId);
      for (const { partition } of partitions) {
        const known = this.#metadata.partitions.get(partitionKey(TOPIC, partition));
        const hasEpochs =
          request.brokerEpoch === this.#metadata.nodes.get(SELF)!.brokerEpoch &&
          request.leaderEpochs.some(({ leaderEpoch }) => leaderEpoch === known?.leaderEpoch);
        const marker = `the marker of producer ${producerId} for partition ${partition}`;
        if (missing?.get(partition) !== null || to === NO_NODE || to !== known?.leader)
          this.wrong ??= `send ${marker} to broker ${to} needlessly`;
        else if (!hasEpochs) this.wrong ??= `send ${marker} without the current epochs`;
        missing?.set(partition, sent);
      }
    }
  }

  /** A deleted partition needs no marker, and one without a leader must wait. */
  #expectRequests(endings: readonly (readonly [producerId: number, Missing])[]): void {
    if (this.#metadata.topics.size === 0) for (const [, missing] of endings) missing.clear();
    this.#settle();
    for (const [producerId, missing] of endings) {
      for (const [partition, sent] of missing) {
        if (sent === null && this.#leaderOf(partition) !== NO_NODE)
          this.wrong ??= `not send the marker of producer ${producerId} for partition ${partition}`;
      }
    }
  }

  #settle(): void {
    while (this.wrong === null && (this.#sender.run() || this.#calls.run()));
    for (const [producerId, missing] of this.#endings) {
      if (missing.size === 0 && this.#canComplete)
        this.wrong ??= `not complete the transaction of producer ${producerId}`;
    }
  }

  #leaderOf(partition: number): NodeId {
    return this.#metadata.partitions.get(partitionKey(TOPIC, partition))?.leader ?? NO_NODE;
  }

  #sessionOf(broker: NodeId): number | null {
    const known = this.#metadata.nodes.get(broker);
    return known?.isFenced === false ? known.brokerEpoch : null;
  }
}
