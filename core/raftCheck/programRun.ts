import type { Action } from "../actions/actions.ts";
import type { Call, SimRun } from "../explore/faults/simWorld.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { StageName } from "./protocol.ts";

/** The world reads only the `Run` options about nodes, ticks, latencies, timeouts, fsyncs and snapshots. */
export interface ProgramOptions extends RunOptions {
  readonly stage: StageName;
  /** The protocol's `max_entries`. Default 0. */
  readonly maxEntries?: number;
  /** A message may overtake earlier ones on its link. */
  readonly reordersMessages?: boolean;
  /** The protocol's `thread_delay_ms`. Default 0. */
  readonly threadDelayMs?: number;
}

export type ProgramCall = Call &
  /** An idle client sends a request to the node. The client chooses the values, so that each is new. */
  (
    | { readonly method: "read" | "write" | "cas"; readonly key: string }
    /** The client that has waited longest times out. If it retries, it does so at the node. */
    | { readonly method: "expire" }
    /** Ends all faults and checks for progress. The node stays down or cut off, unless it is 0. */
    | { readonly method: "finish"; readonly staysIdle: boolean }
  );

export type ProgramAction = Action | (ProgramCall & { readonly atUs: number });

export interface ProgramRun extends SimRun {
  readonly options: ProgramOptions;
  readonly actions: readonly ProgramAction[];
}
