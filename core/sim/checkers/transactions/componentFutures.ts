import { nodeName } from "../../../base/format.ts";
import { splitChance, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import type { Breach } from "../checker.ts";
import type { RequestChecker, ServedStep } from "../requests/servedRequests.ts";
import { TRANSACTION_PROTOCOL } from "../rules.ts";
import { MarkerFuture } from "./markerFuture.ts";
import type { TransactionLog } from "./transactionLog.ts";

/** Only a run's first transactions start futures, so that the cost does not grow with the run. */
const FUTURES_MAX = 2;
const STEP_COUNT = 120;

/** Plays futures of a coordinator's components, because few runs reach their timeouts and retries. */
export class ComponentFutures implements RequestChecker {
  readonly #log: TransactionLog;
  #left = FUTURES_MAX;

  constructor(log: TransactionLog) {
    this.#log = log;
  }

  stepped({ broker, answered, nowUs }: ServedStep): Breach | null {
    const hasEnded = this.#left > 0 && answered.some(({ api }) => api === "endTxn");
    if (!hasEnded || !this.#log.isChecked) return null;
    const wrong = wrongComponent(splitChance(nowUs, "components", broker.id, this.#left--));
    if (wrong === null) return null;
    const text = `${nodeName(broker.id)} would ${wrong}.`;
    return { rule: TRANSACTION_PROTOCOL, text, nodes: [broker.id] };
  }
}

/** Returns the first mistake, as the end of a sentence that starts with "The coordinator would", or null. */
export function wrongComponent(chance: Chance): string | null {
  const future = new MarkerFuture(chance);
  const played: string[] = [];
  while (played.length < STEP_COUNT && future.wrong === null) {
    const step = weighted(chance, future.steps);
    played.push(step);
    future[step]();
  }
  return future.wrong === null ? null : `${future.wrong} after these steps: ${played.join(", ")}`;
}
