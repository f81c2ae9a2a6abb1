import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { COMMAND_DEPTH_MAX, STATE_DEPTH_MAX } from "../../member/codec.ts";
import { testPort } from "../testing/testPorts.ts";
import { CODEC } from "./codec.ts";
import { testNodes, upTo, WAIT } from "./testing/testNodes.ts";

const { FOUNDERS, warnings, start, cluster, alone } = testNodes(testPort("memberValues"));

const WRAPPERS: Record<string, (inner: unknown) => unknown> = {
  object: (a) => ({ a }),
  array: (inner) => [inner],
  "map key": (inner) => new Map([[inner, 0]]),
  set: (inner) => new Set([inner]),
  cause: (cause) => new Error("", { cause }),
};

function nested(depth: number, wrap = WRAPPERS["object"]!): unknown {
  return upTo(depth).reduce(wrap, 1);
}

const { WebAssembly } = globalThis as unknown as {
  WebAssembly: { Module: new (bytes: Uint8Array) => object };
};
/** V8 writes it, but cannot read it. */
const MODULE = new WebAssembly.Module(Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0));

test.each(Object.entries(WRAPPERS))("the deepest %s can be read from a deep stack", (_, wrap) => {
  const bytes = CODEC.encode(nested(STATE_DEPTH_MAX, wrap), STATE_DEPTH_MAX);
  const readAt = (frames: number): unknown =>
    frames === 0 ? CODEC.decode(bytes) : [readAt(frames - 1)];
  expect(() => readAt(2_000)).not.toThrow();
  expect(() => CODEC.encode(nested(STATE_DEPTH_MAX + 1, wrap), STATE_DEPTH_MAX)).toThrow(
    /1000 levels/,
  );
});

test("a command that is too deep or unreadable is rejected, and the deepest one survives a restart", async () => {
  const first = await alone({ snapshotEntries: 1 });
  for (const command of [nested(COMMAND_DEPTH_MAX + 1), nested(2_500), nested(20_000), MODULE])
    await expect(first.propose(command)).rejects.toMatchObject({ code: "INVALID_COMMAND" });
  await first.propose(nested(COMMAND_DEPTH_MAX));
  await first.stop();
  expect(await (await alone()).list()).toEqual([nested(COMMAND_DEPTH_MAX)]);
});

test("a getter or an iterator cannot hide a deep value", () => {
  let reads = 0;
  const changing = {
    get a() {
      return reads++ === 0 ? nested(1_500) : 0;
    },
  };
  const late = {
    get a() {
      return reads++ === 0 ? 0 : nested(1_500);
    },
  };
  const map = Object.assign(new Map([[0, nested(1_500)]]), {
    [Symbol.iterator]: () => [].values(),
  });
  const encode = (value: unknown) => ((reads = 0), CODEC.encode(value, COMMAND_DEPTH_MAX));
  for (const value of [changing, map]) expect(() => encode(value)).toThrow(/500 levels/);
  expect(CODEC.decode(encode(late))).toEqual({ a: 0 });
});

test("every typed array has a buffer of its own, and a Buffer stays one", async () => {
  const node = await alone();
  const views = [
    Buffer.from("ab"),
    new Uint8Array(100),
    new Float64Array(9).subarray(3),
    new DataView(new ArrayBuffer(4)),
  ];
  await node.propose(views);
  const [copies] = (await node.list()) as [typeof views];
  expect(copies).toStrictEqual(views);
  expect(copies.map(({ buffer }) => buffer.byteLength)).toEqual([2, 100, 48, 4]);
});

test("a caller may change its result", async () => {
  const node = await alone({ snapshotEntries: 3 });
  Object.assign(await node.propose(0), { done() {} });
  await vi.waitFor(() => expect(node.status().firstIndex).toBeGreaterThan(1), WAIT);
  expect([node.stops, warnings]).toEqual([[], []]);
});

test.each([
  ["too deep", nested(2_500)],
  ["a function", () => {}],
  ["unreadable", MODULE],
])("a result that is %s fails only its call, and such a state keeps its log", async (_, bad) => {
  const first = await alone({ snapshotEntries: 5 });
  const apply = first.machine.apply.bind(first.machine);
  first.machine.apply = (command) => (apply(command), bad as never);
  first.machine.snapshot = () => [bad];
  const failure = { code: "RESULT_UNAVAILABLE", mayTakeEffect: true };
  for (const command of upTo(10))
    await expect(first.propose(command)).rejects.toMatchObject(failure);
  expect(warnings[0]).toContain("cannot take a snapshot");
  expect([first.stops, first.status().firstIndex]).toEqual([[], 1]);
  await first.stop();
  expect(await (await alone()).list()).toEqual(upTo(10));
});

test("a promise from apply stops the node", async () => {
  const node = await alone();
  node.machine.apply = () => Promise.resolve() as never;
  await expect(node.propose(0)).rejects.toThrow(/returned a promise/);
});

const cyclic = (wrap: (inner: unknown) => unknown): unknown => {
  const inner: { outer?: unknown } = {};
  return (inner.outer = wrap(inner));
};
const ALL = {
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withSparseArray: true,
  withTypedArray: true,
};
const wrappers = fc.constantFrom(...Object.values(WRAPPERS));
const value = fc.oneof(
  { weight: 6, arbitrary: fc.anything({ ...ALL, stringUnit: "binary" }) },
  { weight: 1, arbitrary: fc.uint8Array().map((bytes) => ({ bytes: Buffer.from(bytes) })) },
  { weight: 1, arbitrary: wrappers.map(cyclic) },
  {
    weight: 1,
    arbitrary: fc
      .tuple(fc.constantFrom(499, 500, 501, 2_000, 5_000), wrappers)
      .map((it) => nested(...it)),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom<unknown>(
      MODULE,
      Symbol(),
      () => {},
      new WeakMap(),
      new SharedArrayBuffer(1),
      /x/gu,
    ),
  },
);

test(
  "any value is rejected immediately, or is equal on all replicas and after every restart",
  { timeout: 300_000 },
  async () => {
    const options = { snapshotEntries: 7, electionTimeoutMs: 500 };
    const nodes = await cluster(options);
    const accepted: unknown[] = [];
    const rounds = fc.sample(fc.array(value, { minLength: 30, maxLength: 30 }), {
      seed: 1,
      numRuns: scaled(9),
    });
    for (const [round, values] of rounds.entries()) {
      const at = round % 3;
      await nodes[at]!.stop();
      for (const each of values) {
        const error = await nodes[(at + 1) % 3]!.propose(each).then(
          () => null,
          (it: unknown) => it,
        );
        if (error === null) accepted.push(each);
        else expect(error).toMatchObject({ code: "INVALID_COMMAND", mayTakeEffect: false });
      }
      nodes[at] = await start(FOUNDERS[at]!, options);
      for (const node of nodes) {
        const differing = (await node.list()).findIndex(
          (it, index) => !isDeepStrictEqual(it, accepted[index]),
        );
        expect([node.machine.list.length, differing]).toEqual([accepted.length, -1]);
      }
    }
    expect(accepted.length).toBeGreaterThan(rounds.length * 20);
    expect(nodes.every((node) => node.status().firstIndex > 1)).toBe(true);
  },
);
