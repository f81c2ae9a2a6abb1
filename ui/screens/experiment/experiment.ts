import type { ExperimentName } from "../lesson/lesson.ts";

export type OpenExperiment = (name: ExperimentName) => ExperimentPort;

/** An experiment's sliders and runs; `src/lessons/experiments` provides it. */
export interface ExperimentPort {
  readonly sliders: readonly Slider[];
  readonly axis: Axis;
  /** Returns the same object until the plot changes. */
  readonly state: () => PlotState;
  /** Simulates the missing runs until the returned function is called. */
  readonly watch: (changed: () => void) => () => void;
  /** Sets a slider, and abandons the runs that the plot no longer needs. */
  move(slider: number, value: number): void;
  /** The relative URL that opens a dot's run in the Lab, at the end of its measurement. */
  link(row: number, seed: number): Promise<string>;
}

export interface Slider {
  readonly label: string;
  /** The values that can be selected, from left to right. */
  readonly stops: readonly number[];
  readonly initial: number;
  /** Follows the value. */
  readonly unit?: string;
  /** Replace the stops' numbers. */
  readonly names?: readonly string[];
}

/** The horizontal axis, which all rows share. It is fixed, so that a slider visibly moves the dots. */
export interface Axis {
  readonly title: string;
  /** Times are in milliseconds, on a logarithmic scale. */
  readonly kind: "time" | "count";
  readonly min: number;
  readonly max: number;
  /** The label of the column for waits that never ended. */
  readonly never?: string;
}

export type Statistic = "median" | "mean" | "worst";

/** A result from the Raft paper. */
export interface Reference {
  readonly statistic: Statistic;
  readonly value: number;
  readonly isLowerBound?: boolean;
}

export interface RowStyle {
  readonly label: string;
  readonly runs: number;
  /** Omitted for a gray row, which is only there for comparison. */
  readonly tone?: "ok" | "bad";
  readonly reference?: Reference;
}

/** One run. Its value is null if the wait did not end within the row's limit. */
export interface Dot {
  readonly seed: number;
  readonly value: number | null;
  /** The number of terms that the run's election took. */
  readonly terms?: number | undefined;
}

export interface RowState extends RowStyle {
  readonly limitMs: number;
  /** The finished runs, by seed. */
  readonly dots: readonly Dot[];
}

export interface PlotState {
  /** One value per slider. */
  readonly values: readonly number[];
  readonly rows: readonly RowState[];
  /** Whether a worker has failed, so that no more runs will arrive. */
  readonly hasFailed: boolean;
}
