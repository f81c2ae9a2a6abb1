import { nodeName } from "../base/format.ts";
import type { Broker, BrokerInput } from "../broker/index.ts";
import { METADATA_GROUP } from "../broker/storage/walStorage.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import type { Report } from "./checker.ts";
import { READS_LINEARIZABLE } from "./rules.ts";
import { touchedIn } from "./touchedPartitions.ts";
import type { Touched } from "./touchedPartitions.ts";

/** Raft thesis, section 6.4. A "local" read promises nothing. */
export class LinearizableReads {
  readonly #report: Report;
  /** For each broker's latest read of a partition or (undefined) the metadata, the highest index that any node had applied when it started. */
  readonly #floors = new WeakMap<Broker, Map<string | undefined, number>>();
  /** A lease relies on clocks that agree. */
  #leasesVoidUntilUs = 0;
  /** The highest index that any node has applied, by group number. */
  readonly #applied: number[] = [];

  constructor(report: Report) {
    this.#report = report;
  }

  started(broker: Broker): void {
    this.#floors.set(broker, new Map());
    this.#noteApplied(broker, null);
  }

  areLeasesValid(nowUs: number): boolean {
    return nowUs >= this.#leasesVoidUntilUs;
  }

  stepped(
    { broker, clock }: NodeProcess,
    input: BrokerInput,
    nowUs: number,
    touched: Touched,
  ): void {
    if (broker === null) return;
    // A forced timeout is a jump of the node's clock, and four timeouts cover a lease that a slow clock measures.
    if (input.kind === "timeOut" || clock.percent !== 100)
      this.#leasesVoidUntilUs = nowUs + 4 * broker.config.electionTicks * broker.config.tickUs;
    const floors = this.#floors.get(broker)!;
    if (input.kind === "readMetadata" || input.kind === "readRecord") {
      const name = input.kind === "readRecord" ? input.raftGroup : undefined;
      const group = broker.raftPartitions?.groups.get(name ?? "")?.group ?? METADATA_GROUP;
      const isVoid =
        broker.lastReadOf(name)?.leaseLeftUs !== undefined && !this.areLeasesValid(nowUs);
      floors.set(name, input.mode === "local" || isVoid ? 0 : (this.#applied[group] ?? 0));
    }
    this.#noteApplied(broker, touched);
    for (const [name, floor] of floors) {
      const read = broker.lastReadOf(name);
      if (read?.state !== "served" || read.appliedIndex! >= floor) continue;
      this.#report(
        READS_LINEARIZABLE,
        `${nodeName(broker.id)} served a read from its ${name ? `replica of ${name}` : "state"} at index ${read.appliedIndex}, but another node had applied entry ${floor} before the read started.`,
        { nodes: [broker.id], position: floor },
      );
    }
  }

  #noteApplied({ appliedIndex, raftPartitions }: Broker, touched: Touched): void {
    const applied = this.#applied;
    applied[METADATA_GROUP] = Math.max(applied[METADATA_GROUP] ?? 0, appliedIndex);
    if (raftPartitions === null) return;
    for (const { group, state } of touchedIn(raftPartitions.groups, touched))
      applied[group] = Math.max(applied[group] ?? 0, state.appliedIndex);
  }
}
