import { afterEach, describe, expect, test } from "vitest";
import type { Finding } from "../../../core/sim/explore/index.ts";
import { solve, SOLUTIONS } from "../../../core/workshop/exercises/solutions.ts";
import { EXERCISES } from "../../../core/workshop/index.ts";
import { loadEngine } from "./loadEngine.ts";

/** `npm run bench -- workshop` gives the right solutions all runs of their check. */
const RIGHT_RUNS = 15;

const engine = await loadEngine();

afterEach(() => void engine.applyEdit({}));

describe.each(EXERCISES)("$id", (exercise) => {
  const { right, wrong } = SOLUTIONS[exercise.id]!;

  function search(body: string, runs: number): Finding | null {
    expect(engine.applyEdit(solve(exercise, body))).toBeNull();
    const explorer = new engine.Explorer({ ...exercise.check, seed: 1 });
    let finding: Finding | null = null;
    while (finding === null && explorer.runs < runs) finding = explorer.next();
    return finding;
  }

  test("rejects the starter", () => {
    expect(search("", exercise.check.runs)).not.toBeNull();
  });

  test.each(Object.entries(wrong))("rejects a solution that %s", (_, body) => {
    const finding = search(body, exercise.check.runs);
    if (finding === null) throw new Error("The search found no counterexample.");
    expect(finding.verdict.rule).not.toBe("EditError");
    engine.applyEdit({});
    expect(engine.judge(finding.run, finding.verdict.atUs).verdict).toBeNull();
  });

  test.each(Object.entries(right))("accepts the solution %j", (_, body) => {
    expect(search(body, RIGHT_RUNS)?.verdict).toBeUndefined();
  });
});
