import { expect, test } from "vitest";
import { emptyLogs, send, timeOut } from "../scenario/paperScripts.ts";
import { Observer } from "../scenario/observer.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "./world.ts";
import { ReadHistory } from "./readHistory.ts";

const GROUP = "orders-0";
const read = (node: number, mode: string): string =>
  `readRecord n${node} ${mode} raftGroup=${GROUP}\nrun 100ms`;

/** The result of each operation, after n3 has missed record a. */
function resultsOf(...steps: string[]): string[] {
  const start = [emptyLogs(3), timeOut(1), "run 400ms\ncut n3", ...send(1, "a"), "run 200ms"];
  const { run, endsAtUs } = scriptedRun([...start, ...steps, "run 300ms"].join("\n"));
  const records = new ReadHistory(GROUP);
  const world = new World(run, { onEvent: (one) => records.observe(one), followedGroup: GROUP });
  world.runUntil(endsAtUs);
  const { operations, misfit } = records.history;
  return operations.map((one) =>
    one === misfit?.operation
      ? "misfit"
      : (one.result?.type ?? (one.isAbandoned ? "unknown" : "open")),
  );
}

test("on an isolated node, a ReadIndex read fails and a local read fits nowhere", () => {
  const results = resultsOf(read(3, "readIndex"), read(2, "readIndex"), read(3, "local"), "run 2s");
  expect(results).toEqual(["write_ok", "unknown", "read_ok", "misfit"]);
});

test("a read after a restart does not complete an earlier read with the same number", () => {
  const restart = "kill n3\nheal\nrestart n3\nrun 2s";
  expect(resultsOf(read(3, "readIndex"), restart, read(3, "local"))).toEqual([
    "write_ok",
    "open",
    "read_ok",
  ]);
});

test("a read of an earlier record fits nowhere", () => {
  const steps = ["cut n2\nheal n3", ...send(1, "b"), "run 500ms", read(1, "local")];
  expect(resultsOf(...steps, read(2, "local")).slice(1)).toEqual(["write_ok", "read_ok", "misfit"]);
});

test("ignores the records of other partitions", () => {
  expect(resultsOf("createTopic users\nrun 1s\nproduce users 0 key=b value=2")).toEqual([
    "write_ok",
  ]);
});

test("a claim without a group is about the last topic, even while a group is followed", () => {
  const topic = "cut n3\ncreateTopic users node=n1 replicationFactor=2\nrun 400ms";
  const script = [emptyLogs(3), timeOut(1), topic, "readMetadata n3 local\nrun 10ms"];
  const { run, endsAtUs } = scriptedRun(script.join("\n"));
  const observer = new Observer(run);
  for (const _ of observer.follow(run, endsAtUs));
  expect(observer.objection("history create=returned misfit=n3 first=create")).toBeNull();
  expect(observer.objection(`history ${GROUP} writes=0 misfit=none`)).toBeNull();
});
