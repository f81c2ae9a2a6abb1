import * as v from "valibot";
import { expect, test } from "vitest";
import { scaled } from "../../core/base/testScale.contract.ts";
import { runOptionsError } from "../../core/run/runSchema.ts";
import { editOf, regionsOf } from "../../core/workshop/index.ts";
import { comparisonSchema } from "../../src/workshop/sandbox/comparisonSchema.ts";
import { findProfile, LONG_PROFILE_NAMES, PROFILE_NAMES } from "./profiles/profiles.ts";
import { loadEngine } from "../../scripts/build/workshop/loadEngine.ts";
import { sourcesOf } from "../../scripts/build/workshop/regionSources.ts";
import { PLAYABLE_BUGS, readStoredRun } from "../../scripts/build/workshop/storedRuns.ts";

const engine = await loadEngine();
const bugs = PLAYABLE_BUGS.slice(0, scaled(PLAYABLE_BUGS.length));
const sources = sourcesOf(PLAYABLE_BUGS.flatMap(regionsOf));

const CLUSTER_PROFILES = [...PROFILE_NAMES, ...LONG_PROFILE_NAMES].filter(
  (name) => name !== "library" && name !== "member",
);

test.each(CLUSTER_PROFILES)("the page accepts every option of the %s profile", (name) => {
  const results = findProfile(name)
    .options.flat()
    .map((options) => runOptionsError(options));
  expect(results.filter((error) => error !== null)).toEqual([]);
});

async function replay(id: string) {
  const { hunks } = PLAYABLE_BUGS.find((bug) => bug.id === id)!;
  const stored = (await readStoredRun(id))!;
  const result = [...engine.runJob({ kind: "replay", edit: editOf(hunks, sources), ...stored })].at(
    -1,
  );
  if (result?.kind !== "failed")
    throw new Error(`The stored run did not fail: ${JSON.stringify(result)}`);
  return result;
}

test.each([
  [
    "hanging-transaction",
    "liveness",
    /times out.*abort marker.*opens a transaction.*keeps its LSO/,
    /rejects the record/,
  ],
  [
    "delayed-end-txn",
    "anomaly",
    /times out(.*commits with producer epoch 0){2}/,
    /commits with producer epoch 1.*rejects the EndTxn/,
  ],
])("the ladders of %s show the late request and its rejection", async (id, kind, bug, fix) => {
  const { counterexample, comparison } = await replay(id);
  expect(counterexample.verdict.kind).toBe(kind);
  expect(comparison.edited.story.join(" ")).toMatch(bug);
  expect(comparison.reference.story.join(" ")).toMatch(fix);
});

test.each(bugs)("the page accepts the comparison of $id", async ({ id }) => {
  const result = await replay(id);
  const { edited, reference, rows } = v.parse(comparisonSchema, result.comparison);
  expect(reference.isViolated).toBe(false);
  expect(edited.outcome).not.toBe(reference.outcome);
  const emptyNode = /but n(\d), .* has nothing there/.exec(result.counterexample.verdict.text)?.[1];
  const lastNotes = edited.marks.filter(
    ({ row, lane }) => row === rows.length - 1 && `${lane + 1}` === emptyNode,
  );
  expect(lastNotes.map(({ note }) => note)).toEqual(emptyNode === undefined ? [] : ["missing"]);
  const marks = [...edited.marks, ...reference.marks];
  expect(marks.filter(({ row, y }) => y >= rows[row]!.height)).toEqual([]);
  const arrows = [...edited.arrows, ...reference.arrows];
  expect(arrows.filter(({ from, to }) => (to.row - from.row || to.y - from.y) <= 0)).toEqual([]);
});
