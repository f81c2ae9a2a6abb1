import type { Broker } from "../../broker/index.ts";
import type { Process } from "./process.ts";

/** The running broker with the highest applied metadata index, or null if no broker is running. */
export function mostUpToDateBroker(processes: readonly Process[]): Broker | null {
  let best: Broker | null = null;
  for (const { state, broker } of processes) {
    if (state !== "running" || broker === null) continue;
    if (best === null || broker.appliedIndex > best.appliedIndex) best = broker;
  }
  return best;
}
