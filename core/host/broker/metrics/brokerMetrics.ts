import type { Broker, BrokerInput, BrokerOutput } from "../../../broker/index.ts";
import type { BrokerChange } from "../monitoring/brokerChanges.ts";
import type { BrokerHealth } from "../monitoring/health.ts";
import { brokerState } from "./brokerState.ts";
import { counter, expositionOf, gauge, Histogram } from "./exposition.ts";
import type { Metric } from "./exposition.ts";
import type { MetricsSource } from "./metricsServer.ts";
import { ProcessMetrics } from "./processMetrics.ts";
import { RequestMeter } from "./requestMeter.ts";

/** Bucket bounds in seconds, covering the range from a disk with a write cache to a failing disk. */
const SYNC_BOUNDS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.5, 1, 5];

/** All metrics of one broker. */
export class BrokerMetrics implements MetricsSource {
  readonly #health: BrokerHealth;
  readonly #requests = new RequestMeter();
  readonly #process = new ProcessMetrics();
  readonly #syncs = new Histogram(SYNC_BOUNDS);
  readonly #changeCounts = { isrShrunk: 0, isrExpanded: 0, electionStarted: 0 };
  #broker: Broker | null = null;

  constructor(health: BrokerHealth) {
    this.#health = health;
  }

  stepped(
    broker: Broker,
    input: BrokerInput | null,
    outputs: readonly BrokerOutput[],
    atUs: number,
  ): void {
    this.#broker = broker;
    this.#requests.stepped(input, outputs, atUs);
  }

  synced(durationUs: number): void {
    this.#syncs.observe(durationUs / 1_000_000);
  }

  changed({ event }: BrokerChange): void {
    if (event === "isrShrunk" || event === "isrExpanded" || event === "electionStarted") {
      this.#changeCounts[event]++;
    }
  }

  healthProblem(): string | null {
    return this.#health.problem()?.message ?? null;
  }

  healthWarnings(): readonly string[] {
    return this.#health.warnings();
  }

  metrics(): string {
    const { isrShrunk, isrExpanded, electionStarted } = this.#changeCounts;
    const syncs: Metric = {
      name: "chronik_disk_sync_duration_seconds",
      type: "histogram",
      help: "Duration of fsync calls.",
      samples: this.#syncs.samples(),
    };
    return expositionOf([
      gauge(
        "chronik_healthy",
        "1 while /healthz returns 200.",
        this.healthProblem() === null ? 1 : 0,
      ),
      ...(this.#broker === null ? [] : brokerState(this.#broker, this.#health)),
      ...this.#requests.metrics(),
      counter(
        "chronik_records_total",
        "Records appended to partitions that this broker leads.",
        this.#broker?.appendedRecordCount ?? 0,
      ),
      counter(
        "chronik_isr_shrinks_total",
        "ISR shrinks in partitions that this broker leads.",
        isrShrunk,
      ),
      counter(
        "chronik_isr_expands_total",
        "ISR expansions in partitions that this broker leads.",
        isrExpanded,
      ),
      counter(
        "chronik_elections_total",
        "Controller elections in which this broker was a candidate.",
        electionStarted,
      ),
      syncs,
      ...this.#process.metrics(),
    ]);
  }
}
