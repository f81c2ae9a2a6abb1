import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { nodeId, term } from "../../base/ids.ts";
import { encodeMessage, RawNode } from "../../raft/index.ts";
import { message } from "../../raft/message.ts";
import { hostAndPort } from "../net/address.ts";
import { jsonPeerFrame, peerFrame } from "../net/peerFrame.ts";
import { replicate } from "../replicate.ts";
import { FaultyProxy } from "../testing/faultyProxy.ts";
import { testPort } from "../testing/testPorts.ts";
import { RELEASE } from "./protocol.ts";

const WAIT = { timeout: 20_000 };
const PORT = testPort("memberLinks");
const PLACES = [0, 1, 2];
const direct = (at: number): string => `127.0.0.1:${PORT + at}`;
const founders = PLACES.map((at) => `127.0.0.1:${PORT + 10 + at}`);

let folder: string;
let warnings: string[];
let proxies: FaultyProxy[];
const started: { stop(): Promise<void> }[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "chronik-links-"));
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(`${text}`));
  proxies = await Promise.all(PLACES.map((at) => FaultyProxy.listen(founders[at]!, direct(at))));
});

afterEach(async () => {
  await Promise.all(started.splice(0).map((node) => node.stop()));
  await Promise.all(proxies.map((proxy) => proxy.close()));
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Starts a node behind its proxy, whose state is the last command. */
async function start(at: number, options: { snapshotEntries?: number } = {}) {
  let state: unknown = null;
  const set = (value: unknown): void => void (state = value);
  const address = founders[at]!;
  const node = await replicate(
    { apply: set, snapshot: () => state, restore: set },
    {
      directory: join(folder, `${at}`),
      address,
      founders,
      endpoints: { [address]: direct(at) },
      electionTimeoutMs: 500,
      ...options,
    },
  );
  started.push(node);
  return { ...node, last: () => node.read(() => state, { timeoutMs: 25_000 }) };
}

async function cluster() {
  const nodes = await Promise.all(PLACES.map((at) => start(at)));
  await nodes[0]!.transferLeadership(founders[0]);
  await Promise.all(nodes.map((node) => node.last()));
  return nodes;
}

/** Starts two nodes, and gives them a state that the third can get only as a snapshot. */
async function withSnapshot(bytes: number): Promise<Buffer> {
  const options = { snapshotEntries: 1 };
  await Promise.all((await cluster()).map((node) => node.stop()));
  const nodes = await Promise.all([start(0, options), start(1, options)]);
  const state = randomBytes(bytes);
  while (nodes.some((node) => node.status().firstIndex < 10)) await nodes[0].propose(state);
  return state;
}

test.each([
  ["both directions", ["forward", "backward"]],
  ["the direction of the messages", ["forward"]],
] as const)("connections that go silent in %s are replaced", async (_, directions) => {
  const nodes = await cluster();
  for (const proxy of proxies) proxy.silence(directions);
  await nodes[1]!.propose("after", { timeoutMs: 20_000 });
  for (const node of nodes) expect(await node.last()).toBe("after");
});

test("a call's timeout and one warning name a silent link", async () => {
  const [, follower] = await cluster();
  for (const proxy of [proxies[0]!, proxies[2]!]) {
    proxy.onConnection = (connection) => connection.silence();
    proxy.silence();
  }
  warnings.length = 0;
  const link = `Cannot connect to the member ${founders[0]}: it does not respond.`;
  await expect(follower!.propose(0, { timeoutMs: 4_000 })).rejects.toThrow(link);
  // Both other nodes run in this process.
  await expect.poll(() => warnings.filter((text) => text === link), WAIT).toHaveLength(2);
});

test("a snapshot whose connection goes silent is sent again", async () => {
  const state = await withSnapshot(500_000);
  proxies[2]!.bytesPerSecond = 250_000;
  const before = proxies[2]!.acceptedCount;
  const third = await start(2);
  await expect.poll(() => proxies[2]!.connections.size, WAIT).toBeGreaterThanOrEqual(3);
  proxies[2]!.silence();
  expect(proxies[2]!.acceptedCount).toBeGreaterThan(before);
  expect(state.equals((await third.last()) as Buffer)).toBe(true);
});

test("a snapshot that takes many election timeouts is not taken for a silence", async () => {
  const state = await withSnapshot(500_000);
  proxies[2]!.bytesPerSecond = 100_000;
  const third = await start(2);
  await expect.poll(() => proxies[2]!.connections.size, WAIT).toBeGreaterThanOrEqual(3);
  // The leader may take a newer snapshot meanwhile, and send that too.
  const reports = vi.spyOn(RawNode.prototype, "reportSnapshot");
  expect(state.equals((await third.last()) as Buffer)).toBe(true);
  const outcomes = () => new Set(reports.mock.calls.map(([, outcome]) => outcome));
  await expect.poll(outcomes, WAIT).toEqual(new Set(["finished"]));
});

test.each([
  ["names another receiver", { to: 3 }, 1],
  ["sends a Raft message for another node", {}, 3],
])("a connection that %s is closed without effect", async (_, named, to) => {
  const [first, ...others] = await cluster();
  await Promise.all(others.map((node) => node.stop()));
  const identity = JSON.parse(readFileSync(join(folder, "1", "member.json"), "utf8")) as object;
  const socket = connect(hostAndPort(direct(0))).resume();
  socket.write(
    jsonPeerFrame({
      ...RELEASE,
      address: founders[1],
      identity,
      members: [],
      voters: [],
      marks: [],
      ...named,
    }),
  );
  const heartbeat = { ...message("MsgHeartbeat", nodeId(to)), from: nodeId(2), term: term(99) };
  socket.write(peerFrame(encodeMessage(heartbeat)));
  await expect.poll(() => socket.closed, { timeout: 10_000 }).toBe(true);
  expect(first!.status().term).toBeLessThan(99);
  expect(warnings).toContainEqual(expect.stringContaining(`${founders[1]} reached ${founders[0]}`));
});
