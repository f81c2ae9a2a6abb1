import { choice, integer, text, withRule } from "../base/field.ts";
import type { Field } from "../base/field.ts";
import { partitionNoun, say } from "../base/richText.ts";
import { partition, topic } from "../broker/console/commands.ts";
import type { ProcessorSettings, TransactionalSettings } from "../clients/clientSide.ts";
import type { ActionTable, ActionWorld } from "./action.ts";
import {
  groupName,
  mustBeCurrent,
  mustHavePartition,
  mustHaveTopic,
  mustNotRun,
  shortText,
} from "./clientActions.ts";
import { groupProtocol, program } from "./fields.ts";

/** Actions that start transactional clients, and the steps of a transaction. */

const STEPS_MAX = 1_000;

const transactionalId: Field<string> = {
  ...text((name) => /^.{1,100}$/.test(name), "a transactional id"),
  rule: () => "A transactional id must have 1 to 100 characters.",
};
const SETTINGS = {
  transactionalId,
  transactionVersion: choice({ "1": 1, "2": 2 }),
  timeoutMs: withRule(
    integer(1, 900_000),
    (min, max) => `A transaction timeout must be ${min} to ${max} ms.`,
  ),
};
const DEFAULTS = { transactionVersion: 2, timeoutMs: 60_000 } as const;

/** Starts a producer, which fences any earlier one with the same transactional id. */
export interface StartTransactionalProducerAction extends TransactionalSettings {
  readonly kind: "startTransactionalProducer";
}

const startTransactionalProducer: ActionTable<StartTransactionalProducerAction> = {
  fields: { client: program, ...SETTINGS },
  words: ["client", "transactionalId"],
  defaults: DEFAULTS,
  check: ({ client }, world) =>
    world.clients.isRunning(client) ? `c${client} is already running.` : mustBeCurrent(world),
  take: (action, { clients }) => clients.startTransactional(action),
  describe: ({ client, transactionalId }) => ({
    did: `started producer c${client} with the transactional id ${transactionalId}`,
    effect: `producer c${client} started`,
    note: "It gets a new producer epoch, which fences any earlier producer with that id.",
  }),
};

export interface StartProcessorAction extends ProcessorSettings {
  readonly kind: "startProcessor";
}

const startProcessor: ActionTable<StartProcessorAction> = {
  fields: { client: program, source: topic, topic, ...SETTINGS, groupProtocol },
  words: ["client", "source", "topic"],
  defaults: DEFAULTS,
  check: (action, world) => {
    if (action.source === action.topic)
      return "A processor cannot write to the topic that it reads.";
    const last = { topic: action.topic, partition: (world.topics.get(action.source) ?? 1) - 1 };
    return (
      mustNotRun(action, world) ??
      mustHaveTopic(action.source, world) ??
      mustHavePartition(last, world) ??
      mustBeCurrent(world)
    );
  },
  take: (action, { clients }) => clients.startTransactional(action),
  describe: ({ client, source, topic }) => ({
    did: `started processor c${client} from ${source} to ${topic}`,
    effect: `processor c${client} started`,
  }),
};

/** Begins, commits or aborts the transaction of a transactional producer. */
export interface TransactionAction<Kind extends string> {
  readonly kind: Kind;
  readonly client: number;
}

const beginTransaction: ActionTable<TransactionAction<"beginTransaction">> = {
  fields: { client: program },
  check: (action, world) => mustAcceptStep(action, world, false),
  take: ({ client }, { clients }) => clients.takeStep(client, { kind: "begin" }),
  describe: ({ client }) => ({
    did: `began a transaction on c${client}`,
    effect: `c${client} began a transaction`,
    note: "The coordinator learns of it with the first record.",
  }),
};

export interface ProduceInTransactionAction extends TransactionAction<"produceInTransaction"> {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  readonly value: string;
}

const produceInTransaction: ActionTable<ProduceInTransactionAction> = {
  fields: { client: program, topic, partition, key: shortText, value: shortText },
  words: ["client", "topic", "partition"],
  check: (action, world) => mustAcceptStep(action, world) ?? mustHavePartition(action, world),
  take: ({ client, topic, partition, key, value }, { clients }) =>
    clients.takeStep(client, { kind: "produce", topic, partition, key, value }),
  describe: (action) => ({
    did: say`sent a record to ${partitionNoun(action)} in the transaction of c${action.client}`,
    effect: `c${action.client} sent a record`,
    note: "Consumers with read_committed get the record only after a commit.",
  }),
};

export interface SendOffsetsToTransactionAction extends TransactionAction<"sendOffsetsToTransaction"> {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

const sendOffsetsToTransaction: ActionTable<SendOffsetsToTransactionAction> = {
  fields: {
    client: program,
    topic,
    partition,
    group: groupName,
    offset: integer(0, Number.MAX_SAFE_INTEGER),
  },
  words: ["client", "topic", "partition"],
  check: (action, world) => mustAcceptStep(action, world) ?? mustHavePartition(action, world),
  take: ({ client, group, topic, partition, offset }, { clients }) =>
    clients.takeStep(client, {
      kind: "sendOffsets",
      group,
      offsets: [{ topic, partition, offset }],
    }),
  describe: ({ client, group }) => ({
    did: `added an offset of group ${group} to the transaction of c${client}`,
  }),
};

const endTransaction = <Kind extends string>(
  isCommit: boolean,
): ActionTable<TransactionAction<Kind>> => ({
  fields: { client: program },
  check: mustAcceptStep,
  take: ({ client }, { clients }) => clients.takeStep(client, { kind: "end", isCommit }),
  describe: ({ client }) => ({
    did: `asked c${client} to ${isCommit ? "commit" : "abort"} its transaction`,
    effect: `c${client} asked to ${isCommit ? "commit" : "abort"}`,
    note: "The coordinator replicates the outcome, and then sends a marker to each partition.",
  }),
});

function mustAcceptStep(
  { client }: { readonly client: number },
  { clients }: ActionWorld,
  needsTransaction = true,
): string | null {
  const probe = clients.probes.find((one) => one.client === client);
  if (probe?.kind !== "producer" || probe.transactional === undefined)
    return `c${client} is not a running transactional producer.`;
  if (probe.state === "failed")
    return `c${client} has been fenced. Stop it, and start a new producer.`;
  if (probe.state === "stopping") return `c${client} is stopping.`;
  const { isInTransaction, stepCount } = probe.transactional;
  if (stepCount >= STEPS_MAX) return `c${client} has ${stepCount} pending steps. Wait for them.`;
  if (isInTransaction === needsTransaction) return null;
  return isInTransaction
    ? `c${client} is already in a transaction. Commit or abort it first.`
    : `c${client} is not in a transaction. Begin one first.`;
}

export const transactionActions = {
  startTransactionalProducer,
  startProcessor,
  beginTransaction,
  produceInTransaction,
  sendOffsetsToTransaction,
  commitTransaction: endTransaction<"commitTransaction">(true),
  abortTransaction: endTransaction<"abortTransaction">(false),
};
