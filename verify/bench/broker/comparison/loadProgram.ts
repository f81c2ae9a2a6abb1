import { spawn, spawnSync } from "node:child_process";
import type { ChildProcessByStdio } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";

/** The work to do. `seconds` is the duration of "await" and "transact", and the time limit of the others. */
export type Work = { readonly seconds: number } & (
  | { readonly kind: "touch" }
  | { readonly kind: "produce" | "consume"; readonly records: number }
  | { readonly kind: "await"; readonly connections: number }
  | { readonly kind: "transact"; readonly connections: number; readonly records: number }
);

export interface Topic {
  readonly brokers: readonly string[];
  readonly topic: string;
  readonly partitions: number;
}

/** The client of all measurements, `load/main.go`. A Node.js client would be slower than the brokers. */
export class LoadProgram {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #rates: AsyncIterator<string>;

  /** Builds the program in `folder`, and starts it. */
  constructor(folder: string) {
    const path = join(folder, "load");
    const cwd = fileURLToPath(new URL("load", import.meta.url));
    const built = spawnSync("go", ["build", "-o", path, "."], { cwd, encoding: "utf8" });
    if (built.error !== undefined) {
      throw new Error(
        `Cannot run "go" to build the load program: ${built.error.message}. Install Go 1.26 or later.`,
      );
    }
    if (built.status !== 0) {
      throw new Error(`Cannot build the load program in ${cwd}:\n${built.stderr.trim()}`);
    }
    this.#process = spawn(path, { stdio: ["pipe", "pipe", "inherit"] });
    // `run` reports that the program has exited.
    this.#process.stdin.on("error", () => {});
    this.#rates = createInterface({ input: this.#process.stdout })[Symbol.asyncIterator]();
  }

  /** Resolves to the rate in records or transactions per second. */
  async run(topic: Topic, work: Work): Promise<number> {
    this.#process.stdin.write(`${JSON.stringify({ ...topic, ...work })}\n`);
    const line = await this.#rates.next();
    if (line.done === true) throw new Error(`The load program exited during "${work.kind}".`);
    return Number(line.value);
  }

  stop(): void {
    this.#process.kill("SIGKILL");
  }
}
