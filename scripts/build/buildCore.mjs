/**
 * Builds the contents of `@chronik/core`: JavaScript and declarations for the entry points and the command,
 * the page, and a copy of the guides. `npm pack` runs this for both tarballs.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildCommonJs } from "./buildCommonJs.mjs";
import { compile } from "./compile.mjs";
import { copyGuides } from "./copyGuides.mjs";
import { entryPoints } from "./entryPoints.mjs";
import { checkNode, ensurePackages, root, run, tool } from "../install.mjs";

checkNode();
ensurePackages();
const dist = join(root, "core", "dist");
rmSync(dist, { recursive: true, force: true });
mkdirSync(dist);
compile({
  project: join(root, "core", "host", "tsconfig.json"),
  files: [
    ...entryPoints.map(({ source }) => source),
    "host/chronik.ts",
    "host/clusterWorker.ts",
    "host/workshop/gradingProcess.ts",
  ],
  from: join(root, "core"),
  to: dist,
});

const fixture = join(dist, "playwright");
mkdirSync(fixture);
compile({
  project: join(root, "tsconfig.node.json"),
  files: ["cluster.ts"],
  from: join(root, "e2e"),
  to: fixture,
});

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

// The `chronik-playground` package ships this directory without core/package.json.
const manifest = readFileSync(join(root, "core", "package.json"), "utf8");
const { name, version, type, sideEffects } = JSON.parse(manifest);
writeFileSync(join(dist, "package.json"), JSON.stringify({ name, version, type, sideEffects }));

// An install from git may inherit another NODE_ENV from the user's shell.
const environment = { NODE_ENV: "production" };
run(tool("vite"), ["build", "--logLevel=warn", `--outDir=${join(dist, "page")}`], environment);
