import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import type { KafkaConfig } from "kafkajs";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { BrokerConfig } from "../../broker/index.ts";
import { sendAdminRequest } from "../client/adminClient.ts";
import { runBroker } from "./runBroker.ts";
import type { BrokerOptions } from "./brokerOptions.ts";
import type { RunningBroker } from "./runBroker.ts";
import { testPort } from "../testing/testPorts.ts";

let folder: string;
const PORT = testPort("runBroker");
const addresses = [0, 1, 2].map((at) => `127.0.0.1:${PORT + at}`);
const running: RunningBroker[] = [];
const logged: string[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "chronik-broker-"));
  logged.length = 0;
});

afterEach(async () => {
  for (const broker of running) await broker.stop();
  rmSync(folder, { recursive: true });
});

async function start(
  config: Partial<BrokerConfig> = {},
  options: Partial<BrokerOptions> = {},
): Promise<void> {
  await Promise.all(addresses.map((_, at) => startOne(at + 1, config, options)));
  await Promise.all(running.map(({ ready }) => ready));
}

async function startOne(
  id: number,
  differing: Partial<BrokerConfig>,
  options: Partial<BrokerOptions> = {},
): Promise<void> {
  const log = (line: string): void => void logged.push(line);
  // Short timers keep elections fast.
  const config = { tickUs: 20_000, brokerHeartbeatIntervalUs: 50_000, ...differing };
  const own = { id, addresses, folder: join(folder, `n${id}`), config, log };
  running[id - 1] = await runBroker({ ...own, ...options });
}

const client = (config: Partial<KafkaConfig> = {}): Kafka =>
  new Kafka({ brokers: [...addresses], logLevel: logLevel.NOTHING, ...config });

test("acknowledged records survive a restart of all brokers", async () => {
  await start();
  const producer = client().producer({ idempotent: true });
  const admin = client().admin();
  await Promise.all([producer.connect(), admin.connect()]);
  const topics = [{ topic: "orders", numPartitions: 1, replicationFactor: 3 }];
  await admin.createTopics({ topics });
  for (let order = 0; order < 20; order++) {
    await producer.send({ topic: "orders", messages: [{ key: "k", value: `${order}` }] });
  }
  await Promise.all([producer.disconnect(), admin.disconnect()]);
  for (const broker of running) await broker.stop();

  await start();
  const again = client().admin();
  await again.connect();
  await expect
    .poll(async () => (await again.fetchTopicOffsets("orders").catch(() => []))[0]?.high)
    .toBe("20");
  await again.disconnect();
});

test("a rolling restart never makes a client wait for a session timeout", async () => {
  const brokerSessionTimeoutUs = 60_000_000;
  await start({ brokerSessionTimeoutUs });
  const kafka = client({ retry: { initialRetryTime: 20 } });
  const producer = kafka.producer({ idempotent: true });
  const admin = kafka.admin();
  await Promise.all([producer.connect(), admin.connect()]);
  const topics = [{ topic: "orders", numPartitions: 3, replicationFactor: 3 }];
  await admin.createTopics({ topics });
  const steady = { isRunning: true, longestMs: 0, sent: 0 };
  const sending = (async () => {
    while (steady.isRunning) {
      const sentMs = performance.now();
      const partition = steady.sent++ % 3;
      await producer.send({ topic: "orders", messages: [{ value: "order", partition }] });
      steady.longestMs = Math.max(steady.longestMs, performance.now() - sentMs);
    }
  })();
  for (const id of [1, 2, 3]) {
    await running[id - 1]?.handOverAndStop();
    await startOne(id, { brokerSessionTimeoutUs });
    await running[id - 1]?.ready;
  }
  steady.isRunning = false;
  await sending;
  expect(steady.longestMs).toBeLessThan(10_000);
  // A broker that has just restarted may still be waiting for its new leader epoch.
  const stored = async (): Promise<number> => {
    const offsets = await admin.fetchTopicOffsets("orders").catch(() => []);
    return offsets.reduce((sum, { high }) => sum + Number(high), 0);
  };
  await expect.poll(stored).toBe(steady.sent);
  await Promise.all([producer.disconnect(), admin.disconnect()]);
}, 120_000);

test("admin commands work while a broker is down", async () => {
  await start();
  const ask = () => sendAdminRequest(addresses, { kind: "listNodes" });
  expect((await ask())?.result?.rows).toHaveLength(3);
  await running[0]?.stop();
  await expect.poll(async () => (await ask())?.result?.rows.length).toBe(3);
  for (const broker of running) await broker.stop();
  expect(await ask()).toBeNull();
});

test("a second process for the same broker does not touch the first process's files", async () => {
  await start();
  const second = { id: 1, addresses, folder: join(folder, "n1"), log: () => {} };
  await expect(runBroker(second)).rejects.toThrow(`is in use by process ${process.pid}`);
});

test("the other brokers find a broker that restarts at a different address", async () => {
  const shared = { cluster: "moving" };
  await start({}, shared);
  await running[2]?.stop();
  const moved = [...addresses.slice(0, 2), `127.0.0.1:${PORT + 3}`];
  await startOne(3, {}, { ...shared, addresses: moved });
  // The broker becomes ready only after the controller has reached it.
  await running[2]?.ready;
  const admin = client().admin();
  await admin.connect();
  const ports = async () => (await admin.describeCluster()).brokers.map(({ port }) => port);
  await expect.poll(ports).toContain(PORT + 3);
  await admin.disconnect();
});

test("clients get the advertised address, even after it changes", async () => {
  for (const advertised of [`localhost:${PORT}`, `127.0.0.1:${PORT}`]) {
    const listenAt = [`127.0.0.1:${PORT}`, `127.0.0.1:${PORT + 1}`];
    const at = { addresses: [`elsewhere.example:${PORT + 2}`], listenAt, advertised };
    running[0] = await runBroker({ id: 1, folder: join(folder, "n1"), ...at, log: () => {} });
    await running[0]?.ready;
    const admin = new Kafka({ brokers: [listenAt[1]!], logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    const { brokers } = await admin.describeCluster();
    expect(brokers).toEqual([{ nodeId: 1, host: advertised.split(":")[0], port: PORT }]);
    await admin.disconnect();
    await running[0]?.stop();
  }
});
