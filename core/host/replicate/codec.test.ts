import assert from "node:assert";
import { mkdtempSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { serialize } from "node:v8";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { COMMAND, STATE } from "../../replicate/codec.ts";
import { CODEC } from "./codec.ts";
import { syntaxProblemOf } from "./codec/patterns.ts";
import {
  dictionaryOf,
  instanceOf,
  nested,
  NOT_PLAIN,
  PLAIN,
  PLAIN_FROM_4,
  plainValue,
  WRAPPERS,
} from "./testing/exampleValues.ts";

const ALL = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity };
/** Unlike `toEqual`, it shows the order of keys and items. */
const shown = (value: unknown): string => inspect(value, ALL);
const hexOf = (value: unknown, version: number): string =>
  Buffer.from(CODEC.encode(value, COMMAND, version)).toString("hex");

describe.each([3, 4])("in cluster version %i", (version) => {
  const copy = (value: unknown): unknown => CODEC.decode(CODEC.encode(value, COMMAND, version));

  test("plain data is preserved", () => {
    fc.assert(
      fc.property(plainValue, (value) => shown(copy(value)) === shown(value)),
      { seed: 1, numRuns: scaled(40), examples: [[PLAIN]] },
    );
    const shared = copy(PLAIN["shared"]) as unknown[];
    expect(shared.map((it) => shared.indexOf(it))).toEqual([0, 1, 2, 3, 2, 1, 0]);
  });

  test.each(NOT_PLAIN)("a value is rejected with the message command.a[0]%s", (ending, value) => {
    expect(() => copy({ a: [value] })).toThrow(`command.a[0]${ending}`);
  });

  test("an instance with only public fields and methods becomes a plain object", () => {
    const source = `class { a = "#a"; static #count = 0; #b() { return /#c/ } d() { this.#b() } /* #e */ }`;
    expect(copy(instanceOf(source))).toStrictEqual({ a: "#a" });
  });

  test("the objects of another realm are copied into this one", () => {
    const source = "[{ a: new Map([[new Date(1), Uint8Array.of(1)]]) }]";
    expect(copy(runInNewContext(source))).toStrictEqual([
      { a: new Map([[new Date(1), Uint8Array.of(1)]]) },
    ]);
  });

  test("views of one buffer that do not overlap get buffers of their own", () => {
    const whole = Buffer.from("abc");
    const copies = copy([
      whole.subarray(1),
      whole.subarray(0, 1),
      whole.subarray(2, 2),
    ]) as Buffer[];
    expect(copies.map(({ buffer }) => Buffer.from(buffer).toString())).toEqual(["bc", "a", ""]);
  });

  test.each(Object.entries(WRAPPERS))("the deepest %s is copied from a deep stack", (_, wrap) => {
    const copyAt = (frames: number, depth: number): unknown =>
      frames === 0
        ? CODEC.decode(CODEC.encode(nested(depth, wrap), STATE, version))
        : [copyAt(frames - 1, depth)];
    expect(() => copyAt(2_000, STATE.depthMax)).not.toThrow();
    expect(() => copyAt(0, STATE.depthMax + 1)).toThrow(/^state.{0,250} more than 1000 levels/);
  });

  test("a value that is cut off is not read", () => {
    const bytes = CODEC.encode(PLAIN, COMMAND, version);
    for (let size = 0; size < bytes.length; size++)
      expect(() => CODEC.decode(bytes.subarray(0, size))).toThrow(/./);
  });
});

describe("from cluster version 4 on", () => {
  const copy = <Value>(value: Value): Value => CODEC.decode(CODEC.encode(value, STATE, 4)) as Value;

  function thrownBy(action: () => unknown): Error {
    try {
      action();
    } catch (error) {
      return error as Error;
    }
    return expect.fail("Nothing was thrown.");
  }

  test.each(Object.entries(PLAIN_FROM_4))("the %s is preserved, but not earlier", (_, value) => {
    const all = { ...ALL, showHidden: true };
    assert.deepStrictEqual(copy(value), value);
    expect(inspect(copy(value), all)).toHaveLength(inspect(value, all).length);
    expect(() => CODEC.encode({ a: value }, COMMAND, 3)).toThrow(
      /^command\.a.*, which needs cluster version 4/,
    );
  });

  test("a value that no version can store is reported as that", () => {
    expect(() => CODEC.encode([dictionaryOf({}), () => {}], COMMAND, 3)).toThrow(/is a function$/);
  });

  test("a dictionary keeps its cycle, its identity and the key __proto__", () => {
    const [one, other] = copy(PLAIN_FROM_4["shared dictionary"]) as [{ self: unknown }, unknown];
    expect([one.self === one, other === one]).toEqual([true, true]);
    const dictionary = copy(PLAIN_FROM_4["dictionary"]) as object;
    expect(Object.getPrototypeOf(dictionary)).toBeNull();
    expect(Object.keys(dictionary)).toEqual(["b", "__proto__", "constructor"]);
  });

  test("an object that inherits nothing, as many parsers return it, is a dictionary", () => {
    const query = Object.assign(Object.create(Object.create(null)), { a: "1" });
    assert.deepStrictEqual(copy(query), dictionaryOf({ a: "1" }));
  });

  test.each<[string, (directory: string) => unknown]>([
    ["a system call", (directory) => readFileSync(join(directory, "missing"))],
    ["an invalid argument", () => Buffer.alloc("a" as never)],
    ["a removal", (directory) => rmSync(directory)],
    ["an assertion", () => assert.equal(1, 2)],
  ])("the error of %s keeps its fields", (_, action) => {
    const directory = mkdtempSync(join(tmpdir(), "chronik-codec-"));
    onTestFinished(() => rmdirSync(directory));
    const error = thrownBy(() => action(directory));
    const fieldsOf = (it: Error): unknown[] => [it.name, it.message, it.stack, Object.entries(it)];
    expect(copy(error)).toHaveProperty("code");
    expect(fieldsOf(copy(error))).toEqual(fieldsOf(error));
  });

  test.each([
    `class extends RangeError { name = "Overdrawn"; code = 7; describe() {} }`,
    `class extends RangeError { code = 7; static { this.prototype.name = "Overdrawn" } }`,
  ])("an instance of %s becomes a built-in error with its name and fields", (source) => {
    const error = copy(instanceOf(source));
    expect(Object.getPrototypeOf(error)).toBe(RangeError.prototype);
    expect(error).toMatchObject({ name: "Overdrawn", code: 7 });
  });

  test.each<[string, (inner: unknown) => unknown]>([
    ["dictionary", (a) => dictionaryOf({ a })],
    ["field of an error", (a) => Object.assign(new Error(), { a })],
  ])("the deepest %s is copied from a deep stack", (_, wrap) => {
    const copyAt = (frames: number): unknown =>
      frames === 0 ? copy(nested(STATE.depthMax, wrap)) : [copyAt(frames - 1)];
    expect(() => copyAt(2_000)).not.toThrow();
  });
});

test("a path leads through every kind of collection", () => {
  const set = new Set([0, new Error("", { cause: { "a b": () => {} } })]);
  const value = new Map([["a", new Map([[new Map([[{}, set]]), 0]])]]);
  expect(() => CODEC.encode(value, COMMAND, 3)).toThrow(
    'command.get("a").keys()[0].values()[0].values()[1].cause["a b"] is a function',
  );
});

test.each([
  ["(?i:a)", ""],
  ["(?<a>b)|(?<a>c)", ""],
  ["\\p{Script=Sidetic}", "u"],
  ["a", "x"],
])("/%s/%s is too new, even where Node.js compiles it", (source, flags) => {
  expect(syntaxProblemOf({ source, flags, unicode: flags === "u" } as RegExp)).not.toBeNull();
});

describe("V8's format, which was stored up to cluster version 2", () => {
  test("is read as node:v8 writes it", () => {
    fc.assert(
      fc.property(plainValue, (value) => shown(CODEC.decode(serialize(value))) === shown(value)),
      { seed: 1, numRuns: scaled(40), examples: [[PLAIN]] },
    );
  });

  test.each([
    ["constants", "ff0f41045f305446240004"],
    [
      "numbers",
      "ff0f410b49004e0000000000000080490149304e000000000000e04149ffffffff0f4effffffffffff3fc34e00000000000040434e9a9999999999b93f4e000000000000f87f4e000000000000f0ff24000b",
    ],
    [
      "bigints",
      "ff0f41045a005a1101000000000000005a1000010000000000005a2100000000000000000100000000000000240004",
    ],
    ["strings", "ff0f410422002201fc6308fffeac203dd800de630200d8240004"],
    ["object", "ff0f6f22013149062201624902220161490422095f5f70726f746f5f5f4908630200dc490a7b05"],
    ["arrays", "ff0f4103410024000061032201314902400103610122013049022201614904400201240003"],
    ["collections", "ff0f41023b6f7b0049023a02272201622201612c02240002"],
    ["date", "ff0f44000000000000f0bf"],
    ["boxes", "ff0f41056e00000000000000807322016179787a100100000000000000240005"],
    ["patterns", "ff0f410252220161bf0152220a5b5c707b4c7d2d2d615d8002240002"],
    ["errors", "ff0f41027273220261742e72556d220161732202617463725473220261742e2e240002"],
    [
      "binaries",
      "ff0f41075c0a01014201025c0901035c01005c0302feff5c080800000000000000405c0c080100000000000000240007",
    ],
    [
      "shared",
      "ff0f41076f7b005c0a010144000000000000f03f41013b5e04275e042c013a022400015e035e025e01240007",
    ],
  ])("is read for the %s that release 0.9.0 wrote, unless they are cut off", (name, hex) => {
    const bytes = Buffer.from(hex, "hex");
    expect(hexOf(CODEC.decode(bytes), 3)).toBe(hexOf(PLAIN[name], 3));
    for (let size = 0; size < bytes.length; size++)
      expect(() => CODEC.decode(bytes.subarray(0, size))).toThrow(/./);
  });

  test.each(Object.entries(WRAPPERS))(
    "is read for the deepest %s, from a deep stack",
    (_, wrap) => {
      const bytes = serialize(nested(STATE.depthMax, wrap));
      const readAt = (frames: number): unknown =>
        frames === 0 ? CODEC.decode(bytes) : [readAt(frames - 1)];
      expect(() => readAt(2_000)).not.toThrow();
    },
  );
});

test.each([
  ["20", "ff0f72546d2201616322016273220261742e"],
  ["24", "ff0f72546d2201617322026174632201622e"],
])("an error with a cause that Node.js %s wrote is read", (_, hex) => {
  const error = CODEC.decode(Buffer.from(hex, "hex"));
  expect(error).toBeInstanceOf(TypeError);
  expect(error).toMatchObject({ message: "a", cause: "b", stack: "at" });
});

/** Other releases read these bytes. A change needs a new cluster version. */
test("the stored bytes", () => {
  const lines = (version: number, values = PLAIN): string =>
    Object.entries(values)
      .map(([name, value]) => `${name} ${hexOf(value, version)}`)
      .join("\n");
  expect(lines(4)).toBe(lines(3));
  expect(lines(4, PLAIN_FROM_4)).toMatchInlineSnapshot(`
    "dictionary d81b826a44696374696f6e617279a3616201695f5f70726f746f5f5fa16161026b636f6e7374727563746f7203
    shared dictionary 82d81cd81b826a44696374696f6e617279a16473656c66d81d00d81d00
    match d81b8365417272617902a5613061626131616265696e6465780065696e70757461626667726f757073d81b826a44696374696f6e617279a161616162
    error with fields d81b836a52616e67654572726f72a2676d657373616765616165737461636b626174a264636f646561456261748101
    aggregate error d81b826e4167677265676174654572726f72a4676d657373616765616165737461636b62617465636175736501666572726f727381d81b82654572726f72a165737461636b626174
    error in its own cause d81cd81b82654572726f72a3676d6573736167656065737461636b62617465636175736581d81d00
    used pattern d81b84665265674578706161616701"
  `);
  expect(lines(3)).toMatchInlineSnapshot(`
    "constants 84f7f6f5f4
    numbers 8b00fb80000000000000002018181a800000003a7fffffff3b001ffffffffffffefb4340000000000000fb3fb999999999999afb7ff8000000000000fbfff0000000000000
    bigints 84c240c340c2420100c348ffffffffffffffff
    strings 846062c3bc6aefbbbfe282acf09f9880d81b826775746631366c654200d8
    object a5613103616201616102695f5f70726f746f5f5f04d81b826775746631366c654200dc05
    arrays 8380d81b8365417272617903a1613101d81b8365417272617901a2613001616102
    collections 82d81b83634d6170a001d81b836353657461626161
    date d81b82644461746520
    boxes 85d81b82664e756d626572fb8000000000000000d81b8266537472696e676161d81b8267426f6f6c65616ef5d81b8267426f6f6c65616ef4d81b8266426967496e74c24101
    patterns 82d81b83665265674578706161676467696d737579d81b83665265674578706a5b5c707b4c7d2d2d615d6176
    errors 82d81b82654572726f72a165737461636b626174d81b82685552494572726f72a3676d657373616765616165737461636b626174656361757365d81b8269547970654572726f72a165737461636b626174
    binaries 874101d81b826b41727261794275666665724102d81b826844617461566965774103d81b826a55696e7438417272617940d81b826a496e743136417272617942feffd81b826c466c6f617436344172726179480000000000000040d81b826e42696755696e7436344172726179480100000000000000
    shared 87d81ca0d81c4101d81cd81b82644461746501d81c81d81b83634d6170d81d03d81b8263536574d81d03d81d02d81d01d81d00"
  `);
});
