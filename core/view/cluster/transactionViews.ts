import { cached } from "../../base/maps.ts";
import type { Transaction } from "../../broker/transactions/transaction.ts";
import { decodeTransaction } from "../../broker/transactions/transactionRecord.ts";
import type { ProducerProbe } from "../../clients/clientProbe.ts";
import type { History, RequestRecord } from "../../clients/history.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { decodeRecordBatch, errorName, isRetriable } from "../../wire/index.ts";
import type { PartitionView } from "../model/partition.ts";
import type {
  BlockView,
  TransactionalProducerView,
  TransactionStateView,
  TransactionsView,
  TransactionView,
} from "../model/transaction.ts";
import { nodeName } from "../narration/richText.ts";
import type { WorldSource } from "../source.ts";
import { clientName, partitionName } from "./eventContext.ts";

/** The number of a log's newest batches to search, which bounds the work per frame. */
const BATCHES_MAX = 200;
const STATES_MAX = 6;
const SENT_MAX = 12;

/** A record of the transaction log. A string is an id that has expired. */
interface Logged {
  readonly offset: number;
  readonly value: Transaction | string | null;
}

/** Builds the views of transactional ids and their producers. */
export class TransactionViews {
  /** The coordinators, by partition of the transaction log and leader epoch. */
  readonly #writers = new Map<string, string>();
  /** By client, because a new producer may reuse the number of a stopped one. */
  readonly #startedAtUs = new Map<number, number>();
  readonly #decoded = new WeakMap<Uint8Array, readonly Logged[]>();
  /** The ids that the user drives. A processor's transactions end too soon to block anyone. */
  readonly #ownIds = new Set<string>();
  /** By partition, the open transactions of those ids, oldest first. */
  readonly #open = new Map<string, Set<string>>();
  #sent: TransactionsView["sent"] = [];

  observe({ node, atUs, event }: WorldEvent): void {
    if (event.kind === "transactionsLoaded")
      this.#writers.set(`${event.partition} ${event.leaderEpoch}`, nodeName(node));
    if (event.kind === "transactionChanged") this.#noteChange(event);
    if (event.kind !== "actionTaken") return;
    const { action } = event;
    if (action.kind === "startTransactionalProducer") {
      this.#startedAtUs.set(action.client, atUs);
      this.#ownIds.add(action.transactionalId);
    }
    if (action.kind === "produce" || action.kind === "produceInTransaction") {
      const { topic, partition, key, value } = action;
      this.#sent = [
        ...this.#sent,
        { partition: partitionName(topic, partition), key, value },
      ].slice(-SENT_MAX);
    }
  }

  of(world: WorldSource, partitions: Readonly<Record<string, PartitionView>>): TransactionsView {
    const ids = Object.values(partitions)
      .filter(({ topic }) => topic === "__transaction_state")
      .flatMap((partition) => this.#idsIn(partition, world));
    const producers = world.clients
      .filter((probe) => probe.kind === "producer")
      .flatMap(
        (probe) =>
          producerView(probe, this.#startedAtUs.get(probe.client) ?? 0, world.history) ?? [],
      );
    const blocks = [...this.#open].flatMap(
      ([name, [id]]) => (id !== undefined && blockView(id, partitions[name], world)) || [],
    );
    return { ids, producers, sent: this.#sent, ...(blocks.length > 0 && { blocks }) };
  }

  #noteChange(change: Pick<Transaction, "transactionalId" | "state" | "partitions">): void {
    const { transactionalId: id, state, partitions } = change;
    if (state !== "Ongoing") for (const ids of this.#open.values()) ids.delete(id);
    else if (this.#ownIds.has(id))
      for (const { topic, partition } of partitions) {
        const name = partitionName(topic, partition);
        this.#open.set(name, (this.#open.get(name) ?? new Set<string>()).add(id));
      }
  }

  #idsIn(
    { name, partition, leader, isr }: PartitionView,
    { processes }: WorldSource,
  ): TransactionView[] {
    const process = processes.find(({ node }) => nodeName(node) === (leader ?? isr[0]));
    const batches = (process?.broker ?? process?.remains)?.replicas.get(name)?.batches ?? [];
    const byId = new Map<string, readonly TransactionStateView[]>();
    const topics = new Map<string, Transaction["partitions"]>();
    for (const { bytes, leaderEpoch } of batches.slice(-BATCHES_MAX)) {
      const writer = this.#writers.get(`${partition} ${leaderEpoch}`) ?? null;
      for (const { offset, value } of bytes === null ? [] : cached(this.#decoded, bytes, decode)) {
        if (typeof value === "string") byId.delete(value);
        if (typeof value === "string" || value === null) continue;
        const { transactionalId, state, producerEpoch } = value;
        if (value.partitions.length > 0) topics.set(transactionalId, value.partitions);
        const states = byId.get(transactionalId) ?? [];
        const last = states.at(-1);
        // Every added partition repeats the state Ongoing.
        if (last?.state === state && last.producerEpoch === producerEpoch) continue;
        byId.set(
          transactionalId,
          [...states, { offset, state, producerEpoch, writer }].slice(-STATES_MAX),
        );
      }
    }
    return Array.from(byId, ([id, states]) => ({
      id,
      partition: name,
      coordinator: leader,
      topics: [...new Set(topics.get(id)?.map(({ topic }) => topic))],
      states,
    }));
  }
}

/** Null unless a read_committed consumer has read up to the partition's last stable offset, and more follows. */
function blockView(
  transactionalId: string,
  place: PartitionView | undefined,
  { clients }: WorldSource,
): BlockView | null {
  const offset = place?.replicaLogs.find(({ role }) => role === "leader")?.lastStableOffset;
  if (place === undefined || offset === undefined) return null;
  const consumers = clients
    .filter(
      (one) =>
        one.kind === "consumer" &&
        one.isolationLevel === "read_committed" &&
        one.topic === place.topic &&
        one.assigned.some((own) => own.partition === place.partition && own.position >= offset),
    )
    .map(({ client }) => clientName(client));
  return consumers.length === 0 ? null : { transactionalId, partition: place.name, consumers };
}

function decode(bytes: Uint8Array): readonly Logged[] {
  const decoded = decodeRecordBatch(bytes);
  const records = decoded.ok ? decoded.batch.records : [];
  return records.map((record) => ({ offset: record.offset, value: decodeTransaction(record) }));
}

function producerView(
  probe: ProducerProbe,
  sinceUs: number,
  history: History,
): TransactionalProducerView | null {
  const { client, producerId, producerEpoch, transactional } = probe;
  if (transactional === undefined) return null;
  const { transactionalId, isInTransaction } = transactional;
  const request = history.requests.findLast(
    (one) => one.client === client && one.sentAtUs >= sinceUs,
  );
  const state = producerState(probe, request, history);
  const rejection = request === undefined ? null : rejectionOf(request);
  return {
    name: clientName(client),
    client,
    transactionalId,
    producerId,
    producerEpoch,
    state,
    isInTransaction,
    rejection,
  };
}

function producerState(
  { client, state, producerEpoch, transactional }: ProducerProbe,
  request: RequestRecord | undefined,
  { transactions = [] }: History,
): TransactionalProducerView["state"] {
  if (state !== "running") return state === "failed" ? "fenced" : "stopping";
  if (producerEpoch < 0) return "starting";
  const api = request?.facts.kind === "transaction" ? request.facts.api : null;
  // The next transaction may already be queued while EndTxn is being retried.
  if ((api === "endTxn" || api === "findCoordinator") && transactional?.stepCount !== 0)
    return "ending";
  if (transactional?.isInTransaction) return "open";
  const outcome = transactions.findLast((one) => one.client === client)?.outcome ?? "unknown";
  if (outcome === "open") return "ending";
  return api === "initProducerId" || outcome === "unknown" ? "ready" : outcome;
}

function rejectionOf({
  facts,
  outcome,
  node,
}: RequestRecord): TransactionalProducerView["rejection"] {
  if (outcome.kind !== "answered" || outcome.errorCode === 0 || isRetriable(outcome.errorCode))
    return null;
  const rejection = { error: errorName(outcome.errorCode), node: nodeName(node), key: null };
  if (facts.kind !== "produce") return rejection;
  return { ...rejection, key: facts.key, partition: partitionName(facts.topic, facts.partition) };
}
