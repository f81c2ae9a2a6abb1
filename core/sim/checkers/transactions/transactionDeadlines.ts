import { nodeName } from "../../../base/format.ts";
import type { Broker } from "../../../broker/index.ts";
import { TRANSACTION_DEFAULTS } from "../../../broker/transactions/transactionConfig.ts";
import type { Breach } from "../checker.ts";
import type { RequestChecker, ServedStep } from "../requests/servedRequests.ts";
import { TRANSACTION_PROTOCOL } from "../rules.ts";
import type { TransactionLog } from "./transactionLog.ts";
import { isSettled } from "./transactionResponses.ts";
import { isDecided, stateText } from "./transactionSpec.ts";

/** Times on a coordinator's monotonic clock. */
interface Watch {
  /** When it first had the transaction, or the idle id, in its current leader epoch. */
  readonly seenAtUs: number;
  /** Since when it has been due to end it, and able to. */
  readonly dueAtUs: number;
}

const IN_TIME = { ...TRANSACTION_PROTOCOL, isLiveness: true };

/** Checks that a coordinator aborts transactions and removes ids once their time has passed on its own clocks. */
export class TransactionDeadlines implements RequestChecker {
  readonly #log: TransactionLog;
  readonly #watches = new WeakMap<Broker, ReadonlyMap<string, Watch>>();

  constructor(log: TransactionLog) {
    this.#log = log;
  }

  stepped({ broker, input: { kind }, nowUs, wallClockMs }: ServedStep): Breach | null {
    const log = this.#log;
    if ((kind !== "tick" && kind !== "cleanLogs") || log.ids.size === 0 || !log.isChecked)
      return null;
    const {
      tickUs,
      transactionAbortIntervalMs: intervalMs = TRANSACTION_DEFAULTS.transactionAbortIntervalMs,
    } = broker.config;
    const graceUs = kind === "tick" ? 2 * intervalMs * 1_000 + tickUs : 0;
    const before = this.#watches.get(broker);
    const watches = new Map<string, Watch>();
    this.#watches.set(broker, watches);
    for (const id of log.ids.values()) {
      const { name, partition } = id;
      const led = partition === null || id.isExhausted ? undefined : broker.led.get(partition);
      const known = led?.isHighWatermarkKnown ? id.since(led.log.highWatermark)?.[0] : null;
      if (!led || !known || isDecided(known)) continue;
      const { state, producerEpoch, startedAtMs, updatedAtMs, timeoutMs } = known;
      const isOngoing = state === "Ongoing";
      const key = [
        led.leaderEpoch,
        state,
        producerEpoch,
        isOngoing ? startedAtMs : updatedAtMs,
        name,
      ].join();
      const { seenAtUs = nowUs, dueAtUs = Infinity } = before?.get(key) ?? {};
      const isOver = isOngoing
        ? wallClockMs > startedAtMs + timeoutMs || nowUs > seenAtUs + timeoutMs * 1_000
        : wallClockMs > updatedAtMs + log.expirationMs;
      const isDue = isOver && !led.isUnderMinIsr && !broker.isDiskFull && !broker.wal?.isOnReserve;
      const watch = { seenAtUs, dueAtUs: isDue ? Math.min(dueAtUs, nowUs) : Infinity };
      watches.set(key, watch);
      if (nowUs < watch.dueAtUs + graceUs || !isSettled(led)) continue;
      const text = `${nodeName(broker.id)} has kept "${name}" ${stateText(known)} after ${isOngoing ? "its timeout" : "it expired"}.`;
      return { rule: IN_TIME, text, nodes: [broker.id], partition: led.log.key };
    }
    return null;
  }
}
