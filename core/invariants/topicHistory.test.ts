import { expect, test } from "vitest";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "../world/world.ts";
import { ReadHistory } from "../world/readHistory.ts";

/** The result of each operation, after n3 has missed the creation of a topic. */
function resultsOf(script: string): string[] {
  const start = "cluster seed=7\ntimeOut n1\nrun 1s\ncut n3\ncreateTopic orders node=n1\nrun 400ms";
  const { run, endsAtUs } = scriptedRun(`${start}\n${script}\nrun 300ms`);
  const topic = new ReadHistory(null);
  new World(run, { onEvent: (event) => topic.observe(event) }).runUntil(endsAtUs);
  const { operations, misfit } = topic.history;
  return operations.map((one) =>
    one === misfit?.operation
      ? "misfit"
      : (one.result?.type ?? (one.isAbandoned ? "unknown" : "open")),
  );
}

test("on an isolated node, a ReadIndex read fails and a local read fits nowhere", () => {
  const script =
    "readMetadata n3 readIndex\nreadMetadata n2 readIndex\nreadMetadata n3 local\nrun 2s";
  expect(resultsOf(script)).toEqual(["write_ok", "unknown", "read_ok", "misfit"]);
});

test("a read after a restart does not complete an earlier read with the same number", () => {
  const script = "readMetadata n3 readIndex\nkill n3\nrestart n3\nrun 200ms\nreadMetadata n3 local";
  expect(resultsOf(script)).toEqual(["write_ok", "open", "misfit"]);
});

test("a deleted topic's history ends, so a read that misses it is no misfit", () => {
  expect(resultsOf("admin delete-topic orders\nrun 1s\nreadMetadata n1 readIndex")).toEqual([
    "write_ok",
  ]);
});
