import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import * as nodeFiles from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { Kafka, logLevel } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import {
  encodeRecordBatch,
  encodeRequest,
  FrameSplitter,
  peekCorrelationId,
} from "../../../wire/index.ts";
import type { FileSystem } from "../../storage/disk/fileDisk.ts";
import { runBroker } from "../runBroker.ts";
import { fetchRequest } from "../../../broker/testing/testCluster.ts";
import { TestCertificates } from "../testing/certificates.ts";
import { CONNECTION_LIMITS } from "./connectionLimits.ts";
import { testPort } from "../../testing/testPorts.ts";

const PORT = testPort("backPressure");
const MEGABYTE = 1_024 * 1_024;
const FRAMES = 150;
/** If the backlog has not grown for this long, the broker has stopped reading. */
const STILL_MS = 2_000;

/** A file system with limited write throughput. */
class SlowFiles {
  bytesPerSecond = Number.POSITIVE_INFINITY;
  writtenBytes = 0;

  readonly files: FileSystem = {
    ...nodeFiles,
    open: async (path, flags) => {
      const handle = await nodeFiles.open(path, flags);
      return new Proxy(handle, {
        get: (target, key: keyof FileHandle) => {
          if (key === "writev") {
            return async (parts: Uint8Array[], position: number) => {
              const bytes = Buffer.concat(parts);
              await sleep((bytes.length / this.bytesPerSecond) * 1_000);
              this.writtenBytes += bytes.length;
              return await target.writev(parts, position);
            };
          }
          const value: unknown = target[key];
          return typeof value === "function" ? value.bind(target) : value;
        },
      });
    },
  };
}

test("throttles a producer that is much faster than the disk, without losing records", async () => {
  const folder = mkdtempSync(join(tmpdir(), "chronik-slow-"));
  const slow = new SlowFiles();
  const address = `127.0.0.1:${PORT}`;
  const options = { id: 1, addresses: [address], folder, log: () => {}, files: slow.files };
  const broker = await runBroker(options);
  onTestFinished(async () => {
    await broker.stop();
    rmSync(folder, { recursive: true });
  });
  await broker.ready;
  const admin = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "orders", replicationFactor: 1 }] });

  slow.bytesPerSecond = MEGABYTE;
  const before = slow.writtenBytes;
  const socket = connect(PORT, "127.0.0.1");
  const sent = { bytes: 0, frames: 0 };
  const sending = (async () => {
    for (const frame = produceFrame(); sent.frames < FRAMES; sent.frames++) {
      await new Promise((resolve) => socket.write(frame, resolve));
      sent.bytes += frame.length;
    }
  })();
  let heldBytes = 0;
  for (let grownAtMs = performance.now(); performance.now() < grownAtMs + STILL_MS;) {
    await sleep(50);
    const nowBytes = sent.bytes - (slow.writtenBytes - before);
    if (nowBytes <= heldBytes) continue;
    heldBytes = nowBytes;
    grownAtMs = performance.now();
  }
  expect(sent.frames).toBeLessThan(FRAMES);
  // This includes the broker's queues and the socket buffers.
  expect(heldBytes).toBeLessThan(60 * MEGABYTE);

  slow.bytesPerSecond = Number.POSITIVE_INFINITY;
  await sending;
  const end = async () => (await admin.fetchTopicOffsets("orders"))[0]?.high;
  await expect.poll(end).toBe(`${FRAMES}`);
  socket.destroy();
  await admin.disconnect();
}, 120_000);

test("responds in order to requests that arrived during recovery", async () => {
  const folder = mkdtempSync(join(tmpdir(), "chronik-early-"));
  const address = `127.0.0.1:${PORT + 1}`;
  let isReading = false;
  let letRead: () => void = () => {};
  const mayRead = new Promise<void>((resolve) => (letRead = resolve));
  const files: FileSystem = {
    ...nodeFiles,
    open: async (path, flags) => {
      isReading = true;
      await mayRead;
      return await nodeFiles.open(path, flags);
    },
  };
  const starting = runBroker({ id: 1, addresses: [address], folder, log: () => {}, files });
  onTestFinished(async () => {
    await (await starting).stop();
    rmSync(folder, { recursive: true });
  });
  await expect.poll(() => isReading).toBe(true);
  const socket = connect(PORT + 1, "127.0.0.1");
  const answered: (number | null)[] = [];
  const splitter = new FrameSplitter();
  socket.on("data", (chunk) => {
    const split = splitter.push(chunk);
    if (split.ok) answered.push(...split.frames.map(peekCorrelationId));
  });
  const ids = Array.from({ length: 40 }, (_, at) => at);
  const ask = { api: "metadata", topics: null, allowAutoTopicCreation: false } as const;
  for (const correlationId of ids) {
    socket.write(encodeRequest(ask, { apiVersion: 7, correlationId, clientId: "test" }));
  }
  await sleep(200);
  expect(answered).toEqual([]);
  letRead();
  await expect.poll(() => answered).toEqual(ids);
  socket.destroy();
});

test.each(["TCP", "TLS"])(
  "serves a consumer over %s while others pipeline fetches and read nothing",
  async (protocol) => {
    const broker = await brokerWithRecord(protocol, MEGABYTE - 1_000, 8 * MEGABYTE);
    for (let count = 0; count < 30; count++) broker.sendFetches(50);
    let readBytes = 0;
    broker.sendFetches(50).on("data", ({ length }: Buffer) => (readBytes += length));
    await expect.poll(() => readBytes).toBeGreaterThan(50 * (MEGABYTE - 1_000));
    await expect.poll(() => broker.logged.join()).toContain("queued.max.response.bytes");
    // The last response that was admitted may exceed the limit.
    expect(broker.freeBytesMin()).toBeGreaterThan(-MEGABYTE);
  },
);

test.each(["TCP", "TLS"])(
  "keeps a slow consumer over %s, and disconnects one that stalled later",
  async (protocol) => {
    const recordBytes = 16 * MEGABYTE;
    const broker = await brokerWithRecord(protocol, recordBytes, 20 * MEGABYTE);
    const slow = broker.sendFetches(1);
    let readBytes = 0;
    // At this rate, Linux completes a write only every seven seconds.
    const reading = setInterval(() => (readBytes += slow.read(10_000)?.length ?? 0), 50);
    onTestFinished(() => clearInterval(reading));
    await expect.poll(() => readBytes).toBeGreaterThan(0);
    const stalled = broker.sendFetches(1);
    await expect.poll(() => broker.logged.join()).toContain("queued.max.response.bytes");
    expect(broker.logged.join()).toContain(`:${stalled.localPort} was disconnected`);
    clearInterval(reading);
    slow.on("data", ({ length }: Buffer) => (readBytes += length));
    await expect.poll(() => readBytes).toBeGreaterThan(recordBytes);
  },
);

interface BrokerWithRecord {
  readonly logged: readonly string[];
  /** The least free memory for responses so far. */
  freeBytesMin(): number;
  /** Opens a connection that fetches the record `count` times. */
  sendFetches(count: number): Socket;
}

async function brokerWithRecord(
  protocol: string,
  recordBytes: number,
  responseBytesMax: number,
): Promise<BrokerWithRecord> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-unread-"));
  const port = PORT + (protocol === "TLS" ? 3 : 2);
  const address = `127.0.0.1:${port}`;
  const certificates = protocol === "TLS" ? new TestCertificates(folder) : null;
  const tls = certificates && { ca: readFileSync(certificates.ca) };
  const logged: string[] = [];
  let freeBytesMin = responseBytesMax;
  const broker = await runBroker({
    id: 1,
    addresses: [address],
    folder: join(folder, "data"),
    log: (text) => logged.push(text),
    security:
      certificates === null
        ? {}
        : { tls: { keystore: certificates.issue("broker", "IP:127.0.0.1") } },
    limits: { ...CONNECTION_LIMITS, responseBytesMax },
    observer: {
      stepped: ({ config }) => {
        freeBytesMin = Math.min(freeBytesMin, config.responseMemory!.freeBytes());
      },
    },
  });
  const sockets: Socket[] = [];
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await broker.stop();
    rmSync(folder, { recursive: true });
  });
  await broker.ready;
  const kafka = new Kafka({ brokers: [address], ssl: tls ?? false, logLevel: logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await Promise.all([admin.connect(), producer.connect()]);
  const configEntries = [{ name: "max.message.bytes", value: `${2 * recordBytes}` }];
  await admin.createTopics({ topics: [{ topic: "orders", configEntries }] });
  await producer.send({ topic: "orders", messages: [{ value: Buffer.alloc(recordBytes) }] });
  await Promise.all([admin.disconnect(), producer.disconnect()]);

  const request = fetchRequest({ maxBytes: MEGABYTE });
  const frame = encodeRequest(request, { apiVersion: 11, correlationId: 1, clientId: "test" });
  const sendFetches = (count: number): Socket => {
    const socket = tls === null ? connect(port, "127.0.0.1") : connectTls(port, "127.0.0.1", tls);
    sockets.push(socket.on("error", () => {}));
    socket.write(Buffer.concat(Array.from({ length: count }, () => frame)));
    return socket;
  };
  return { logged, freeBytesMin: () => freeBytesMin, sendFetches };
}

function produceFrame(): Uint8Array {
  const records = encodeRecordBatch({
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs: 1_000,
    records: [{ key: null, value: new Uint8Array(MEGABYTE - 1_000) }],
  });
  const partitions = [{ topic: "orders", partition: 0, records }];
  return encodeRequest(
    { api: "produce", transactionalId: null, acks: 0, timeoutMs: 1_000, partitions },
    { apiVersion: 7, correlationId: 1, clientId: "test" },
  );
}
