import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { cp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pick } from "../../core/sim/world/chance.ts";
import type { Chance } from "../../core/sim/world/chance.ts";
import { compile } from "../processes/compile.ts";
import type { DiskFault } from "./brokerProcess.ts";
import { allInSync } from "./inSync.ts";
import type { FaultyNetwork } from "./network.ts";
import type { Rounds } from "./rounds.ts";

/** Longer than the broker session timeout, so that the cluster notices. */
const STOPPED_MS = 2_500;
const FULL_MS = 1_000;
const START_MS_MAX = 60_000;
/** Maximum pause between two faults. */
const CALM_MS_MAX = 1_000;
/**
 * A rollback is detectable only once the other brokers have recorded that the disk advanced past its backup.
 */
const AFTER_BACKUP_MS = 1_500;

/**
 * The fault for each round, in order. An outage kills all brokers before one of them loses its data
 * directory. A fault of the network also accompanies each kill and stop.
 */
const FAULTS = [
  ["network", "network", "kill", "network"],
  ["wipe", "network", "tear", "kill"],
  ["rollBack", "network", "fill", "stop"],
  ["wipeInOutage", "network", "kill", "tear"],
  ["rollBackInOutage", "network", "kill", "network"],
] as const;

type Fault = (typeof FAULTS)[number][number];

class BrokerProcess {
  readonly folder: string;
  readonly #id: number;
  readonly #program: string;
  readonly #options: readonly string[];
  #process: ChildProcess | null = null;

  constructor(program: string, id: number, { direct, proxied }: FaultyNetwork, folder: string) {
    this.#id = id;
    this.#program = program;
    this.folder = join(folder, `n${id}`);
    this.#options = [`${id}`, proxied.join(), direct[id - 1]!, this.folder];
  }

  /** Resolves when the broker is ready. */
  async start(): Promise<void> {
    const started = fork(this.#program, this.#options, { execArgv: [] });
    this.#process = started;
    await new Promise((resolve, reject) => {
      started.once("message", resolve);
      const late = new Error(`n${this.#id} was not ready within ${START_MS_MAX / 1_000} s.`);
      setTimeout(reject, START_MS_MAX, late).unref();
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
    if (this.#process?.exitCode !== null || this.#process.signalCode !== null)
      throw new Error(`n${this.#id} exited unexpectedly.`);
    const ended = new Promise((resolve) => this.#process?.once("exit", resolve));
    how();
    await ended;
  }
}

/**
 * Runs brokers as processes. Each round kills one, tears one of its writes, pauses it, fills its disk, or
 * restarts it with an empty or stale data directory, or disturbs the connections between them.
 */
export async function crashes(
  network: FaultyNetwork,
  folder: string,
  chance: Chance,
): Promise<Rounds> {
  const addresses = network.direct;
  const { path, remove } = await compile(new URL("./brokerProcess.ts", import.meta.url));
  const brokers = addresses.map((_, at) => new BrokerProcess(path, at + 1, network, folder));
  await Promise.all(brokers.map((broker) => broker.start()));
  const backup = join(folder, "backup");

  const backUp = async (broker: BrokerProcess): Promise<void> => {
    await broker.kill();
    await cp(broker.folder, backup, { recursive: true });
    await broker.start();
    await allInSync(addresses);
    await sleep(AFTER_BACKUP_MS);
  };

  const loseData = async (broker: BrokerProcess, fault: Fault): Promise<void> => {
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

  const harm = async (broker: BrokerProcess, fault: Fault): Promise<void> => {
    switch (fault) {
      case "network":
        return;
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
  };

  const faults = FAULTS.flat();
  let rounds = 0;
  return {
    // With smaller ones, creating files saturates the disk, and a wiped broker copies more slowly than the producers write.
    segmentBytes: 100_000,
    async next() {
      await sleep(chance.below(CALM_MS_MAX));
      const fault = faults[rounds++ % faults.length]!;
      const isOnNetwork = fault === "network" || fault === "kill" || fault === "stop";
      await Promise.all([harm(pick(chance, brokers), fault), isOnNetwork && network.strike()]);
    },
    async stop() {
      await Promise.allSettled(brokers.map((broker) => broker.end(() => broker.signal("SIGTERM"))));
      remove();
    },
  };
}
