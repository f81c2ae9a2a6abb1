import {
  SESSION_TIMEOUT_MAX_MS,
  SESSION_TIMEOUT_MIN_MS,
} from "../../../broker/groups/groupTimeouts.ts";
import { RUN_OPTIONS } from "../../../machines/options/runOptions.ts";
import type { RunOptions } from "../../../machines/options/runOptions.ts";
import { checkFields } from "../../arguments.ts";

/** The group coordinator's timeouts. Shorten them so that a test need not wait for a rebalance. */
export interface GroupOptions {
  /**
   * The shortest session timeout that a consumer may ask for (group.min.session.timeout.ms). Default: 6,000,
   * as on a real broker.
   */
  readonly minSessionTimeoutMs?: number;
  /** The longest session timeout that a consumer may ask for (group.max.session.timeout.ms). Default: 30 min. */
  readonly maxSessionTimeoutMs?: number;
  /**
   * How long a new group waits for more members (group.initial.rebalance.delay.ms). Default: 0, or Kafka's
   * 3,000 with `likeProduction`.
   */
  readonly initialRebalanceDelayMs?: number;
  /**
   * Replaces the session timeout that consumers ask for, which must still be within the limits above. It must be
   * longer than their heartbeat interval, or they expire while running.
   */
  readonly sessionTimeoutMs?: number;
  /** Replaces the rebalance timeout that consumers ask for: how long a rebalance waits for a member. */
  readonly rebalanceTimeoutMs?: number;
}

/** The options of `startCluster` that change timeouts. */
export interface TimeOptions {
  /** The timeouts of consumer groups. */
  readonly groups?: GroupOptions;
}

const WHERE = "startCluster() option groups";

/** Converts the `groups` option to run options. @throws TypeError, RangeError */
export function groupRunOptions(groups: GroupOptions = {}): Partial<RunOptions> {
  checkFields(WHERE, groups, {
    optional: {
      minSessionTimeoutMs: RUN_OPTIONS.groupMinSessionTimeoutMs,
      maxSessionTimeoutMs: RUN_OPTIONS.groupMaxSessionTimeoutMs,
      initialRebalanceDelayMs: RUN_OPTIONS.groupInitialRebalanceDelayMs,
      sessionTimeoutMs: RUN_OPTIONS.groupForcedSessionTimeoutMs,
      rebalanceTimeoutMs: RUN_OPTIONS.groupForcedRebalanceTimeoutMs,
    },
  });
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = groups;
  const minMs = minSessionTimeoutMs ?? SESSION_TIMEOUT_MIN_MS;
  const maxMs = maxSessionTimeoutMs ?? SESSION_TIMEOUT_MAX_MS;
  if (minMs > maxMs) {
    throw new RangeError(
      `${WHERE}: minSessionTimeoutMs (${minMs}) must not exceed maxSessionTimeoutMs (${maxMs}).`,
    );
  }
  const options = {
    groupMinSessionTimeoutMs: minSessionTimeoutMs,
    groupMaxSessionTimeoutMs: maxSessionTimeoutMs,
    groupInitialRebalanceDelayMs: groups.initialRebalanceDelayMs,
    groupForcedSessionTimeoutMs: groups.sessionTimeoutMs,
    groupForcedRebalanceTimeoutMs: groups.rebalanceTimeoutMs,
  };
  return Object.fromEntries(Object.entries(options).filter(([, ms]) => ms !== undefined));
}
