/** A run's counters, which must be identical in every run and on every machine. */
export type Counters = Readonly<Record<string, number>>;

export interface Workload {
  readonly name: string;
  /** One line that describes the work. */
  readonly what: string;
  /** The unit of the rate, in the plural. */
  readonly unit: string;
  /** The number of units per run. */
  readonly units: number;
  readonly expected: Counters;
  /** The arguments with which a `Peer` does the same work. */
  readonly peerArguments?: readonly string[];
  /**
   * Sets up a run, unmeasured, and returns the function to measure.
   *
   * @throws Error if a run did not do its work.
   */
  readonly prepare: () => () => Counters;
}

/**
 * Another implementation. Its program takes a workload's `peerArguments` and a number of runs, and prints the
 * last run's `{ cpuUs, counters }` as JSON.
 */
export interface Peer {
  readonly name: string;
  readonly supports: (args: readonly string[]) => boolean;
  /**
   * Returns the path of the program.
   *
   * @throws Error if the toolchain is missing or the build fails.
   */
  readonly build: () => string;
}

export interface Suite {
  readonly name: string;
  readonly what: string;
  readonly workloads: readonly Workload[];
  readonly peers?: readonly Peer[];
}

/** Describes the first counter that differs; null if none does. */
export function differingCounter(expected: Counters, counted: Counters): string | null {
  for (const [name, value] of Object.entries(expected)) {
    if (counted[name] !== value) return `counted ${counted[name]} ${name} instead of ${value}`;
  }
  return null;
}
