import { expect, test } from "vitest";
import type { BrokerEvent } from "../../../broker/index.ts";
import type { SimulationEvent } from "../../../sim/index.ts";
import { EventDescriber, refuse, role, vote } from "../../testing/eventDescriber.contract.ts";

/** n1 and n2 are candidates in term 3, and n2 times out after n3's event. */
function afterTwoCampaigns(ofThird: BrokerEvent | SimulationEvent | null): string | null {
  const describer = EventDescriber.started();
  describer.describe(2, role("preCandidate", "candidate", 3, "preVoteWon"));
  describer.describe(1, vote("voteGranted", 1, 3));
  if (ofThird !== null) describer.describe(3, ofThird);
  return describer.describe(2, role("candidate", "preCandidate", 3, "electionTimeout"));
}

test("describes a split vote", () => {
  expect(
    afterTwoCampaigns({ kind: "powerLost", lostBytes: 0, keptBytes: 0, writeInterrupted: false }),
  ).toBe("2 warn: n2 was not elected in term 3. The vote was split: other votes went to n1.");
});

test("does not call a vote split while the deciding voter has not voted", () => {
  expect(afterTwoCampaigns(null)).toBe(
    "2 warn: n2 was not elected in term 3. Too few votes arrived in time; it needs 2 of 3.",
  );
});

test("does not call a vote split if the deciding voter rejected a stale log", () => {
  expect(afterTwoCampaigns(refuse(2, 3, "logNotUpToDate"))).toBe(
    "2 warn: n2 was not elected in term 3. n3 did not grant its vote request.",
  );
});
