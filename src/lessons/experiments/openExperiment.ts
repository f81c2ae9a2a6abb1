import { formatSeconds } from "@chronik/core/base";
import { scriptedRun } from "@chronik/core/sim/actions";
import type {
  ExperimentPort,
  OpenExperiment,
  PlotState,
} from "../../../ui/screens/experiment/experiment.ts";
import { describeValue } from "../../../ui/screens/experiment/statistics.ts";
import type { ExperimentName } from "../../../ui/screens/lesson/lesson.ts";
import { TASK_WORKERS, WORKERS_MAX } from "../../session/tasks.ts";
import type { WorkerPool } from "../../session/tasks.ts";
import { formatLink } from "../../share/link.ts";
import { HERE } from "../../share/origin.ts";
import { durability } from "./durability.ts";
import { electionTimeouts } from "./electionTimeouts.ts";
import type { Experiment, Row } from "./experiment.ts";
import { slowDisk } from "./slowDisk.ts";
import type { Outcome } from "./trial.ts";
import { TrialPool } from "./trialPool.ts";
import type { Job } from "./trialPool.ts";

export const EXPERIMENTS: Readonly<Record<ExperimentName, Experiment>> = {
  electionTimeouts,
  slowDisk,
  durability,
};

/** The shortest time between two updates of a plot that is filling in. */
const UPDATE_MS = 100;

/** Kept for the lifetime of the page, so that returning from a run finds the sliders and the plot unchanged. */
const opened: Partial<Record<ExperimentName, ExperimentPort>> = {};

export const openExperiment: OpenExperiment = (name) =>
  (opened[name] ??= new ExperimentRuns(
    EXPERIMENTS[name],
    Math.min(navigator.hardwareConcurrency || 1, WORKERS_MAX),
    TASK_WORKERS,
  ));

/** An experiment's slider values, and the outcomes of all trials so far. */
export class ExperimentRuns implements ExperimentPort {
  readonly sliders: Experiment["sliders"];
  readonly axis: Experiment["axis"];
  readonly #rowsOf: Experiment["rows"];
  readonly #createPool: () => TrialPool;
  /** By the script of a row's first trial, and then by seed minus one. */
  readonly #outcomes = new Map<string, (Outcome | undefined)[]>();
  #values: readonly number[];
  #watcher: { readonly pool: TrialPool; readonly changed: () => void } | null = null;
  #state: PlotState | null = null;
  #hasFailed = false;
  #update: ReturnType<typeof setTimeout> | undefined;

  constructor({ sliders, axis, rows }: Experiment, workerCount: number, workers: WorkerPool) {
    this.sliders = sliders;
    this.axis = axis;
    this.#rowsOf = rows;
    this.#values = sliders.map(({ initial }) => initial);
    this.#createPool = () =>
      new TrialPool(workerCount, workers, () => {
        this.#hasFailed = true;
        this.#publish();
      });
  }

  readonly state = (): PlotState =>
    (this.#state ??= {
      values: this.#values,
      hasFailed: this.#hasFailed,
      rows: this.#rows().map((row) => {
        const dots = this.#outcomesOf(row).flatMap((outcome, at) =>
          outcome === undefined || at >= row.runs
            ? []
            : { seed: at + 1, value: outcome.values[row.value ?? 0] ?? null, terms: outcome.terms },
        );
        return { ...row, limitMs: row.trial(1).limitMs, dots };
      }),
    });

  readonly watch = (changed: () => void): (() => void) => {
    const pool = this.#createPool();
    this.#watcher = { pool, changed };
    this.#hasFailed = false;
    this.#runMissing();
    return () => {
      pool.close();
      this.#watcher = null;
    };
  };

  move(slider: number, value: number): void {
    this.#values = this.#values.with(slider, value);
    this.#runMissing();
  }

  async link(rowIndex: number, seed: number): Promise<string> {
    const row = this.#rows()[rowIndex]!;
    const { values, atUs } = this.#outcomesOf(row)[seed - 1]!;
    const { script, limitMs } = row.trial(seed);
    const { run, endsAtUs } = scriptedRun(script);
    const value = describeValue(values[row.value ?? 0] ?? null, this.axis, limitMs);
    const span =
      atUs > endsAtUs ? `, from ${formatSeconds(endsAtUs)} to ${formatSeconds(atUs)}` : "";
    const caption = `Run ${seed} of “${row.label}”. ${this.axis.title}: ${value}${span}.`;
    const link = await formatLink({ run, viewAtUs: atUs, origin: HERE, scenario: "", caption });
    if (!link.ok) throw new Error(link.problem.title);
    return link.value;
  }

  #rows(): readonly Row[] {
    return this.#rowsOf(...this.#values);
  }

  #outcomesOf(row: Row): (Outcome | undefined)[] {
    const { script } = row.trial(1);
    if (!this.#outcomes.has(script)) this.#outcomes.set(script, []);
    return this.#outcomes.get(script)!;
  }

  /** The rows that the sliders are about come first, and rows of the same kind fill in side by side. */
  #runMissing(): void {
    const jobs = new Map<string, Job & { readonly order: number }>();
    for (const row of this.#rows()) {
      const outcomes = this.#outcomesOf(row);
      for (let at = 0; at < row.runs; at++) {
        if (outcomes[at] !== undefined) continue;
        const trial = row.trial(at + 1);
        const done = (outcome: Outcome): void => {
          outcomes[at] = outcome;
          this.#update ??= setTimeout(() => this.#publish(), UPDATE_MS);
        };
        const order = at / row.runs + (row.tone === undefined ? 1 : 0);
        if (!jobs.has(trial.script)) jobs.set(trial.script, { trial, done, order });
      }
    }
    this.#watcher?.pool.run([...jobs.values()].toSorted((one, other) => one.order - other.order));
    this.#publish();
  }

  #publish(): void {
    clearTimeout(this.#update);
    this.#update = undefined;
    this.#state = null;
    this.#watcher?.changed();
  }
}
