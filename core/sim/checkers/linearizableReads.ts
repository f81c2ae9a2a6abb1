import { nodeName } from "../../base/format.ts";
import { hasCheckQuorum } from "../../broker/config.ts";
import type { Broker, BrokerInput } from "../../broker/index.ts";
import type { NodeProcess } from "../node/process.ts";
import type { Report } from "./checker.ts";
import { READS_LINEARIZABLE } from "./rules.ts";

/** Raft thesis, section 6.4. A "local" read promises nothing. */
export class LinearizableReads {
  readonly #report: Report;
  /** For each broker's latest read, the highest index that any node had applied when it started. */
  readonly #floors = new WeakMap<Broker, number>();
  /** A lease relies on no node starting an election, or forgetting its leader, ahead of time. */
  #leasesVoidUntilUs = 0;
  /** The setting at the previous step of any broker. */
  #checkQuorum: boolean | null = null;
  /** The highest index that any node has applied. */
  #appliedIndex = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  started(broker: Broker, nowUs: number): void {
    if (nowUs > 0) this.#voidLeases(broker, nowUs);
    this.#appliedIndex = Math.max(this.#appliedIndex, broker.appliedIndex);
  }

  /** Called when a node restarts, is told to campaign or runs on a skewed clock, and when CheckQuorum is switched. */
  #voidLeases({ config }: Broker, nowUs: number): void {
    // Four timeouts cover a lease that is measured by a slow clock.
    this.#leasesVoidUntilUs = nowUs + 4 * config.electionTicks * config.tickUs;
  }

  areLeasesValid(nowUs: number): boolean {
    return nowUs >= this.#leasesVoidUntilUs;
  }

  stepped({ broker, clock }: NodeProcess, input: BrokerInput, nowUs: number): void {
    if (broker === null) return;
    const applied = this.#appliedIndex;
    this.#appliedIndex = Math.max(applied, broker.appliedIndex);
    const read = broker.lastRead;
    const isForced =
      input.kind === "timeOut" ||
      (input.kind === "peerMessage" &&
        input.message.kind === "raft" &&
        input.message.message.type === "MsgTimeoutNow");
    const checkQuorum = hasCheckQuorum(broker.config);
    const isSwitched = checkQuorum !== (this.#checkQuorum ?? checkQuorum);
    this.#checkQuorum = checkQuorum;
    if (isForced || isSwitched || clock.percent !== 100) this.#voidLeases(broker, nowUs);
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
