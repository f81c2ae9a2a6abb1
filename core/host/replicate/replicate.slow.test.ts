import dns from "node:dns";
import { getEventListeners, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { WAITING_BYTES_MAX, WAITING_CALLS_MAX } from "../../replicate/calls.ts";
import { WINDOW } from "../../replicate/proposals.ts";
import { jsonPeerFrame } from "../net/peerFrame.ts";
import { TestCertificates } from "../broker/testing/certificates.ts";
import { replicate } from "../replicate.ts";
import type { ReplicateOptions } from "../replicate.ts";
import { testPort } from "../testing/testPorts.ts";
import { RELEASE } from "./protocol.ts";
import { testNodes, upTo, WAIT } from "./testing/testNodes.ts";

const { A, B, C, D, E, FOUNDERS, warnings, started, pathOf, directoryOf, ...testing } = testNodes(
  testPort("member"),
);
const { start, cluster, alone, votersOf } = testing;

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
      const options = { directory: pathOf(), address: A, founders: [A] };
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
      message: expect.stringMatching(/102 bytes.*100.*did not take effect/),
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

describe("leaders", () => {
  test("the leader's status shows a stopped follower, and whether another node may stop", async () => {
    const [a, b, c] = await cluster();
    const health = () => a.status().health!;
    await vi.waitFor(() => expect(health().canStopOneMore).toBe(true), WAIT);
    expect(b.status().health).toBeUndefined();
    await c.stop();
    for (const command of upTo(3)) await a.propose(command);
    await vi.waitFor(() => expect(health().followers[1]!.lastContactMs).toBeGreaterThan(500), WAIT);
    expect(health()).toMatchObject({
      commit: a.status().applied,
      canStopOneMore: false,
      followers: [
        { address: B, lag: 0, isHealthy: true },
        { address: C, lag: 3, isHealthy: false },
      ],
    });
    await start(C);
    await vi.waitFor(() => expect(health().canStopOneMore).toBe(true), WAIT);
  });

  test("a leadership starts once the state is current, and its signal ends with it", async () => {
    const first = await alone();
    await Promise.all(upTo(100).map((command) => first.propose(command)));
    await vi.waitFor(() => expect(first.leaderships).toHaveLength(1), WAIT);
    await first.stop();
    const a = await alone();
    const b = await start(B, { join: A, electionTimeoutMs: 1_000 });
    await a.addMember(B);
    expect(a.leaderships).toMatchObject([{ term: a.status().term, length: 100 }]);
    expect([first, a].map((node) => node.leaderships[0]!.signal.aborted)).toEqual([true, false]);
    await a.transferLeadership(B);
    await vi.waitFor(() => expect(b.leaderships).toHaveLength(1), WAIT);
    expect(b.leaderships[0]!.term).toBeGreaterThan(a.leaderships[0]!.term);
    expect(a.leaderships[0]!.signal.aborted).toBe(true);
  });

  test("a leader that fails is told that it no longer leads", async () => {
    const a = await alone();
    await a.propose("poison").catch(() => {});
    await vi.waitFor(() => expect(a.stops).toHaveLength(1), WAIT);
    expect(a.leaders).toEqual([A, null]);
  });

  test.each(["commands", "reads"])(
    "a burst of slow %s leaves turns for heartbeats",
    async (kind) => {
      const a = await alone({ electionTimeoutMs: 100 });
      let [turn, count] = [0, 0];
      const perTurn = new Map<number, number>();
      const timer = setInterval(() => turn++, 1);
      const work = () => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
        perTurn.set(turn, (perTurn.get(turn) ?? 0) + 1);
        return { length: ++count };
      };
      a.machine.apply = work;
      await Promise.all(upTo(100).map((at) => (kind === "reads" ? a.read(work) : a.propose(at))));
      clearInterval(timer);
      expect([count, Math.max(...perTurn.values())]).toEqual([100, 1]);
    },
  );
});

test("a read does not wait for the commands that came after it", async () => {
  const a = await alone({ electionTimeoutMs: 100 });
  await a.list();
  let count = 0;
  a.machine.apply = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    return { length: ++count };
  };
  const earlier = upTo(100).map((command) => a.propose(command));
  await earlier[0];
  const read = a.read(() => count);
  await earlier[20];
  await Promise.all(upTo(100).map((command) => a.propose(command)));
  expect(await read).toBeLessThan(110);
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

  test("a finished call leaves no listener on its signal", async () => {
    const node = await alone();
    const { signal } = new AbortController();
    await Promise.all(upTo(20).map(() => node.read(() => 0, { signal })));
    expect([getEventListeners(signal, "abort"), warnings]).toEqual([[], []]);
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

  test("addMember cancels a removal that waits", async () => {
    const [a, b, c] = await cluster();
    await c.stop();
    const removal = a.removeMember(B).catch((error: unknown) => error);
    await vi.waitFor(() => expect(a.status().members[1]!.isLeaving).toBe(true), WAIT);
    await a.addMember(B);
    expect(await removal).toMatchObject({ code: "REJECTED", mayTakeEffect: false });
    await (await start(C)).propose(0);
    await sleep(1_500);
    expect([votersOf(a), b.stops]).toEqual([FOUNDERS, []]);
  });

  test.each([1, 2])("a transfer passes over follower %i, which has just stopped", async (at) => {
    const nodes = await cluster();
    await nodes[at]!.stop();
    await nodes[0].transferLeadership();
    expect(nodes[0].status().leader).toBe(FOUNDERS[3 - at]);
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

describe("connections", () => {
  test("TLS admits only nodes with a trusted certificate for their address", async () => {
    const certificates = new TestCertificates(pathOf());
    const tlsOf = (names: string, from = certificates) => ({
      keystore: from.issue(names.replaceAll(/\W/g, ""), names),
      truststore: certificates.ca,
    });
    const tls = tlsOf("IP:127.0.0.1");
    const [a] = await cluster({ tls, snapshotEntries: 1 });
    await a.propose("secret");
    const joining = { join: A, electionTimeoutMs: 100 };
    const stranger = new TestCertificates(mkdtempSync(pathOf("stranger-")));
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

  test("both nodes name a client certificate that is only for servers", async () => {
    const certificates = new TestCertificates(pathOf());
    const tlsOf = (name: string, usage?: string) => ({
      keystore: certificates.issue(name, "IP:127.0.0.1", 1, usage),
      truststore: certificates.ca,
    });
    await alone({ tls: tlsOf("a") });
    const reason = /certificate.*\(INVALID_PURPOSE\).*clientAuth/;
    await expect(start(B, { join: A, tls: tlsOf("b", "serverAuth") })).rejects.toThrow(reason);
    expect(warnings).toEqual([expect.stringMatching(reason)]);
  });

  test("a founder without TLS is named in a warning and in timeouts", async () => {
    const certificates = new TestCertificates(pathOf());
    const keystore = certificates.issue("a", "IP:127.0.0.1");
    await start(A, { tls: { keystore, truststore: certificates.ca } });
    const b = await start(B);
    const problem = `Cannot connect to the member ${A}`;
    await vi.waitFor(() => expect(warnings.join()).toContain(problem), WAIT);
    await expect(b.propose(0, { timeoutMs: 1 })).rejects.toThrow(problem);
  });

  test("members keep their addresses and certificates when their endpoints change", async () => {
    const certificates = new TestCertificates(pathOf());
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

  test("an address that others may reach needs TLS, or an explicit waiver", async () => {
    const { lookup } = dns;
    vi.spyOn(dns, "lookup").mockImplementation(((_: string, ...rest: [never, never]) =>
      lookup("127.0.0.1", ...rest)) as never);
    const address = `node.test:${testPort("member")}`;
    await expect(start(address, { founders: [address] })).rejects.toMatchObject({
      code: "INVALID_OPTION",
      message: expect.stringContaining(`anyone who can reach ${address}`),
    });
    await start(address, { founders: [address], tls: false });
    expect(warnings).toEqual([]);
  });

  test("an endpoint that leads to the wrong member is named in a warning", async () => {
    await Promise.all((await cluster()).map((node) => node.stop()));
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
    ["another version", jsonPeerFrame({ version: 9, oldestVersion: 8 })],
    ["a malformed identity", jsonPeerFrame({ ...RELEASE, address: B, identity: null })],
    ["a malformed address", jsonPeerFrame({ ...RELEASE, address: 7 })],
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
    [{ tls: { keystore: "missing.pem", truststore: "missing.pem" } }, /missing.pem/],
  ])("%j is rejected", async (options, message) => {
    await expect(start(A, options as never)).rejects.toMatchObject({
      name: "TypeError",
      code: "INVALID_OPTION",
      message: expect.stringMatching(message),
    });
  });

  test("a state machine must be synchronous and unused", async () => {
    const machine = { apply() {}, snapshot() {}, restore() {} };
    const options = { directory: pathOf(), address: A, founders: [A] };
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
