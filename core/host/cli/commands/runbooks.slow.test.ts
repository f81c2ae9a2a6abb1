import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { afterAll, expect, test } from "vitest";
import { runCommand } from "../../testing/runCommand.ts";
import { testPort } from "../../testing/testPorts.ts";
import { bundled } from "../../../../scripts/build/testBundle.ts";

const PROGRAM = await bundled();
const PAGE = readFileSync(new URL("../../../../docs/broker.md", import.meta.url), "utf8");
const PORT = testPort("runbooks");
const FIRST = `127.0.0.1:${PORT}`;
const RECORDS = 12;
const WAIT = { timeout: 90_000, interval: 250 };

const folder = mkdtempSync(join(tmpdir(), "chronik-runbooks-"));
const brokers = new Map<string, { readonly child: ChildProcess; log: string }>();

afterAll(async () => {
  for (const id of brokers.keys()) await stop(id, "SIGKILL");
  rmSync(folder, { recursive: true });
});

/** The arguments of each command under a heading, with the hosts a to d replaced by local ports. */
function commandsOf(heading: string): string[][] {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(heading))!;
  const local = section.replaceAll(
    /([a-d])\.example:9092/g,
    (_, host: string) => `127.0.0.1:${PORT + "abcd".indexOf(host)}`,
  );
  return [...local.matchAll(/^npx --no-install chronik (.*)$/gm)].map(([, line]) =>
    line!.split(" "),
  );
}

async function follow(heading: string): Promise<void> {
  const commands = commandsOf(heading);
  expect(commands).not.toEqual([]);
  for (const args of commands) {
    if (args[0] === "broker") start(args);
    // A command can time out while the cluster is still busy with the previous step.
    else await expect.poll(() => outcomeOf(args), WAIT).toBe("done");
  }
}

async function outcomeOf(args: readonly string[]): Promise<string> {
  const { code, out, err } = await runCommand(args.at(-1)!, args.slice(0, -2));
  const isDone = code === 0 && (args[1] !== "health" || out.includes("healthy"));
  return isDone ? "done" : `${args.join(" ")}: ${out}${err}`;
}

function start(args: readonly string[]): void {
  const id = args[args.indexOf("--id") + 1]!;
  const own = args.map((arg) => (arg === "/var/lib/chronik" ? join(folder, id) : arg));
  const child = spawn(process.execPath, [PROGRAM, ...own]);
  const broker = { child, log: "" };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (data) => (broker.log += String(data)));
  }
  brokers.set(id, broker);
}

async function stop(id: string, signal: NodeJS.Signals): Promise<void> {
  const { child } = brokers.get(id)!;
  brokers.delete(id);
  if (child.exitCode !== null) return;
  child.kill(signal);
  await once(child, "close");
}

async function logs(id: string, text: RegExp): Promise<void> {
  await expect.poll(() => brokers.get(id)!.log, WAIT).toMatch(text);
}

async function expectCluster(voters: string): Promise<void> {
  const status = async (): Promise<string> => (await runCommand(FIRST, ["cluster", "status"])).out;
  await expect.poll(status, WAIT).toContain(`voters: ${voters}\n`);
  await expect.poll(() => outcomeOf(["cluster", "health", "--at", FIRST]), WAIT).toBe("done");
  const admin = new Kafka({ brokers: [FIRST], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const stored = async (): Promise<number> => {
    const offsets = await admin.fetchTopicOffsets("orders").catch(() => []);
    return offsets.reduce((sum, { high, low }) => sum + Number(high) - Number(low), 0);
  };
  await expect.poll(stored, WAIT).toBe(RECORDS);
  await admin.disconnect();
}

test("the runbooks for replacing a disk and for adding and removing a broker lose no records", async () => {
  await follow("Start a cluster");
  for (const id of ["1", "2", "3"]) await logs(id, /Kafka runs at/);
  const kafka = new Kafka({ brokers: [FIRST], logLevel: logLevel.NOTHING });
  const created = await runCommand(FIRST, ["topics", "create", "orders", "--partitions", "4"]);
  expect(created.code).toBe(0);
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  const messages = Array.from({ length: RECORDS }, (_, at) => ({ value: "x", partition: at % 4 }));
  await producer.send({ topic: "orders", messages });
  await producer.disconnect();

  await stop("3", "SIGKILL");
  rmSync(join(folder, "3"), { recursive: true });
  await follow("Replace a lost disk");
  await logs("3", /WARN.*is empty[^]*Kafka runs at/);
  await expectCluster("n1, n2, n3");

  await follow("Add a broker");
  await logs("4", /Kafka runs at/);
  await expectCluster("n1, n2, n3, n4");

  // n1's broker list does not include the new broker.
  await stop("1", "SIGTERM");
  start(commandsOf("Start a cluster")[0]!);
  await logs("1", /Kafka runs at/);
  await expectCluster("n1, n2, n3, n4");

  await stop("4", "SIGTERM");
  await follow("Remove a broker");
  await expectCluster("n1, n2, n3");
  start(commandsOf("Add a broker")[0]!);
  await logs("4", /Broker 4 was removed from the cluster/);
  await expectCluster("n1, n2, n3");
}, 600_000);
