/// <reference types="node" />
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";

const UI = new URL("../", import.meta.url);
const COMMON = String.raw`(?:\*|div|span|svg|g|rect)`;
const BETWEEN_COMMON = new RegExp(String.raw`^.* ${COMMON} [+~] ${COMMON}[ :,].*$`, "gm");

// With one such rule anywhere, Chromium restyles these descendants of every element that gains or loses a child.
test("no sibling selector is between two common tags", () => {
  const sheets = readdirSync(UI, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".css"))
    .map((name) => readFileSync(new URL(name, UI), "utf8"));
  expect(sheets.length).toBeGreaterThan(0);
  expect(".list > * + * {").toMatch(BETWEEN_COMMON);
  expect(sheets.flatMap((css) => css.match(BETWEEN_COMMON) ?? [])).toEqual([]);
});
