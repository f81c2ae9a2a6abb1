import { nodeName } from "../base/format.ts";
import { partitionOfKey } from "../broker/coordinator/partitionOfKey.ts";
import { TRANSACTIONS_TOPIC } from "../broker/replicas/internalTopic.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import type { World } from "../world/world.ts";

/** The replicated state of a transactional id at its coordinator, and what its producers have done. */
export function transactionFacts(
  { processes, history, clients }: World,
  id = "",
): (name: string) => string | null {
  const metadata = mostUpToDateBroker(processes)?.metadata;
  const count = metadata?.topics.get(TRANSACTIONS_TOPIC)?.partitionCount ?? 1;
  const log = metadata?.partitions.get(partitionKey(TRANSACTIONS_TOPIC, partitionOfKey(id, count)));
  const broker = processes.find(({ node }) => node === log?.leader)?.broker;
  const known = broker?.transactions.find((one) => one.transactionalId === id);
  const begun = (history.transactions ?? []).filter((one) => one.transactionalId === id);
  const producers = clients.filter(
    (one) => one.kind === "producer" && one.transactional?.transactionalId === id,
  );
  const facts = new Map(
    Object.entries({
      coordinator: broker && known && nodeName(broker.id),
      state: known?.state,
      epoch: known?.producerEpoch,
      partitions: known?.partitions.length,
      producers: producers.length,
      commitRequests: begun.filter(({ isCommitRequested }) => isCommitRequested).length,
      commits: begun.filter(({ outcome }) => outcome === "committed").length,
    }),
  );
  return (name) => (facts.has(name) ? String(facts.get(name) ?? "none") : null);
}
