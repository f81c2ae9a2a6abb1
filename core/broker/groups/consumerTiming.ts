import type { OtherOptions } from "../../metadata/index.ts";
import type { GroupTimeouts } from "./groupTimeouts.ts";

/** With the consumer protocol (KIP-848), the broker chooses these times. A group's own configs override them. */
export interface ConsumerTimingConfig {
  /** group.consumer.session.timeout.ms. Default: 45 s. */
  readonly groupConsumerSessionTimeoutMs?: number;
  /** group.consumer.heartbeat.interval.ms. Default: 5 s. */
  readonly groupConsumerHeartbeatIntervalMs?: number;
  /** The lower bound of a group's consumer.session.timeout.ms. Default: 45 s. */
  readonly groupConsumerMinSessionTimeoutMs?: number;
  /** The upper bound of a group's consumer.session.timeout.ms. Default: 60 s. */
  readonly groupConsumerMaxSessionTimeoutMs?: number;
  /** The lower bound of a group's consumer.heartbeat.interval.ms. Default: 5 s. */
  readonly groupConsumerMinHeartbeatIntervalMs?: number;
  /** The upper bound of a group's consumer.heartbeat.interval.ms. Default: 15 s. */
  readonly groupConsumerMaxHeartbeatIntervalMs?: number;
}

export const CONSUMER_TIMING_DEFAULTS: Required<ConsumerTimingConfig> = {
  groupConsumerSessionTimeoutMs: 45_000,
  groupConsumerHeartbeatIntervalMs: 5_000,
  groupConsumerMinSessionTimeoutMs: 45_000,
  groupConsumerMaxSessionTimeoutMs: 60_000,
  groupConsumerMinHeartbeatIntervalMs: 5_000,
  groupConsumerMaxHeartbeatIntervalMs: 15_000,
};

export const SESSION_TIMEOUT_CONFIG = "consumer.session.timeout.ms";
export const HEARTBEAT_INTERVAL_CONFIG = "consumer.heartbeat.interval.ms";

export function timingSetting(
  config: ConsumerTimingConfig,
  field: keyof ConsumerTimingConfig,
): number {
  return config[field] ?? CONSUMER_TIMING_DEFAULTS[field];
}

/** The times for the members of a group with these configs of its own. */
export function consumerTimingOf(
  config: GroupTimeouts & ConsumerTimingConfig,
  own: OtherOptions,
): { readonly sessionTimeoutMs: number; readonly heartbeatIntervalMs: number } {
  const forcedMs = config.groupForcedSessionTimeoutMs;
  const sessionTimeoutMs =
    forcedMs ??
    Number(own[SESSION_TIMEOUT_CONFIG] ?? timingSetting(config, "groupConsumerSessionTimeoutMs"));
  const wantedMs = Number(
    own[HEARTBEAT_INTERVAL_CONFIG] ?? timingSetting(config, "groupConsumerHeartbeatIntervalMs"),
  );
  // The interval must fit the session, or healthy members would expire.
  const fits = forcedMs === undefined && wantedMs < sessionTimeoutMs;
  const heartbeatIntervalMs = fits ? wantedMs : Math.min(wantedMs, Math.ceil(sessionTimeoutMs / 3));
  return { sessionTimeoutMs, heartbeatIntervalMs };
}
