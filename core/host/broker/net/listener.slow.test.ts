import { once } from "node:events";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { message } from "../../../raft/message.ts";
import { nodeId, term } from "../../../base/ids.ts";
import { CONNECTION_LIMITS } from "./connectionLimits.ts";
import type { ConnectionLimits } from "./connectionLimits.ts";
import { ADMIN_HANDSHAKE, handshakeOf, OWN_RELEASE } from "./handshake.ts";
import { Listener } from "./listener.ts";
import type { ListenerHost } from "./listener.ts";
import { jsonPeerFrame, PEER_MAGIC, readJsonPeerFrame } from "../../net/peerFrame.ts";
import { encodePeerMessage } from "../../../broker/network/peerCodec.ts";
import { Security } from "../../net/security/security.ts";
import { testPort } from "../../testing/testPorts.ts";

const PORT = testPort("listener");
const CLUSTER = "a:1,b:1";
const cluster = {
  name: CLUSTER,
  isNamed: false,
  clusterId: "id-a",
  voters: [1, 2].map(nodeId),
  addresses: CLUSTER.split(","),
  registrations: [],
};
const handshake = { ...handshakeOf("broker", CLUSTER, 2), to: 1 };

const sockets: Socket[] = [];
const logged: string[] = [];
let listener: Listener;

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await listener.close();
  logged.length = 0;
});

async function listen(
  host: Partial<ListenerHost>,
  limits: Partial<ConnectionLimits> = {},
): Promise<void> {
  const silent: ListenerHost = {
    observe: () => null,
    cluster,
    id: 1,
    silenceLimitMs: 3_000,
    introduced: (_, rejection) => void (rejection !== null && logged.push(rejection)),
    metadataVersion: 1,
    misdirected: () => {},
    clientFrame: () => {},
    adminCommand: () => {},
    clientLeft: () => {},
    responsesSent: () => {},
    peerConnected: () => {},
    peerMessage: () => {},
    log: (text) => void logged.push(text),
  };
  const all = { ...CONNECTION_LIMITS, ...limits };
  listener = await Listener.open(
    [`127.0.0.1:${PORT}`],
    { ...silent, ...host },
    new Security({}),
    all,
  );
}

async function open(...bytes: readonly Uint8Array[]): Promise<Socket> {
  const socket = connect(PORT, "127.0.0.1");
  sockets.push(socket);
  await once(socket, "connect");
  for (const part of bytes) socket.write(part);
  return socket;
}

/** Collects everything received until the connection closes. */
async function allFrom(socket: Socket): Promise<Buffer> {
  const chunks: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(socket, "close");
  return Buffer.concat(chunks);
}

/** One-byte frames whose payloads are these numbers. */
const frames = (...numbers: readonly number[]): Buffer =>
  Buffer.concat(numbers.map((number) => Buffer.from([0, 0, 0, 1, number])));

test("a paused connection resumes where it stopped", async () => {
  const taken: number[] = [];
  await listen({
    clientFrame: (connection, { 4: number = 0 }) => {
      taken.push(number);
      if (number === 2 || number === 3) listener.pause(connection, "broker");
    },
  });
  const client = await open(frames(1, 2, 3, 4));
  await expect.poll(() => taken).toEqual([1, 2]);
  client.write(frames(5));
  listener.resume(1, "broker");
  expect(taken).toEqual([1, 2, 3]);
  listener.resume(1, "broker");
  expect(taken).toEqual([1, 2, 3, 4]);
  await expect.poll(() => taken).toEqual([1, 2, 3, 4, 5]);
});

test("delivers frames that were sent before the client closed the connection", async () => {
  const taken: number[] = [];
  await listen({
    clientFrame: (connection, { 4: number = 0 }) => {
      taken.push(number);
      if (number === 1) listener.pause(connection, "broker");
    },
  });
  (await open()).end(frames(1, 2, 3));
  await expect.poll(() => taken).toEqual([1]);
  listener.resume(1, "broker");
  expect(taken).toEqual([1, 2, 3]);
});

test("a burst from one client does not starve the others", async () => {
  const taken: number[] = [];
  await listen({
    clientFrame: (connection) => {
      taken.push(connection);
      // Each request keeps the broker busy briefly.
      for (const startMs = performance.now(); performance.now() < startMs + 0.2;);
    },
  });
  await open(frames(...Array.from({ length: 2_000 }, () => 1)));
  await expect.poll(() => taken.length).toBeGreaterThan(0);
  await open(frames(1));
  await expect.poll(() => taken).toHaveLength(2_001);
  expect(taken.indexOf(2)).toBeLessThan(1_900);
});

test("stops reading from a client that does not read its responses", async () => {
  let answered = 0;
  const clientFrame = (connection: number): void => {
    answered++;
    listener.reply(connection, new Uint8Array(100_000));
  };
  await listen({ clientFrame }, { unreadBytesMax: 100_000 });
  const client = await open(frames(...Array.from({ length: 200 }, () => 1)));
  await expect.poll(() => answered).toBeGreaterThan(0);
  await new Promise((resolve) => setTimeout(resolve, 200));
  // The broker responds only until the socket buffers are full, plus two more responses.
  expect(answered).toBeLessThan(100);
  let read = 0;
  client.on("data", (chunk: Buffer) => (read += chunk.length));
  await expect.poll(() => read).toBe(20_000_000);
});

test("closes the client that has read nothing the longest when responses exceed the memory limit", async () => {
  // Much larger than the socket buffers.
  const RESPONSE_BYTES = 100_000_000;
  const [left, caughtUp]: [number[], number[]] = [[], []];
  const host = {
    clientFrame: (connection: number) => listener.reply(connection, new Uint8Array(RESPONSE_BYTES)),
    clientLeft: (connection: number) => left.push(connection),
    responsesSent: (connection: number) => caughtUp.push(connection),
  };
  await listen(host, { responseBytesMax: 240_000_000, stalledMs: 300 });
  const request = async (): Promise<Socket> => {
    const freeBytes = listener.freeBytes();
    const client = await open(frames(1));
    await expect.poll(() => listener.freeBytes()).toBeLessThan(freeBytes);
    return client;
  };
  const [slow] = [await request(), await request()];
  await sleep(600);
  expect(left).toEqual([]);
  // The first client reads a part of its response, so the second has been stalled for longer.
  let read = 0;
  const limit = { bytes: 8_000_000 };
  slow.on("data", ({ length }: Buffer) => (read += length) >= limit.bytes && slow.pause());
  await expect.poll(() => read).toBeGreaterThanOrEqual(limit.bytes);
  // Closing a client frees as much memory as this response takes, so `request` would not notice it.
  await open(frames(1));
  await expect.poll(() => left).toEqual([2]);
  expect(logged).toEqual([expect.stringMatching(/Unread responses.*queued\.max\.response\.bytes/)]);
  limit.bytes = Infinity;
  slow.resume();
  await expect.poll(() => read).toBe(RESPONSE_BYTES);
  expect([left, caughtUp]).toEqual([[2], [1]]);
});

test("sends all of a large response before it closes the connection", async () => {
  const clientFrame = (connection: number): void => {
    listener.reply(connection, new Uint8Array(10_000_000));
    listener.disconnect(connection, "Enough.");
  };
  await listen({ clientFrame });
  expect((await allFrom(await open(frames(1)))).length).toBe(10_000_000);
  await expect.poll(() => listener.freeBytes()).toBe(CONNECTION_LIMITS.responseBytesMax);
});

test("closes stalled connections, oldest first, when partial requests exceed the memory limit", async () => {
  const taken: number[] = [];
  const clientFrame: ListenerHost["clientFrame"] = (connection, { 4: number = 0 }) => {
    taken.push(number);
    if (number === 1) listener.pause(connection, "broker");
  };
  await listen({ clientFrame }, { unfinishedBytesMax: 10_000 });
  /** A complete request with this number, followed by the first `sentBytes` of an 8,000-byte request. */
  const half = (number: number, sentBytes: number): Buffer =>
    Buffer.concat([frames(number), Buffer.from([0, 0, 0x1f, 0x40]), Buffer.alloc(sentBytes, 9)]);
  const begin = async (number: number): Promise<Socket> => {
    const client = await open(half(number, 2_400));
    await expect.poll(() => taken).toContain(number);
    return client;
  };
  // The broker pauses the first client, while the second keeps sending.
  const [waiting, steady] = [await begin(1), await begin(2)];
  const stopped = [await begin(3), await begin(4)];
  steady.write(Buffer.alloc(2_000, 9));
  await allFrom(stopped[0]!);
  expect(logged).toEqual([expect.stringContaining("Partially received requests")]);
  steady.write(Buffer.alloc(2_400, 9));
  await allFrom(stopped[1]!);
  steady.write(Buffer.concat([Buffer.alloc(1_200, 9), frames(5)]));
  listener.resume(1, "broker");
  waiting.write(Buffer.concat([Buffer.alloc(5_600, 9), frames(6)]));
  await expect
    .poll(() => taken.toSorted((one, other) => one - other))
    .toEqual([1, 2, 3, 4, 5, 6, 9, 9]);
  expect(logged).toHaveLength(2);
});

test("does not disconnect clients that send large requests concurrently", async () => {
  let taken = 0;
  await listen({ clientFrame: () => taken++ }, { unfinishedBytesMax: 4_000_000 });
  const request = Buffer.concat([Buffer.from([0, 3, 0x0d, 0x40]), Buffer.alloc(200_000)]);
  const batches = Array.from({ length: 50 }, () => request);
  await Promise.all(Array.from({ length: 10 }, () => open(...batches)));
  await expect.poll(() => taken).toBe(500);
  expect(logged).toEqual([]);
});

test("closes connections that do not complete their first frame in time", async () => {
  await listen({}, { firstFrameMs: 200 });
  const clients = await Promise.all([
    open(),
    open(Buffer.from([0])),
    open(Buffer.from([0, 0, 0, 9, 1])),
    open(PEER_MAGIC),
    open(PEER_MAGIC, Buffer.from([0, 0, 1, 0, 1])),
  ]);
  await Promise.all(clients.map(allFrom));
  expect(logged).toHaveLength(clients.length);
  expect(logged[0]).toMatch(/^127\.0\.0\.1:\d+ was disconnected\. No complete request/);
});

test("disconnects an idle client and notifies the broker", async () => {
  const left: number[] = [];
  await listen({ clientLeft: (connection) => left.push(connection) }, { idleMs: 100 });
  await allFrom(await open(frames(1)));
  await expect.poll(() => left).toEqual([1]);
});

test("rejects a client over the connection limit, but still accepts a broker", async () => {
  await listen({}, { connectionsMax: 1 });
  await open(frames(1));
  await allFrom(await open(frames(1)));
  expect(logged).toEqual([expect.stringContaining("Too many connections")]);
  const broker = await open(PEER_MAGIC, jsonPeerFrame(handshake));
  const [welcome] = (await once(broker, "data")) as [Buffer];
  const accepted = { refusal: null, cluster, id: 1, ...OWN_RELEASE };
  expect(readJsonPeerFrame(welcome)).toEqual(accepted);
});

test.each([
  [
    "from another cluster",
    { ...handshake, cluster: "c:1" },
    /n2 belongs to the cluster c:1 .*, n1 to a/,
  ],
  ["with a different cluster id", { ...handshake, clusterId: "id-b" }, /id id-b, n1 to id-a/],
  [
    "with different founding voters",
    { ...handshake, voters: [1, 2, 3] },
    /brokers 1, 2, 3.*brokers 1, 2\)/,
  ],
  [
    "with an incompatible release",
    { ...handshake, release: "9.0.0", format: "" },
    /9\.0\.0.*Run the same/,
  ],
  ["with the same id", { ...handshake, from: 1 }, /Two brokers have the id 1/],
  ["with an invalid id", { ...handshake, from: 0 }, /0 is not a valid broker id/],
])("rejects a broker %s and reports the reason", async (_, wrong, reason) => {
  await listen({});
  const answer = await allFrom(await open(PEER_MAGIC, jsonPeerFrame(wrong)));
  expect(readJsonPeerFrame(answer)).toEqual({
    refusal: expect.stringMatching(reason),
    cluster,
    id: 1,
  });
  expect(logged).toEqual([expect.stringMatching(reason)]);
});

test.each([
  ["corrupt", jsonPeerFrame(handshake).fill(0, 8)],
  ["of a release without a numeric version", jsonPeerFrame({ ...handshake, metadataVersion: "2" })],
  ["incomplete", jsonPeerFrame({ release: 3 })],
  ["null", jsonPeerFrame(null)],
])("closes the connection if the handshake is %s", async (_, wrong) => {
  await listen({});
  expect(await allFrom(await open(PEER_MAGIC, wrong))).toHaveLength(0);
  expect(logged).toEqual([expect.stringContaining("Incompatible inter-broker handshake")]);
});

const heartbeat = { ...message("MsgHeartbeat", nodeId(1)), from: nodeId(2), term: term(3) };
const raft = { kind: "raft", group: 0, generation: 0, toGeneration: 0 } as const;

test("rejects a broker that is too old for the cluster's metadata version", async () => {
  await listen({ metadataVersion: 4 });
  const old = { ...handshake, release: "0.9.0", metadataVersion: 3 };
  const response = await allFrom(await open(PEER_MAGIC, jsonPeerFrame(old)));
  const refusal = `n2 runs release 0.9.0, which is too old for this cluster's metadata version 4. Upgrade n2 to release ${OWN_RELEASE.release}.`;
  expect(readJsonPeerFrame(response)).toEqual({ refusal, cluster, id: 1 });
});

test("rejects a broker of 0.8.0 with the upgrade step, and reports it to the host", async () => {
  const introduced: unknown[] = [];
  await listen({ introduced: ({ release }, rejection) => introduced.push([release, rejection]) });
  const old = { ...handshake, release: "0.8.0", metadataVersion: 2 };
  const response = await allFrom(await open(PEER_MAGIC, jsonPeerFrame(old)));
  const own = OWN_RELEASE.release;
  const refusal = `n2 runs release 0.8.0, which is too old for a cluster with ${own}. Upgrade all brokers to 0.9.0 first, or stop all brokers and start them with ${own}.`;
  expect(readJsonPeerFrame(response)).toEqual({ refusal, cluster, id: 1 });
  expect(introduced).toEqual([["0.8.0", refusal]]);
});

test("closes a broker's connection after a malformed message", async () => {
  const received: unknown[] = [];
  await listen({ peerMessage: (from, { kind }) => received.push([from, kind]) });
  const right = encodePeerMessage({ ...raft, message: heartbeat });
  const wrong = encodePeerMessage({ ...raft, message: { ...heartbeat, term: term(-3) } });
  await allFrom(await open(PEER_MAGIC, jsonPeerFrame(handshake), right, right, wrong, right));
  expect(received).toEqual([
    [2, "raft"],
    [2, "raft"],
  ]);
  expect(logged).toEqual([
    expect.stringContaining("Invalid message from n2. Malformed Raft message field: term"),
  ]);
});

test("accepts larger frames from an authenticated broker than from clients", async () => {
  await listen({});
  const peer = await open(PEER_MAGIC, jsonPeerFrame(handshake));
  await once(peer, "data");
  for (const socket of [peer, await open()]) socket.write(Buffer.from([0x7f, 0, 0, 0]));
  await expect.poll(() => logged).toHaveLength(2);
  for (const most of ["to 1073741824.", "to 104857600."]) {
    expect(logged).toContainEqual(expect.stringContaining(most));
  }
});

test("accepts valid admin commands, and disconnects after an invalid one", async () => {
  const commands: unknown[] = [];
  await listen({ adminCommand: (_, command) => commands.push(command) });
  const head = [PEER_MAGIC, jsonPeerFrame(ADMIN_HANDSHAKE)];
  await allFrom(await open(...head, jsonPeerFrame("list-nodes"), jsonPeerFrame("drop tables")));
  await allFrom(await open(...head, jsonPeerFrame({ kind: "removeNode" })));
  expect(commands).toEqual([{ kind: "listNodes" }]);
  expect(logged).toHaveLength(2);
});
