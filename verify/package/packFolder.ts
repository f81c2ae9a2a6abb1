import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    packFolder: string;
  }
}

/** Vitest's global setup: creates the directory in which all test files share one pair of tarballs. */
export default function setup(project: TestProject): () => void {
  const folder = mkdtempSync(join(tmpdir(), "chronik-pack-"));
  project.provide("packFolder", folder);
  return () => rmSync(folder, { recursive: true });
}
