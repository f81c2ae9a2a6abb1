import { NO_NODE } from "../../base/ids.ts";
import { isAlive, partitionKey } from "../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import { PROPOSALS_PER_STEP_MAX, Proposer } from "../consensus/proposer.ts";
import { rejected } from "../controller/change.ts";
import type { Change, ChangeEnd } from "../controller/change.ts";
import type { Controller, ControllerContext } from "../controller/controller.ts";
import { leaderProposed } from "../event.ts";
import { lingerTimeoutUs } from "../timeouts.ts";

/** Creates a change from the committed metadata, once the change can start. */
export type BeginChange = (metadata: ClusterMetadata) => Change;

interface PendingChange {
  readonly begin: BeginChange;
  deadlineUs: number;
  readonly ended: (end: ChangeEnd) => void;
  readonly onAnyBroker: boolean;
  /** Null until the change has started. */
  change: Change | null;
  /** The latest fallback of a step. It replaces a timeout. */
  fallback?: ChangeEnd;
}

export interface ChangeOptions {
  readonly timeoutMs: number;
  /**
   * Allows the change on a broker that is not the controller, for requests that clients send to any broker
   * and do not retry after NOT_CONTROLLER. The change must tolerate slightly stale metadata.
   */
  readonly onAnyBroker?: boolean;
}

/**
 * The pending changes requested by admin commands and Kafka admin requests. Each one ends when it is
 * committed, is rejected or times out.
 */
export class Changes {
  readonly #context: ControllerContext;
  readonly #controller: Controller;
  readonly #proposer: Proposer;
  #pending: PendingChange[] = [];

  constructor(context: ControllerContext, controller: Controller) {
    const { metadataLog, clock, config } = context;
    this.#context = context;
    this.#controller = controller;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
  }

  start(begin: BeginChange, options: ChangeOptions, ended: (end: ChangeEnd) => void): void {
    const { timeoutMs, onAnyBroker = false } = options;
    const deadlineUs = this.#context.clock.nowUs + timeoutMs * 1_000;
    this.#pending.push({ begin, deadlineUs, ended, onAnyBroker, change: null });
  }

  /** Advances the pending changes as far as the committed metadata allows. If too many wait, they take turns. */
  completePending(): void {
    if (this.#pending.length === 0) return;
    const waiting: PendingChange[] = [];
    const skipped = this.#pending.filter((pending) => {
      if (waiting.length === PROPOSALS_PER_STEP_MAX) return true;
      const end = this.#endOf(pending);
      if (end === null) waiting.push(pending);
      else pending.ended(end);
      return false;
    });
    this.#pending = skipped.concat(waiting);
  }

  /** Returns null while the change is still in progress. */
  #endOf(pending: PendingChange): ChangeEnd | null {
    const { metadataLog, config, clock, state, out } = this.#context;
    if (!pending.onAnyBroker && metadataLog.leader !== config.id) {
      if (pending.fallback?.kind === "done") return pending.fallback;
      return rejected(ErrorCode.NOT_CONTROLLER, "This broker is not the controller.");
    }
    let obstacle = "The controller is not ready yet.";
    if (pending.onAnyBroker || this.#controller.isActive) {
      pending.change ??= pending.begin(state.metadata);
      const step = pending.change(state.metadata);
      if (step.kind !== "waiting") return step;
      if (step.fallback !== undefined) {
        pending.fallback = step.fallback;
        pending.deadlineUs = Math.min(pending.deadlineUs, clock.nowUs + lingerTimeoutUs(config));
      }
      for (const { purpose, command, basis } of step.proposals) {
        const isProposed = this.#proposer.propose(purpose, command, basis);
        if (isProposed && command.kind === "setPartitionLeader") {
          const from =
            state.metadata.partitions.get(partitionKey(command.topic, command.partition))?.leader ??
            NO_NODE;
          const isPreferred = isAlive(state.metadata, from);
          out.event(leaderProposed(from, command, isPreferred ? "preferredOnRequest" : "forced"));
        }
        if (!isProposed || command.kind !== "updateIsr") continue;
        const { topic, partition, isr } = command;
        const reason = "an administrator requested it";
        out.event({ kind: "isrProposed", topic, partition, isr, reason, cause: "requested" });
      }
      ({ obstacle } = step);
    }
    return clock.nowUs < pending.deadlineUs
      ? null
      : (pending.fallback ?? rejected(ErrorCode.REQUEST_TIMED_OUT, obstacle));
  }
}
