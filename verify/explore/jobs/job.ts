import type { ReplicationMode } from "../../../core/metadata/topicOptions.ts";
import type { RandomRunsKind } from "../../chaos/randomRuns.ts";
import type { Search } from "../../../core/sim/explore/index.ts";

/** A unit of work that depends only on its fields, so that one command repeats it. */
export type Job = ChaosJob | SearchJob | ProcessJob;

export interface ChaosJob {
  readonly kind: "chaos";
  readonly profile: RandomRunsKind;
  readonly modes: readonly ReplicationMode[];
  readonly seed: number;
}

export interface SearchJob extends Search {
  readonly kind: "search";
  readonly runs: number;
}

export interface ProcessJob {
  readonly kind: "process";
  /** The arguments of Node.js. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The equivalent shell command. */
  readonly command: string;
}

export interface Outcome {
  /** The number of runs played. A job ends at its first failure. */
  readonly runs: number;
  readonly failure: string | null;
  /** The failed run of a search, after shrinking. */
  readonly runFile?: string;
  /** Why the cluster of a chaos run that passed did not recover. */
  readonly warning?: string | undefined;
  /** The coverage counters of a chaos run, or 1 for each named situation that a search reached and 0 for the others. */
  readonly counts?: Readonly<Record<string, number>>;
}

export function commandFor(job: Job): string {
  if (job.kind === "process") return job.command;
  const seeds = `--seeds ${job.seed}..${job.seed}`;
  return job.kind === "chaos"
    ? `npm run chaos -- --kind ${job.profile} --modes ${job.modes.join()} ${seeds}`
    : `npm run explore -- --profile ${job.profile} ${seeds} --runs ${job.runs}`;
}
