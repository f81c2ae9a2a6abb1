import * as fs from "node:fs";
import { join } from "node:path";
import type { Run } from "../../../core/run/run.ts";
import { formatRun } from "../../../core/run/runText.ts";
import { FAMOUS_BUGS } from "../../../core/workshop/index.ts";
import type { Counterexample } from "../../../core/workshop/index.ts";
import { parseRunFile } from "../../../src/share/runFile.ts";
import { ROOT } from "./sourceFile.ts";

export const RUNS_FOLDER = join(ROOT, "core/workshop/bugs/runs");
export const STORED_ACTIONS_MAX = 12;
export const PLAYABLE_BUGS = FAMOUS_BUGS.filter((bug) => bug.kind === "bug");

const pathOf = (bug: string): string => join(RUNS_FOLDER, `${bug}.jsonl`);

/** @throws Error if the file exists but is invalid. */
export async function readStoredRun(bug: string): Promise<{ run: Run; untilUs: number } | null> {
  if (!fs.existsSync(pathOf(bug))) return null;
  const file = await parseRunFile(`${bug}.jsonl`, fs.readFileSync(pathOf(bug), "utf8"));
  if (!file.ok) throw new Error(`${pathOf(bug)} is invalid: ${JSON.stringify(file)}`);
  return { run: file.value.run, untilUs: file.value.viewAtUs };
}

export function writeStoredRun(bug: string, { run, verdict }: Counterexample): void {
  fs.writeFileSync(pathOf(bug), formatRun(run, { viewAtUs: verdict.atUs }));
}
