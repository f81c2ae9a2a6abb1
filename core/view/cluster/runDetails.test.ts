import { expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { Projector } from "../project.ts";

test("names a record's steps and a failover once, although every node applies them", () => {
  const projector = new Projector();
  const world = createWorld(threeBrokers(1042), { onEvent: projector.onEvent });
  const leaderAt = (atUs: number): string => {
    world.runUntil(atUs);
    return projector.project(world).partitions["orders-0"]!.leader!;
  };
  const leader = leaderAt(4_000_000);
  const record = { topic: "orders", partition: 0, node: null, key: "a", value: "1" };
  world.act({ kind: "produce", ...record, acks: -1 });
  world.runUntil(4_500_000);
  world.act({ kind: "kill", node: Number(leader.slice(1)) });
  const successor = leaderAt(10_000_000);
  const labelsOf = (wanted: string) =>
    projector
      .project(world)
      .runDetails.filter(({ subject, atUs }) => subject === wanted && atUs >= 4_000_000)
      .map(({ label }) => label);
  expect(labelsOf("record")).toEqual(["a sent", "offset 0 acknowledged"]);
  expect(labelsOf("partition").filter((label) => label.endsWith("elected"))).toEqual([
    `${successor} elected`,
  ]);
});

test("names the partition of an ISR change if there are several", () => {
  const projector = new Projector();
  const world = createWorld(threeBrokers(1042), { onEvent: projector.onEvent });
  world.runUntil(4_000_000);
  world.act({ kind: "kill", node: 1 });
  world.runUntil(12_000_000);
  const labels = projector.project(world).runDetails.map(({ label }) => label);
  expect(labels).toContainEqual(expect.stringMatching(/^n1 left the ISR of orders-\d$/));
});
