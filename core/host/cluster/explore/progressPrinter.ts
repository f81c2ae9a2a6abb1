import type { ExploreProgress } from "./exploration.ts";
import { describeSchedule, seconds } from "./messages.ts";

const INTERVAL_MS = 5_000;

/** Prints whole lines to standard error, because test runners buffer or decorate the console. */
export class ProgressPrinter {
  #printedAtMs = 0;

  print(text: string): void {
    process.stderr.write(`${text}\n`);
  }

  update({ latest, tried, planned, elapsedMs }: ExploreProgress): void {
    if (latest.outcome === "failed" || elapsedMs - this.#printedAtMs < INTERVAL_MS) return;
    this.#printedAtMs = elapsedMs;
    this.print(
      `exploreFaults: ${tried} of ${planned} schedules in ${seconds(elapsedMs)} (${describeSchedule(latest.faults)}).`,
    );
  }
}
