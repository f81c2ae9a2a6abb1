import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { cp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { compile } from "../processes/compile.ts";
import type { DiskFault } from "./brokerProcess.ts";
import { allInSync } from "./inSync.ts";
import type { Rounds } from "./rounds.ts";

/** Longer than the broker session timeout, so that the cluster notices. */
const STOPPED_MS = 2_500;
const FULL_MS = 1_000;
/** Maximum pause between two faults. */
const CALM_MS_MAX = 1_000;
/**
 * A rollback is detectable only once the other brokers have recorded that the disk advanced past its backup.
 */
const AFTER_BACKUP_MS = 1_500;

/**
 * The fault for each round, in order. An outage kills all brokers before one of them loses its data
 * directory.
 */
const FAULTS = [
  "kill",
  "tear",
  "wipe",
  "kill",
  "fill",
  "rollBack",
  "kill",
  "tear",
  "wipeInOutage",
  "kill",
  "stop",
  "rollBackInOutage",
] as const;

class BrokerProcess {
  readonly folder: string;
  readonly #id: number;
  readonly #program: string;
  readonly #options: readonly string[];
  #process: ChildProcess | null = null;

  constructor(program: string, id: number, addresses: readonly string[], folder: string) {
    this.#id = id;
    this.#program = program;
    this.folder = join(folder, `n${id}`);
    this.#options = [`${id}`, addresses.join(), this.folder];
  }

  /** Resolves when the broker is ready. */
  async start(): Promise<void> {
    const started = fork(this.#program, this.#options, { execArgv: [] });
    this.#process = started;
    await new Promise((resolve, reject) => {
      started.once("message", resolve);
      started.once("exit", () => reject(new Error(`n${this.#id} exited unexpectedly.`)));
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  inject(fault: DiskFault): void {
    this.#process?.send(fault);
  }

  async kill(): Promise<void> {
    await this.end(() => this.signal("SIGKILL"));
  }

  /** Calls `how`, which must terminate the process, and waits for it to exit. */
  async end(how: () => void): Promise<void> {
    const ended = new Promise((resolve) => this.#process?.once("exit", resolve));
    how();
    await ended;
  }
}

/**
 * Runs brokers as processes. Each round kills one, tears one of its writes, pauses it, fills its disk, or
 * restarts it with an empty or stale data directory.
 */
export async function crashes(addresses: readonly string[], folder: string): Promise<Rounds> {
  const { path, remove } = await compile(new URL("./brokerProcess.ts", import.meta.url));
  const brokers = addresses.map((_, at) => new BrokerProcess(path, at + 1, addresses, folder));
  await Promise.all(brokers.map((broker) => broker.start()));
  const backup = join(folder, "backup");

  const backUp = async (broker: BrokerProcess): Promise<void> => {
    await broker.kill();
    await cp(broker.folder, backup, { recursive: true });
    await broker.start();
    await allInSync(addresses);
    await sleep(AFTER_BACKUP_MS);
  };

  const loseData = async (broker: BrokerProcess, fault: (typeof FAULTS)[number]): Promise<void> => {
    const isRollback = fault.startsWith("rollBack");
    if (isRollback) await backUp(broker);
    // No cluster survives the loss of a partition's only in-sync replica.
    await allInSync(addresses);
    const killed = fault.endsWith("InOutage") ? brokers : [broker];
    await Promise.all(killed.map((each) => each.kill()));
    await rm(broker.folder, { recursive: true });
    if (isRollback) await rename(backup, broker.folder);
    await Promise.all(killed.map((each) => each.start()));
    await allInSync(addresses);
  };

  let rounds = 0;
  return {
    async next() {
      await sleep(Math.random() * CALM_MS_MAX);
      const broker = brokers[Math.floor(Math.random() * brokers.length)]!;
      const fault = FAULTS[rounds++ % FAULTS.length]!;
      switch (fault) {
        case "stop":
          broker.signal("SIGSTOP");
          await sleep(STOPPED_MS);
          broker.signal("SIGCONT");
          return;
        case "fill":
          broker.inject("fill");
          await sleep(FULL_MS);
          broker.inject("free");
          return;
        case "tear":
          await broker.end(() => broker.inject("tear"));
          return await broker.start();
        case "kill":
          await broker.kill();
          return await broker.start();
        default:
          return await loseData(broker, fault);
      }
    },
    async stop() {
      await Promise.all(brokers.map((broker) => broker.end(() => broker.signal("SIGTERM"))));
      remove();
    },
  };
}
