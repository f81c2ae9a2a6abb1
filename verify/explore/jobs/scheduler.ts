import { spawn } from "node:child_process";
import type { Job, Outcome, ProcessJob } from "./job.ts";
import type { Plan } from "./plans.ts";
import type { Report } from "./report.ts";
import { bundleWorker, Thread } from "./thread.ts";

/**
 * Starts jobs until none is left or the time is up, and lets them finish. Outcomes are reported in the order of
 * the jobs, so the number of cores changes only the speed.
 */
export async function runJobs({ jobs, minutes, cores }: Plan, report: Report): Promise<void> {
  const untilMs = performance.now() + minutes * 60_000;
  const code = await bundleWorker();
  let reported = Promise.resolve();

  async function work(): Promise<void> {
    let thread: Thread | undefined;
    const run = async (job: Job): Promise<Outcome> => {
      if (job.kind === "process") return await runProcess(job);
      try {
        return await (thread ??= new Thread(code)).run(job, () => report.countRun());
      } catch (error) {
        await thread?.close();
        thread = undefined;
        return { runs: 1, failure: (error as Error).stack ?? String(error) };
      }
    };
    do {
      const { value: job, done } = jobs.next();
      if (done) break;
      const outcome = run(job);
      reported = reported.then(async () => report.add(job, await outcome));
      await outcome;
    } while (performance.now() < untilMs);
    await thread?.close();
  }

  await Promise.all(Array.from({ length: cores }, work));
  await reported;
}

function runProcess({ args, env }: ProcessJob): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => void (output += text));
    }
    child.on("close", (status) => resolve({ runs: 1, failure: status === 0 ? null : output }));
  });
}
