import { execFile, spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, test } from "vitest";
import { bundled } from "../../../../scripts/build/testBundle.ts";
import { ensureDnsmasq } from "../../../../scripts/install.mjs";
import type { Identity } from "../../storage/disk/identity.ts";
import { testPort } from "../../testing/testPorts.ts";
import { TestCertificates } from "../testing/certificates.ts";
import { DnsServer } from "../testing/dnsServer.ts";

const PROGRAM = await bundled();
const PORT = testPort("discovery");
const METRICS_PORT = PORT + 10;
const NAME = "_kafka._tcp.chronik.test";
const HOSTS = ["a", "b", "c", "d", "e", "f"].map((label) => `${label}.chronik.test`);
const [A = "", B = "", C = "", D = "", E = "", F = ""] = HOSTS.map(
  (host, at) => `${host}:${PORT + 1 + at}`,
);
const dns = new DnsServer(ensureDnsmasq(), PORT);

interface Started {
  readonly child: ChildProcess;
  /** The messages of each event so far. */
  readonly logged: (event: string) => string;
}

let folder = "";
let children: ChildProcess[] = [];

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "chronik-discovery-"))));
afterEach(async () => {
  await Promise.all(children.map((child) => stop(child, "SIGKILL")));
  children = [];
  await dns.stop();
  rmSync(folder, { recursive: true, force: true });
});

function start(id: number, flags: readonly string[] = [], name = NAME): Started {
  const own = ["--id", `${id}`, "--data", join(folder, `n${id}`), "--log-format", "json"];
  const cluster = flags.includes("--config") ? [] : ["--cluster", name, "--cluster-size", "3"];
  const args = [dns.nodeOption, PROGRAM, "broker", ...own, ...cluster, ...flags];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  children.push(child);
  const log: { readonly event: string; readonly message: string }[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => log.push(JSON.parse(line)));
  const logged = (event: string): string =>
    log.flatMap((line) => (line.event === event ? line.message : [])).join("\n");
  return { child, logged };
}

/** Resolves to the exit code. */
async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
  if (child.kill(signal)) await once(child, "close");
  return child.exitCode;
}

const logs = (broker: Started, event: string, text: string): Promise<void> =>
  expect.poll(() => broker.logged(event)).toContain(text);

const serves = (broker: Started, address: string): Promise<void> =>
  logs(broker, "ready", `Kafka runs at ${address}`);

async function chronik(args: readonly string[], input = ""): Promise<string> {
  const running = promisify(execFile)(process.execPath, [dns.nodeOption, PROGRAM, ...args]);
  running.child.stdin?.end(input);
  return (await running).stdout;
}

function identityOf(id: number): Pick<Identity, "clusterId" | "discovered"> {
  const path = join(folder, `n${id}`, "identity.json");
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : { clusterId: "" };
}

const clusterIdOf = (id: number): string => identityOf(id).clusterId;

test("waits for the right records, names each problem, and then starts one cluster", async () => {
  const first = start(1, ["--metrics-port", `${METRICS_PORT}`]);
  await logs(first, "discovering", `Cannot resolve the SRV name ${NAME} (ECONNREFUSED).`);
  await dns.serve({}, HOSTS);
  await logs(first, "discovering", `Cannot resolve the SRV name ${NAME} (ENOTFOUND).`);

  await dns.serve({ [NAME]: [B, A, A] }, HOSTS);
  const config = join(folder, "server.properties");
  writeFileSync(config, `cluster=${NAME.toUpperCase()}.\ncluster.size=3\n`);
  const second = start(2, ["--config", config]);
  const tooFew = `${NAME} has 2 records (${A}, ${B}), and no running cluster was found there. A new cluster needs exactly 3 records`;
  for (const broker of [first, second]) await logs(broker, "discovering", tooFew);
  const health = await fetch(`http://127.0.0.1:${METRICS_PORT}/healthz`);
  expect([health.status, await health.text()]).toEqual([503, expect.stringContaining(tooFew)]);

  await dns.serve({ [NAME]: [A, B, C, D] }, HOSTS);
  for (const broker of [first, second]) await logs(broker, "discovering", "has 4 records");
  expect([1, 2].filter((id) => existsSync(join(folder, `n${id}`)))).toEqual([]);

  await dns.serve({ [NAME]: [B, C, A] }, HOSTS.slice(0, 2));
  for (const broker of [first, second]) await logs(broker, "unhealthy", "Waiting for n3.");
  await logs(first, "peerRejected", `Cannot resolve ${C}, the address of n3 (ENOTFOUND).`);
  const third = start(3);
  await logs(third, "discovering", "Cannot resolve the host c.chronik.test (ENOTFOUND).");

  await dns.serve({ [NAME]: [C, A, B] }, HOSTS);
  await serves(first, A);
  await serves(second, B);
  await serves(third, C);
  await expect.poll(() => new Set([1, 2, 3].map(clusterIdOf)).size).toBe(1);
  expect(clusterIdOf(1)).not.toBe("");
});

test("two different responses of the right size start no cluster until they agree", async () => {
  const other = "_kafka._tcp.stale.test";
  await dns.serve({ [NAME]: [A, B, C], [other]: [D, E, F] }, HOSTS);
  const [first, second] = [start(1), start(2)];
  const [third, fourth] = [start(3, [], other), start(4, [], other)];
  for (const broker of [first, second]) await logs(broker, "unhealthy", "Waiting for n3.");
  await logs(third, "unhealthy", "Waiting for n1 and n2.");
  await logs(fourth, "discovering", "Broker 4 can only join one, because --cluster-size is 3.");
  expect([1, 2, 3, 4].map(clusterIdOf)).toEqual(["", "", "", ""]);

  await stop(third.child, "SIGKILL");
  await serves(start(3), C);
  await expect.poll(() => clusterIdOf(1)).not.toBe("");
  await expect.poll(() => clusterIdOf(3)).toBe(clusterIdOf(1));
});

test("a broker switches between a list and an SRV name", async () => {
  await dns.serve({ [NAME]: [A, B, C] }, HOSTS);
  // The ids of a list need not follow the order of the hosts.
  const list = [C, A, B].join();
  const [first, second, third] = [start(1, [], list), start(2, [], list), start(3, [], list)];
  await serves(first, C);
  await serves(second, A);
  await serves(third, B);
  await expect.poll(() => [1, 2].map(clusterIdOf)).not.toContain("");

  await stop(first.child, "SIGINT");
  const switched = start(1);
  await serves(switched, C);
  expect(identityOf(1).discovered).toBe(list);

  await stop(switched.child, "SIGINT");
  await serves(start(1, [], list), C);
  expect(identityOf(1).discovered).toBeUndefined();
});

test.each(["SIGTERM", "SIGINT"] as const)("stops on %s while DNS is silent", async (signal) => {
  await dns.serve({}, HOSTS);
  dns.freeze();
  const broker = start(1);
  await logs(broker, "discovering", `Cannot resolve the SRV name ${NAME} (ETIMEOUT).`);
  expect(await stop(broker.child, signal)).toBe(0);
  expect(broker.logged("stopped")).toBe("Broker stopped.");
});

test("a cluster with TLS and users grows, replaces a lost disk, and restarts without its records", async () => {
  const certificates = new TestCertificates(folder);
  const users = join(folder, "users.json");
  await chronik(["users", "add", "alice", "--users", users], "secret\n");
  const trust = ["--tls-ca", certificates.ca, "--users", users];
  const secure = (address: string): string[] => {
    const [host = ""] = address.split(":");
    return [...trust, "--tls", certificates.issue(host, `DNS:${host}`)];
  };
  const client = (args: readonly string[], input?: string): Promise<string> =>
    chronik([...args, "--at", B, ...trust], input);

  await dns.serve({ [NAME]: [D, C, B] }, HOSTS);
  const addresses = [B, C, D, A];
  const startAt = (id: number, flags: readonly string[] = []): Started =>
    start(id, [...secure(addresses[id - 1]!), ...flags]);
  const founders = [1, 2, 3].map((id) => startAt(id));
  for (const [at, broker] of founders.entries()) await serves(broker, addresses[at]!);
  await client(["topics", "create", "orders"]);
  await client(["produce", "orders"], "kept\n");

  // The new host sorts first, so every position in the response changes.
  const fourth = startAt(4);
  await logs(fourth, "discovering", "Add a record for broker 4");
  await dns.serve({ [NAME]: [A, B, C, D] }, HOSTS);
  await logs(fourth, "joining", `add-node --id 4 --addr ${A}`);
  await client(["cluster", "add-node", "--id", "4", "--addr", A]);
  await serves(fourth, A);

  await stop(founders[2]!.child, "SIGKILL");
  rmSync(join(folder, "n3"), { recursive: true });
  const replaced = startAt(3);
  await serves(replaced, D);
  expect(replaced.logged("diskReplaced")).not.toBe("");

  await Promise.all(children.map((child) => stop(child, "SIGINT")));
  await dns.stop();
  const listening = startAt(1, ["--listeners", `127.0.0.1:${PORT + 2}`]);
  await logs(listening, "recovered", "Recovered");
  const waiting = startAt(2);
  await logs(waiting, "discovering", "Cannot resolve the host c.chronik.test (ECONNREFUSED).");
  await dns.serve({}, HOSTS);
  const restarted = [listening, waiting, startAt(3), startAt(4)];
  for (const [at, broker] of restarted.entries()) await serves(broker, addresses[at]!);
  expect(await client(["consume", "orders", "--max", "1"])).toBe("kept\n");
  expect(dns.queries).toContain("query[A] c.chronik.test");
  expect(dns.queries.filter((query) => query.includes("SRV"))).toEqual([]);
});

/** Starts the brokers, in id order, and waits until each has stored the cluster's id. */
async function startAll(addresses: readonly string[], name = NAME): Promise<Started[]> {
  const brokers = addresses.map((_, at) => start(at + 1, [], name));
  for (const [at, broker] of brokers.entries()) await serves(broker, addresses[at]!);
  await expect.poll(() => brokers.map((_, at) => clusterIdOf(at + 1))).not.toContain("");
  return brokers;
}

async function loseDisk(id: number, { child }: Started): Promise<void> {
  await stop(child, "SIGTERM");
  rmSync(join(folder, `n${id}`), { recursive: true });
}

test("a broker that has moved returns to the SRV name, and its id moves with it", async () => {
  await dns.serve({ [NAME]: [A, B, C] }, HOSTS);
  const [, , third] = await startAll([A, B, C]);
  await stop(third!.child, "SIGTERM");
  const listed = start(3, [], [A, B, D].join());
  await serves(listed, D);
  await stop(listed.child, "SIGTERM");

  await dns.serve({ [NAME]: [A, B, C, D] }, HOSTS);
  const moved = start(3);
  await serves(moved, D);
  for (const id of [1, 2, 3]) {
    await expect.poll(() => identityOf(id).discovered).toBe([A, B, D].join());
  }

  await loseDisk(3, moved);
  await dns.serve({ [NAME]: [A, B, C] }, HOSTS);
  const empty = start(3);
  await logs(empty, "discovering", `the cluster knows broker 3 as ${D}`);
  await dns.serve({ [NAME]: [A, B, D] }, HOSTS);
  await serves(empty, D);
});

test("a cluster with a list of IP addresses switches to an SRV name, also on an empty disk", async () => {
  await dns.serve({ [NAME]: [A, B, C] }, HOSTS);
  const list = [C, A, B].map((address) => address.replace(/.*:/, "127.0.0.1:"));
  const [first, second] = await startAll(list, list.join());
  await stop(first!.child, "SIGTERM");
  await serves(start(1), C);
  expect(identityOf(1).discovered).toBe([C, A, B].join());

  await loseDisk(2, second!);
  await serves(start(2), A);
  expect(clusterIdOf(2)).toBe(clusterIdOf(1));
});

test.each([
  ["an SRV name", NAME, NAME],
  ["a list", [A, B, C].join(), [A, B, D].join()],
])("with %s, a removed broker's id can be used on another host", async (_, before, after) => {
  await dns.serve({ [NAME]: [A, B, C] }, HOSTS);
  const [, , third] = await startAll([A, B, C], before);
  await loseDisk(3, third!);
  await dns.serve({ [NAME]: [A, B, D] }, HOSTS);
  const successor = start(3, [], after);
  if (after === NAME) await logs(successor, "discovering", "remove-node --id 3");
  else await logs(successor, "peerRejected", "n3 belongs to the cluster");
  expect(clusterIdOf(3)).toBe("");

  await chronik(["cluster", "remove-node", "--id", "3", "--at", A]);
  await serves(successor, D);
  expect(clusterIdOf(3)).toBe(clusterIdOf(1));
});

test("with TLS, a removed broker's successor needs a certificate only for its own host", async () => {
  const certificates = new TestCertificates(folder);
  const trust = ["--tls-ca", certificates.ca];
  const startIn = (id: number, list: readonly string[]): Started => {
    const [host = ""] = list[id - 1]!.split(":");
    return start(id, [...trust, "--tls", certificates.issue(host, `DNS:${host}`)], list.join());
  };
  await dns.serve({}, HOSTS);
  const founders = [1, 2, 3].map((id) => startIn(id, [A, B, C]));
  for (const [at, address] of [A, B, C].entries()) await serves(founders[at]!, address);
  await loseDisk(3, founders[2]!);
  const successor = startIn(3, [A, B, D]);
  await logs(successor, "peerRejected", "n3 belongs to the cluster");
  await chronik(["cluster", "remove-node", "--id", "3", "--at", A, ...trust]);
  await serves(successor, D);

  // The other brokers' lists still have the former host.
  await stop(successor.child, "SIGTERM");
  await serves(startIn(3, [A, B, D]), D);
});
