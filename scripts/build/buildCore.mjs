/**
 * Builds the contents of `@chronik/core`: JavaScript and declarations for the entry points and the command,
 * the page, the API reference and the manual. `npm pack` runs this for both tarballs.
 */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { bundleCommonJs, bundleModules } from "./bundlePackage.mjs";
import { compileDeclarations } from "./compile.mjs";
import { checkNode, ensurePackages, root, run } from "../install.mjs";
import { buildManual } from "../manual/manual.mjs";
import { builtReference } from "../reference/reference.mjs";

checkNode();
ensurePackages();
const dist = join(root, "core", "dist");
compileDeclarations(dist);
// Not imported statically, because it needs the installed packages.
const { copyGuides } = await import("./copyGuides.mjs");
copyGuides(join(root, "core", "docs"));

run(process.execPath, ["scripts/build/buildPage.mjs", join(dist, "page")]);
await bundleModules(dist);
await bundleCommonJs(dist);
await cp(await builtReference(dist), join(dist, "page", "api"), { recursive: true });
await buildManual(join(dist, "page"));
