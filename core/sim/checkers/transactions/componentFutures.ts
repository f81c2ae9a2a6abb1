import { nodeName } from "../../../base/format.ts";
import { splitChance, weighted } from "../../chance.ts";
import type { Chance, Weights } from "../../chance.ts";
import type { Breach } from "../checker.ts";
import type { RequestChecker, ServedStep } from "../requests/servedRequests.ts";
import { TRANSACTION_PROTOCOL } from "../rules.ts";
import { CoordinatorFuture } from "./coordinatorFuture.ts";
import { MarkerFuture } from "./markerFuture.ts";
import type { TransactionLog } from "./transactionLog.ts";

type Future<Step extends string> = Record<Step, () => void> & {
  readonly steps: Weights<Step>;
  readonly wrong: string | null;
};

/** The EndTxn responses of a run that start futures. A bug that harms the first transaction is reported as such. */
const STARTING_ENDS = [2, 3];
const STEP_COUNT = 120;

/** Plays futures of a coordinator's components, because few runs reach their timeouts, retries and failovers. */
export class ComponentFutures implements RequestChecker {
  readonly #log: TransactionLog;
  #endCount = 0;

  constructor(log: TransactionLog) {
    this.#log = log;
  }

  stepped({ broker, answered, nowUs }: ServedStep): Breach | null {
    if (!answered.some(({ api }) => api === "endTxn")) return null;
    if (!STARTING_ENDS.includes(++this.#endCount) || !this.#log.isChecked) return null;
    const wrong = wrongComponent(splitChance(nowUs, "components", broker.id, this.#endCount));
    if (wrong === null) return null;
    const text = `${nodeName(broker.id)} would ${wrong}.`;
    return { rule: TRANSACTION_PROTOCOL, text, nodes: [broker.id] };
  }
}

/** Returns the first mistake, as the end of a sentence that starts with "The coordinator would", or null. */
export function wrongComponent(chance: Chance): string | null {
  return play(new CoordinatorFuture(chance), chance) ?? play(new MarkerFuture(chance), chance);
}

function play<Step extends string>(future: Future<Step>, chance: Chance): string | null {
  const played: Step[] = [];
  while (played.length < STEP_COUNT && future.wrong === null) {
    const step = weighted(chance, future.steps);
    played.push(step);
    future[step]();
  }
  return future.wrong === null ? null : `${future.wrong} after these steps: ${played.join(", ")}`;
}
