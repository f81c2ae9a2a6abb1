import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeFileError } from "../../../core/host/terminal/fileError.ts";
import { RANDOM_RUNS, tooRare } from "../../chaos/randomRuns.ts";
import { showProgress } from "../../showProgress.ts";
import { commandFor } from "./job.ts";
import type { ChaosJob, Job, Outcome, SearchJob } from "./job.ts";

/** Coverage thresholds are not checked for fewer runs, where the counts vary too much. */
const COVERAGE_RUNS_MIN = 100;

/** The sums over all jobs of the same kind and profile as `job`. */
interface Totals {
  readonly job: ChaosJob | SearchJob;
  runs: number;
  readonly counts: Record<string, number>;
}

/** Prints the outcome of each job, and at the end the coverage and the totals. */
export class Report {
  /** The directory for run files. */
  readonly #out: string;
  readonly #totals = new Map<string, Totals>();
  readonly #failures: string[] = [];
  #passed = 0;
  #played = 0;

  constructor(out: string) {
    this.#out = out;
  }

  countRun(): void {
    if (++this.#played % 20 !== 0) return;
    const rate = Math.round(this.#played / process.uptime());
    showProgress(`${this.#played} runs, ${rate} per second, ${this.#failures.length} failed`);
  }

  add(job: Job, outcome: Outcome): void {
    const { runs, failure, warning, runFile } = outcome;
    const command = commandFor(job);
    this.#passed += runs - Number(failure !== null);
    if (job.kind !== "process") this.#addCounts(job, outcome);
    // A line for each chaos seed would bury the failures.
    if (job.kind === "chaos" && failure === null && warning === undefined) return;
    showProgress("");
    console.log(`${failure === null ? "ok    " : "FAILED"}  ${command}`);
    if (warning !== undefined) console.log(`  The cluster did not recover: ${warning}`);
    if (failure === null) return;
    this.#failures.push(command);
    console.log(failure.replaceAll(/^/gm, "  "));
    if (job.kind === "search" && runFile !== undefined) this.#save(job, runFile);
  }

  /** Returns whether everything passed. */
  finish(): boolean {
    showProgress("");
    for (const totals of this.#totals.values()) this.#printCoverage(totals);
    if (this.#failures.length > 0) console.log(["Failed:", ...this.#failures].join("\n  "));
    const { user, system } = process.cpuUsage();
    console.error(`${(this.#played / ((user + system) / 1e6)).toFixed(1)} runs per CPU second`);
    console.log(`${this.#passed} passed, ${this.#failures.length} failed`);
    return this.#failures.length === 0;
  }

  #addCounts(job: ChaosJob | SearchJob, { runs, counts = {} }: Outcome): void {
    const key = `${job.kind} ${job.profile}`;
    const totals = this.#totals.get(key) ?? { job, runs: 0, counts: {} };
    this.#totals.set(key, totals);
    totals.runs += runs;
    for (const [name, count] of Object.entries(counts)) {
      totals.counts[name] = (totals.counts[name] ?? 0) + count;
    }
  }

  #printCoverage({ job, runs, counts }: Totals): void {
    const print = (name: string): void =>
      console.log(`  ${`${counts[name] || "never"}`.padStart(6)}  ${name}`);
    if (job.kind === "search") {
      console.log(`Situations in ${job.profile}, and the number of searches that reached them:`);
      return Object.keys(counts).forEach(print);
    }
    const profile = RANDOM_RUNS[job.profile];
    console.log(`${runs} seeds of ${job.profile}:`);
    Object.keys(profile.moreThan).forEach(print);
    if (runs < COVERAGE_RUNS_MIN) return;
    for (const text of tooRare(profile, runs, counts)) {
      this.#failures.push(`The coverage of ${job.profile} is too low. ${text}`);
    }
  }

  #save({ profile, seed }: SearchJob, runFile: string): void {
    const path = join(this.#out, `${profile}-${seed}.jsonl`);
    try {
      mkdirSync(this.#out, { recursive: true });
      writeFileSync(path, runFile);
      console.log(`  Run file: ${path}`);
    } catch (error) {
      console.log(`  ${describeFileError("write", path, error)} Its contents:\n${runFile}`);
    }
  }
}
