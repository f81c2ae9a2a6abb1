import { readdirSync } from "node:fs";
import { afterEach, describe, expect, test } from "vitest";
import { editOf, regionsOf } from "../../../core/workshop/index.ts";
import type { Hunk, Verdict } from "../../../core/workshop/index.ts";
import { loadEngine } from "./loadEngine.ts";
import { sourcesOf } from "./regionSources.ts";
import { PLAYABLE_BUGS, readStoredRun, RUNS_FOLDER, STORED_ACTIONS_MAX } from "./storedRuns.ts";

const engine = await loadEngine();
const sources = sourcesOf(PLAYABLE_BUGS.flatMap(regionsOf));

afterEach(() => void engine.applyEdit({}));

test("every playable bug has a stored run, and every stored run has a bug", () => {
  expect(readdirSync(RUNS_FOLDER).toSorted()).toEqual(
    PLAYABLE_BUGS.map(({ id }) => `${id}.jsonl`).toSorted(),
  );
});

describe.each(PLAYABLE_BUGS)("$id", ({ id, hunks, rule, check, fixes = [] }) => {
  async function replay(applied: readonly Hunk[]): Promise<Verdict | null> {
    const { run, untilUs } = (await readStoredRun(id))!;
    expect(run.actions.length).toBeLessThanOrEqual(STORED_ACTIONS_MAX);
    expect(engine.applyEdit(editOf(applied, sources))).toBeNull();
    return engine.judge(run, untilUs).verdict;
  }

  function search(): Verdict | null {
    const explorer = new engine.Explorer({ ...check, seed: 1 });
    while (explorer.runs < check.runs) {
      const finding = explorer.next();
      if (finding !== null) return finding.verdict;
    }
    return null;
  }

  test("the stored run violates its invariant, but not on the shipped code", async () => {
    expect((await replay(hunks))?.rule, "Run `npm run bugs -- --broken`.").toBe(rule);
    expect(await replay([])).toBeNull();
  });

  for (const fix of fixes) {
    test(`the fix "${fix.title}" ${fix.isCorrect ? "passes" : "fails"}`, async () => {
      const verdict = await replay(fix.hunks);
      if (fix.isCorrect) expect(verdict).toBeNull();
      else expect(verdict ?? search()).not.toBeNull();
    });
  }
});
