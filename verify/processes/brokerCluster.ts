import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kafkaClient, withAdmin } from "../clients/kafkajs.ts";
import { residentBytesOf } from "./machine.ts";
import { inService } from "./inService.ts";

const BROKERS = 3;

interface BrokerSettings {
  /** Broker configs, by their names in Kafka. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Default: "inherit". */
  readonly stderr?: "inherit" | "ignore";
}

/** Three broker processes, with their data in a temporary directory. */
export class BrokerCluster {
  readonly addresses: string[] = [];
  readonly #firstPort: number;
  readonly #folder: string;
  readonly #program: string;
  readonly #nodeOptions: readonly string[];
  readonly #stderr: "inherit" | "ignore";
  readonly #processes: ChildProcess[] = [];

  /** `program` is the compiled `brokerProcess.ts`. The data directories are created under `disk`. */
  constructor(
    program: string,
    disk: string,
    firstPort: number,
    nodeOptions: readonly string[],
    { properties = {}, stderr = "inherit" }: BrokerSettings = {},
  ) {
    this.#program = program;
    this.#folder = mkdtempSync(join(disk, "chronik-bench-data-"));
    this.#nodeOptions = nodeOptions;
    this.#stderr = stderr;
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(this.#configFile, lines.join(""));
    this.#firstPort = firstPort;
    this.reserveAddresses(BROKERS);
  }

  /** Lets `startBroker` start this many more brokers. */
  reserveAddresses(count: number): void {
    for (let left = count; left > 0; left--)
      this.addresses.push(`127.0.0.1:${this.#firstPort + this.addresses.length}`);
  }

  get #configFile(): string {
    return join(this.#folder, "server.properties");
  }

  get pids(): readonly number[] {
    return this.#processes.flatMap(({ pid }) => pid ?? []);
  }

  async start(): Promise<void> {
    await Promise.all(this.addresses.map((_, at) => this.startBroker(at + 1)));
  }

  /** Resolves once the broker is in service. */
  async startBroker(id: number): Promise<void> {
    const cluster = this.addresses.slice(0, Math.max(BROKERS, id)).join();
    const data = join(this.#folder, `n${id}`);
    const options = ["--id", `${id}`, "--cluster", cluster, "--data", data];
    const broker = spawn(
      process.execPath,
      [...this.#nodeOptions, this.#program, "broker", "--config", this.#configFile, ...options],
      // A broker stops when its IPC channel closes, so it cannot outlive this process.
      { stdio: ["ignore", "pipe", this.#stderr, "ipc"] },
    );
    this.#processes[id - 1] = broker;
    await inService(broker);
  }

  /** SIGTERM hands over leadership first; the others stop the broker immediately. */
  async stopBroker(
    id: number,
    signal: "SIGTERM" | "SIGINT" | "SIGKILL" = "SIGTERM",
  ): Promise<void> {
    const broker = this.#processes[id - 1];
    if (broker === undefined || broker.exitCode !== null || broker.signalCode !== null) return;
    const ended = new Promise((resolve) => broker.once("exit", resolve));
    broker.kill(signal);
    await ended;
  }

  async createTopic(
    topic: string,
    numPartitions: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
    const topics = [{ topic, numPartitions, replicationFactor: BROKERS, configEntries }];
    await withAdmin(kafkaClient(this.addresses), (admin) => admin.createTopics({ topics }));
  }

  /** The resident set size of each process. */
  residentBytes(): readonly number[] {
    return this.#processes.map(({ pid }) => residentBytesOf(pid));
  }

  async stop(): Promise<void> {
    await Promise.all(this.addresses.map((_, at) => this.stopBroker(at + 1, "SIGINT")));
    this.kill();
  }

  /** Like `stop`, for an exit handler, which cannot wait. */
  kill(): void {
    for (const broker of this.#processes) broker?.kill("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
