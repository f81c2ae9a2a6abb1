import type { RunOptions } from "@chronik/core/view";

/** The options that the user can adjust. All but the last affect whether elections succeed. */
export type Timing = Pick<
  RunOptions,
  | "nodeCount"
  | "tickUs"
  | "electionTicks"
  | "heartbeatTicks"
  | "latencyMinUs"
  | "latencyMaxUs"
  | "syncMinUs"
  | "syncMaxUs"
  | "snapshotEntries"
>;

export interface Verdict {
  readonly tone: "ok" | "warn" | "bad";
  readonly text: string;
}

/** The paper asks for an order of magnitude on average. Half of that suffices between the two extremes. */
const MUCH_LESS = 5;

/**
 * Checks that broadcast time << election timeout (Raft paper, section 5.6). The broadcast time is the slowest
 * round trip plus an fsync, and is compared with the minimum election timeout.
 */
export function timingVerdict(timing: Timing): Verdict {
  const { latencyMaxUs, syncMaxUs, tickUs, electionTicks, heartbeatTicks } = timing;
  const broadcastUs = 2 * latencyMaxUs + syncMaxUs;
  const timeoutUs = electionTicks * tickUs;
  const heartbeatGapUs = heartbeatTicks * tickUs + latencyMaxUs;
  const comparison = `the broadcast time is ${ms(broadcastUs)} and the election timeout at least ${ms(timeoutUs)}`;
  if (broadcastUs >= timeoutUs) {
    return { tone: "bad", text: `No stable Raft leader: ${comparison}.` };
  }
  if (heartbeatGapUs >= timeoutUs) {
    return {
      tone: "bad",
      text: `No stable Raft leader: heartbeats can be ${ms(heartbeatGapUs)} apart, and the election timeout can be as short as ${ms(timeoutUs)}.`,
    };
  }
  if (broadcastUs * MUCH_LESS > timeoutUs) {
    return {
      tone: "warn",
      text: `Works, but a few lost messages can trigger an election: ${comparison}, less than ${MUCH_LESS} times as long.`,
    };
  }
  return { tone: "ok", text: `Stable: ${comparison}.` };
}

const ms = (us: number): string => `${Math.round(us / 1_000)} ms`;
