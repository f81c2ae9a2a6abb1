/** The requests of transactional producers. The transactional id is "$x", and the topic "$t", unless stated. */
import { CONTROL, TRANSACTIONAL } from "../protocol/batches.ts";
import type { BatchData } from "../protocol/batches.ts";
import type { Struct } from "../protocol/codec.ts";
import { QUIET, topicsOf } from "./groups.ts";
import type { Offset, Options } from "./groups.ts";
import { errorCodesOf, send } from "./steps.ts";
import type { Cases, Role, Step, Steps } from "./steps.ts";
import { batch, fetch, listOffsets, produce, topic } from "./topics.ts";
import type { PartitionOptions } from "./topics.ts";

/** In protocol 2 (KIP-890), a write adds its partition, and each transaction has its own epoch. */
export type Protocol = 1 | 2;
export type Outcome = "commit" | "abort";

export const READ_COMMITTED = { isolationLevel: 1 };
/** Produce reports a busy coordinator as NOT_ENOUGH_REPLICAS. */
const BUSY =
  /CONCURRENT_TRANSACTIONS|COORDINATOR_(LOAD_IN_PROGRESS|NOT_AVAILABLE)|NOT_ENOUGH_REPLICAS/;
const RETRIED = { until: (response: Struct) => !BUSY.test(errorCodesOf(response).join()) };

export interface WriteOptions extends PartitionOptions {
  readonly topic?: string;
  /** The fields of the batch that differ from the producer's next one. */
  readonly batch?: Partial<BatchData>;
}

/**
 * Builds a producer's steps, and tracks the epoch and sequences that it has after them. `init`, `write`, `end` and
 * `sendOffsets` must succeed. The methods that start with `try` record a response, and leave that state unchanged.
 */
export class Producer {
  readonly protocol: Protocol;
  readonly id: string;
  readonly producerId: string;
  readonly coordinator: Role;
  epoch = 0;
  readonly #name: string;
  readonly #sequences = new Map<string, number>();

  constructor(protocol: Protocol, name = "x") {
    this.protocol = protocol;
    this.#name = name;
    this.id = `$${name}`;
    this.producerId = `@${name}.producerId`;
    this.coordinator = `transaction-coordinator:${this.id}`;
  }

  init(transactionTimeoutMs = 120_000): Step {
    return this.tryInit({ fields: { transactionTimeoutMs }, as: this.#name, ...QUIET });
  }

  /** Writes two records. */
  write(options: WriteOptions = {}): Steps {
    const { topic = "$t", partition = 0 } = options;
    const steps = [
      this.protocol === 1 ? this.tryAdd({ [topic]: [partition] }, QUIET) : [],
      this.tryWrite({ ...QUIET, ...options }),
    ];
    const key = `${topic} ${partition}`;
    this.#sequences.set(key, (this.#sequences.get(key) ?? 0) + 2);
    return steps;
  }

  sendOffsets(offsets: readonly Offset[], options: Options = {}): Steps {
    const fields = { groupId: options.fields?.["groupId"] ?? "$g" };
    return [
      this.protocol === 1 ? this.tryAddOffsets({ fields, ...QUIET }) : [],
      this.tryCommitOffsets(offsets, options),
    ];
  }

  /** Ends the transaction, and waits for its markers. */
  end(outcome: Outcome): Steps {
    const steps = [this.tryEnd(outcome, QUIET), this.ended(outcome, QUIET)];
    if (this.protocol === 2) {
      this.epoch++;
      this.#sequences.clear();
    }
    return steps;
  }

  /** A whole transaction with one batch. */
  transact(outcome: Outcome, options: WriteOptions = {}): Steps {
    return [this.write(options), this.end(outcome)];
  }

  describe(options: Options = {}): Step {
    return this.#request("DescribeTransactions", 0, { transactionalIds: [this.id] }, options);
  }

  /** Describes the transaction once its markers are written. */
  ended(outcome: Outcome, options: Options = {}): Step {
    const transactionState = outcome === "commit" ? "CompleteCommit" : "CompleteAbort";
    return this.describe({ until: { transactionState }, ...options });
  }

  tryInit(options: Options = {}): Step {
    const body = { transactionalId: this.id, transactionTimeoutMs: 120_000 };
    return this.#request("InitProducerId", 5, body, options);
  }

  /** Asks for a new epoch as the producer that has this one (KIP-360). */
  tryBump(producerEpoch: number, options: Options = {}): Step {
    const fields = { producerId: this.producerId, producerEpoch, ...options.fields };
    return this.tryInit({ ...options, fields });
  }

  /** `fields` replaces parts of the producer's identity, and may set `verifyOnly` from version 4. */
  tryAdd(partitions: Readonly<Record<string, number[]>>, options: Options = {}): Step {
    const topics = Object.entries(partitions).map(([name, partitions]) => ({ name, partitions }));
    const transaction = { ...this.#identity, topics, ...options.fields };
    const body = {
      transactions: [transaction],
      v3AndBelowTransactionalId: transaction.transactionalId,
      v3AndBelowProducerId: transaction.producerId,
      v3AndBelowProducerEpoch: transaction.producerEpoch,
      v3AndBelowTopics: topics,
    };
    return this.#request("AddPartitionsToTxn", 3, body, { ...options, fields: {} });
  }

  tryWrite({ topic = "$t", batch: fields, request, ...options }: WriteOptions = {}): Step {
    const records = {
      ...batch(2, { producerId: this.producerId, producerEpoch: this.epoch }),
      baseSequence: this.#sequences.get(`${topic} ${options.partition ?? 0}`) ?? 0,
      attributes: TRANSACTIONAL,
      ...fields,
    };
    return produce(topic, records, {
      version: this.protocol === 1 ? 11 : 12,
      request: { transactionalId: this.id, ...request },
      show: ({ responses }) => responses[0].partitionResponses[0],
      omit: ["logAppendTimeMs"],
      ...RETRIED,
      ...options,
    });
  }

  tryAddOffsets(options: Options = {}): Step {
    return this.#request("AddOffsetsToTxn", 4, { ...this.#identity, groupId: "$g" }, options);
  }

  tryCommitOffsets(offsets: readonly Offset[], options: Options = {}): Step {
    const body = { ...this.#identity, groupId: "$g", topics: topicsOf(offsets) };
    const to = `coordinator:${options.fields?.["groupId"] ?? "$g"}` as const;
    return this.#request("TxnOffsetCommit", 3 + this.protocol, body, { to, ...options });
  }

  tryEnd(outcome: Outcome, options: Options = {}): Step {
    const body = { ...this.#identity, committed: outcome === "commit" };
    return this.#request("EndTxn", 3 + this.protocol, body, options);
  }

  /** Sends a marker for partition 0 of $t, as `kafka-transactions abort` does. */
  tryMarker(outcome: Outcome, { fields, version = 1, ...options }: Options = {}): Step {
    const marker = {
      producerId: this.producerId,
      producerEpoch: this.epoch,
      transactionResult: outcome === "commit",
      topics: [{ name: "$t", partitionIndexes: [0] }],
      coordinatorEpoch: 1_000,
      ...fields,
    };
    return send("WriteTxnMarkers", version, { markers: [marker] }, options);
  }

  get #identity(): { transactionalId: string; producerId: string; producerEpoch: number } {
    return { transactionalId: this.id, producerId: this.producerId, producerEpoch: this.epoch };
  }

  #request(api: string, usual: number, body: Struct, options: Options): Step {
    const { version = usual, fields, ...rest } = options;
    return send(
      api,
      version,
      { ...body, ...fields },
      { to: this.coordinator, ...RETRIED, ...rest },
    );
  }
}

type Script = (producer: Producer) => Steps;

/** A case that starts with two partitions of $t and an initialized producer. */
export function started(protocol: Protocol, script: Script): Steps {
  const producer = new Producer(protocol);
  return [topic("$t", { partitions: 2 }), producer.init(), script(producer)];
}

/** Like `started`, with the cases NAME-1 and NAME-2 for the two protocols. */
export function inBothProtocols(scripts: Readonly<Record<string, Script>>): Cases {
  return Object.fromEntries(
    Object.entries(scripts).flatMap(([name, script]) =>
      ([1, 2] as const).map((protocol) => [`${name}-${protocol}`, started(protocol, script)]),
    ),
  );
}

export function atEpoch(producerEpoch: number, version?: number): Options {
  return { fields: { producerEpoch }, ...(version !== undefined && { version }) };
}

/** Fetches from $t with read_committed, and records the partition with one line for each batch. */
export function read(offset = 0, { request, ...options }: PartitionOptions = {}): Step {
  const show = ({ responses }: Struct): Struct => {
    const { errorCode, highWatermark, lastStableOffset, abortedTransactions, records } =
      responses[0].partitions[0];
    const batches = records?.map(summaryOf);
    return { errorCode, highWatermark, lastStableOffset, abortedTransactions, records: batches };
  };
  return fetch("$t", offset, { request: { ...READ_COMMITTED, ...request }, show, ...options });
}

function summaryOf({ baseOffset, attributes, producerId, producerEpoch, records }: Struct): Struct {
  return {
    baseOffset,
    ...(producerId !== undefined && { producerId, producerEpoch }),
    ...(attributes & CONTROL && { marker: records[0].key[3] === 1 ? "commit" : "abort" }),
  };
}

/** ListOffsets on $t with read_committed. */
export function stableOffset(time: number | string = -1, options: PartitionOptions = {}): Step {
  const show = ({ topics }: Struct): Struct => topics[0].partitions[0];
  return listOffsets("$t", time, { request: READ_COMMITTED, show, ...options });
}

export function producers(options: Options = {}): Step {
  const body = { topics: [{ name: "$t", partitionIndexes: [0] }] };
  const show = ({ topics }: Struct): Struct => topics[0].partitions[0];
  return send("DescribeProducers", 0, body, { show, mask: ["coordinatorEpoch"], ...options });
}
