import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { HEAP_FLAGS } from "../explore/measure/mix.ts";
import type { Outcome, SearchRequest } from "./searchProcess.ts";

export const ENGINE_ENTRY = "verify/mutants/engine.ts";
/** The compiler needs about a minute, during which a search plays half as many runs. */
const WARM_UP_SECONDS_MAX = 60;
const HEAP_MB = 1_024;

/** Searches in a child process, which is replaced when a mutant has left it unusable. */
export class Searcher {
  readonly #engineUrl: string;
  #child: ChildProcess | null = null;

  constructor(engineUrl: string) {
    this.#engineUrl = engineUrl;
  }

  async search(request: SearchRequest): Promise<Outcome> {
    if (this.#child === null) {
      this.#child = fork(new URL("./searchProcess.ts", import.meta.url), [this.#engineUrl], {
        execArgv: ["--import", "tsx", ...HEAP_FLAGS, `--max-old-space-size=${HEAP_MB}`],
        stdio: ["ignore", "inherit", "pipe", "ipc"],
      });
      const seconds = Math.min(request.seconds, WARM_UP_SECONDS_MAX);
      await ask(this.#child, { profiles: request.profiles, edit: {}, seed: 0, seconds });
    }
    const outcome = await ask(this.#child, request);
    if (outcome.result === "loops forever" || outcome.result === "exhausts memory") this.close();
    return outcome;
  }

  close(): void {
    this.#child?.kill();
    this.#child = null;
  }
}

/** Rejects if the process exits for any reason other than memory exhaustion. */
function ask(child: ChildProcess, request: SearchRequest): Promise<Outcome> {
  let stderr = "";
  return new Promise<Outcome>((resolve, reject) => {
    child.stderr!.setEncoding("utf8").on("data", (text: string) => void (stderr += text));
    child.on("message", (outcome: Outcome) => {
      process.stderr.write(stderr);
      resolve(outcome);
    });
    // V8 aborts or traps when its heap is full, and the kernel kills a process that fills the machine.
    child.on("close", (code, signal) => {
      if (signal === null) reject(new Error(`A search exited with code ${code}.\n${stderr}`));
      else resolve({ result: "exhausts memory", seconds: 0, traces: {}, detail: signal });
    });
    child.send(request);
  }).finally(() => {
    child.removeAllListeners("message").removeAllListeners("close");
    child.stderr!.removeAllListeners("data");
  });
}
