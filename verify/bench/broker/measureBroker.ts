/** `npm run bench -- broker`: see `USAGE`. */
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { median } from "d3-array";
import { existingFolder, outputFolder } from "../../../scripts/callerFolder.ts";
import { readOptions, refuse } from "../../../scripts/options.mjs";
import { KafkaCluster } from "../../oracle/kafka/kafkaCluster.ts";
import { showProgress } from "../../showProgress.ts";
import { machine, peakResidentBytesOf } from "../../processes/machine.ts";
import { compile } from "../../processes/compile.ts";
import { RECORD_BYTES } from "../produceFrame.ts";
import { watchStealTime } from "../stealTime.ts";
import { BrokerCluster } from "../../processes/brokerCluster.ts";
import { Comparison } from "./comparison/compare.ts";
import type { Plan } from "./comparison/compare.ts";
import { comparisonTable, withSpread } from "./comparison/comparisonTable.ts";
import { LoadProgram } from "./comparison/loadProgram.ts";
import { STAGES, WORKLOADS } from "./comparison/workloads.ts";
import type { Stage } from "./comparison/workloads.ts";
import { measureBrokerMemory } from "./measureBrokerMemory.ts";
import { measureTransactionMemory, SHORT_EXPIRY } from "./measureTransactionMemory.ts";
import { longestWaitMs } from "./rollingRestart.ts";

const RESTART = {
  name: "restart",
  what: "the longest wait of a producer during a rolling restart of Chronik",
};
const RESTART_WAIT_MS_MAX = 200;
const MEMORY_MB_MAX = 300;
const SYNCS = 101;
const KAFKA_PORTS_FROM = 10;
/** The heap and the garbage collector that Kafka's start script selects. */
const JAVA_OPTIONS = ["-Xms1G", "-Xmx1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20"];

const OPTIONS = {
  runs: { type: "string", default: "5" },
  "warm-up": { type: "string", default: "180" },
  size: { type: "string", default: "1" },
  minutes: { type: "string" },
  ids: { type: "string" },
  partitions: { type: "string", default: "4" },
  port: { type: "string", default: "28200" },
  disk: { type: "string", default: tmpdir() },
  profile: { type: "string" },
} as const;

const USAGE = `Usage: npm run bench -- broker [WORKLOAD...] [OPTIONS]
Compares three broker processes with three Apache Kafka brokers, both in Kafka's default configuration and
syncing before every acknowledgement. Records have 100 bytes and three replicas, and are sent with acks=all.
Needs Go, Java 17 and Maven. All workloads together take about 20 minutes.

${[...WORKLOADS, RESTART].map(({ name, what }) => `  ${name.padEnd(15)} ${what}`).join("\n")}

  --runs N        report the median and the range of N runs (default ${OPTIONS.runs.default})
  --warm-up S     warm each cluster up until its rate stops rising, for at most S seconds (default ${OPTIONS["warm-up"].default})
  --size N        multiply the records and the duration of each run by N, such as 10 (default ${OPTIONS.size.default})
  --minutes M     instead, measure Chronik's memory for M minutes at 10,000 records per second
  --ids N         instead, measure Chronik's memory while N transactional ids run one transaction each
  --partitions N  number of partitions for --minutes and --ids (default ${OPTIONS.partitions.default})
  --port N        first of 16 ports to listen on (default ${OPTIONS.port.default})
  --disk DIR      where to create the data directories (default: the system's temporary directory)
  --profile DIR   write a CPU profile of each Chronik broker to DIR`;

export async function measureBroker(args: readonly string[]): Promise<void> {
  const options = readArguments(args);
  // Exit handlers remove the processes and gigabytes of data, and a signal alone would skip them.
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  try {
    await measure(options);
  } catch (error) {
    showProgress("");
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}

async function measure(options: ReturnType<typeof readArguments>): Promise<void> {
  const { plan, hasRestart, minutes, ids, partitions, port, disk, profile } = options;
  const stolenShare = watchStealTime();
  const program = await compile(new URL("../../processes/brokerProcess.ts", import.meta.url));
  process.once("exit", program.remove);
  const cluster = new BrokerCluster(
    program.path,
    disk,
    port,
    profileOptions(profile),
    ids === null ? {} : { properties: SHORT_EXPIRY },
  );
  process.once("exit", () => cluster.kill());
  await cluster.start();
  if (minutes !== null) {
    await measureBrokerMemory(cluster, minutes, partitions);
  } else if (ids !== null) {
    await measureTransactionMemory(cluster, ids, partitions);
  } else {
    if (plan.workloads.length > 0) {
      const load = new LoadProgram(dirname(program.path));
      process.once("exit", () => load.stop());
      const firstPort = port + KAFKA_PORTS_FROM;
      const kafka = new KafkaCluster({ firstPort, javaOptions: JAVA_OPTIONS, disk });
      await kafka.start();
      const comparison = new Comparison(load, cluster.addresses, kafka.addresses, plan);
      for (const stage of STAGES) {
        if (stage.workloads.some((one) => plan.workloads.includes(one)))
          await compare(comparison, stage);
      }
      console.log(`Peak memory of a Kafka broker: ${peakMegabytes(kafka.pids)} MB.`);
      const peak = peakMegabytes(cluster.pids);
      console.log(`Peak memory of a Chronik broker: ${peak} MB (aim: below ${MEMORY_MB_MAX}).`);
      await kafka.stop();
    }
    // The restarts come last, because restarted brokers are cold again.
    if (hasRestart) await measureRestarts(cluster, plan.runs);
    console.log(`Medians of ${plan.runs} runs, with the lowest and highest values.`);
  }
  await cluster.stop();
  console.log(`One fdatasync takes ${syncMs(disk).toPrecision(2)} ms in ${disk}.`);
  console.log(`${machine()} Steal time: ${(stolenShare() * 100).toFixed(1)}%.`);
}

function readArguments(args: readonly string[]) {
  const { values, positionals } = readOptions(USAGE, {
    args: [...args],
    allowPositionals: true,
    options: OPTIONS,
  });
  const positive = (name: Exclude<keyof typeof OPTIONS, "disk" | "profile">, kind = "number") => {
    const value = Number(values[name]);
    const isValid = value > 0 && (kind === "integer" ? Number.isInteger : Number.isFinite)(value);
    if (!isValid) refuse(`--${name} must be a positive ${kind}, got "${values[name]}".`, USAGE);
    return value;
  };
  const names = [...WORKLOADS, RESTART].map(({ name }) => name);
  const unknown = positionals.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    refuse(`Unknown workload "${unknown}". Choose from ${names.join(", ")}.`, USAGE);
  }
  const memoryOptions = (["minutes", "ids"] as const).filter((name) => values[name] !== undefined);
  if (memoryOptions.length > 1) refuse("--minutes cannot be combined with --ids.", USAGE);
  if (memoryOptions.length > 0 && positionals.length > 0) {
    refuse(
      `--${memoryOptions[0]} cannot be combined with the workload "${positionals[0]}".`,
      USAGE,
    );
  }
  const disk = existingFolder("bench", values.disk);
  const chosen = positionals.length === 0 ? names : positionals;
  const plan: Plan = {
    workloads: WORKLOADS.filter(({ name }) => chosen.includes(name)),
    runs: positive("runs", "integer"),
    size: positive("size"),
    warmUpSecondsMax: positive("warm-up"),
  };
  return {
    plan,
    hasRestart: chosen.includes(RESTART.name),
    minutes: values.minutes === undefined ? null : positive("minutes"),
    ids: values.ids === undefined ? null : positive("ids", "integer"),
    partitions: positive("partitions", "integer"),
    port: positive("port", "integer"),
    disk,
    profile: values.profile,
  };
}

async function compare(comparison: Comparison, stage: Stage): Promise<void> {
  for (const system of ["Kafka", "Chronik"] as const) {
    const { seconds, isSteady } = await comparison.warmUp(system, stage);
    const end = isSteady ? "until its rate stopped rising" : "and its rate may still be rising";
    showProgress("");
    console.log(`${system} warmed up for ${Math.round(seconds)} s, ${end}.`);
  }
  const results = await comparison.measure(stage);
  showProgress("");
  console.log(`\n${comparisonTable(results, stage.unit)}\n`);
}

function peakMegabytes(pids: readonly number[]): number {
  return Math.round(Math.max(...pids.map(peakResidentBytesOf)) / 1e6);
}

async function measureRestarts(cluster: BrokerCluster, runs: number): Promise<void> {
  const waits: number[] = [];
  for (let run = 0; run < runs; run++) waits.push(await longestWaitMs(cluster, `restart-${run}`));
  console.log(
    `Longest wait during a rolling restart: ${withSpread(waits)} ms (aim: ${RESTART_WAIT_MS_MAX}).`,
  );
}

/**
 * The time to sync a small write. A produce request waits for one such sync on the leader and on each
 * follower.
 */
function syncMs(folder: string): number {
  const path = join(folder, `chronik-bench-${process.pid}.sync`);
  const file = openSync(path, "w");
  const samples = Array.from({ length: SYNCS }, () => {
    writeSync(file, "x".repeat(RECORD_BYTES));
    const startedMs = performance.now();
    fdatasyncSync(file);
    return performance.now() - startedMs;
  });
  closeSync(file);
  rmSync(path);
  return median(samples) ?? 0;
}

/** Node.js options that make each broker write a CPU profile on exit. */
function profileOptions(folder: string | undefined): readonly string[] {
  if (folder === undefined) return [];
  const path = outputFolder("bench", folder);
  return ["--cpu-prof", `--cpu-prof-dir=${path}`];
}
