import type { TransactionalProducerView, WorldView } from "@chronik/core/view";
import type { NewClient } from "../../page.ts";
import { nextRecord } from "../../scenes/partition/nextRecord.ts";
import { acts, firstReason, starts } from "./command.ts";
import type { Command } from "./command.ts";
import { isInternal } from "./partitionCommands.ts";

/** The timeout is the longest that brokers allow, because a person takes each step. */
export const transactionalProducer = (transactionalId: string): NewClient => ({
  kind: "startTransactionalProducer",
  transactionalId,
  transactionVersion: 2,
  timeoutMs: 900_000,
});

/** Why the producer cannot take a step inside a transaction, or begin one; null if it can. */
export function stepDisabledReason(
  { name, state, isInTransaction }: TransactionalProducerView,
  isBegin = false,
): string | null {
  return firstReason(
    [state === "fenced" || state === "stopping", `${name} is ${state}.`],
    [
      isInTransaction === isBegin,
      isBegin ? "A transaction is already open." : "Begin a transaction first.",
    ],
  );
}

/** A transactional producer's commands. It can write to the partitions that the scene draws. */
export function transactionCommands(name: string, world: WorldView): readonly Command[] {
  const { producers = [], sent = [] } = world.transactions ?? {};
  const producer = producers.find((one) => one.name === name);
  if (producer === undefined) return [];
  const { client, transactionalId } = producer;
  const record = nextRecord(sent);
  const step = (id: string, short: string, does: Command["does"]): Command => ({
    id: `${id}:${name}`,
    name: `${short} on ${name}`,
    short,
    section: "transaction",
    disabledReason: stepDisabledReason(producer, id === "begin"),
    does,
  });
  const drawn = Object.values(world.partitions).filter(
    (one) => one.name in world.partitionDetails && !isInternal(one.topic),
  );
  return [
    step("begin", "Begin a transaction", acts({ kind: "beginTransaction", client })),
    ...drawn.map(({ name: to, topic, partition }) =>
      step(
        `write:${to}`,
        `Send ${record.key} to ${to}`,
        acts({ kind: "produceInTransaction", client, topic, partition, ...record }),
      ),
    ),
    step("commit", "Commit the transaction", acts({ kind: "commitTransaction", client })),
    step("abort", "Abort the transaction", acts({ kind: "abortTransaction", client })),
    ...[transactionalId, `${transactionalId}-2`].map((id) => ({
      id: `transactional:${id}`,
      name: `Start a producer as ${id}`,
      section: "programs",
      disabledReason: null,
      does: starts(transactionalProducer(id)),
    })),
  ];
}
