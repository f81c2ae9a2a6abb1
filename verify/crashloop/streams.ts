import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { BrokerCluster } from "../processes/brokerCluster.ts";
import { peakResidentBytesOf } from "../processes/machine.ts";
import { compile } from "../processes/compile.ts";
import { compileJava } from "../clients/java.ts";

const PROGRAM = fileURLToPath(new URL("./StreamsCount.java", import.meta.url));
const RECORDS_PER_KILL = 20_000;
const INSTANCES = 2;
/** Twice the broker session timeout, so that some restarts cause a failover and others do not. */
const DOWN_MS_MAX = 4_000;
const STALL_MS = 180_000;
const LOG_LENGTH_MAX = 8_000;
const BROKER_PROPERTIES = { "log.retention.check.interval.ms": "5000" };

/**
 * Counts records with Kafka Streams and exactly_once_v2, while brokers and Streams instances are killed.
 *
 * @throws Error if a count is wrong, a Java program fails or the counting stalls
 */
export async function countWithStreams(
  kills: number,
  mode: "isr" | "raft",
  firstPort: number,
): Promise<void> {
  const java = await compileJava(PROGRAM);
  const broker = await compile(new URL("../processes/brokerProcess.ts", import.meta.url));
  const cluster = new BrokerCluster(broker.path, tmpdir(), firstPort, [], {
    properties: BROKER_PROPERTIES,
  });
  process.once("exit", () => cluster.kill()).once("exit", broker.remove);
  await cluster.start();

  const programs = new Programs([...java, cluster.addresses.join(), mode]);
  const total = kills * RECORDS_PER_KILL;
  const checker = programs.start("check", String(total));
  let counted = -1;
  createInterface({ input: checker.stdout }).on("line", (line) => (counted = Number(line)));
  await programs.until("the topics", () => counted === 0);
  const startInstance = (at: number) =>
    programs.start("count", join(dirname(broker.path), `state-${at}`));
  const instances = Array.from({ length: INSTANCES }, (_, at) => startInstance(at));

  let peakBytes = 0;
  for (let round = 0; round < kills; round++) {
    // Each kill has its own share of the input, so that it strikes while transactions are under way.
    const before = round * RECORDS_PER_KILL;
    checker.stdin.write(`${before + RECORDS_PER_KILL}\n`);
    await programs.until(`a count above ${before}`, () => counted > before);
    peakBytes = Math.max(peakBytes, ...cluster.pids.map(peakResidentBytesOf));
    const isInstance = round % 3 === 1;
    const at = Math.floor(Math.random() * (isInstance ? INSTANCES : cluster.addresses.length));
    console.log(
      `Kill ${round + 1}: ${isInstance ? "instance" : "broker"} ${at + 1}, at ${counted} records`,
    );
    if (isInstance) {
      instances[at]!.kill("SIGKILL");
      await once(instances[at]!, "exit");
      instances[at] = startInstance(at);
    } else {
      await cluster.stopBroker(at + 1, "SIGKILL");
      await sleep(Math.random() * DOWN_MS_MAX);
      await cluster.startBroker(at + 1);
    }
  }
  await programs.until(`a count of ${total}`, () => checker.exitCode === 0);
  console.log(`${kills} kills, ${counted} of ${total} records counted exactly once`);
  console.log(`Peak memory of a broker: ${Math.round(peakBytes / 1e6)} MB`);
}

/** The processes of StreamsCount.java, which end with this one. */
class Programs {
  readonly #args: readonly string[];
  /** Streams logs an error for every fault that it recovers from, so the log is shown only after a failure. */
  #log = "";
  #failure: string | null = null;

  constructor(args: readonly string[]) {
    this.#args = args;
  }

  start(task: "check" | "count", argument: string) {
    const child = spawn("java", [...this.#args, task, argument]);
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#log = (this.#log + text).slice(-LOG_LENGTH_MAX);
    });
    // `until` reports that the program has exited.
    child.stdin.on("error", () => {});
    child.once("exit", (code, signal) => {
      if (code !== 0 && !child.killed)
        this.#failure ??= `"${task}" exited with ${signal ?? `code ${code}`}.`;
    });
    return child;
  }

  async until(what: string, isReached: () => boolean): Promise<void> {
    const deadlineMs = performance.now() + STALL_MS;
    do {
      await sleep(50);
      if (performance.now() > deadlineMs)
        this.#failure ??= `Waited ${STALL_MS / 1_000} s for ${what}.`;
      if (this.#failure !== null) throw new Error(`${this.#log}${this.#failure}`);
    } while (!isReached());
  }
}
