import { nodeName } from "../../base/format.ts";
import type { Broker, BrokerInput } from "../../broker/index.ts";
import type { NodeProcess } from "../node/process.ts";
import type { Report } from "./checker.ts";
import { READS_LINEARIZABLE } from "./rules.ts";

/** Raft thesis, section 6.4. A "local" read promises nothing. */
export class LinearizableReads {
  readonly #report: Report;
  /** For each broker's latest read, the highest index that any node had applied when it started. */
  readonly #floors = new WeakMap<Broker, number>();
  /** A lease relies on clocks that agree. */
  #leasesVoidUntilUs = 0;
  /** The highest index that any node has applied. */
  #appliedIndex = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  started(broker: Broker): void {
    this.#appliedIndex = Math.max(this.#appliedIndex, broker.appliedIndex);
  }

  areLeasesValid(nowUs: number): boolean {
    return nowUs >= this.#leasesVoidUntilUs;
  }

  stepped({ broker, clock }: NodeProcess, input: BrokerInput, nowUs: number): void {
    if (broker === null) return;
    const applied = this.#appliedIndex;
    this.#appliedIndex = Math.max(applied, broker.appliedIndex);
    const read = broker.lastRead;
    // A forced timeout is a jump of the node's clock, and four timeouts cover a lease that a slow clock measures.
    if (input.kind === "timeOut" || clock.percent !== 100)
      this.#leasesVoidUntilUs = nowUs + 4 * broker.config.electionTicks * broker.config.tickUs;
    if (read === null) return;
    if (input.kind === "readMetadata") {
      const isVoid = read.leaseLeftUs !== undefined && !this.areLeasesValid(nowUs);
      this.#floors.set(broker, read.mode === "local" || isVoid ? 0 : applied);
    }
    const floor = this.#floors.get(broker) ?? 0;
    if (read.state !== "served" || read.appliedIndex! >= floor) return;
    this.#report(
      READS_LINEARIZABLE,
      `${nodeName(broker.id)} served a read from its state at index ${read.appliedIndex}, but another node had applied entry ${floor} before the read started.`,
      { nodes: [broker.id], position: floor },
    );
  }
}
