import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../install.mjs";
import { ALWAYS, FURTHER_TESTS, selectTests } from "./selection.mjs";

const BROKER = "core/broker/replicas/throttle.slow.test.ts";
const CLEANER = "core/broker/cleaning/compactor.slow.test.ts";
const HOST = "core/host/chronik.slow.test.ts";
const BASELINES = "verify/compat/baselines.slow.test.ts";
const PACKAGE = "verify/package/smoke.slow.test.ts";
const INSTALL = "scripts/install.slow.test.ts";
const SHARE = "src/share/share.slow.test.ts";
const SHARE_SPEC = "e2e/share.spec.ts";
const MANUAL_SPEC = "e2e/manual.spec.ts";
const OTHERS = [BROKER, CLEANER, HOST, BASELINES, PACKAGE, INSTALL, SHARE, SHARE_SPEC, MANUAL_SPEC];

test.each<[string, string[], string[]]>([
  ["no change", [], []],
  ["a source file", ["core/broker/apis/produce.ts"], [BROKER, CLEANER]],
  ["a stored format", ["core/broker/storage/recover.ts"], [BROKER, CLEANER, BASELINES]],
  ["a host", ["core/host/broker/net/listener.ts"], [HOST, BASELINES]],
  ["a script", ["scripts/check.mjs"], [PACKAGE, INSTALL]],
  ["the manual", ["docs/README.md"], [PACKAGE, MANUAL_SPEC]],
  ["a layer's README", ["core/broker/README.md"], [PACKAGE]],
  ["a folder of src", ["src/share/link.ts"], [BASELINES, SHARE, SHARE_SPEC]],
  ["a folder of ui", ["ui/panels/share/Share.tsx"], [SHARE_SPEC]],
  ["a slow test and a spec", [BROKER, SHARE_SPEC], [BROKER, SHARE_SPEC]],
  ["a quick test", ["core/broker/broker.test.ts"], []],
  ["a deleted test", ["core/broker/gone.slow.test.ts"], []],
  ["files in no area", ["CHANGELOG.md", "core/tsconfig.json", "e2e/dropFile.ts"], []],
  ["a folder whose name only starts like another", ["core/hostile/a.ts", "core/bro/a.ts"], []],
])("selects the tests for %s, and lists the rest", (_, changed, expected) => {
  expect(selectTests(changed, [...ALWAYS, ...OTHERS])).toEqual({
    selected: [...ALWAYS, ...expected],
    leftOut: OTHERS.filter((path) => !expected.includes(path)),
  });
});

test("every path of the table exists", () => {
  const paths = [...ALWAYS, ...FURTHER_TESTS.flat(2)];
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

test("every test path of the table contains a slow test or a spec", () => {
  const filesIn = (path: string): string[] =>
    statSync(path).isFile() ? [path] : readdirSync(path, { recursive: true, encoding: "utf8" });
  const hasTest = (path: string): boolean =>
    filesIn(join(root, path)).some((file) => /\.(slow\.test|spec)\.ts$/.test(file));
  const paths = new Set([...ALWAYS, ...FURTHER_TESTS.flatMap(([, tests]) => tests)]);
  expect([...paths].filter((path) => !hasTest(path))).toEqual([]);
});
