import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Cluster } from "../../e2e/cluster.ts";
import { root } from "../../scripts/install.mjs";

const read = (file: string): string => readFileSync(join(root, "e2e", file), "utf8");

function methodsOf(prototype: object): readonly string[] {
  if (prototype === Object.prototype) return [];
  const own = Object.getOwnPropertyNames(prototype).filter((name) => name !== "constructor");
  return [...own, ...methodsOf(Object.getPrototypeOf(prototype))];
}

const METHODS = methodsOf(Cluster.prototype).toSorted();

test("every method of the fixture has a doc comment", () => {
  const files = readdirSync(join(root, "e2e/fixture")).map((name) => `fixture/${name}`);
  const source = ["screen.ts", ...files].map(read).join("\n");
  const documented: readonly string[] =
    source.match(/(?<=\*\/\n {2}(?:async )?)\w+(?=[(<])/g) ?? [];
  expect(METHODS.filter((name) => !documented.includes(name))).toEqual([]);
});
