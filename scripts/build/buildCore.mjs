/**
 * Builds the contents of `@chronik/core`: JavaScript and declarations for the entry points and the command,
 * the page, the API reference and a copy of the guides. `npm pack` runs this for both tarballs.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildCommonJs } from "./buildCommonJs.mjs";
import { compilePackage } from "./compile.mjs";
import { copyGuides } from "./copyGuides.mjs";
import { checkNode, ensurePackages, root, run, tool } from "../install.mjs";
import { buildReference } from "../reference/reference.mjs";

checkNode();
ensurePackages();
const dist = join(root, "core", "dist");
compilePackage(dist);
copyGuides(join(root, "core", "docs"));

await buildCommonJs({
  source: join(root, "core", "host", "cluster.ts"),
  built: join(dist, "host", "cluster.js"),
});

// Not imported statically, because `npm pack` in a fresh clone installs tsx first.
const { tsImport } = await import("tsx/esm/api");
const { bundleEngine } = await tsImport("./workshop/bundleEngine.ts", import.meta.url);
const engine = { entry: join(root, "core", "workshop", "engine", "index.ts"), format: "iife" };
writeFileSync(join(dist, "host", "workshop", "engine.bundle.js"), await bundleEngine(engine));

// An install from git may inherit another NODE_ENV from the user's shell.
const environment = { NODE_ENV: "production" };
run(tool("vite"), ["build", "--logLevel=warn", `--outDir=${join(dist, "page")}`], environment);
await buildReference({ dist, out: join(dist, "page", "api") });
