import type { ViolationSite } from "../checkers/checker.ts";
import type { SimRun } from "../faults/simWorld.ts";
import type { Run } from "../run/run.ts";
import type { RunOptions } from "../run/runOptions.ts";
import type { Step } from "./step.ts";

/** The part of the system that a search exercises. */
export type ProfileName =
  | "raft"
  /** Bare Raft nodes without brokers. The Workshop cannot show such runs, and rejects this profile. */
  | "library"
  | "disk"
  | "snapshots"
  | "membership"
  | "reads"
  | "isr"
  | "topics"
  | "controller"
  | "transactions"
  | "groups"
  | "coordinators"
  | "slow";

/** The profile and seed to explore. The same search plays the same runs in the same order. */
export interface Search {
  readonly profile: ProfileName;
  readonly seed: number;
  /** These take precedence over the profile's options. */
  readonly options?: Partial<RunOptions>;
}

/** Why a run failed. */
export interface Verdict extends ViolationSite {
  /** An "anomaly" is an outcome that Kafka's older transaction protocol allows. */
  readonly kind: "safety" | "liveness" | "anomaly" | "exception";
  /** The invariant's name, or the name of the error that was thrown. */
  readonly rule: string;
  /** The invariant's requirement, in one sentence. */
  readonly meaning: string;
  /** A one-sentence description of the failure. */
  readonly text: string;
  readonly atUs: number;
}

/** Replaying `run` until `verdict.atUs` reproduces the verdict. */
export interface Counterexample {
  readonly run: Run;
  readonly verdict: Verdict;
}

/** A counterexample in any kind of world. */
export interface Failure<R extends SimRun = SimRun> {
  readonly run: R;
  readonly verdict: Verdict;
}

/** A failed run as the explorer found it, with what `shrink` needs. */
export interface Finding<R extends SimRun = SimRun> extends Failure<R> {
  readonly search: Search;
  readonly steps: readonly Step[];
}

/** Whether the run is one of brokers, which the page and run files can hold. */
export function isOfCluster<F extends Failure>(failure: F): failure is F & Counterexample {
  return failure.run.world === undefined;
}
