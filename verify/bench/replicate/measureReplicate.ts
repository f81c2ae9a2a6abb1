/** `npm run bench -- replicate`: three processes of `replicate()`, beside three of hashicorp/raft. */
import { spawn } from "node:child_process";
import type { ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { readOptions } from "../../../scripts/options.mjs";
import { parseChoice, parseInteger, parsePort } from "../../options.ts";
import { compile } from "../../processes/compile.ts";
import { machine, peakResidentBytesOf } from "../../processes/machine.ts";
import { showProgress } from "../../showProgress.ts";
import { withSpread } from "../broker/comparison/comparisonTable.ts";
import { runTool } from "../peers.ts";
import type { Load, Request, Status } from "./nodeProcess.ts";

const CASES = ["rate", "snapshot"] as const;
const USAGE = `Usage: npm run bench -- replicate [CASE...] [options]
  rate      commands of 100 bytes per second on the leader, beside hashicorp/raft with BoltDB (needs Go)
  snapshot  the time in which a new member catches up on a large state, and whether that causes an election

  --runs N         number of runs of each rate (default 5)
  --concurrency N  measure only this number of concurrent proposals (default: 1, 64 and 640)
  --megabytes N    size of the state (default 500)
  --port N         the first of six ports (default 28300)`;

const RUN_SECONDS = 2;
/** Long enough for the JIT compiler. */
const WARM_UP_SECONDS = 4;

/** A node of either implementation, which exits when its stdin ends. */
class NodeProcess {
  readonly child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;

  constructor([program = "", ...args]: readonly string[]) {
    this.child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  async ask<R extends Request>(request: R): Promise<R extends Load ? number : Status> {
    this.child.stdin.write(`${JSON.stringify(request)}\n`);
    const line = await this.#lines.next();
    if (line.done === true) throw new Error(`A node exited during "${request.kind}".`);
    return JSON.parse(line.value);
  }
}

class Cluster {
  readonly nodes: NodeProcess[] = [];
  readonly #command: readonly string[];
  readonly #folder: string;
  readonly #founders: readonly string[];

  constructor(command: readonly string[], parent: string, port: number) {
    this.#command = command;
    this.#folder = mkdtempSync(join(parent, "data-"));
    this.#founders = [0, 1, 2].map((at) => `127.0.0.1:${port + at}`);
    for (const address of this.#founders) this.start(address);
  }

  start(address: string): NodeProcess {
    const directory = join(this.#folder, `${this.nodes.length}`);
    const node = new NodeProcess([...this.#command, directory, address, this.#founders.join()]);
    this.nodes.push(node);
    return node;
  }

  async leader(): Promise<NodeProcess> {
    for (; ; await sleep(100))
      for (const node of this.nodes) if ((await node.ask({ kind: "status" })).isLeader) return node;
  }

  async rate(concurrency: number, seconds: number): Promise<number> {
    return await (
      await this.leader()
    ).ask({ kind: "load", concurrency, seconds, commandBytes: 100 });
  }

  async stop(): Promise<void> {
    for (const { child } of this.nodes) if (child.kill("SIGKILL")) await once(child, "exit");
    rmSync(this.#folder, { recursive: true });
  }
}

export async function measureReplicate(args: readonly string[]): Promise<void> {
  const { values, positionals } = readOptions(USAGE, {
    args: [...args],
    allowPositionals: true,
    options: {
      runs: { type: "string", default: "5" },
      concurrency: { type: "string" },
      megabytes: { type: "string", default: "500" },
      port: { type: "string", default: "28300" },
    },
  });
  const named = positionals.map((name) => parseChoice("case", name, CASES, USAGE));
  const cases: readonly string[] = named.length > 0 ? named : CASES;
  const runs = parseInteger("runs", values.runs, 1, 100, USAGE);
  const megabytes = parseInteger("megabytes", values.megabytes, 100, 1_900, USAGE);
  const concurrencies = (
    values.concurrency === undefined ? ["1", "64", "640"] : [values.concurrency]
  ).map((text) => parseInteger("concurrency", text, 1, 10_000, USAGE));
  const port = parsePort(values.port, USAGE);
  const { folder, path, remove } = await compile(new URL("nodeProcess.ts", import.meta.url));
  process.on("exit", remove);
  const ours = (): Cluster => new Cluster([process.execPath, path], folder, port);
  if (cases.includes("rate")) {
    const peer = join(folder, "hashicorp");
    runTool(new URL("hashicorp", import.meta.url), "go", ["build", "-buildvcs=false", "-o", peer]);
    await compareRates(ours(), new Cluster([peer], folder, port + 3), concurrencies, runs);
  }
  if (cases.includes("snapshot")) await catchUp(ours(), `127.0.0.1:${port + 3}`, megabytes);
  console.log(machine());
}

async function compareRates(
  ours: Cluster,
  theirs: Cluster,
  concurrencies: readonly number[],
  runs: number,
): Promise<void> {
  for (const concurrency of concurrencies) {
    const rates = new Map<Cluster, number[]>([ours, theirs].map((cluster) => [cluster, []]));
    for (const cluster of rates.keys()) await cluster.rate(concurrency, WARM_UP_SECONDS);
    for (let run = 0; run < runs; run++) {
      showProgress(`${concurrency} at a time: run ${run + 1} of ${runs}`);
      // Each goes first in turn, so that changes in the machine's speed affect them equally.
      for (const cluster of run % 2 === 0 ? [ours, theirs] : [theirs, ours])
        rates.get(cluster)!.push(await cluster.rate(concurrency, RUN_SECONDS));
    }
    showProgress("");
    const [chronik = [], hashicorp = []] = rates.values();
    const ratios = chronik.map((rate, run) => rate / hashicorp[run]!);
    console.log(
      `${concurrency} at a time: ${withSpread(chronik)} commands/s, hashicorp/raft ${withSpread(hashicorp)}, ` +
        `ratio ${withSpread(ratios, (ratio) => ratio.toFixed(2))} (aim: ${concurrency < 64 ? 1 : 2})`,
    );
  }
  await Promise.all([ours.stop(), theirs.stop()]);
}

/** The leader has to take a snapshot that includes the new member, and takes commands meanwhile. */
async function catchUp(cluster: Cluster, address: string, megabytes: number): Promise<void> {
  const leader = await cluster.leader();
  const before = await leader.ask({ kind: "status" });
  await leader.ask({ kind: "grow", megabytes });
  const follower = cluster.nodes.find((node) => node !== leader)!;
  const startedMs = performance.now();
  const joiner = cluster.start(address);
  const added = follower.ask({ kind: "addMember", address }).then(() => performance.now());
  const rates: number[] = [];
  const load = { kind: "load", concurrency: 1, seconds: 1, commandBytes: 100 } as const;
  do rates.push(await leader.ask(load));
  while ((await Promise.race([added, sleep(0, null)])) === null);
  const seconds = ((await added) - startedMs) / 1_000;
  const after = await leader.ask({ kind: "status" });
  const caughtUp = await joiner.ask({ kind: "status" });
  const peaks = [leader, joiner].map(({ child }) =>
    Math.round(peakResidentBytesOf(child.pid!) / 1e6),
  );
  console.log(
    `A new member votes after ${seconds.toFixed(1)} s, with ${caughtUp.megabytes} MB and a snapshot at entry ${caughtUp.firstIndex - 1}.\n` +
      `Elections since the state was empty: ${after.term - before.term} (aim: 0).\n` +
      `Commands per second meanwhile, one at a time: ${withSpread(rates)}.\n` +
      `Longest delay of the leader's event loop: ${after.longestDelayMs.toFixed(0)} ms.\n` +
      `Peak memory: ${peaks[0]} MB on the leader, ${peaks[1]} MB on the new member.`,
  );
  if (caughtUp.megabytes !== megabytes || after.term !== before.term) process.exitCode = 1;
  await cluster.stop();
}
