import { expect, test } from "vitest";
import { editOf } from "../../core/workshop/index.ts";
import { engineUrl } from "../../scripts/build/workshop/loadEngine.ts";
import { sourcesOf } from "../../scripts/build/workshop/regionSources.ts";
import type * as Engine from "./engine.ts";
import { MEMBER_MUTANTS } from "./member.ts";
import { ENGINE_ENTRY } from "./searcher.ts";

const RUNS_MAX = 2_000;
const regions = MEMBER_MUTANTS.map(({ hunk: [region] }) => region);
const engine = (await import(await engineUrl(regions, ENGINE_ENTRY))) as typeof Engine;

function firstFailure(runs: number): string | undefined {
  const explorer = engine.explorerOf({ profile: "member", seed: 1 });
  let finding = explorer.next();
  while (finding === null && explorer.runs < runs) finding = explorer.next();
  return finding?.verdict.kind;
}

test("the search passes on the logic of replicate()", () => {
  expect(engine.applyEdit({})).toBeNull();
  expect(firstFailure(RUNS_MAX / 4)).toBeUndefined();
});

test.each(MEMBER_MUTANTS)("the search finds $id", ({ hunk }) => {
  expect(engine.applyEdit(editOf([hunk], sourcesOf(regions)))).toBeNull();
  expect(firstFailure(RUNS_MAX)).toMatch(/^(safety|liveness)$/);
});
