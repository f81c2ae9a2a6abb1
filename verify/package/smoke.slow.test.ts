/**
 * `npm run smoke`: the installed package's use of sockets, threads, files and locks. This file also runs on Windows
 * and macOS, so it uses no shell, no process group and no signal but SIGKILL.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished, test } from "vitest";
import type * as Cluster from "../../core/host/cluster.ts";
import type * as Storage from "../../core/host/storage.ts";
import type * as Raft from "../../core/raft/index.ts";
import { PACK_TIMEOUT_MS, packOnce } from "./tarballs.ts";
import { AWKWARD_NAME, freePort, UserFolder } from "./userFolder.ts";

const COMMAND = "node_modules/@chronik/core/dist/host/chronik.js";
/** Enough records of 100 kB to fill two segments of 1 MiB. */
const RECORDS = 25;

let user: UserFolder;
let installed: typeof Cluster & typeof Storage & typeof Raft;

beforeAll(async () => {
  user = new UserFolder(AWKWARD_NAME);
  user.install((await packOnce()).core);
  user.write(
    "installed.mjs",
    `export * from "@chronik/core/cluster";
    export * from "@chronik/core/storage";
    export * from "@chronik/core/raft";`,
  );
  // Vitest would load an import itself, instead of leaving it to Node.js.
  installed = createRequire(import.meta.url)(join(user.path, "installed.mjs")) as typeof installed;
}, PACK_TIMEOUT_MS);

afterAll(() => user.remove());

interface RunningCommand {
  readonly stdin: Writable;
  prints(text: string): Promise<void>;
  /** Waits for the command to end. */
  result(): Promise<{ readonly status: number | null; readonly output: string }>;
  kill(): Promise<void>;
}

function chronik(...args: readonly string[]): RunningCommand {
  const child = spawn(process.execPath, [COMMAND, ...args], { cwd: user.path });
  let output = "";
  let isClosed = false;
  const closed = once(child, "close").then(() => (isClosed = true));
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => (output += text));
  }
  async function kill(): Promise<void> {
    child.kill("SIGKILL");
    await closed;
  }
  onTestFinished(kill);
  onTestFailed(() => console.error(`chronik ${args.join(" ")}\n${output.slice(-2_000)}`));
  return {
    stdin: child.stdin,
    async prints(text) {
      await expect.poll(() => isClosed || output.includes(text)).toBe(true);
      expect(output).toContain(text);
    },
    result: () => closed.then(() => ({ status: child.exitCode, output })),
    kill,
  };
}

const startBroker = (data: string, port: number): RunningCommand =>
  chronik("broker", `--data=${data}`, `--port=${port}`, `--log.segment.bytes=${2 ** 20}`);

async function produce(
  brokers: readonly string[],
  topic: string,
  midway?: () => Promise<void>,
): Promise<void> {
  const kafka = new Kafka({
    brokers: [...brokers],
    logLevel: logLevel.NOTHING,
    retry: { retries: 10 },
  });
  const producer = kafka.producer({
    idempotent: true,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  try {
    for (let at = 0; at < RECORDS; at++) {
      if (at === Math.floor(RECORDS / 2)) await midway?.();
      await producer.send({ topic, messages: [{ key: `${at}`, value: topic.padEnd(100_000) }] });
    }
  } finally {
    await producer.disconnect();
  }
}

test("npm finds the chronik command", () => {
  expect(user.run("npm", ["exec", "--offline", "--no", "--", "chronik", "--help"])).toContain(
    "Usage: chronik",
  );
});

test.each([false, true])(
  "a test cluster keeps a client's records when the leader dies (worker: %s)",
  async (worker) => {
    const cluster = await installed.startCluster({ worker, topics: ["orders"] });
    onTestFinished(() => cluster.stop());
    await produce(cluster.brokers, "orders", async () =>
      cluster.kill(await cluster.leaderOf("orders", 0)),
    );
    expect((await cluster.records("orders")).length).toBe(RECORDS);
    const file = join(user.path, `run-${worker}.jsonl`);
    await cluster.save(file);
    expect(statSync(file).size).toBeGreaterThan(0);
  },
);

test("chronik dev reads lines that end in CRLF, and serves the page and the manual", async () => {
  const [port, pagePort] = await Promise.all([freePort(), freePort()]);
  // Further brokers would take the following ports, which may be in use.
  const dev = chronik("dev", "--brokers=1", `--port=${port}`, `--page-port=${pagePort}`);
  dev.stdin.write("createTopic a\r\nproduce a value=paid\r\nrecords a\r\n");
  await dev.prints('"paid"');
  for (const path of ["", "manual/", "manual/images/lab.webp"]) {
    expect((await fetch(`http://localhost:${pagePort}/${path}`)).status, path).toBe(200);
  }
});

test("a killed broker keeps topics whose names are long, reserved on Windows or differ only in case", async () => {
  const topics = ["orders", "Orders", "con", "aux.events", "nul.x", "t".repeat(249)];
  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const first = startBroker("restarted", port);
  await first.prints("runs at");
  for (const topic of topics) await produce([address], topic);
  await first.kill();

  await startBroker("restarted", port).prints("runs at");
  for (const topic of topics) {
    const { status, output } = await chronik(
      "consume",
      topic,
      "--until-end",
      `--at=${address}`,
    ).result();
    const records = output.split("\n").filter((line) => line.includes(`${topic} `)).length;
    expect({ status, records }, topic).toEqual({ status: 0, records: RECORDS });
  }
});

test("a second broker cannot open a data directory that is in use", async () => {
  await startBroker("locked", await freePort()).prints("runs at");
  const second = startBroker("locked", await freePort());
  await second.prints("is in use by");
  expect((await second.result()).status).toBe(1);
});

test("openStorage keeps snapshots across restarts in a path of over 400 characters", async () => {
  const folder = join(user.path, "deep".repeat(50), "deep".repeat(50));
  const id = 1 as Raft.NodeId;
  let applied = 0 as Raft.Index;
  for (let round = 0; round < 4; round++) {
    const storage = await installed.openStorage(folder, { id, initialVoters: [id] });
    const { index, confState } = storage.snapshot().metadata;
    expect(index).toBe(applied);
    const node = new installed.RawNode({
      id,
      storage,
      applied,
      random: () => 0,
      electionTicks: 10,
      heartbeatTicks: 1,
      maxSizePerMsgBytes: 2 ** 20,
      maxInflightMessages: 8,
    });
    for (let tick = 0; tick < 40; tick++) {
      node.tick();
      node.propose(new Uint8Array(200_000));
      while (node.hasReady()) {
        const ready = node.ready();
        await storage.save(ready);
        applied = ready.committedEntries.at(-1)?.index ?? applied;
        node.advance(ready);
      }
    }
    expect(applied).toBeGreaterThan(index);
    await storage.saveSnapshot(applied, Uint8Array.of(round), confState);
    await storage.close();
  }
});
