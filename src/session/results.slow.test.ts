import { scriptedRun } from "@chronik/core/sim/actions";
import { expect, test } from "vitest";
import { plainText } from "../../core/base/richText.ts";
import { emptyLogs } from "../../core/sim/paperScripts.ts";
import { Replay } from "./replay.ts";

/** The headline and the timeline ten seconds after the user's steps. */
function atRest(steps: string, partitionCount = 3) {
  const setup = `cluster seed=1042\ntimeOut n2\nrun 2s\ncreateTopic orders partitionCount=${partitionCount}\nrun 5s`;
  const { run, endsAtUs } = scriptedRun(`${setup}\n${steps.replaceAll("; ", "\n")}\nrun 10s`);
  const roles = new WeakMap(run.actions.slice(0, 2).map((action) => [action, "setup" as const]));
  const replay = new Replay(run, null, "explained", undefined, null, roles);
  while (replay.runChunk(run.actions, endsAtUs).kind === "unfinished");
  const { sentence, timeline } = replay.view();
  const lines = timeline?.lines.map(({ what }) => plainText(what));
  return { headline: plainText(sentence.what), sentence, timeline, lines };
}

const MOVE = "addNode; run 3s; admin reassign orders-0 4,2,3";

test.each([
  ["kill n1", /^orders-0 has a new leader: n2\.$/],
  ["kill n2", /^orders-1 has a new leader: n3\.$/],
  ["kill n1; run 5s; restart n1", /^n1 joined three ISRs\.$/],
  ["createTopic b", /^Topic b was created\.$/],
  ["createTopic orders", /TOPIC_ALREADY_EXISTS/],
  ["deleteTopic orders", /^Topic orders was deleted\.$/],
  [MOVE, /^orders-0 has moved\.$/],
  [MOVE.replace("; admin", "; kill n4; run 3s; admin"), /^orders-0 is moving to n4/],
  ["produce orders 0 key=a value=1; run 60ms; kill n2", /^orders-1 has a new leader: n3\.$/],
  ["createTopic r replicationMode=raft; run 3s; " + MOVE.replace("orders", "r"), /^r-0 has moved/],
])("the headline keeps the result of “%s”", (steps, pattern) => {
  expect(atRest(steps).headline).toMatch(pattern);
});

test("trouble that lasts replaces a result", () => {
  expect(atRest("kill n1; run 5s; kill n3").headline).toContain("nothing can be committed");
});

test("the timeline lists the action and its results in order, and includes the headline", () => {
  const { lines, timeline, sentence } = atRest("kill n1");
  expect(lines).toEqual([
    "You powered off n1.",
    "n1's session expired.",
    "orders-0 has a new leader: n2.",
    "n1 left three ISRs.",
  ]);
  expect(timeline?.lines[2]?.id).toBe(sentence.eventId);
  expect(timeline?.isUneventful).toBe(false);
});

test("a failover of 100 partitions takes one line for the leaders and one for the ISRs", () => {
  const { lines, headline } = atRest("kill n1", 100);
  expect(headline).toBe("34 partitions have new leaders.");
  expect(lines?.slice(2)).toEqual([headline, "n1 left 100 ISRs."]);
});

test("the setup has no timeline, and its results give way to the state", () => {
  expect(atRest("run 1s")).toMatchObject({
    timeline: null,
    headline: "n2 is the Raft leader in term 1.",
  });
});

test("an action without a consequence says so", () => {
  const { lines, timeline } = atRest("timeOut n2");
  expect(lines).toEqual(["You timed out n2."]);
  expect(timeline?.isUneventful).toBe(true);
});

test("in the paper's words, the timeline names no partition", () => {
  const { run, endsAtUs } = scriptedRun(`${emptyLogs(3)}\nproduce orders 0 key=a value=1\nrun 1s`);
  const replay = new Replay(run, null, "explained", undefined, "orders-0");
  while (replay.runChunk(run.actions, endsAtUs).kind === "unfinished");
  expect(plainText(replay.view().timeline!.lines[0]!.what)).toBe("You sent a record.");
});
