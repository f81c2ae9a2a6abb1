/** `npm run bench -- start`: measures the startup time and memory of a broker with a large data directory. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { existingFolder } from "../../../scripts/callerFolder.ts";
import { readOptions } from "../../../scripts/options.mjs";
import { inService } from "../../processes/inService.ts";
import { machine } from "../../processes/machine.ts";
import { compile } from "../../processes/compile.ts";
import { storePartitions } from "./storedPartitions.ts";

const PORT_DEFAULT = "28210";
const GIGABYTE = 1_000_000_000;
const MEGABYTE = 1_000_000;
/** Enough time for the broker to write its missing indexes. */
const SETTLE_MS = 5_000;

const USAGE = `Usage: npm run bench -- start [OPTIONS]
Measures the startup of a broker with a large data directory.

  --gigabytes N  size of the data directory (default 10)
  --runs N       number of starts to measure (default 3)
  --port N       the broker's port; metrics use the next one (default ${PORT_DEFAULT})
  --disk DIR     where to create the data directory (default: the system's temporary directory)`;

interface Start {
  /** The time from process start until the broker serves clients. */
  readonly durationMs: number;
  readonly memoryBytes: number;
  readonly longestBlockMs: number;
}

export async function measureStart(args: readonly string[]): Promise<void> {
  const { values } = readOptions(USAGE, {
    args: [...args],
    options: {
      runs: { type: "string", default: "3" },
      port: { type: "string", default: PORT_DEFAULT },
      disk: { type: "string", default: tmpdir() },
      gigabytes: { type: "string", default: "10" },
    },
  });
  const disk = existingFolder("bench", values.disk);
  const folder = mkdtempSync(join(disk, "chronik-bench-data-"));
  const port = Number(values.port);
  const { path, remove } = await compile(
    new URL("../../processes/brokerProcess.ts", import.meta.url),
  );
  try {
    await storePartitions(folder, `127.0.0.1:${port}`, Number(values.gigabytes) * GIGABYTE);
    print("first start, without indexes", await startOnce(path, folder, port));
    for (let at = 0; at < Number(values.runs); at++) {
      print("start", await startOnce(path, folder, port));
    }
    console.log(`${values.gigabytes} GB in ${disk}. Targets: 2 s, 300 MB, 50 ms.`);
    console.log(machine());
  } finally {
    rmSync(folder, { recursive: true, force: true });
    remove();
  }
}

async function startOnce(program: string, folder: string, port: number): Promise<Start> {
  const startedMs = performance.now();
  const options = ["--cluster", `127.0.0.1:${port}`, "--id", "1", "--data", folder];
  const broker = spawn(
    process.execPath,
    [program, "broker", ...options, "--metrics-port", `${port + 1}`],
    { stdio: ["ignore", "pipe", "inherit"] },
  );
  try {
    await inService(broker);
    const durationMs = performance.now() - startedMs;
    const metrics = await (await fetch(`http://127.0.0.1:${port + 1}/metrics`)).text();
    const valueOf = (name: string): number =>
      Number(new RegExp(`^${name} (.+)$`, "m").exec(metrics)?.[1]);
    await sleep(SETTLE_MS);
    return {
      durationMs,
      memoryBytes: valueOf("process_resident_memory_bytes"),
      longestBlockMs: valueOf("nodejs_eventloop_lag_max_seconds") * 1_000,
    };
  } finally {
    const ended = new Promise((done) => broker.once("exit", done));
    broker.kill("SIGTERM");
    await ended;
  }
}

function print(what: string, { durationMs, memoryBytes, longestBlockMs }: Start): void {
  const duration = `${(durationMs / 1_000).toFixed(2)} s`;
  const memory = `${Math.round(memoryBytes / MEGABYTE)} MB`;
  console.log(
    `${what}: ${duration}, ${memory}, event loop blocked ${longestBlockMs.toFixed(0)} ms`,
  );
}
