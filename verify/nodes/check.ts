/** A row of the table in verify/nodes/main.ts. */
export interface Check {
  /** One line for the help. */
  readonly summary: string;
  /** Throws if the check fails. */
  pass(trial: Trial): Promise<void>;
}

export interface Trial {
  /** An empty temporary folder, which is kept if the check fails. */
  readonly folder: string;
  readonly runs: number;
  readonly seed: number;
  readonly cores: number | undefined;
  /** Prints a result. */
  readonly report: (line: string) => void;
}
