import { expect, test } from "vitest";
import { importCycle, layerViolation } from "./layers.mjs";

test.each([
  ["core/world/a.ts", 'import { b } from "../base/b.ts";'],
  ["core/replicateCheck/a.ts", 'import { b } from "../explore/b.ts";'],
  ["core/raft/a.ts", 'import { b } from "../wire/schema.ts";'],
])("%s may contain %s", (path, text) => {
  expect(layerViolation(text, path)).toBeNull();
});

test.each([
  ["core/clients/a.ts", 'import type { B } from "../world/b.ts";', "core/world/b.ts"],
  ["core/clients/a.ts", 'export { b } from "../sim/index.ts";', "core/sim/index.ts"],
  ["core/replicate/a.ts", 'import "../replicateCheck/b.ts";', "core/replicateCheck/b.ts"],
  ["core/raft/a.ts", 'import { b } from "../wire/index.ts";', "core/wire/index.ts"],
  ["core/host/replicate/a.ts", 'await import("../broker/b.ts");', "core/host/broker/b.ts"],
])("%s must not contain %s", (path, text, imported) => {
  expect(layerViolation(text, path)).toContain(`must not import ${imported}`);
});

test.each(["core/new/a.ts", "core/sim/new/a.ts", "core/host/new/a.ts"])(
  "%s is in no layer",
  (path) => {
    expect(layerViolation("", path)).toBe("its folder is not listed");
  },
);

test.each([
  ['const load = () => import("../a.ts");', ["ui/a.ts", "ui/x/b.ts", "ui/a.ts"]],
  ['await import(\n  "../a.ts"\n);', ["ui/a.ts", "ui/x/b.ts", "ui/a.ts"]],
  ['import type { A } from "../a.ts";', ["ui/a.ts", "ui/x/b.ts", "ui/a.ts"]],
  ['import "./b.css"; import { c } from "../c.ts";', null],
])("a file with %j closes the cycle %j", (text, cycle) => {
  const files = {
    "ui/main.ts": 'import "./a.ts";',
    "ui/a.ts": 'import { c } from "./c.ts"; import { b } from "./x/b.ts";',
    "ui/x/b.ts": text,
    "ui/c.ts": "",
  };
  expect(importCycle(new Map(Object.entries(files)))).toEqual(cycle);
});
