import { describe, expect, test } from "vitest";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { formatNodeRun } from "./formatNodeRun.ts";
import { ProgramWorld } from "./programWorld.ts";
import { functionProgram, ProgramError } from "./protocol.ts";
import type { Input, NodeState } from "./protocol.ts";
import { reachOf } from "./reach.ts";
import { readNodeRun } from "./readNodeRun.ts";
import { recordFailure } from "./recordFailure.ts";

type Line = readonly [dest: string, body: object];
type Handler = (input: Input) => { lines?: readonly Line[]; state?: unknown } | undefined;

/** Three nodes that handle each type of input as given, and ignore the other types. */
function worldOf(handlers: Record<string, Handler>, features = ["campaign"]): ProgramWorld {
  const program = functionProgram(() => (input) => {
    const { lines = [], state } = handlers[input.body.type]?.(input) ?? {};
    const done: Line = ["host", { type: "done", step: input.step, protocol: 1, features, state }];
    return [...lines, done].map(([dest, body]) => ({ src: input.dest, dest, body }));
  });
  const options = { ...DEFAULT_RUN_OPTIONS, stage: "persistence" } as const;
  return new ProgramWorld({ seed: 1, options, actions: [] }, program);
}

const inputs = (world: ProgramWorld, type: string): Input[] =>
  world.tape.map((step) => step.in).filter(({ body }) => body.type === type);
const save = (data: object): Line => ["host", { type: "save", data }];
const timer = (name: string, ms: number): Line => ["host", { type: "set_timer", name, min_ms: ms }];
const SECOND = 1_000_000;

describe("a save", () => {
  const campaign: Handler = () => ({
    lines: [["n2", { type: "early" }], save({ a: 1, b: null }), ["n2", { type: "late" }]],
    state: { term: 1 },
  });

  test("delays later outputs, the state and further inputs", () => {
    const world = worldOf({ campaign });
    world.act({ kind: "timeOut", node: 1 });
    world.act({ kind: "timeOut", node: 1 });
    expect(world.messages).toHaveLength(1);
    expect(world.processes[0]!.state).toEqual({});
    world.runUntil(SECOND);
    expect(world.messages).toHaveLength(4);
    expect(inputs(world, "campaign")[1]!.now).toBeGreaterThanOrEqual(8);
    expect(world.processes[0]!.state).toEqual({ term: 1 });
  });

  test.each([
    ["kill", { b: 2, c: 3 }],
    ["killProcess", { a: 1, c: 3 }],
  ] as const)("is atomic under %s, which discards later outputs", (kind, disk) => {
    const world = worldOf({ campaign, init: () => ({ lines: [save({ b: 2, c: 3 })] }) });
    world.runUntil(SECOND);
    world.act({ kind: "timeOut", node: 1 });
    world.act({ kind, node: 1 });
    world.act({ kind: "restart", node: 1 });
    world.runUntil(2 * SECOND);
    expect(inputs(world, "init").at(-1)!.body["disk"]).toEqual(disk);
    expect([inputs(world, "early").length, inputs(world, "late").length]).toEqual([1, 0]);
  });
});

describe("a timer", () => {
  test("is not delivered if it is replaced while it waits in the queue", () => {
    const world = worldOf({
      campaign: () => ({ lines: [timer("a", 1), save({}), timer("a", 500)] }),
    });
    world.act({ kind: "timeOut", node: 1 });
    world.runUntil(SECOND);
    expect(inputs(world, "timer").map(({ now }) => now > 500)).toEqual([true]);
  });
});

describe("a forced election", () => {
  const stand = { lines: [["n2", { type: "vote" }] as const], state: { term: 1 } };
  const waiting = (name: string, ms: number) => ({ lines: [timer(name, ms)], state: { term: 0 } });

  test.each<[string, string, number, (now: number, ticks: number) => boolean]>([
    ["has a timer named election", "election", 1_500, () => true],
    ["has a timer with another name", "timeout", 1_500, () => true],
    ["polls a deadline", "poll", 10, (now) => now >= 1_500],
    ["polls with a timer named election", "election", 10, (now) => now >= 1_500],
    ["counts ticks", "tick", 100, (_, ticks) => ticks === 19],
  ])("starts immediately on a node that %s", (_, name, ms, isDue) => {
    let ticks = 0;
    const world = worldOf(
      {
        init: () => waiting(name, ms),
        timer: ({ now }) => (isDue(now, ++ticks) ? stand : waiting(name, ms)),
      },
      [],
    );
    world.act({ kind: "timeOut", node: 1 });
    expect([world.nowUs, world.messages.length, reachOf(world).forcedElections]).toEqual([0, 1, 1]);
    expect(ticks).toBeLessThan(20);
  });

  test("moves only that node's clock, by which its other timers are on time, and which a restart keeps", () => {
    const world = worldOf(
      { init: () => ({ lines: [timer("a", 1_500), timer("b", 2_000)] }), timer: () => stand },
      [],
    );
    world.act({ kind: "timeOut", node: 1 });
    world.runUntil(SECOND);
    expect(inputs(world, "timer").map(({ dest, now }) => `${dest} ${now}`)).toEqual([
      "n1 1500",
      "n1 2000",
    ]);
    world.act({ kind: "powerCut" });
    world.act({ kind: "powerOn" });
    expect(
      inputs(world, "init")
        .slice(3)
        .map(({ now }) => now),
    ).toEqual([2_500, 1_000, 1_000]);
  });

  test("gives up on a node that never stands", () => {
    const world = worldOf(
      { init: () => waiting("tick", 100), timer: () => waiting("tick", 100) },
      [],
    );
    world.act({ kind: "timeOut", node: 1 });
    expect([inputs(world, "timer").length, reachOf(world).forcedElections]).toEqual([50, 0]);
  });

  test("is refused with steady_clock, as a duplicate is with no_duplicates", () => {
    const world = worldOf({ init: () => stand }, ["campaign", "steady_clock", "no_duplicates"]);
    expect(world.act({ kind: "timeOut", node: 1 }).ok).toBe(false);
    expect(world.act({ kind: "duplicateMessage", message: 1 }).ok).toBe(false);
  });
});

test("a node that sends few messages gets more time for a backlog", () => {
  const serve =
    (response: object): Handler =>
    ({ now, src, body }) => ({
      lines: now < 40_000 ? [] : [[src, { ...response, in_reply_to: body["msg_id"] }]],
    });
  const world = worldOf({
    read: serve({ type: "error", code: 20 }),
    write: serve({ type: "write_ok" }),
  });
  for (let left = 8; left > 0; left--)
    world.act({ kind: "call", method: "write", key: "x", node: 1 });
  world.act({ kind: "call", method: "finish", node: 0, staysIdle: false });
  world.runUntil(60 * SECOND);
  expect([world.violation, world.phase]).toEqual([null, "recovered"]);
});

test.each([true, false])(
  "a stale read names the opt-out for leases if an election was forced: %s",
  (isForced) => {
    const world = worldOf({
      campaign: () => ({ state: { term: 1 } }),
      read: ({ src, body }) => ({
        lines: [[src, { type: "read_ok", value: 7, in_reply_to: body["msg_id"] }]],
      }),
    });
    if (isForced) world.act({ kind: "timeOut", node: 2 });
    world.act({ kind: "call", method: "read", key: "x", node: 1 });
    world.runUntil(SECOND);
    expect(String(recordFailure(world, true).verdict.notes).includes("steady_clock")).toBe(
      isForced,
    );
  },
);

test("the last write is repeated for a new leader, which needs no no-op", () => {
  let [term, writes] = [1, 0];
  const report: Handler = ({ dest }) => ({
    lines: [timer("tick", 100)],
    state: {
      term,
      role: dest === "n1" ? "leader" : "follower",
      applied: dest === "n1" || writes > 1 ? writes : 0,
    },
  });
  const respond = (input: Input, response: object) => ({
    ...report(input),
    lines: [[input.src, { ...response, in_reply_to: input.body["msg_id"] }] as const],
  });
  const world = worldOf({
    init: report,
    timer: report,
    read: (input) => respond(input, { type: "error", code: 20 }),
    write: (input) => (writes++, respond(input, { type: "write_ok" })),
  });
  world.act({ kind: "call", method: "finish", node: 0, staysIdle: false });
  world.runUntil(SECOND);
  term = 2;
  world.runUntil(60 * SECOND);
  expect([world.violation, world.phase, writes]).toEqual([null, "recovered", 2]);
});

test.each([
  [1, undefined],
  [2, "Terms and votes are kept"],
  [{ toString: 1 }, "Terms and votes are kept"],
  [null, "Terms and votes are kept"],
])("after a request of term %j, losing term 2 violates %s", (term, rule) => {
  const world = worldOf({
    init: () => ({ state: { term: 1 } }),
    campaign: () => ({ lines: [["n2", { type: "Ping", Term: term }]], state: { term: 2 } }),
  });
  for (const kind of ["timeOut", "kill", "restart"] as const) world.act({ kind, node: 1 });
  expect(world.violation?.rule).toBe(rule);
});

describe("a client", () => {
  const write: Handler = ({ src, dest, body }) => {
    const response = dest === "n3" ? { type: "write_ok" } : { type: "error", code: 11 };
    return { lines: [[src, { ...response, leader: "n3", in_reply_to: body["msg_id"] }]] };
  };

  test.each([
    [[], [1, 2], ["rejected", "write_ok"]],
    [["retries"], [1, 1], ["write_ok"]],
  ])("follows a hint, with the features %j", (features, numbers, results) => {
    const world = worldOf({ write }, features);
    world.act({ kind: "call", method: "write", key: "x", node: 1 });
    world.runUntil(SECOND);
    for (const field of ["msg_id", "value"])
      expect(inputs(world, "write").map(({ body }) => body[field])).toEqual(numbers);
    expect(world.history.operations.map(({ result }) => result?.type)).toEqual(results);
  });

  test("ignores the response to a request that it has given up", () => {
    const world = worldOf({ write });
    world.act({ kind: "call", method: "write", key: "x", node: 3 });
    world.act({ kind: "call", method: "expire", node: 1 });
    world.act({ kind: "call", method: "read", key: "x", node: 3 });
    world.runUntil(SECOND);
    const open = { client: 1, result: null };
    expect(world.history.operations).toMatchObject([open, open]);
  });

  test.each([1, 2, 3])("reaches n%i in the end, although the other nodes name each other", (id) => {
    const read: Handler = ({ src, dest, body }) => {
      const leader = ["n1", "n2", "n3"].find((name) => name !== dest && name !== `n${id}`);
      const code = dest === `n${id}` ? 20 : 11;
      return { lines: [[src, { type: "error", code, leader, in_reply_to: body["msg_id"] }]] };
    };
    const world = worldOf({ read });
    world.act({ kind: "call", method: "finish", node: 0, staysIdle: false });
    world.runUntil(60 * SECOND);
    expect(world.violation?.text).toContain("a write of x has no result");
  });
});

/** Has each node report its state in turn, while it sends a message. */
function afterStates(...reports: readonly (readonly [number, NodeState])[]): ProgramWorld {
  const states = reports.map(([, state]) => state);
  const world = worldOf({
    campaign: () => ({ lines: [["n3", { type: "hello" }]], state: states.shift() }),
  });
  for (const [node] of reports) world.act({ kind: "timeOut", node });
  return world;
}

describe("reported state", () => {
  const leader = { role: "leader", term: 1, commit: 0 } as const;
  const log = (...ops: unknown[]): NodeState => ({ log: ops.map((op) => ({ term: 1, op })) });
  const compacted = (index: number): NodeState => ({
    snapshot_index: index,
    snapshot_term: 1,
    log: [],
  });
  const successor = { ...leader, term: 2 };

  test.each<[string, string | undefined, [number, NodeState][]]>([
    [
      "keys in another order",
      undefined,
      [
        [1, log({ a: 1, b: 2 })],
        [2, log({ b: 2, a: 1 })],
      ],
    ],
    [
      "a commit index that falls",
      undefined,
      [
        [1, { commit: 1, applied: 1 }],
        [1, { commit: 0 }],
      ],
    ],
    [
      "an entry that is overwritten in place",
      "Leader Append-Only",
      [
        [1, { ...leader, ...log(1, 2) }],
        [1, log(3, 2)],
      ],
    ],
    [
      "a lost entry that was committed and compacted in one step",
      "Leader Completeness",
      [
        [1, { ...leader, ...log(1) }],
        [1, { commit: 1, ...compacted(1) }],
        [2, { ...successor, log: [] }],
      ],
    ],
    [
      "a lost entry after one that no log ever showed",
      "Leader Completeness",
      [
        [1, { ...leader, commit: 2, ...compacted(1), ...log(2) }],
        [2, { ...successor, ...compacted(1) }],
      ],
    ],
    [
      "a snapshot that goes back",
      "Committed entries are applied in order",
      [
        [1, compacted(2)],
        [1, compacted(1)],
      ],
    ],
    [
      "a changed vote",
      "Terms and votes are kept",
      [
        [1, { term: 1, voted_for: "n2" }],
        [1, { voted_for: null }],
      ],
    ],
    [
      "a vote that changes to the term's leader",
      undefined,
      [
        [1, { term: 1, voted_for: "n1" }],
        [2, leader],
        [1, { voted_for: "n2" }],
      ],
    ],
    [
      "different stores",
      "Stores agree",
      [
        [1, { applied: 1, kv: { x: 1 } }],
        [2, { applied: 1, kv: { x: 2 } }],
      ],
    ],
    [
      "huge indexes",
      undefined,
      [
        [1, { ...leader, ...compacted(2 ** 50), commit: 2 ** 51 }],
        [2, { applied: 2 ** 52 }],
      ],
    ],
  ])("%s violates %s", (_, rule, reports) => {
    expect(afterStates(...reports).violation?.rule).toBe(rule);
  });

  test("shows both operations of entries that differ in nothing else", () => {
    expect(afterStates([1, log("a")], [2, log("b")]).violation?.text).toContain(
      'first "a", and now "b"',
    );
  });
});

describe("a protocol error", () => {
  test.each<[ReturnType<Handler>, string]>([
    [{ lines: [["n4", { type: "x" }]] }, "dest must be host or one of n1, n2, n3, c1"],
    [{ lines: [["n2", {}]] }, "an output must be"],
    [
      { lines: [["host", { type: "toString" }]] },
      "the type of an output to host must be one of save",
    ],
    [{ lines: [timer("a", 1.5)] }, 'min_ms is not a whole number, 1 or more. Line 1 is: {"src"'],
    [{ lines: [["c1", { type: "write_ok" }]] }, "in_reply_to is missing"],
    [{ lines: [save({ id: 2 ** 60 })] }, "line 1 contains a number near"],
    [{ lines: [["host", { type: "done", step: 1 }]] }, "the last output of a step, and no other"],
    [{ state: { role: "Leader" } }, "state.role is not follower"],
    [
      { state: { commit: -1 } },
      "state.commit is not a whole number, 0 or more (indexes start at 1",
    ],
    [{ state: { voted_for: "n7" } }, "n7 is not in node_ids"],
  ])("names the step and the cause of %j", (reply, cause) => {
    const start = (): unknown => worldOf({ init: () => reply });
    expect(start).toThrow(ProgramError);
    expect(start).toThrow(`Step 1 (init for n1): ${cause}`);
  });

  test("ends a run whose messages multiply", () => {
    const ping: Handler = () => ({ lines: ["n1", "n2"].map((to) => [to, { type: "ping" }]) });
    const world = worldOf({ init: ping, ping });
    expect(() => world.runUntil(10 * SECOND)).toThrow(/20000 steps.*last inputs were ping/);
  });
});

describe("a run file", () => {
  const leader = { role: "leader", term: 1 } as const;
  const nodeRun = recordFailure(afterStates([1, leader], [2, leader]), true);
  const file = formatNodeRun(nodeRun);
  const lines = file.trimEnd().split("\n");

  test.each([
    ["as written", file],
    ["with Windows line endings", file.replaceAll("\n", "\r\n")],
  ])("replays without the program, %s", (_, text) => {
    const read = readNodeRun(text);
    expect(read.ok && formatNodeRun(read.value)).toBe(file);
  });

  test("does not depend on the simulator's timing, inputs or invariants", () => {
    const edited = file
      .replace('"seed":1,', '"seed":2,')
      .replaceAll('"type":"init"', '"type":"init","zone":"a"')
      .replace('"role":"leader"', '"role":"follower"');
    const read = readNodeRun(edited);
    expect(read.ok && formatNodeRun(read.value)).toBe(edited);
  });

  test.each([
    ["Step 5 is missing", lines.slice(0, -1).join("\n")],
    ["Message 9 is missing", file.replace('"sent":[1]', '"sent":[9]')],
    [
      "Line 1: version is a string, but must be the number",
      file.replace('"version":2', '"version":"2"'),
    ],
    [
      "Line 1: version is not 1 or 2 but 3, so the file needs a later release",
      file.replace('"version":2', '"version":3'),
    ],
    ["Line 1: options.stage is not election", file.replace("persistence", "paxos")],
    ["Line 2: method is missing", file.replace("timeOut", "call")],
    ["state.role is not follower", file.replace('"role":"leader"', '"role":"king"')],
    ["The first status of the nodes is missing", file.replace(/.*"statuses".*/g, "")],
  ])("reports: %s", (error, text) => {
    expect(readNodeRun(text)).toEqual({ ok: false, error: expect.stringContaining(error) });
  });
});
