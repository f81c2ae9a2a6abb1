import type { InvariantId } from "../machines/options/invariantIds.ts";
import type { RaftStep } from "./raft/raftStep.ts";
import type { ReplicaStep } from "./partition/replicaWatch.ts";
import type { StoredState } from "./raft/storageProbe.ts";

/** The place of a violation in the cluster. Each field is absent if the violation has no such place. */
export interface ViolationSite {
  /** The IDs of the nodes whose states conflict. */
  readonly nodes?: readonly number[] | undefined;
  /** The partition, such as "orders-0". */
  readonly partition?: string | undefined;
  /** The offset in `partition` or, without a partition, the index in the metadata log. */
  readonly position?: number | undefined;
  /** The term, if the violation is about an election or a vote. */
  readonly term?: number | undefined;
}

/** A checker's finding. */
export interface Evidence extends ViolationSite {
  /** A one-sentence description of the conflicting states. */
  readonly text: string;
}

/** A violation of an invariant. The simulation stops, but the run can still be inspected. */
export interface Violation extends ViolationSite {
  /** The invariant's name, as listed in `Checkers.rules`. */
  readonly rule: string;
  readonly atUs: number;
  /** A one-sentence description of the conflicting states. */
  readonly text: string;
  /** True if the cluster failed to make progress or did needless work. Absent for a safety violation. */
  readonly isLiveness?: boolean;
  /** True if Kafka's older transaction protocol allows this outcome. See `WorldHooks.haltsAtAnomaly`. */
  readonly isAnomaly?: boolean;
}

/** An invariant that is checked after every step and listed in the page. */
export interface Rule {
  /** The stable id for `RunOptions.skippedInvariants`. Every invariant in `World.rules` has one. */
  readonly id?: string;
  /** The title, which a later release may reword. */
  readonly name: string;
  /** A one-line description. */
  readonly meaning: string;
  /** True for an invariant about progress or cost, which only a run with `checkProgress` checks. */
  readonly isLiveness?: boolean;
  /** True if the invariant is waived once a disk has lied about an fsync, or was wiped or rolled back. */
  readonly needsSoundDisks?: boolean;
}

/** A built-in invariant. */
export interface Invariant extends Rule {
  readonly id: InvariantId;
}

/** Whether a violation of an invariant halts the run. */
export type RuleFilter = (rule: Rule) => boolean;

/** Reports a violated invariant, with one sentence that states the facts. */
export type Report = (rule: Rule, text: string, site: ViolationSite) => void;

/** An invariant that is no longer enforced for a partition, or for the whole cluster. */
export interface Waiver {
  /** The invariant's name. */
  readonly rule: string;
  /** For example "orders-0", or "the cluster". */
  readonly partition: string;
  /** Default: an unclean leader election. */
  readonly cause?: string;
}

/** A violated invariant and a description of the violation. */
export interface Breach extends Evidence, Pick<Violation, "isAnomaly"> {
  readonly rule: Rule;
}

/** Checks an invariant about one Raft group's logs, such as those in Figure 3 of the Raft paper. */
export interface RaftChecker {
  readonly rule: Rule;
  /** Checks the changes made by one step of one node. Returns null if the invariant holds. */
  check(step: RaftStep): Evidence | null;
}

/** Checks an invariant about the durable state of one group's members. */
export interface StorageChecker {
  readonly rule: Rule;
  /** Checks a node's durable state after a step. Returns null if the invariant holds. */
  check(stored: StoredState): Evidence | null;
}

/** Checks an invariant about one partition's replicas. */
export interface ReplicaChecker {
  readonly rule: Rule;
  /** Checks the changes made by one step of one node. Returns null if the invariant holds. */
  check(step: ReplicaStep): Evidence | null;
}

/** Returns the first violation that any of these checkers finds. */
export function firstBreach<Step>(
  checkers: readonly { readonly rule: Rule; check(step: Step): Evidence | null }[],
  step: Step,
  isChecked: RuleFilter,
): Breach | null {
  for (const checker of checkers) {
    const evidence = checker.check(step);
    if (evidence !== null && isChecked(checker.rule)) return { rule: checker.rule, ...evidence };
  }
  return null;
}
