import type { Intent } from "../../page.ts";

/** The planned tests and their results so far. */
export interface Scorecard {
  /** Empty until the list has loaded. */
  readonly tests: readonly ScorecardTest[];
  /** Why the tests stopped running, in one sentence; otherwise null. */
  readonly problem: string | null;
}

export interface ScorecardTest {
  readonly title: string;
  /** A one-sentence description. */
  readonly about: string;
  /** Null until the test has run. */
  readonly verdict: Verdict | null;
}

export interface Verdict {
  readonly claimCount: number;
  /** The first failed assertion and the actual value; null if the test passed. */
  readonly difference: { readonly directive: string; readonly found: string } | null;
  /** The intent that opens the test's run, or null. */
  readonly watch: Intent | null;
}

/** Calls `listener` immediately and after each result. Returns a function that unsubscribes. */
export type WatchScorecard = (listener: (scorecard: Scorecard) => void) => () => void;
