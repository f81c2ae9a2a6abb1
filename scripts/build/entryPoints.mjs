/** The entry points of `@chronik/core`, read from its package.json. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../install.mjs";

const { exports } = JSON.parse(readFileSync(join(root, "core", "package.json"), "utf8"));

/** The Playwright fixture is built from `e2e`, so it is not among `entryPoints`. */
export const FIXTURE_ENTRY_POINT = "@chronik/core/playwright";

/** `name` is the import specifier, and `source` the path of the source file in `core`. */
export const entryPoints = Object.entries(exports)
  .map(([path, { default: built }]) => ({
    name: `@chronik/core${path.slice(1)}`,
    source: built.replace("./dist/", "").replace(/\.js$/, ".ts"),
  }))
  .filter(({ name }) => name !== FIXTURE_ENTRY_POINT);
