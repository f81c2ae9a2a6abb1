import { describe, expect, it } from "vitest";
import { Expectations } from "./expectations.ts";
import {
  appliesToRaft,
  loadCases,
  needsOneController,
  runOnTarget,
  runsAlone,
  runsApplications,
} from "./suite.ts";
import { startProcesses, startTestCluster } from "./targets/targets.ts";

/** Below the range from which the system assigns ports. */
const FIRST_PORT = 19_410;
const TIMEOUT_MS = 600_000;

const cases = (await loadCases()).filter(
  (each) => !needsOneController(each) && !runsApplications(each),
);
const expectations = Expectations.read(cases);
// Cases that run alone take most of the time, and core.slow.test.ts runs them in Raft mode.
const raftCases = cases.filter((each) => appliesToRaft(each) && !runsAlone(each));

// Both targets must have the same expected outcomes, so they also agree with each other.
describe.concurrent("over sockets", () => {
  it.each([
    ["the test cluster responds", startTestCluster],
    ["broker processes respond", () => startProcesses(FIRST_PORT)],
  ])("%s like Kafka in both replication modes", { timeout: TIMEOUT_MS }, async (_, start) => {
    const target = await start();
    const problems: string[] = [];
    try {
      for (const isRaft of [false, true]) {
        const options = { isRaft, round: Number(isRaft) };
        for (const [id, outcome] of await runOnTarget(
          isRaft ? raftCases : cases,
          target,
          options,
        )) {
          const problem = expectations.check(id, outcome, isRaft);
          if (problem !== null) problems.push(`${id}${isRaft ? " (raft)" : ""}: ${problem}`);
        }
      }
    } finally {
      await target.stop();
    }
    // The summary of a test run shows only the first line of a failure.
    expect(problems, problems.join(" ").replaceAll("\n", " ")).toEqual([]);
  });
});
