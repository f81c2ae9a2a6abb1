import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { nodeId } from "../../core/base/ids.ts";
import { sendAdminRequest } from "../../core/host/client/adminClient.ts";
import type { AdminCommand } from "../../core/wire/index.ts";

export const FOUNDERS = [1, 2, 3];
export const WAIT = { interval: 100 };

type Facts = Record<string, unknown>;

interface BrokerProcess {
  readonly child: ChildProcess;
  readonly release: string;
  log: string;
}

/** Broker processes on the loopback interface, each of which can restart with another release. */
export class UpgradeBrokers {
  readonly #folder = mkdtempSync(join(tmpdir(), "chronik-upgrade-"));
  readonly #programs: Readonly<Record<string, string>>;
  readonly #port: number;
  readonly #latest = new Map<number, BrokerProcess>();
  readonly #all: BrokerProcess[] = [];

  /** `programs` has the path of each release's `chronik` command. */
  constructor(programs: Readonly<Record<string, string>>, port: number) {
    this.#programs = programs;
    this.#port = port;
  }

  addressOf(id: number): string {
    return `127.0.0.1:${this.#port + id}`;
  }

  get addresses(): string[] {
    return FOUNDERS.map((id) => this.addressOf(id));
  }

  /** The output since the broker's last start. */
  logOf(id: number): string {
    return this.#latest.get(id)!.log;
  }

  /** The output of every process so far. */
  get logs(): string {
    return this.#all.map(({ log }) => log).join("\n");
  }

  isRunning(id: number): boolean {
    const { exitCode, signalCode } = this.#latest.get(id)!.child;
    return exitCode === null && signalCode === null;
  }

  start(id: number, release: string): ChildProcess {
    const cluster = [...new Set([...this.addresses, this.addressOf(id)])].join();
    const folder = join(this.#folder, `n${id}`);
    const own = ["--id", id, "--data", folder, "--metrics-port", this.#metricsPortOf(id)];
    const args = [this.#programs[release], "broker", "--cluster", cluster, ...own].map(String);
    const broker = { child: spawn(process.execPath, args), release, log: "" };
    for (const stream of [broker.child.stdout, broker.child.stderr]) {
      stream.on("data", (data) => (broker.log += String(data)));
    }
    this.#latest.set(id, broker);
    this.#all.push(broker);
    return broker.child;
  }

  async stop(id: number, signal: NodeJS.Signals): Promise<void> {
    if (!this.isRunning(id)) return;
    const { child } = this.#latest.get(id)!;
    child.kill(signal);
    await once(child, "close");
  }

  async remove(): Promise<void> {
    for (const id of this.#latest.keys()) await this.stop(id, "SIGKILL");
    rmSync(this.#folder, { recursive: true });
  }

  async healthz(id: number): Promise<string> {
    const url = `http://127.0.0.1:${this.#metricsPortOf(id)}/healthz`;
    const response = await fetch(url).catch(() => null);
    return response === null ? "no response" : `${response.status} ${await response.text()}`;
  }

  statusOf(id: number): Promise<Facts> {
    return this.#factsOf(id, { kind: "clusterStatus" });
  }

  /** The minimum ISR of the topic's first partition, as this broker reports it. */
  async minIsrOf(id: number, topic: string): Promise<unknown> {
    return (await this.#factsOf(id, { kind: "partitionInfo", topic, partition: 0 }))["min ISR"];
  }

  async controllerRelease(): Promise<string | undefined> {
    const { controller } = await this.statusOf(1);
    return this.#latest.get(Number(String(controller).slice(1)))?.release;
  }

  /** Waits until the brokers are healthy, and have computed the same metadata. */
  async settle(ids: readonly number[] = FOUNDERS): Promise<void> {
    for (const id of ids) {
      await expect.poll(() => this.healthz(id), WAIT).toMatch(/^200/);
      const health = (): Promise<Facts> => this.#factsOf(id, { kind: "health" });
      await expect.poll(health, WAIT).toEqual({ health: "healthy" });
    }
    const hashCount = async (): Promise<number> => {
      const statuses = await Promise.all(ids.map((id) => this.statusOf(id)));
      return new Set(statuses.map((facts) => facts["metadata hash"])).size;
    };
    await expect.poll(hashCount, WAIT).toBe(1);
  }

  async administer(command: AdminCommand): Promise<void> {
    expect(await sendAdminRequest(this.addresses, command)).toMatchObject({ errorCode: 0 });
  }

  /** Moves the topic's first partition, and waits until all new replicas are in sync. */
  async move(topic: string, ids: readonly number[]): Promise<void> {
    await this.administer({ kind: "reassign", topic, partition: 0, replicas: ids.map(nodeId) });
    const replicas = async (): Promise<unknown> => {
      const info = { kind: "partitionInfo", topic, partition: 0 } as const;
      const { result } = (await sendAdminRequest([this.addressOf(1)], info))!;
      return result?.rows.map(([node, , isInSync, , moving]) => [node, isInSync, moving]);
    };
    await expect.poll(replicas, WAIT).toEqual(ids.map((id) => [`n${id}`, "yes", ""]));
  }

  #metricsPortOf(id: number): number {
    return this.#port + 10 + id;
  }

  async #factsOf(id: number, command: AdminCommand): Promise<Facts> {
    const facts = (await sendAdminRequest([this.addressOf(id)], command))?.result?.facts ?? [];
    return Object.fromEntries(facts.map(({ name, value }) => [name, value]));
  }
}
