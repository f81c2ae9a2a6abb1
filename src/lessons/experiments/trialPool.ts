import { TaskQueue } from "../../session/tasks.ts";
import type { WorkerPool } from "../../session/tasks.ts";
import type { Outcome, Trial } from "./trial.ts";

export interface Job {
  readonly trial: Trial;
  readonly done: (outcome: Outcome) => void;
}

/** One trial runs while the next waits, so that a worker is not idle while the page renders. */
const SENT_MAX = 2;

/** Runs trials in workers. Each gets only a few at a time, so a new list of jobs takes over almost immediately. */
export class TrialPool {
  readonly #lanes: TaskQueue[];
  #waiting: Job[] = [];

  constructor(size: number, workers: WorkerPool, failed: () => void) {
    const fail = (): void => {
      this.close();
      failed();
    };
    this.#lanes = Array.from({ length: size }, () => new TaskQueue(fail, workers));
  }

  /** Replaces the jobs that have not been sent yet. */
  run(jobs: readonly Job[]): void {
    this.#waiting = jobs.toReversed();
    this.#fill();
  }

  close(): void {
    this.#waiting = [];
    for (const lane of this.#lanes.splice(0)) lane.cancel();
  }

  #fill(): void {
    for (const lane of this.#lanes) {
      while (lane.length < SENT_MAX) {
        const job = this.#waiting.pop();
        if (job === undefined) return;
        lane.add({ kind: "trial", trial: job.trial }, (outcome: Outcome) => {
          job.done(outcome);
          this.#fill();
        });
      }
    }
  }
}
