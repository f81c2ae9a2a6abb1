import { nodeName, nodeNames } from "../../../base/format.ts";
import { hasCheckQuorum } from "../../../broker/config.ts";
import type { MetadataRead } from "../../../broker/consensus/metadataRead.ts";
import type { Broker, BrokerInput } from "../../../broker/index.ts";
import type { ConfState } from "../../../raft/index.ts";
import { isEqual } from "../../library/spec.ts";
import type { Report } from "../checker.ts";
import { isQuorum } from "../raft/quorum.ts";
import { RAFT_ON_TIME, READS_LINEARIZABLE } from "../rules.ts";

/** A read as it was last reported, and the membership when it started. */
interface Reported {
  readonly read: MetadataRead;
  readonly confState: ConfState;
}

/** Raft thesis, section 6.4. A "local" read promises nothing. */
export class LinearizableReads {
  readonly #report: Report;
  /** For each broker's latest read, the highest index that any node had applied when it started. */
  readonly #floors = new WeakMap<Broker, number>();
  /** A lease relies on no node starting an election, or forgetting its leader, ahead of time. */
  #leasesVoidUntilUs = 0;
  /** The setting at the previous step of any broker. */
  #checkQuorum: boolean | null = null;
  /** Each broker's latest read after its previous step; null if these reports are not checked. */
  readonly #reported: WeakMap<Broker, Reported> | null;

  constructor(report: Report, checksReports: boolean) {
    this.#reported = checksReports ? new WeakMap() : null;
    this.#report = report;
  }

  /** Called when a node restarts, is told to campaign or runs on a skewed clock, and when CheckQuorum is switched. */
  voidLeases({ config }: Broker, nowUs: number): void {
    // Four timeouts cover a lease that is measured by a slow clock.
    this.#leasesVoidUntilUs = nowUs + 4 * config.electionTicks * config.tickUs;
  }

  areLeasesValid(nowUs: number): boolean {
    return nowUs >= this.#leasesVoidUntilUs;
  }

  /** `applied` is the highest index that any node had applied before this step. */
  stepped(broker: Broker, input: BrokerInput, applied: number, nowUs: number): void {
    const read = broker.lastRead;
    const isForced =
      input.kind === "timeOut" ||
      (input.kind === "peerMessage" &&
        input.message.kind === "raft" &&
        input.message.message.type === "MsgTimeoutNow");
    const checkQuorum = hasCheckQuorum(broker.config);
    const isSwitched = checkQuorum !== (this.#checkQuorum ?? checkQuorum);
    this.#checkQuorum = checkQuorum;
    if (isForced || isSwitched) this.voidLeases(broker, nowUs);
    if (read === null) return;
    if (this.#reported !== null) this.#checkReport(broker, read, this.#reported);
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

  /** Each report of a read must bring progress, and name the nodes that have confirmed it. */
  #checkReport(broker: Broker, read: MetadataRead, reported: WeakMap<Broker, Reported>): void {
    const { read: before, confState: started } = reported.get(broker) ?? {};
    if (read === before || broker.raft === null) return;
    const { role, confState } = broker.raft.status();
    const isNew = before?.number !== read.number;
    reported.set(broker, { read, confState: isNew ? confState : started! });
    if (isNew) return;
    const { state, confirmedBy, failure } = read;
    const fail = (text: string): void =>
      this.#report(RAFT_ON_TIME, `${nodeName(broker.id)} ${text}.`, { nodes: [broker.id] });
    if (before.state === "served" || before.state === "failed" || isEqual(before, read))
      return fail(`reported a read again that was already ${before.state}`);
    const wasConfirmed = before.state === "applying";
    if (wasConfirmed && failure === "leaderChanged") return fail("gave up a confirmed read");
    if (confirmedBy.length === 0 || !isEqual(confState, started)) return;
    const mayGrow = !wasConfirmed && role === "leader";
    const isValid =
      new Set(confirmedBy).size === confirmedBy.length &&
      (mayGrow || isEqual(confirmedBy, before.confirmedBy)) &&
      (state !== "served" || isQuorum(confState, (voter) => confirmedBy.includes(voter)));
    if (!isValid) fail(`reported that ${nodeNames(confirmedBy)} confirmed a read that is ${state}`);
  }
}
