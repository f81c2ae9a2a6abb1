import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readTrustedRun } from "../../run/readRun.ts";
import { createWorld } from "../../world/world.ts";

test("a segment may be removed for an earlier truncation while a later one is not durable yet", () => {
  const text = readFileSync(new URL("truncatedTwice.jsonl", import.meta.url), "utf8");
  const { run, viewAtUs } = readTrustedRun(text);
  const truncated: number[] = [];
  const world = createWorld(run, {
    onEvent: ({ node, event }) => void (event.kind === "replicaTruncated" && truncated.push(node)),
  });
  world.runUntil(viewAtUs + 1);
  expect(truncated).toEqual([1, 1]);
  expect(world.violation).toBeNull();
});
