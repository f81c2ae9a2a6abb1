import { replicationTimeoutUs } from "../../../broker/timeouts.ts";
import { isEnding } from "../../../broker/transactions/transitions.ts";
import type { ActionWorld } from "../../actions/action.ts";
import { READS_SERVED, STABLE_OFFSET_ADVANCES, WRITES_ACKNOWLEDGED } from "../rules.ts";
import type { Core } from "./core.ts";
import type { Debt } from "./debts.ts";

const TRANSACTIONS_END = { ...STABLE_OFFSET_ADVANCES, isLiveness: true };

/** The work that the coordinators owe while every partition can commit records. */
export function coordinatorDebts({ brokers }: Core, world: ActionWorld): Debt[] {
  const ending = brokers.flatMap(({ transactions }) => transactions.filter(isEnding));
  const debts = ending.map(({ transactionalId, producerEpoch, startedAtMs, state }) => ({
    rule: TRANSACTIONS_END,
    text: `The transaction that "${transactionalId}" started at ${startedAtMs} ms has stayed in ${state} with epoch ${producerEpoch}`,
  }));
  return [...debts, ...waitingClients(world)];
}

/** Only a client that waits as long as a coordinator may take is sure to get a response. */
function waitingClients({ options, clients }: ActionWorld): Debt[] {
  const { clientRequestTimeoutUs, groupSessionTimeoutMs, groupInitialRebalanceDelayMs } = options;
  if (clientRequestTimeoutUs < replicationTimeoutUs(options)) return [];
  return clients.probes.flatMap((probe): Debt | [] => {
    if (probe.kind === "consumer" && probe.group !== null && probe.state !== "failed") {
      if (probe.state === "stable" || probe.state === "stopping") return [];
      // A rebalance waits for members that have crashed.
      const rebalanceUs = (groupSessionTimeoutMs + groupInitialRebalanceDelayMs) * 1_000;
      const text = `c${probe.client} has had no assignment from the group "${probe.group}"`;
      return { rule: READS_SERVED, text, graceUs: clientRequestTimeoutUs + rebalanceUs };
    }
    if (probe.kind !== "producer" || probe.state !== "running" || probe.producerId >= 0) return [];
    if (probe.transactional === undefined) return [];
    const text = `c${probe.client} has had no producer ID`;
    return { rule: WRITES_ACKNOWLEDGED, text, graceUs: clientRequestTimeoutUs };
  });
}
