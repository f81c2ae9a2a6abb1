import dns from "node:dns";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { nodeId } from "../../../base/ids.ts";
import { sendAdminRequest } from "../../client/adminClient.ts";
import { Cluster } from "../../client/cluster.ts";
import { createTopics } from "../../client/createTopics.ts";
import { FaultyProxy } from "../../testing/faultyProxy.ts";
import { testPort } from "../../testing/testPorts.ts";
import type { BrokerOptions } from "../brokerOptions.ts";
import { EventLog } from "../log/eventLog.ts";
import { Monitor } from "../monitoring/monitor.ts";
import { runBroker } from "../runBroker.ts";
import type { RunningBroker } from "../runBroker.ts";
import { NO_CREDENTIALS } from "../../net/security/security.ts";
import { TestCertificates } from "../testing/certificates.ts";
import { hostAndPort } from "../../net/address.ts";
import { handshakeOf } from "./handshake.ts";
import type { Handshake } from "./handshake.ts";
import { connectToBroker } from "./peerConnection.ts";

const WAIT = { timeout: 25_000 };
const PORT = testPort("peerLinks");
const IDS = [1, 2, 3];
const direct = (id: number): string => `127.0.0.1:${PORT + id}`;
const proxied = (id: number): string => `127.0.0.1:${PORT + 10 + id}`;

let folder: string;
let proxies: FaultyProxy[];
const brokers = new Map<number, { running: RunningBroker; monitor: Monitor; lines: string[] }>();

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "chronik-links-"));
  proxies = await Promise.all(IDS.map((id) => FaultyProxy.listen(proxied(id), direct(id))));
});

afterEach(async () => {
  await Promise.all([...brokers.values()].map(({ running }) => running.stop()));
  await Promise.all(proxies.map((proxy) => proxy.close()));
  brokers.clear();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

async function start(id: number, options: Partial<BrokerOptions> = {}): Promise<RunningBroker> {
  const lines: string[] = [];
  const log = new EventLog({ node: id, format: "text", level: "error", write: () => {} });
  const monitor = new Monitor(log, false);
  const running = await runBroker({
    id,
    cluster: "links",
    addresses: IDS.map(proxied),
    listenAt: [direct(id)],
    folder: join(folder, `n${id}`),
    config: { tickUs: 50_000, brokerHeartbeatIntervalUs: 100_000 },
    log: (text) => void lines.push(text),
    warn: (event, text) => void lines.push(`${event}: ${text}`),
    observer: monitor,
    ...options,
  });
  brokers.set(id, { running, monitor, lines });
  return running;
}

async function startAll(options: Partial<BrokerOptions> = {}): Promise<void> {
  await Promise.all(IDS.map(async (id) => (await start(id, options)).ready));
  // A broker may have found another one unreachable that was slow to start.
  for (const { lines } of brokers.values()) lines.length = 0;
}

const healthOf = (id: number) => brokers.get(id)!.monitor.health;
const linesOf = (id: number, pattern: RegExp) =>
  brokers.get(id)!.lines.filter((line) => pattern.test(line));
const warnings = (): string => IDS.flatMap((id) => healthOf(id).warnings()).join(" ");
const problems = () => IDS.flatMap((id) => healthOf(id).problem()?.message ?? []);

function dial(id: number, handshake: Handshake): void {
  connectToBroker(hostAndPort(direct(id)), handshake, NO_CREDENTIALS, {
    accepted: () => {},
    rejected: () => {},
    frame: () => {},
  });
}

test("an address that leads to another broker is named once on both ends, until it is right", async () => {
  await startAll();
  await Promise.all([...brokers.values()].map(({ running }) => running.stop()));
  proxies[1]!.target = direct(3);
  const [third, first] = [await start(3), await start(1)];
  await Promise.all([first.ready, third.ready]);
  const wrong = `${proxied(2)}, the address of n2, leads to n3.`;
  await expect.poll(() => healthOf(3).warnings().join(), WAIT).toContain("n1 reached n3");
  expect(healthOf(1).warnings()).toEqual([expect.stringContaining(wrong)]);
  await sleep(2_000);
  expect(linesOf(1, /n2/)).toEqual([expect.stringContaining(`peerRejected: ${wrong}`)]);
  expect(linesOf(3, /n1 reached/)).toEqual([expect.stringMatching(/^peerRejected: /)]);

  proxies[1]!.target = direct(2);
  await start(2);
  await expect.poll(problems, WAIT).toEqual([]);
  await expect.poll(warnings, WAIT).toBe("");
});

test("brokers of another cluster at the addresses of others do not stop a broker", async () => {
  await startAll();
  const addresses = [4, 5].map(direct);
  const foreign = { cluster: "other", addresses: ["", "", "", ...addresses] };
  await Promise.all([4, 5].map(async (id) => (await start(id, foreign)).ready));
  for (const id of [2, 3]) {
    proxies[id - 1]!.target = direct(id + 2);
    proxies[id - 1]!.reset();
  }
  await expect.poll(() => healthOf(1).warnings().join(), WAIT).toMatch(/n[45].*n[45]/);
  await sleep(1_000);
  for (const id of [4, 5]) expect(linesOf(id, /n1 belongs/)).toHaveLength(1);
  for (const id of [2, 3]) proxies[id - 1]!.target = direct(id);
  await expect.poll(warnings, WAIT).toBe("");
  expect(await Promise.race([brokers.get(1)!.running.stopped, sleep(0, "running")])).toBe(
    "running",
  );
});

test.each([
  ["both directions", ["forward", "backward"]],
  ["the direction of the messages", ["forward"]],
] as const)("connections that go silent in %s are replaced", async (_, directions) => {
  await startAll();
  for (const proxy of proxies) proxy.silence(directions);
  await expect
    .poll(() => IDS.flatMap((id) => linesOf(id, /does not respond/)), WAIT)
    .not.toEqual([]);
  const cluster = new Cluster([direct(1)]);
  onTestFinished(() => cluster.close());
  await createTopics(cluster, ["orders"], { partitionCount: 3, replicationFactor: 3, configs: [] });
  await expect.poll(problems, WAIT).toEqual([]);
  await expect.poll(warnings, WAIT).toBe("");
});

test("a broker that cannot reach its peers names each link once", async () => {
  await startAll();
  for (const proxy of proxies) {
    proxy.onConnection = (connection) => connection.silence();
    proxy.silence();
  }
  for (const id of [2, 3]) {
    const link = `n${id} at ${proxied(id)} is unreachable: it does not respond.`;
    await expect.poll(() => healthOf(1).problem()?.message, WAIT).toContain(link);
  }
  await sleep(6_000);
  expect(linesOf(1, /n2 at/)).toEqual([expect.stringMatching(/^peerUnreachable: /)]);
  for (const proxy of proxies) proxy.onConnection = null;
  await expect.poll(problems, WAIT).toEqual([]);
});

test("with TLS, a broker that is down has not rejected anyone, even if its host has two addresses", async () => {
  const both = ["127.0.0.1", "127.0.0.2"].map((address) => ({ address, family: 4 }));
  const { lookup } = dns;
  vi.spyOn(dns, "lookup").mockImplementation(((host: string, ...rest: [never, Function]) =>
    host === "n2.test"
      ? process.nextTick(rest[1], null, both)
      : lookup(host, ...(rest as [never, never]))) as never);
  const certificates = new TestCertificates(folder);
  const tls = { keystore: certificates.issue("n1", "IP:127.0.0.1"), truststore: certificates.ca };
  // The proxy of n3 accepts a connection and then resets it, as a broker does that is killed.
  await start(1, { addresses: [direct(1), `n2.test:${PORT + 2}`, proxied(3)], security: { tls } });
  await expect.poll(() => healthOf(1).warnings(), WAIT).toHaveLength(2);
  expect(healthOf(1).warnings().join()).toContain("is unreachable: ECONNREFUSED.");
  expect(linesOf(1, /rejected/i)).toEqual([]);
});

test("add-node says that the new broker is too old, which the log names once", async () => {
  await startAll();
  const old = { ...handshakeOf("broker", "links", 4), release: "0.8.0", metadataVersion: 2 };
  const dialing = setInterval(() => IDS.forEach((id) => dial(id, old)), 100);
  const command = { kind: "addNode", node: nodeId(4), address: direct(4) } as const;
  const response = await sendAdminRequest(IDS.map(direct), command);
  clearInterval(dialing);
  expect(response?.errorMessage).toMatch(/^n4 runs release 0\.8\.0, which is too old/);
  expect(linesOf(1, /too old/)).toHaveLength(1);
});
