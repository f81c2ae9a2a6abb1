import { fork } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Job, JobResult } from "../../workshop/index.ts";
import { engineUrl, IS_SOURCE, programUrl } from "../packageFiles.ts";

export interface GradingRequest {
  /** A script that defines the variable `engine`. */
  readonly engine: string;
  readonly job: Job;
}

type Aborted = Extract<JobResult, { readonly kind: "aborted" }>;

export const aborted = (cause: Aborted["cause"], message: string): Aborted => ({
  kind: "aborted",
  cause,
  message,
});

export const OUT_OF_MEMORY = aborted(
  "memory",
  "Out of memory. Look for an array or a string that keeps growing.",
);

const JOB_MINUTES_MAX = 10;

const resolvePath = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** A package shares the engine with its page; in a clone, it is built from the current source. */
export async function engineScript(): Promise<string> {
  if (!IS_SOURCE)
    return ((await import(/* @vite-ignore */ engineUrl().href)) as { default: string }).default;
  const bundler = new URL("../../../scripts/build/workshop/bundleEngine.ts", import.meta.url);
  const { bundleEngine } = (await import(/* @vite-ignore */ bundler.href)) as {
    bundleEngine: (options: { entry: string; format: "iife" }) => Promise<string>;
  };
  return bundleEngine({ entry: resolvePath("../../workshop/engine/index.ts"), format: "iife" });
}

/** Runs a job in a process of its own. Whatever the edit does, this resolves with a result. */
export function runIsolated(request: GradingRequest): Promise<JobResult> {
  const loader = () => pathToFileURL(createRequire(import.meta.url).resolve("tsx")).href;
  const child = fork(programUrl("workshop/gradingProcess"), {
    execArgv: IS_SOURCE ? ["--import", loader()] : [],
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  let result: JobResult | null = null;
  let stderr = "";
  const end = (reason: JobResult): void => {
    result ??= reason;
    child.kill("SIGKILL");
  };
  const timer = setTimeout(
    () => end(aborted("hang", `The search did not finish in ${JOB_MINUTES_MAX} minutes.`)),
    JOB_MINUTES_MAX * 60_000,
  );
  child.stderr?.on("data", (chunk) => (stderr = `${stderr}${chunk}`.slice(0, 10_000)));
  child.on("message", end);
  child.on("error", ({ message }) => end(aborted("engine", `Cannot run the search: ${message}.`)));
  child.send(request);
  return new Promise((resolve) => {
    child.on("close", (code, signal) => {
      clearTimeout(timer);
      // V8 aborts the whole process if a single allocation is too large.
      if (/out of memory|invalid (?:array |table )?(?:length|size)/i.test(stderr)) {
        result ??= OUT_OF_MEMORY;
      }
      resolve(result ?? aborted("engine", `The search ended unexpectedly (${signal ?? code}).`));
    });
  });
}
