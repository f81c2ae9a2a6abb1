import { Worker } from "node:worker_threads";
import { IS_SOURCE, programUrl } from "../packageFiles.ts";
import type { FromThread, Job, Notice, Outcome, Request, ThreadData } from "./searchThread.ts";
import { Supervisor } from "./supervisor.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const NO_RANK = 2 ** 31 - 1;

const sharedInteger = (value: number): Int32Array =>
  new Int32Array(new SharedArrayBuffer(4)).fill(value);

/** Runs each job in a thread with its own process. At most one of the outcomes is a failure of the program. */
export async function runJobs(
  command: readonly string[],
  jobs: readonly Job[],
  notify: (notice: Notice) => void,
): Promise<Outcome[]> {
  const failedRank = sharedInteger(NO_RANK);
  const supervisors = jobs.map(() => new Supervisor(command));
  const stopSearching: (() => void)[] = [];
  const searched = Promise.all(
    jobs.map(() => new Promise<void>((resolve) => stopSearching.push(resolve))),
  );

  async function respond(request: Request, at: number): Promise<unknown> {
    if (request.kind !== "failed") return await supervisors[at]![request.kind]();
    Atomics.store(failedRank, 0, Math.min(failedRank[0]!, request.rank));
    stopSearching[at]!();
    await searched;
    return failedRank[0] === request.rank;
  }

  async function run(job: Job, at: number): Promise<Outcome> {
    const signal = sharedInteger(0);
    const thread = startThread({ job, signal, failedRank });
    const wake = (response: unknown): void => {
      thread.postMessage(response, []);
      Atomics.store(signal, 0, 1);
      Atomics.notify(signal, 0);
    };
    const outcome = await new Promise<Outcome>((resolve) => {
      thread.on("message", (message: FromThread) => {
        if (message.kind === "finished") resolve(message.outcome);
        else if (isRequest(message)) respond(message, at).then(wake, wake);
        else notify(message);
      });
      // An uncaught error would exit with 1, which a grader would take for a finding.
      thread.on("error", (error) => {
        Atomics.store(failedRank, 0, -1);
        resolve({ error: { message: `The checker itself failed: ${error.stack}`, stderr: "" } });
      });
    });
    stopSearching[at]!();
    await supervisors[at]!.close();
    return outcome;
  }

  /** `process.exit` would wait for the blocked threads. */
  function exitWith(signal: NodeJS.Signals): void {
    for (const supervisor of supervisors) supervisor.abort();
    process.kill(process.pid, signal);
  }

  for (const signal of SIGNALS) process.once(signal, exitWith);
  const outcomes = await Promise.all(jobs.map(run));
  for (const signal of SIGNALS) process.off(signal, exitWith);
  return outcomes;
}

const isRequest = (message: FromThread): message is Request =>
  ["start", "ending", "failed"].includes(message.kind);

function startThread(workerData: ThreadData): Worker {
  const url = programUrl("program/searchThread");
  if (!IS_SOURCE) return new Worker(url, { workerData });
  // A thread does not inherit the loader that runs the sources.
  const tsx = JSON.stringify(import.meta.resolve("tsx/esm/api"));
  const source = `import(${tsx}).then((tsx) => tsx.register()).then(() => import(${JSON.stringify(url)}));`;
  return new Worker(source, { workerData, eval: true, execArgv: [] });
}
