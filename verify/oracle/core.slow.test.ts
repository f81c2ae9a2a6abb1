import { describe, expect, it } from "vitest";
import { sampled } from "../../core/base/testScale.contract.ts";
import { Expectations, listedCases } from "./expectations.ts";
import {
  appliesToRaft,
  loadCases,
  needsOneController,
  runOnCore,
  runsApplications,
} from "./suite.ts";
import type { Case } from "./suite.ts";

const cases = await loadCases();
const expectations = Expectations.read(cases);
// No other test runs these cases, so every tier runs them all here.
const isOnlyHere = (each: Case) => needsOneController(each) || runsApplications(each);
const isrCases = [
  ...sampled(
    cases.filter((each) => !isOnlyHere(each)),
    5,
  ),
  ...cases.filter(isOnlyHere),
];

it("lists only existing cases in the table of differences", () => {
  expect(listedCases().filter((id) => !cases.some((each) => each.id === id))).toEqual([]);
});

describe.each(["isr", "raft"])("the core with replication.mode=%s responds like Kafka", (mode) => {
  const isRaft = mode === "raft";
  for (const each of isRaft ? sampled(cases.filter(appliesToRaft)) : isrCases) {
    it(each.id, async () => {
      const problem = expectations.check(each.id, await runOnCore(each, isRaft), isRaft);
      if (problem !== null) expect.fail(problem);
    });
  }
});
