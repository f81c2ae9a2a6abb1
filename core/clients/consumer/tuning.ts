import { allowedSessionTimeoutMs } from "../../broker/groups/groupTimeouts.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";

/** How a simulated consumer polls, works and commits. */
export interface ConsumerTuning {
  /** How long the application takes to process one record. Default: 0. */
  readonly workMs?: number;
  /** The most records that one poll returns (`max.poll.records`). Default: 20. Kafka's is 500. */
  readonly maxPollRecords?: number;
  /**
   * A member that has not polled for this long leaves its group (`max.poll.interval.ms`). Default: the run's
   * `consumerMaxPollIntervalMs`, which is 6 s. Kafka's is 300 s.
   */
  readonly maxPollIntervalMs?: number;
  /**
   * The coordinator removes a member after this long without a heartbeat (`session.timeout.ms`). Only for the classic
   * protocol. Default: the run's `groupSessionTimeoutMs`, which is 6 s. Kafka's is 45 s.
   */
  readonly sessionTimeoutMs?: number;
  /**
   * "auto" commits at intervals (`enable.auto.commit`). With "before" and "after", the application commits each poll's
   * records before or after it processes them, and waits for the response. Default: "auto".
   */
  readonly commit?: "auto" | "before" | "after";
  /** Makes the consumer a static member (`group.instance.id`). Default: null. */
  readonly instanceId?: string | null;
  /**
   * Where the consumer starts if it has no offset, or if its offset is out of range (`auto.offset.reset`). With "none", it
   * fails. Default: "earliest". Kafka's is "latest".
   */
  readonly autoOffsetReset?: "earliest" | "latest" | "none";
  /**
   * At a poison record, the application crashes and is restarted, skips the record, or writes it to the topic
   * "TOPIC-dead-letters". Default: "crash".
   */
  readonly onPoison?: "crash" | "skip" | "deadLetter";
}

/** The value of a record that no consumer's application can process. */
export const POISON_VALUE = "<poison>";

/** How long a client's process takes to start again. */
export const RESTART_US = 1_000_000;

export const deadLetterTopic = (topic: string): string => `${topic}-dead-letters`;

/** Fills in the defaults. */
export function tuningOf(chosen: ConsumerTuning, options: RunOptions): Required<ConsumerTuning> {
  const sessionTimeoutMs = defaultSessionTimeoutMs(options);
  return {
    workMs: chosen.workMs ?? 0,
    // The poll interval is far shorter than Kafka's, so 500 records would leave each one only 12 ms.
    maxPollRecords: chosen.maxPollRecords ?? 20,
    maxPollIntervalMs:
      chosen.maxPollIntervalMs ?? options.consumerMaxPollIntervalMs ?? sessionTimeoutMs,
    sessionTimeoutMs: chosen.sessionTimeoutMs ?? sessionTimeoutMs,
    commit: chosen.commit ?? "auto",
    instanceId: chosen.instanceId ?? null,
    autoOffsetReset: chosen.autoOffsetReset ?? "earliest",
    onPoison: chosen.onPoison ?? "crash",
  };
}

/** The default adapts to the brokers' limits. A chosen value is sent as it is, and a broker may reject it. */
function defaultSessionTimeoutMs(options: RunOptions): number {
  const { groupSessionTimeoutMs: wantedMs, groupForcedSessionTimeoutMs } = options;
  return wantedMs === DEFAULT_RUN_OPTIONS.groupSessionTimeoutMs
    ? allowedSessionTimeoutMs(wantedMs, options)
    : (groupForcedSessionTimeoutMs ?? wantedMs);
}
