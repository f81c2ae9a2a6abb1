import { scriptedRun } from "@chronik/core/sim/actions";
import { explain } from "@chronik/core/view";
import { expect, test } from "vitest";
import { plainText } from "../../core/base/richText.ts";
import { foldedColumns } from "../../ui/scenes/board/logColumns.ts";
import { Replay } from "./replay.ts";

function play(script: string, options = "", followed: string | null = null) {
  const topic = `createTopic orders${followed === null ? "" : " replicationMode=raft"}`;
  const { run, endsAtUs } = scriptedRun(
    `cluster seed=1042 ${options}\ntimeOut n2\nrun 2s\n${topic}\nrun 3s\n${script.replaceAll("; ", "\n")}`,
  );
  const replay = new Replay(run, null, "explained", undefined, followed);
  while (replay.runChunk(run.actions, endsAtUs).kind === "unfinished");
  const view = replay.view();
  const ask = (ref = view.sentence.subject!): string => {
    const { title, answer } = explain({ ref, atUs: replay.nowUs }, replay.explained());
    return `${title} ${plainText(answer)}`;
  };
  return { view, ask };
}

const RECORD = "produce orders 0 key=a value=1";

test.each([
  ["kill n2; run 1ms", /waiting for a leader.*n1 and n3 can reach a majority/],
  ["cut n2; run 1ms", /waiting for a leader that can commit/],
  ["cut n2; run 1ms; heal", /n2 leads term 1 and can reach every voter/],
  ["timeOut n1; run 500ms", /pre-vote.*n2 and n3 ignored n1/],
  [`diskFault n1 full on; ${RECORD}; run 500ms`, /because you .*disk full/],
  [
    `injectFault dropResponse api=Produce; ${RECORD}; run 1s`,
    /stored twice.*dropped the response.*not idempotent/,
  ],
])("the headline after “%s” has its own answer", (script, pattern) => {
  expect(play(script).ask()).toMatch(pattern);
});

test.each([
  ["cut n2; run 400ms; kill n2; run 3s", "leader", /because you isolated n2\.$/],
  ["skewClock n1 percent=300; kill n2; run 700ms", "role:n1", /That timer ran fast/],
  [
    "holdStage n2 persist on; createTopic b node=n2; run 300ms",
    "ready:n2",
    /may n2 send before its fsync/,
  ],
  ["kill n1; restart n1; run 1s", "role:n1", /every node restarts as a follower/],
])("after “%s”, %s names its deciding cause", (script, ref, pattern) => {
  expect(play(script).ask(ref)).toMatch(pattern);
});

test("a partition's first entries need no leader", () => {
  expect(play("", "", "orders-0").ask("entry:3:1")).toContain("the group's first members");
});

test("a record that lying disks have lost is marked and explained as lost", () => {
  const lies = [1, 2, 3].map((node) => `diskFault n${node} lyingSync on`).join("; ");
  const { view, ask } = play(`${lies}; ${RECORD}; run 1s; powerCut; powerOn; run 5s`);
  expect(view.sent[0]?.isLost).toBe(true);
  expect(ask("record")).toMatch(/^Why was record a lost.*fsyncs on n1, n2 and n3 lied/);
});

test("a stale leader's entries are its own from where the logs diverge", () => {
  const { view, ask } = play("cut n2; run 15s", "checkQuorum=false");
  const { stranded, commit, lastIndex } = view.logs["n2"]!;
  expect(view.log.firstIndex).toBeGreaterThan(commit + 1);
  expect(stranded[0]).toBe(commit + 1);
  expect(foldedColumns(lastIndex, 4, view.log, Object.values(view.logs))[0]?.to).toBe(commit);
  expect(ask(`entry:${commit + 1}:1`)).toMatch(/of term 1 not committed.*isolated n2/);
  expect(ask(`entry:${commit + 1}:2`)).toMatch(/^Why is entry \d+ committed/);
});
