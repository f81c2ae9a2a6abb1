import type { SimRun, SimWorld } from "./faults/simWorld.ts";
import type { Run } from "../run/run.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { Profile } from "./director.ts";
import type { Step } from "./step.ts";
import type { Verdict } from "./verdict.ts";

/** The part of the system that a search exercises. The Workshop has the profiles up to "transactions". */
export type ProfileName =
  | "raft"
  | "disk"
  | "snapshots"
  | "membership"
  | "reads"
  | "isr"
  | "topics"
  | "transactions"
  | "library"
  | "member"
  | "controller"
  | "groups"
  | "coordinators"
  | "moves"
  | "slow"
  | "quiescence"
  | "observers"
  | "minIsr"
  | "backups"
  | "consumers"
  | "defaults";

/** The profile and seed to explore. The same search plays the same runs in the same order. */
export interface Search {
  readonly profile: ProfileName;
  readonly seed: number;
  /** These take precedence over the profile's options. */
  readonly options?: Partial<RunOptions>;
}

/** A search that may bring a profile of its own. */
export interface AnySearch extends Omit<Search, "profile"> {
  readonly profile: ProfileName | Profile<SimWorld>;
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
  readonly search: AnySearch;
  readonly steps: readonly Step[];
}

/** Whether the run is one of brokers, which the page and run files can hold. */
export function isOfCluster<F extends Failure>(failure: F): failure is F & Counterexample {
  return failure.run.world === undefined;
}
