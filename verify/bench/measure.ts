/**
 * Measures one workload in a dedicated process: `node --expose-gc measure.js SUITE WORKLOAD [CPUPROFILE]`.
 * Prints a `Sample` as JSON.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import { differingCounter } from "./suite.ts";
import type { Workload } from "./suite.ts";
import { suites } from "./suites.ts";

/**
 * The number of runs between the first run and the measured one, which lets the optimizing compiler finish. A
 * long-running node pays that cost only once, and implementations in compiled languages never do.
 */
const WARM_UP_RUNS = 3;

const SAMPLING_INTERVAL_US = 200;

export interface Timing {
  /** The user and system time of the whole process, including garbage collector and compiler threads. */
  readonly cpuUs: number;
  readonly wallUs: number;
}

export interface Sample {
  readonly first: Timing;
  readonly warm: Timing;
  /** The peak memory of the process up to the end of its first run. */
  readonly peakRssBytes: number;
}

/** Measures one run, and profiles it if `profilePath` is given. */
function time(workload: Workload, profilePath?: string): Timing {
  const run = workload.prepare();
  gc!();
  const stopProfiler = profilePath === undefined ? null : startProfiler(profilePath);
  const startNs = process.hrtime.bigint();
  const start = process.cpuUsage();
  const counters = run();
  const { user, system } = process.cpuUsage(start);
  const wallUs = Number(process.hrtime.bigint() - startNs) / 1_000;
  stopProfiler?.();
  const difference = differingCounter(workload.expected, counters);
  if (difference !== null) throw new Error(difference);
  return { cpuUs: user + system, wallUs };
}

/** Returns a function that stops the profiler and writes the profile. The inspector calls are synchronous. */
function startProfiler(path: string): () => void {
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.setSamplingInterval", { interval: SAMPLING_INTERVAL_US });
  session.post("Profiler.start");
  return () => {
    session.post("Profiler.stop", (error, { profile }) => {
      if (error !== null) throw error;
      writeFileSync(path, JSON.stringify(profile));
    });
  };
}

/**
 * The peak memory of this process. On Linux maxRSS inherits the parent process's value, so VmHWM is
 * used instead.
 */
function peakRss(): number {
  const status = "/proc/self/status";
  const mark = existsSync(status) && /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(status, "utf8"));
  return (mark ? Number(mark[1]) : process.resourceUsage().maxRSS) * 1_024;
}

function measure(suiteName: string, name: string, profilePath?: string): Sample {
  const suite = suites.find((suite) => suite.name === suiteName);
  const workload = suite?.workloads.find((workload) => workload.name === name);
  if (workload === undefined) throw new Error(`unknown workload ${suiteName} ${name}`);
  const first = time(workload);
  const peakRssBytes = peakRss();
  for (let i = 0; i < WARM_UP_RUNS; i++) time(workload);
  return { first, warm: time(workload, profilePath), peakRssBytes };
}

const [suiteName = "", name = "", profilePath] = process.argv.slice(2);
try {
  console.log(JSON.stringify(measure(suiteName, name, profilePath)));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
