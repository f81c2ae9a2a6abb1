import { expect, test } from "vitest";
import type { Finding, ProfileName } from "../../../core/sim/explore/index.ts";
import { editOf } from "../../../core/workshop/index.ts";
import { loadEngine } from "../../build/workshop/loadEngine.ts";
import { sourcesOf } from "../../build/workshop/regionSources.ts";
import { MUTANTS } from "./mutants.ts";

const regions = MUTANTS.map(({ hunk: [region] }) => region);
const sources = sourcesOf(regions);
const engine = await loadEngine(regions);

test.each(MUTANTS)("$id applies and compiles", ({ hunk }) => {
  expect(engine.applyEdit(editOf([hunk], sources))).toBeNull();
});

test.each<[string, RegExp, ProfileName?]>([
  ["pre-vote-rejection-term-ignored", /stayed in term \d+ after n\d had rejected it/],
  ["transfer-never-aborted", /has been transferring its leadership/],
  ["match-index-kept", /with match index \d+ for n\d/],
  ["learner-not-removed", /applied ConfChangeRemoveNode for n\d, but/],
  ["installed-members-ignored", /has a snapshot with the configuration/],
  ["all-reads-confirmed", /served a read before a majority/],
  ["lease-starts-at-confirmation", /held a lease for another/],
  ["heartbeat-context-dropped", /A read on n\d timed out/],
  ["issued-marked-durable", /marked WAL record \d+ as durable/],
  ["oldest-batches-remembered", /did not record sequence \d+/],
  ["restore-misses-isr-change", /uses the ISR .+, but its metadata has/, "isr"],
  ["pending-offset-stable", /that input was already processed/],
  ["revocation-assumed", /had not released it/],
])("the check that was written for %s finds it", (...[id, text, otherProfile]) => {
  const { area, hunk } = MUTANTS.find((mutant) => mutant.id === id)!;
  const profile = otherProfile ?? area;
  engine.applyEdit(editOf([hunk], sources));
  // This invariant would end a run before it processes an input twice.
  const options = { skippedInvariants: ["Committed offsets are kept"] };
  const explorer = new engine.Explorer({ profile, seed: 1, options });
  let finding: Finding | null = null;
  while (finding === null && explorer.runs < 500) finding = explorer.next();
  expect(finding?.verdict.text).toMatch(text);
});
