/**
 * Builds the API reference from the package's declaration files. TypeDoc needs the compiler API of TypeScript
 * 6, so it has its own package.json, which is installed on first use.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "../build/buildOnce.mjs";
import { compileDeclarations } from "../build/compile.mjs";
import { ensurePackages, root, startTool } from "../install.mjs";

const FOLDER = join(root, "scripts", "reference");

/**
 * Exits with status 1 if a public name lacks a comment, or uses a type that is not exported.
 *
 * @param {{ out?: string, dist?: string }} options `out` is the directory for the pages; without it, the
 *   comments are only checked. `dist` is the compiled package, if the caller has already built it.
 */
export async function buildReference({ out, dist = temporaryDeclarations() }) {
  ensurePackages(FOLDER);
  const { runTypeDoc } = await startTool("TypeDoc", FOLDER, () => import("./typedoc.mjs"));
  if (!(await runTypeDoc(dist, out))) process.exit(1);
}

/**
 * A temporary folder with the pages, which the checks and the packing of one test run share.
 *
 * @param {string} [dist]
 * @returns {Promise<string>}
 */
export function builtReference(dist) {
  return buildOnce("API reference", (out) => buildReference({ out, dist }));
}

/**
 * The directory is inside the project, so that the declarations can import the types of its dependencies. The dot
 * hides it from the project's own type check.
 */
function temporaryDeclarations() {
  const dist = join(FOLDER, "dist", `.${process.pid}`);
  process.once("exit", () => rmSync(dist, { recursive: true, force: true }));
  compileDeclarations(dist);
  return dist;
}
