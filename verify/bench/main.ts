/** `npm run bench`: benchmarks the core and compares it with other implementations. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import type { Sample } from "./measure.ts";
import { buildPeers, measurePeer } from "./peers.ts";
import { selfTimes } from "./profile.ts";
import type { CpuProfile } from "./profile.ts";
import { resultOf, tableOf } from "./report.ts";
import type { Suite, Workload } from "./suite.ts";
import { suites } from "./suites.ts";
import { outputFolder } from "../../scripts/callerFolder.ts";
import { readOptions } from "../../scripts/options.mjs";
import { showProgress } from "../showProgress.ts";

const RUNS_DEFAULT = 9;
const HOTTEST_COUNT = 25;

const USAGE = `Usage: npm run bench -- [SUITE [WORKLOAD...]] [options]
Measures the given workloads (default: all) and checks that their counters have the expected values.

  --runs N       number of runs per workload, each in a new process (default ${RUNS_DEFAULT})
  --peers        alternate the raft workloads with etcd and raft-rs, which need Go and Rust
  --json         print one JSON object instead of tables
  --profile DIR  write DIR/SUITE-WORKLOAD.cpuprofile and list the hottest functions instead of measuring
  --help         print this help

${suites.map(describeSuite).join("\n")}
These benchmarks have their own options (npm run bench -- NAME --help):
  broker   throughput of three broker processes, compared with Apache Kafka
  start    startup time of a broker with a large data directory
  move     time and memory to reassign a large partition, in both replication modes
  scale    CPU time of brokers with ten times the topics, partitions, groups or clients
  replicate commands per second of replicate(), compared with hashicorp/raft, and a large snapshot
  cluster  latency and throughput of the test cluster, measured with kafkajs
  faults   which planted bugs of eight small services exploreFaults finds
  replays  whether runs with real clients and faults replay to the same trace
  page     load time, frame rate and memory usage of the built page
  elections the time without a leader, compared with Figure 16 of the Raft paper
  workshop how quickly the Workshop finds the mistakes in wrong solutions and famous bugs
  nodes    which student mistakes in a Python node chronik raft check finds, and its speed
  mutants  how many one-line bugs the explorer finds on its own
  coverage which branches of Raft, the log and the broker the explorer takes
`;

/** Benchmarks that manage their own processes and options. */
const OTHERS: Readonly<Record<string, (args: readonly string[]) => Promise<void>>> = {
  page: async (args) => (await import("./page/page.ts")).measurePage(args),
  broker: async (args) => (await import("./broker/measureBroker.ts")).measureBroker(args),
  start: async (args) => (await import("./broker/measureStart.ts")).measureStart(args),
  move: async (args) => (await import("./broker/measureMove.ts")).measureMove(args),
  scale: async (args) => (await import("./broker/scale/measureScale.ts")).measureScale(args),
  replicate: async (args) =>
    (await import("./replicate/measureReplicate.ts")).measureReplicate(args),
  cluster: async (args) => (await import("./core/cluster.ts")).measureCluster(args),
  faults: async (args) => (await import("./faults.ts")).measureFaults(args),
  replays: async (args) => (await import("./core/replays.ts")).measureReplays(args),
  elections: async (args) => (await import("./core/figure16.ts")).measureFigure16(args),
  workshop: async (args) => (await import("./workshop.ts")).measureWorkshop(args),
  nodes: async (args) => (await import("./nodeMistakes.ts")).measureNodes(args),
  mutants: async (args) => (await import("../mutants/measureMutants.ts")).measureMutants(args),
  coverage: async (args) => (await import("../explore/measure/coverage.ts")).measureCoverage(args),
};

const [other = "", ...argsOfOther] = process.argv.slice(2);
if (Object.hasOwn(OTHERS, other)) {
  await OTHERS[other]!(argsOfOther);
  process.exit();
}

interface Job {
  readonly suite: Suite;
  readonly workload: Workload;
}

const { values, positionals } = readOptions(USAGE, {
  allowPositionals: true,
  options: {
    runs: { type: "string", default: `${RUNS_DEFAULT}` },
    peers: { type: "boolean" },
    json: { type: "boolean" },
    profile: { type: "string" },
  },
});
const runs = Number(values.runs);
if (!Number.isInteger(runs) || runs < 1) {
  fail(`--runs must be a positive integer, got "${values.runs}".`);
}
const jobs = jobsOf(positionals);
// Imported late, so that invalid arguments are reported without waiting for the bundler to load.
const { compile } = await import("../processes/compile.ts");
const program = await compile(new URL("./measure.ts", import.meta.url));
process.on("exit", () => program.remove());
if (values.profile === undefined) measureAll();
else profileAll(outputFolder("bench", values.profile));

function measureAll(): void {
  const samples = new Map<Job, Sample[]>(jobs.map((job) => [job, []]));
  const peerTimes = new Map(jobs.map((job) => [job, new Map<string, number[]>()]));
  const peers = new Set(jobs.flatMap(({ suite }) => suite.peers ?? []));
  const peerPrograms = buildPeers(values.peers ? [...peers] : []);
  // Interleave the workloads, so that other load on the machine affects them equally.
  for (let run = 1; run <= runs; run++) {
    for (const job of jobs) {
      showProgress(`run ${run} of ${runs}: ${job.suite.name} ${job.workload.name}`);
      samples.get(job)!.push(runOne(job));
      const times = peerTimes.get(job)!;
      for (const [peer, path] of peerPrograms) {
        const cpuUs = measurePeer(peer, path, job.workload);
        if (cpuUs !== null) times.set(peer.name, [...(times.get(peer.name) ?? []), cpuUs]);
      }
    }
  }
  showProgress("");
  const results = jobs.map((job) =>
    resultOf(job.suite, job.workload, samples.get(job)!, peerTimes.get(job)),
  );
  const machine = { node: process.version, cpu: cpus()[0]?.model ?? "unknown", runs };
  if (values.json) {
    console.log(JSON.stringify({ ...machine, results }));
    return;
  }
  for (const suite of suites) {
    const own = results.filter((result) => result.suite === suite.name);
    if (own.length === 0) continue;
    console.log(`${suite.name}: ${suite.what}\n`);
    console.log(tableOf(own));
    console.log();
  }
  console.log(
    `Node.js ${machine.node}, ${machine.cpu}. Median of ${runs} processes, each after a warm-up.` +
      `\n"first run" is the rate per CPU-second before the warm-up. All counters had their expected values.`,
  );
}

function profileAll(folder: string): void {
  for (const job of jobs) {
    const path = join(folder, `${job.suite.name}-${job.workload.name}.cpuprofile`);
    runOne(job, path);
    const profile = JSON.parse(readFileSync(path, "utf8")) as CpuProfile;
    console.log(path);
    for (const { place, share } of selfTimes(profile).slice(0, HOTTEST_COUNT)) {
      console.log(`${(share * 100).toFixed(1).padStart(5)} %  ${place}`);
    }
  }
}

/** Runs a workload in its own process. */
function runOne({ suite, workload }: Job, profilePath?: string): Sample {
  const args = ["--expose-gc", program.path, suite.name, workload.name];
  if (profilePath !== undefined) args.push(profilePath);
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: "utf8",
  });
  if (status === 0) return JSON.parse(stdout) as Sample;
  const error = stderr.trim() || `the process exited with ${signal ?? `code ${status}`}`;
  fail(`${suite.name} ${workload.name}: ${error}`);
}

function jobsOf([suiteName, ...workloadNames]: readonly string[]): readonly Job[] {
  const jobs = suites.flatMap((suite) => suite.workloads.map((workload) => ({ suite, workload })));
  if (suiteName === undefined) return jobs;
  const suite = suites.find(({ name }) => name === suiteName);
  if (suite === undefined) {
    fail(`Unknown suite "${suiteName}". Choose from ${suites.map(nameOf).join(", ")}.`);
  }
  for (const name of workloadNames) {
    if (suite.workloads.some((workload) => workload.name === name)) continue;
    const names = suite.workloads.map(nameOf).join(", ");
    fail(`Unknown workload "${name}" in suite ${suite.name}. Choose from ${names}.`);
  }
  return jobs.filter(({ suite, workload }) => {
    if (suite.name !== suiteName) return false;
    return workloadNames.length === 0 || workloadNames.includes(workload.name);
  });
}

function describeSuite(suite: Suite): string {
  const lines = suite.workloads.map(({ name, what }) => `  ${name.padEnd(4)} ${what}`);
  return [`${suite.name}: ${suite.what}`, ...lines].join("\n");
}

function nameOf({ name }: { readonly name: string }): string {
  return name;
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
