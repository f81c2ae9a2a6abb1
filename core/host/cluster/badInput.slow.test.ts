import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { Kafka, logLevel } from "kafkajs";
import type { Producer } from "kafkajs";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { encodeRequest, NO_TOPIC_ID, offset } from "../../wire/index.ts";
import { startCluster } from "../cluster.ts";
import type { Cluster } from "../cluster.ts";

let cluster: Cluster;
let producer: Producer;
let logged = 0;

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: {} } });
  const kafka = new Kafka({ brokers: [...cluster.brokers], logLevel: logLevel.NOTHING });
  producer = kafka.producer();
  await producer.connect();
});

afterAll(async () => {
  await producer.disconnect();
  await cluster.stop();
});

beforeEach(() => {
  logged = cluster.log.length;
});

function open(broker = 1): Socket {
  const socket = connect(Number(cluster.brokers[broker - 1]!.split(":")[1]), "127.0.0.1");
  socket.on("error", () => {});
  return socket;
}

const ended = (socket: Socket): Promise<void> =>
  new Promise((resolve) => {
    socket.once("close", () => resolve()).resume();
  });

const newLogText = (): string => {
  const lines = cluster.log.slice(logged).map(({ text }) => text);
  return lines.join("\n");
};

/** Checks that a well-behaved client is unaffected. */
async function expectOthersServed(): Promise<void> {
  const [answer] = await producer.send({ topic: "orders", messages: [{ value: "paid" }] });
  expect(answer?.errorCode).toBe(0);
}

/** A size prefix followed by the given bytes. */
function frame(sizeBytes: number, ...bytes: readonly number[]): Uint8Array {
  const start = Buffer.alloc(4);
  start.writeInt32BE(sizeBytes);
  return Buffer.concat([start, Buffer.from(bytes)]);
}

const metadata = encodeRequest(
  { api: "metadata", topics: [], allowAutoTopicCreation: false },
  { apiVersion: 8, correlationId: 1, clientId: "someone" },
);

describe("disconnects a client and logs the reason", () => {
  test.each([
    ["speaks HTTP", Buffer.from("GET / HTTP/1.1\r\n\r\n"), "is outside the range 0 to 104857600"],
    ["announces a negative size", frame(-1), "frame size -1 "],
    ["announces more than the limit", frame(104_857_601), "frame size 104857601 "],
    ["sends an empty frame", frame(0), "Malformed frame"],
    ["sends garbage", frame(4, 1, 2, 3, 4), "Malformed frame"],
    ["sends an unknown request", frame(10, 0, 99, 0, 0, 0, 0, 0, 1, 0, 0), "key 99"],
  ])("if it %s", async (_, bytes, reason) => {
    const socket = open();
    socket.write(bytes);
    await ended(socket);
    expect(newLogText()).toMatch(
      /^(127\.0\.0\.1:\d+ was disconnected from n1\.|Rejected .* without an id:) /,
    );
    expect(newLogText()).toContain(reason);
    await expectOthersServed();
  });

  test("if its broker goes down, and rejects new connections to that broker", async () => {
    const silent = open(3);
    await new Promise((resolve) => silent.once("connect", resolve));
    await expectOthersServed();
    await cluster.kill(3);
    await ended(silent);
    await ended(open(3));
    expect(newLogText()).toMatch(/Rejected a connection from \S+ n3 is not running\./);
    await cluster.restart(3);
    await cluster.waitFor("orders-0 isr=(n1 n2 n3)");
    await expectOthersServed();
  });
});

test("a client that disconnects mid-frame has no effect on the cluster", async () => {
  const socket = open();
  socket.write(metadata);
  await new Promise((resolve) => socket.once("data", resolve));
  socket.write(metadata.subarray(0, 9));
  socket.end();
  await ended(socket);
  await expectOthersServed();
  expect(newLogText()).toBe("");
});

test("accepts a frame that arrives byte by byte", async () => {
  const socket = open();
  const answered = new Promise<Uint8Array>((resolve) => socket.once("data", resolve));
  for (const byte of metadata) {
    socket.write(Uint8Array.of(byte));
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect((await answered).length).toBeGreaterThan(8);
  socket.destroy();
});

test("thousands of connections with partial frames do not affect other clients", async () => {
  const port = cluster.brokers[0]!.split(":")[1]!;
  // Use another process, because of the per-process limit on open files.
  const crowd = spawn(process.execPath, ["-e", CROWD, port], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(crowd.stdout, "data");
  await expectOthersServed();
  crowd.kill();
  await once(crowd, "exit");
  await expectOthersServed();
  expect(newLogText()).toBe("");
});

const CROWD_SIZE = scaled(10_000);
const CROWD = `
  let begun = 0;
  let open = 0;
  const next = () => {
    if (begun++ >= ${CROWD_SIZE}) return;
    const socket = require("node:net").connect(process.argv[1], "127.0.0.1", () => {
      socket.write(Buffer.of(0, 0, 1));
      if (++open === ${CROWD_SIZE}) console.log("connected");
      next();
    });
  };
  for (let chain = 0; chain < 100; chain++) next();
`;

test("disconnects a client that does not read its responses", async () => {
  await producer.send({ topic: "orders", messages: [{ value: "x".repeat(500_000) }] });
  const fetch = encodeRequest(
    {
      api: "fetch",
      replicaId: -1,
      replicaEpoch: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1_000_000,
      partitions: [
        {
          topic: "orders",
          partition: 0,
          currentLeaderEpoch: -1,
          fetchOffset: offset(0),
          topicId: NO_TOPIC_ID,
          lastFetchedEpoch: -1,
          maxBytes: 1_000_000,
        },
      ],
    },
    { apiVersion: 11, correlationId: 1, clientId: "someone" },
  );
  const socket = open(await cluster.leaderOf("orders")).pause();
  for (let count = 0; count < 500; count++) {
    socket.write(fetch);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await expect.poll(newLogText).toContain("The client is not reading its responses.");
  await expectOthersServed();
});

describe("invalid calls", () => {
  test("are rejected with a reason", async () => {
    await expect(startCluster({ brokers: 0 })).rejects.toThrow(
      "The number of brokers must be from 1 to 9",
    );
    await expect(startCluster({ seed: -1 })).rejects.toThrow("The seed must be an integer");
    await expect(startCluster({ topics: { "no topic": {} } })).rejects.toThrow(
      "A topic name must be",
    );
    await expect(startCluster({ brokers: 2, topics: { a: { replicationFactor: 3 } } }))
      .rejects //
      .toThrow("The replication factor must be between 1 and the number of brokers (2), got 3.");
    await expect(cluster.kill(4)).rejects.toThrow("There is no n4; the brokers are n1 to n3.");
    await expect(cluster.restart(1)).rejects.toThrow("n1 is already running.");
    await expect(cluster.heal()).rejects.toThrow("There is no network partition to heal.");
    await expect(cluster.waitFor("orders-0 leader")).rejects.toThrow("expected a value");
  });

  test("report the actual state when a wait times out", async () => {
    const waited = cluster.waitFor("orders-0 replicas=n1", { timeoutMs: 50 });
    await expect(waited).rejects.toThrow(
      /Timed out after 0.05 s\. .* replicas is n\d n\d n\d, expected n1\./,
    );
    await expect(cluster.leaderOf("payments", 0, { timeoutMs: 50 })).rejects.toThrow(
      "payments-0 has no leader.",
    );
  });

  test("fail if the port is in use", async () => {
    const firstPort = Number(cluster.brokers[0]!.split(":")[1]);
    await expect(startCluster({ firstPort })).rejects.toThrow("EADDRINUSE");
  });
});
