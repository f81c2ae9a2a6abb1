import { EARLY_INVARIANTS } from "../../invariants/rules.ts";
import type { ProfileName } from "../../explore/search.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { Check } from "../task.ts";

/** A run with partitions takes several times as long. */
const SLOW_PROFILES: readonly ProfileName[] = ["isr", "topics", "transactions"];

/** A student learns from the harm, not from a step that differs from its specification. */
export const VISIBLE_FAILURES = { checkSpecifications: false };

/** The cheapest runs that show a mistake in writing or recovering one WAL segment. */
const ONE_SEGMENT = { nodeCount: 1, segmentBytes: 16_384, snapshotEntries: 1_000 };

/** The smallest cluster in which a node can fall behind while the others commit. */
export const THREE_NODES = { nodeCount: 3, standalone: false };

/** Stops at the first violation of any invariant, or of Raft's contract. */
export function firstViolation(profile: ProfileName, options: Partial<RunOptions> = {}): Check {
  return {
    profile,
    options: { ...VISIBLE_FAILURES, ...(profile === "disk" && ONE_SEGMENT), ...options },
    runs: SLOW_PROFILES.includes(profile) ? 300 : 1_000,
  };
}

/** Continues past the broken step of a protocol, to the harm that it does. */
export function harm(profile: ProfileName, options: Partial<RunOptions> = {}): Check {
  const unchecked = { contractChecker: false, skippedInvariants: EARLY_INVARIANTS };
  return firstViolation(profile, { ...unchecked, ...options });
}
