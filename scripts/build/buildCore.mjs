/**
 * Builds the contents of `@chronik/core`: JavaScript and declarations for the entry points and the command,
 * the page, the API reference and the manual. `npm pack` runs this for both tarballs.
 */
import { join } from "node:path";
import { bundleCommonJs, bundleModules } from "./bundlePackage.mjs";
import { compileDeclarations } from "./compile.mjs";
import { checkNode, ensurePackages, root, run, tool } from "../install.mjs";
import { buildManual } from "../manual/manual.mjs";
import { buildReference } from "../reference/reference.mjs";

checkNode();
ensurePackages();
const dist = join(root, "core", "dist");
compileDeclarations(dist);
// Not imported statically, because it needs the installed packages.
const { copyGuides } = await import("./copyGuides.mjs");
copyGuides(join(root, "core", "docs"));

// An install from git may inherit another NODE_ENV from the user's shell.
const environment = { NODE_ENV: "production" };
run(tool("vite"), ["build", "--logLevel=warn", `--outDir=${join(dist, "page")}`], environment);
await bundleModules(dist);
await bundleCommonJs(dist);
await buildReference({ dist, out: join(dist, "page", "api") });
await buildManual(join(dist, "page"));
