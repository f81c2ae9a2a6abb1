import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost, ProcessorSettings, Program } from "../clientSide.ts";
import type { ConsumerProbe } from "../clientProbe.ts";
import { Consumer } from "../consumer/consumer.ts";
import type { RecordSink } from "../consumer/consumer.ts";
import type { ReadRecord } from "../history.ts";
import type { ClientParts } from "../networkClient.ts";
import { TransactionalProducer } from "./transactionalProducer.ts";

const RECORDS_PER_TRANSACTION = 100;

/**
 * A consume-transform-produce loop (KIP-447). It reads a topic as a member of a group, and writes each record in
 * upper case to the same partition number of another topic. The outputs and the group's offsets share a
 * transaction, so each input has exactly one committed output.
 */
export class Processor implements Program, RecordSink {
  readonly #settings: ProcessorSettings;
  readonly #group: string;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #producer: TransactionalProducer;
  readonly #consumer: Consumer;
  /** The records that have been read, but whose outputs are not committed. */
  #inputs: (ReadRecord & { readonly partition: number })[] = [];
  #isInTransaction = false;
  /** Called once the transaction in progress has ended. */
  readonly #waiting: (() => void)[] = [];

  constructor(settings: ProcessorSettings, ...shared: ClientParts) {
    const { client, source, topic, groupProtocol = "classic" } = settings;
    this.#settings = settings;
    this.#group = `${source}-to-${topic}`;
    [this.#options, this.#host] = shared;
    this.#producer = new TransactionalProducer(settings, ...shared);
    this.#producer.onFatalError = () => this.#consumer.stop(true);
    const reading = { client, topic: source, group: this.#group, groupProtocol };
    this.#consumer = new Consumer(
      { ...reading, isolationLevel: "read_committed" },
      this,
      ...shared,
    );
  }

  get isOver(): boolean {
    return this.#consumer.isOver;
  }

  get probe(): ConsumerProbe {
    return { ...this.#consumer.probe, transactionalId: this.#settings.transactionalId };
  }

  stop(isCrash: boolean): void {
    if (isCrash) this.#producer.stop(true);
    this.#consumer.stop(isCrash);
  }

  received(partition: number, records: readonly ReadRecord[]): void {
    for (const record of records) this.#inputs.push({ ...record, partition });
    this.#process();
  }

  revoked(then: () => void): void {
    this.#inputs = [];
    if (this.#isInTransaction) this.#waiting.push(then);
    else then();
  }

  #process(): void {
    const { source, topic } = this.#settings;
    const pending = this.#inputs;
    const inputs = pending.slice(0, RECORDS_PER_TRANSACTION);
    if (this.#isInTransaction || inputs.length === 0 || this.isOver) return;
    this.#isInTransaction = true;
    const outputs = inputs.map(({ partition, offset, key, value }) => {
      const input = { key: partitionKey(source, partition), offset };
      return { kind: "produce", topic, partition, key, value: value.toUpperCase(), input } as const;
    });
    const next = new Map(inputs.map(({ partition, offset }) => [partition, offset + 1]));
    const offsets = Array.from(next, ([partition, offset]) => ({
      topic: source,
      partition,
      offset,
    }));
    const onEnd = (isCommitted: boolean): void => {
      this.#isInTransaction = false;
      if (isCommitted) pending.splice(0, inputs.length);
      for (const waiting of this.#waiting.splice(0)) waiting();
      this.#host.startTimer(isCommitted ? 1 : this.#options.clientRetryBackoffUs, () => {
        this.#process();
        return true;
      });
    };
    const { generation: generationId, memberId } = this.probe;
    this.#producer.take(
      { kind: "begin" },
      ...outputs,
      { kind: "sendOffsets", group: this.#group, offsets, membership: { generationId, memberId } },
      { kind: "end", isCommit: true, onEnd },
    );
  }
}
