import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { RELEASE } from "./release.ts";
import type { Run } from "./run.ts";

/**
 * The values of options that a link or run file omits. They must be the same in every release, so
 * a default that changes keeps its former value here.
 */
export const STORED_DEFAULTS: RunOptions = DEFAULT_RUN_OPTIONS;

/** Returns only the options that differ from `defaults`. */
export function changedOptions(
  options: RunOptions,
  defaults: RunOptions = DEFAULT_RUN_OPTIONS,
): Partial<RunOptions> {
  return Object.fromEntries(
    Object.entries(options).filter(([key, value]) => defaults[key as keyof RunOptions] !== value),
  );
}

/** The metadata that a run file stores with its run. */
export interface RunFacts {
  /** The release that recorded the run. Defaults to the current one. */
  readonly release?: string;
  /** The time to show when the file is opened. */
  readonly viewAtUs: number;
  /** The number of first actions that a script took, and not the user. */
  readonly setupCount?: number;
  /** The trace hash at `viewAtUs`. */
  readonly traceHash?: string;
  /** The name of the scenario that the run started from. */
  readonly scenario?: string;
  /** A description for the reader. */
  readonly caption?: string;
}

/** Formats a run file as JSON Lines: a header, followed by one action per line in time order. */
export function formatRun({ seed, options, actions }: Run, facts: RunFacts): string {
  const { viewAtUs, ...otherFacts } = facts;
  const run = { seed, options: changedOptions(options, STORED_DEFAULTS) };
  const head = {
    format: "chronik-run",
    version: 1,
    release: RELEASE,
    ...run,
    ...otherFacts,
    viewAtUs,
  };
  const lines = [head, ...actions];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}
