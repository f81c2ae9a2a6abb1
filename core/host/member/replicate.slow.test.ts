import dns from "node:dns";
import { once } from "node:events";
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { WAITING_BYTES_MAX, WAITING_CALLS_MAX } from "../../member/calls.ts";
import { WINDOW } from "../../member/proposals.ts";
import { RawNode } from "../../raft/index.ts";
import { jsonPeerFrame } from "../broker/net/peerFrame.ts";
import { TestCertificates } from "../broker/testing/certificates.ts";
import { replicate } from "../replicate.ts";
import type { ReplicateOptions } from "../replicate.ts";
import { openStorage } from "../storage.ts";
import { testPort } from "../testing/testPorts.ts";

const WAIT = { timeout: 20_000, interval: 20 };
const [A, B, C, D, E] = [0, 1, 2, 3, 4].map((at) => `127.0.0.1:${testPort("member") + at}`) as [
  string,
  string,
  string,
  string,
  string,
];
const FOUNDERS = [A, B, C];

let folder: string;
let warnings: string[];
const started: { stop(): Promise<void> }[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "chronik-member-"));
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(`${text}`));
});

afterEach(async () => {
  await Promise.all(started.splice(0).map((node) => node.stop()));
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const directoryOf = (address: string): string => join(folder, address.split(":")[1]!);

/** Starts a node whose state is the list of its commands. */
async function start(address: string, options: Partial<ReplicateOptions<unknown, unknown[]>> = {}) {
  const machine = {
    list: [] as unknown[],
    apply(command: unknown) {
      if (command === "poison") throw new Error("Cannot digest it.");
      return { length: this.list.push(command) };
    },
    snapshot() {
      return this.list;
    },
    restore(list: unknown[]) {
      this.list = list;
    },
  };
  const leaders: (string | null)[] = [];
  const stops: Error[] = [];
  const node = await replicate(machine, {
    directory: directoryOf(address),
    address,
    ...(options.join === undefined && { founders: FOUNDERS }),
    electionTimeoutMs: 300,
    onLeaderChange: (leader) => leaders.push(leader),
    onStop: (reason) => stops.push(reason),
    ...options,
  });
  started.push(node);
  return { ...node, address, leaders, stops, list: () => node.read(() => [...machine.list]) };
}

type Node = Awaited<ReturnType<typeof start>>;

/** Starts the founders, and returns the leader first. */
async function cluster(options: Parameters<typeof start>[1] = {}): Promise<[Node, Node, Node]> {
  const nodes = await Promise.all(
    FOUNDERS.map((address) => start(address, { electionTimeoutMs: 1_000, ...options })),
  );
  await nodes[0]!.transferLeadership(A);
  await Promise.all(nodes.map((node) => node.list()));
  return nodes as [Node, Node, Node];
}

const alone = (options: Parameters<typeof start>[1] = {}) =>
  start(A, { founders: [A], ...options });
const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);
const votersOf = (node: Node): string[] =>
  node.status().members.flatMap(({ address, isVoter }) => (isVoter ? address : []));

describe("commands", () => {
  test("any node proposes, and every node reads the same values", async () => {
    const [a, b, c] = await cluster();
    const commands = [new Map([[1n, new Set(["x"])]]), Buffer.from("bytes"), undefined];
    for (const [at, node] of [a, b, c].entries())
      expect(await node.propose(commands[at])).toEqual({ length: at + 1 });
    for (const node of [a, b, c]) expect(await node.list()).toEqual(commands);
    expect(warnings).toEqual([]);
  });

  test("commands apply once and in order while their leader stops", async () => {
    const [a, b, c] = await cluster({ snapshotEntries: 500 });
    const commands = upTo(3 * WINDOW);
    const results = commands.map((command) => b.propose(command, { timeoutMs: 60_000 }));
    await results[0];
    await a.stop();
    expect((await Promise.all(results)).map(({ length }) => length - 1)).toEqual(commands);
    expect(await c.list()).toEqual(commands);
    await vi.waitFor(() => expect(b.leaders.at(-1)).toBe(b.status().leader), WAIT);
    expect(b.leaders).toContain(A);
    expect([B, C]).toContain(b.leaders.at(-1));
  });

  test("a restart restores the snapshot and the entries after it", async () => {
    const first = await alone({ snapshotEntries: 10 });
    for (const command of upTo(25)) await first.propose(command);
    await first.stop();
    const second = await alone();
    expect(second.status().firstIndex).toBeGreaterThan(10);
    expect(await second.propose(25)).toEqual({ length: 26 });
    expect(await second.list()).toEqual(upTo(26));
  });

  test("the state machine shares no memory with a result, a command or the log", async () => {
    const open = async () => {
      let kept: Buffer = Buffer.alloc(0);
      const apply = (bytes: Buffer | null) => (bytes ? (kept = bytes) : (kept[0]!++, kept));
      const options = { directory: folder, address: A, founders: [A] };
      const node = await replicate({ apply, snapshot: () => 0, restore: () => {} }, options);
      started.push(node);
      return node;
    };
    const node = await open();
    const results = await Promise.all([Buffer.of(1), null, null].map((it) => node.propose(it)));
    expect(results.map(([byte]) => byte)).toEqual([1, 2, 3]);
    let seen = 0;
    const machine = {
      apply: (it: Buffer | null) => (seen = it?.[0] ?? seen),
      snapshot() {},
      restore() {},
    };
    const joiner = await replicate(machine, { directory: directoryOf(B), address: B, join: A });
    started.push(joiner);
    expect(await joiner.read(() => seen)).toBe(1);
  });

  test("a command that is too large or not data is rejected", async () => {
    const node = await alone({ commandBytesMax: 100 });
    await expect(node.propose("x".repeat(100))).rejects.toMatchObject({
      code: "COMMAND_TOO_LARGE",
      mayTakeEffect: false,
      message: expect.stringMatching(/104 bytes.*100.*did not take effect/),
    });
    await expect(node.propose(() => {})).rejects.toMatchObject({ code: "INVALID_COMMAND" });
    expect(await node.list()).toEqual([]);
  });

  test("a node stops and names the entry if apply throws", async () => {
    const [a, b] = await cluster();
    const index = a.status().applied + 1;
    const message = expect.stringMatching(`apply entry ${index} of term \\d+: Cannot digest it`);
    const failure = { code: "STATE_MACHINE_FAILED", message };
    await expect(b.propose("poison")).rejects.toMatchObject({ ...failure, mayTakeEffect: true });
    await vi.waitFor(() => expect(b.stops).toMatchObject([failure]), WAIT);
    expect(b.status().role).toBe("stopped");
    await expect(b.propose(1)).rejects.toMatchObject({ ...failure, mayTakeEffect: false });
  });

  test("a restart applies a failed command again instead of skipping it", async () => {
    const failure = { code: "STATE_MACHINE_FAILED" };
    const first = await alone();
    await expect(first.propose("poison")).rejects.toMatchObject(failure);
    await first.stop();
    await expect(alone().then((second) => second.list())).rejects.toMatchObject(failure);
  });
});

describe("without a quorum", () => {
  test("an error says whether the command may still take effect", async () => {
    const [a, b, c] = await cluster();
    const stopped = Promise.all([b.stop(), c.stop()]);
    await expect(a.propose("sent", { timeoutMs: 1_500 })).rejects.toMatchObject({
      code: "TIMEOUT",
      mayTakeEffect: true,
      message: expect.stringMatching(/may still take effect\.$/),
    });
    await vi.waitFor(() => expect(a.leaders.at(-1)).toBeNull(), WAIT);
    await expect(a.propose("unsent", { timeoutMs: 100 })).rejects.toMatchObject({
      mayTakeEffect: false,
      message: expect.stringMatching(/knows no leader.*did not take effect\.$/),
    });
    await expect(a.read(() => 0, { timeoutMs: 100 })).rejects.toMatchObject({ code: "TIMEOUT" });
    await stopped;
    expect(await (await start(B)).list()).toEqual(["sent"]);
  });

  test("a signal and stop end the waiting calls", async () => {
    const node = await start(A);
    const controller = new AbortController();
    const { signal } = controller;
    const calls = [node.propose(1, { signal }), node.read(() => 0, { signal }), node.propose(2)];
    const outcomes = Promise.all(calls.map((call) => call.catch((error) => error)));
    controller.abort("why");
    await expect(node.propose(3, { signal })).rejects.toMatchObject({ code: "ABORTED" });
    await node.stop();
    const aborted = { code: "ABORTED", cause: "why" };
    expect(await outcomes).toMatchObject([aborted, aborted, { code: "STOPPED" }]);
  });

  test.each([
    ["calls", 0, WAITING_CALLS_MAX],
    ["bytes", Buffer.alloc(1_000_000), Math.floor(WAITING_BYTES_MAX / 1_000_000)],
  ])("the waiting %s are bounded", async (_, command, limit) => {
    const node = await start(A);
    const controller = new AbortController();
    const propose = () =>
      node.propose(command, { signal: controller.signal }).catch(({ code }) => code);
    const codes = Promise.all(upTo(limit + 2).map(propose));
    controller.abort();
    expect((await codes).indexOf("OVERLOADED")).toBe(limit);
    await expect(node.propose(command, { timeoutMs: 1 })).rejects.toMatchObject({
      code: "TIMEOUT",
    });
  });
});

describe("membership", () => {
  test("a node joins through a follower, catches up by snapshot, and then votes", async () => {
    const [a, b] = await cluster({ snapshotEntries: 5 });
    const commands = upTo(12).map((at) => Buffer.alloc(100_000, at).toString());
    for (const command of commands) await a.propose(command);
    await vi.waitFor(() => expect(a.status().firstIndex).toBeGreaterThan(1), WAIT);
    const d = await start(D, { join: B });
    await b.addMember(D);
    expect(votersOf(b)).toEqual([A, B, C, D]);
    expect(await d.list()).toEqual(commands);
    await b.transferLeadership(D);
    await d.stop();
    expect((await (await start(D, { join: E })).propose(0)).length).toBe(13);
  });

  test("a member that is added but not running does not vote", async () => {
    const a = await alone();
    await a.list();
    await expect(a.addMember(B, { timeoutMs: 1_000 })).rejects.toMatchObject({
      mayTakeEffect: true,
      message: expect.stringContaining(`A new member (${B}) votes once it is running`),
    });
    await expect(a.transferLeadership(B)).rejects.toThrow(/not a voter/);
    expect(await a.propose(0)).toEqual({ length: 1 });
    await start(B, { join: A });
    await vi.waitFor(() => expect(votersOf(a)).toEqual([A, B]), WAIT);
  });

  test("a leader that removes itself hands over and stops, and its address can join again", async () => {
    const [a, b] = await cluster();
    await a.removeMember(A);
    await vi.waitFor(() => expect(a.stops).toMatchObject([{ code: "REMOVED" }]), WAIT);
    await b.propose("after");
    expect(votersOf(b)).toEqual([B, C]);
    rmSync(directoryOf(A), { recursive: true });
    expect(await (await start(A, { join: B })).list()).toEqual(["after"]);
  });

  test("a node that was removed while it was down stops", async () => {
    const [a, , c] = await cluster();
    await c.stop();
    await a.removeMember(C);
    const { stops } = await start(C);
    await vi.waitFor(() => expect(stops).toMatchObject([{ code: "REMOVED" }]), WAIT);
  });

  test("a removal waits while it would leave no quorum", async () => {
    const [a, , c] = await cluster();
    await c.stop();
    await expect(a.removeMember(B, { timeoutMs: 1_000 })).rejects.toThrow(/A removal .* waits/);
    await a.propose("still available");
    await start(C);
    await vi.waitFor(() => expect(votersOf(a)).toEqual([A, C]), WAIT);
  });

  test("an impossible change is rejected", async () => {
    const a = await alone();
    const rejection = (text: string) => ({
      code: "REJECTED",
      mayTakeEffect: false,
      message: expect.stringContaining(text),
    });
    await expect(a.removeMember(A)).rejects.toMatchObject(rejection("is the last voter"));
    await expect(a.removeMember(B)).rejects.toMatchObject(rejection("is not a member"));
    await expect(a.transferLeadership()).rejects.toMatchObject(rejection("the only voter"));
  });

  test("a transfer without an address moves the leadership, and one to a stopped node fails", async () => {
    const [a, , c] = await cluster();
    await c.stop();
    await expect(a.transferLeadership(C)).rejects.toThrow(`${C} did not become the leader`);
    await a.propose(0);
    await a.transferLeadership();
    expect(a.status().leader).toBe(B);
  });
});

describe("directories", () => {
  const wrong = (text: RegExp) => ({
    code: "WRONG_DIRECTORY",
    message: expect.stringMatching(text),
  });

  test("the directory of another node, or of other founders, is rejected", async () => {
    await (await start(A)).stop();
    await expect(start(B, { directory: directoryOf(A) })).rejects.toMatchObject(
      wrong(new RegExp(`belongs to the node ${A}, not ${B}`)),
    );
    await expect(start(A, { founders: [A, C, B] })).rejects.toMatchObject(wrong(/same order/));
    await start(A);
    await expect(start(B, { directory: directoryOf(A) })).rejects.toThrow(/belongs to/);
    await expect(start(A)).rejects.toThrow(`Cannot listen on ${A}`);
  });

  test("the directory of an earlier cluster with the same founders is rejected", async () => {
    await Promise.all((await cluster()).map((node) => node.stop()));
    cpSync(directoryOf(C), join(folder, "old"), { recursive: true });
    for (const address of FOUNDERS) rmSync(directoryOf(address), { recursive: true });
    const [a, b, c] = await cluster();
    await c.stop();
    await expect(start(C, { directory: join(folder, "old") })).rejects.toMatchObject(
      wrong(/another cluster with the same founders/),
    );
    await b.propose(0);
    expect([a.stops, b.stops]).toEqual([[], []]);
  });

  test("a member of one cluster cannot join another", async () => {
    await (await start(D, { founders: [D] })).stop();
    await alone();
    await expect(start(D, { join: A })).rejects.toMatchObject(wrong(new RegExp(`runs at ${A}`)));
  });

  test("a member with a lost disk is rejected until it is removed, even without the leader", async () => {
    const [a, b, c] = await cluster();
    await b.propose("kept");
    await Promise.all([a.stop(), c.stop()]);
    const lost = { code: "LOST_DISK", message: expect.stringContaining(`removeMember with ${C}`) };
    for (const file of readdirSync(directoryOf(C)))
      if (file !== "member.json") rmSync(join(directoryOf(C), file), { recursive: true });
    await expect(start(C)).rejects.toMatchObject(lost);
    rmSync(directoryOf(C), { recursive: true });
    await expect(start(C)).rejects.toMatchObject(lost);
    await start(A);
    rmSync(directoryOf(C), { recursive: true });
    await expect(start(C, { join: B })).rejects.toMatchObject(lost);
    await b.removeMember(C);
    expect(await (await start(C, { join: B })).list()).toEqual(["kept"]);
  });

  test("a sole founder with a lost disk does not found a second cluster", async () => {
    const a = await alone();
    await start(B, { join: A });
    await a.addMember(B);
    await a.stop();
    rmSync(directoryOf(A), { recursive: true });
    await expect(alone().then((again) => again.propose(0))).rejects.toMatchObject({
      code: "LOST_DISK",
      mayTakeEffect: false,
    });
  });

  test.each([
    ["{", /member\.json is corrupt/],
    ['{"version":2}', /has version 2/],
  ])("the identity file %s is rejected", async (text, message) => {
    await (await alone()).stop();
    writeFileSync(join(directoryOf(A), "member.json"), text);
    await expect(alone()).rejects.toThrow(message);
  });

  test("another program's directory needs a migration", async () => {
    const id = nodeId(1);
    const storage = await openStorage(directoryOf(A), { id, initialVoters: [id] });
    const timing = { electionTicks: 2, heartbeatTicks: 1, random: () => 0 };
    const node = new RawNode({
      id,
      storage,
      ...timing,
      maxSizePerMsgBytes: 0,
      maxInflightMessages: 1,
    });
    node.campaign();
    for (const command of ["", "in the snapshot", "in the log"]) {
      if (command !== "") node.propose(Buffer.from(command));
      while (node.hasReady()) {
        const ready = node.ready();
        await storage.save(ready);
        node.advance(ready);
      }
      if (command !== "in the snapshot") continue;
      await storage.saveSnapshot(node.applied, Buffer.from(command), node.status().confState);
    }
    await storage.close();
    const command = (data: Uint8Array): string => Buffer.from(data).toString();
    const migration = { command, state: (data: Uint8Array) => [command(data)] };
    await expect(alone()).rejects.toMatchObject(wrong(/"migration"/));
    await expect(start(A, { migration })).rejects.toMatchObject(wrong(/number of founders is 3/));
    expect(await (await alone({ migration })).list()).toEqual(["in the snapshot", "in the log"]);
  });
});

describe("connections", () => {
  test("TLS admits only nodes with a trusted certificate for their address", async () => {
    const certificates = new TestCertificates(folder);
    const tlsOf = (names: string, from = certificates) => ({
      keystore: from.issue(names.replaceAll(/\W/g, ""), names),
      truststore: certificates.ca,
    });
    const tls = tlsOf("IP:127.0.0.1");
    const [a] = await cluster({ tls, snapshotEntries: 1 });
    await a.propose("secret");
    const joining = { join: A, electionTimeoutMs: 100 };
    const stranger = new TestCertificates(mkdtempSync(join(folder, "stranger-")));
    await expect(start(D, joining)).rejects.toThrow(/the option "tls"/);
    await expect(start(D, { ...joining, tls: tlsOf("IP:127.0.0.1", stranger) })).rejects.toThrow(
      /Cannot join/,
    );
    await expect(start(D, { ...joining, tls: tlsOf("DNS:other") })).rejects.toThrow(
      /certificate that is valid for the host/,
    );
    expect(a.status().members).toHaveLength(3);
    expect(await (await start(D, { join: A, tls })).list()).toEqual(["secret"]);
  });

  test("a founder without TLS is named in a warning and in timeouts", async () => {
    const certificates = new TestCertificates(folder);
    const keystore = certificates.issue("a", "IP:127.0.0.1");
    await start(A, { tls: { keystore, truststore: certificates.ca } });
    const b = await start(B);
    const problem = `Cannot connect to the member ${A}`;
    await vi.waitFor(() => expect(warnings.join()).toContain(problem), WAIT);
    await expect(b.propose(0, { timeoutMs: 1 })).rejects.toThrow(problem);
  });

  test("members keep their addresses and certificates when their endpoints change", async () => {
    const certificates = new TestCertificates(folder);
    const founders = ["a.test:1", "b.test:2"];
    const startAt = (...places: string[]) =>
      Promise.all(
        founders.map((address) => {
          const [host = ""] = address.split(":");
          const tls = {
            keystore: certificates.issue(host, `DNS:${host}`),
            truststore: certificates.ca,
          };
          const endpoints = Object.fromEntries(founders.map((each, at) => [each, places[at]!]));
          return start(address, { founders, endpoints, tls });
        }),
      );
    const before = await startAt(A, B);
    await before[0]!.propose("kept");
    await Promise.all(before.map((node) => node.stop()));
    expect(await (await startAt(C, A))[1]!.list()).toEqual(["kept"]);
  });

  test("an address that others may reach causes a warning without TLS", async () => {
    const { lookup } = dns;
    vi.spyOn(dns, "lookup").mockImplementation(((_: string, ...rest: [never, never]) =>
      lookup("127.0.0.1", ...rest)) as never);
    const address = `node.test:${testPort("member")}`;
    await start(address, { founders: [address] });
    expect(warnings).toEqual([expect.stringContaining(`Anyone who can reach ${address}`)]);
  });

  test("an endpoint that leads to the wrong member is named in a warning", async () => {
    await start(C);
    await start(A, { endpoints: { [B]: C } });
    const problem = `Cannot connect to the member ${B}: ${C} responds in its place.`;
    // The last two come from C.
    const reached = expect.stringContaining(`The member ${A} reached ${C} in place of ${B}.`);
    const down = `Cannot connect to the member ${B}: ECONNREFUSED.`;
    await vi.waitFor(() => expect(warnings.toSorted()).toEqual([problem, down, reached]), WAIT);
  });

  test("a port alone is on the loopback interface", async () => {
    const port = testPort("member");
    const node = await start(A, { address: port, founders: [` ${port}`] });
    expect([node.status().address, warnings]).toEqual([A, []]);
  });

  test.each([
    ["text", Buffer.from("GET / HTTP/1.1\r\n\r\n")],
    ["an empty frame", Buffer.alloc(4)],
    ["another version", jsonPeerFrame({ version: 2 })],
    ["a malformed identity", jsonPeerFrame({ version: 1, address: B, identity: null })],
    ["a malformed address", jsonPeerFrame({ version: 1, address: 7 })],
  ])("a connection that sends %s is closed", async (_, bytes) => {
    const node = await alone();
    const socket = connect(testPort("member"), "127.0.0.1").resume();
    socket.write(bytes);
    await once(socket, "close");
    expect(await node.propose(0)).toEqual({ length: 1 });
    expect(node.status().members).toHaveLength(1);
  });
});

describe("arguments", () => {
  test.each<[Partial<ReplicateOptions> & Record<string, unknown>, RegExp]>([
    [{ founders: undefined }, /either "founders".*or "join"/],
    [{ join: B, founders: FOUNDERS }, /either "founders".*or "join"/],
    [{ join: A }, /another member's address/],
    [{ founders: [A, A] }, /must be distinct/],
    [{ founders: [B, C] }, /not one of the founders/],
    [{ founders: [A, "http://x:1"] }, /each founder must be a port or/],
    [{ address: "0.0.0.0:7001" }, /that other nodes can connect to/],
    [{ endpoints: { [B]: "0.0.0.0:1" } }, /endpoint of .* that other nodes can connect to/],
    [{ address: 0 }, /address must be/],
    [{ electionTimeout: 5 }, /unknown option "electionTimeout".*electionTimeoutMs/],
    [{ tls: { keystore: "x" } as never }, /truststore is required/],
  ])("%j is rejected", async (options, message) => {
    await expect(start(A, options as never)).rejects.toThrow(message);
  });

  test("a state machine must be synchronous and unused", async () => {
    const machine = { apply() {}, snapshot() {}, restore() {} };
    const options = { directory: folder, address: A, founders: [A] };
    await expect(replicate({ ...machine, async apply() {} }, options)).rejects.toThrow(
      /apply must be a synchronous function/,
    );
    const node = await replicate(machine, options);
    await expect(node.read(1 as never)).rejects.toThrow(/query must be a function/);
    await expect(node.read(() => JSON.parse("{"))).rejects.toThrow(SyntaxError);
    await node.propose(1);
    await expect(node.propose(1, { timeout: 1 } as never)).rejects.toThrow(/timeoutMs/);
    await node.stop();
    await expect(replicate(machine, options)).rejects.toThrow(/Create a new one/);
  });
});
