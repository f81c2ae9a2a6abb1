/**
 * With `--import`, lets Node.js load TypeScript. The core runs faster this way than through Vitest's module runner or
 * tsx, and Sucrase keeps the line numbers.
 */
import { readFileSync } from "node:fs";
import { register } from "node:module";
import { isMainThread } from "node:worker_threads";
import { transform } from "sucrase";

// Node.js loads this file again in the thread that runs the hooks.
if (isMainThread) register(import.meta.url);

/** @type {import("node:module").LoadHook} */
export function load(url, context, nextLoad) {
  if (!url.endsWith(".ts")) return nextLoad(url, context);
  const options = { transforms: ["typescript"], disableESTransforms: true, filePath: url };
  const { code } = transform(readFileSync(new URL(url), "utf8"), options);
  return { format: "module", source: code, shortCircuit: true };
}
