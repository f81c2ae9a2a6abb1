import { expect, test } from "vitest";
import { createWorld } from "../world/world.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import type { World } from "../world/world.ts";

/** n1 leads orders-0, and n3 is the controller. */
function worldAfter(script: string): World {
  const start = "cluster seed=7; timeOut n3; run until=1s; createTopic orders; run until=2s";
  const { run, endsAtUs } = scriptedRun(`${start}; ${script}`.replaceAll(";", "\n"));
  const world = createWorld(run);
  world.runUntil(endsAtUs);
  expect(world.violation).toBeNull();
  return world;
}

const send = (value: string, more = ""): string =>
  `produce orders 0 key=k value=${value} idempotent=true ${more}`;

const acknowledged = ({ history }: World): string[] =>
  history.acknowledged.map(({ value, offset }) => `${value}@${offset}`).toSorted();

test("a retry after a failover repeats the sequence number and is not appended again", () => {
  const world = worldAfter(
    `${send("a")}; run 500ms; diskFault n3 slow on; ${send("b")}; run 150ms; kill n1; diskFault n3 slow off; run 5s`,
  );
  const sequences = world.history.requests.flatMap(({ facts }) =>
    facts.kind === "produce" && facts.value === "b" ? [facts.sequence] : [],
  );
  expect(sequences.length).toBeGreaterThan(1);
  expect(new Set(sequences)).toEqual(new Set([1]));
  expect(acknowledged(world)).toEqual(["a@0", "b@1"]);
  expect(world.processes[1]?.broker?.replicas.values().next().value?.logEndOffset).toBe(2);
});

test("records that are retried together keep their order", () => {
  const world = worldAfter(
    `${send("a")}; run 500ms; kill n1; ${send("b")}; run 130ms; ${send("c")}; run 130ms; ${send("d")}; run 4s`,
  );
  expect(acknowledged(world)).toEqual(["a@0", "b@1", "c@2", "d@3"]);
});

test("a failed record leaves no gap that would block the next one", () => {
  const world = worldAfter(
    `${send("a")}; run 500ms; ${send("b", "node=n2")}; run 200ms; ${send("c")}; run 500ms`,
  );
  expect(acknowledged(world)).toEqual(["a@0", "c@1"]);
});

test("an idempotent record needs acks=all", () => {
  const record = { topic: "orders", partition: 0, key: "k", value: "v", node: null };
  const result = worldAfter("").act({ kind: "produce", ...record, acks: 1, idempotent: true });
  expect(JSON.stringify(result)).toContain("An idempotent producer needs acks=all.");
});

test("records for a recreated topic start a new sequence, because its leader knows no producer", () => {
  const world = worldAfter(
    `${send("a")}; run 1s; deleteTopic orders; run 1s; createTopic orders; run 2s; ${send("b")}; ${send("c")}; run 3s`,
  );
  expect(acknowledged(world)).toEqual(["a@0", "b@0", "c@1"]);
});
