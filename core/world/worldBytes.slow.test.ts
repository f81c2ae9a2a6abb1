import { expect, test } from "vitest";
import { ServingEvents } from "../view/inspector/servingEvents.ts";
import type { ActionBody } from "../actions/actions.ts";
import { payloadBytes } from "../machines/network/network.ts";
import { threeBrokers } from "../run/scenario.ts";
import { CauseLog } from "./causeLog.ts";
import { World } from "./world.ts";
import type { WorldHooks } from "./world.ts";

/** Sends 2 MB per second. */
const PRODUCER = {
  kind: "startProducer",
  client: 2,
  topic: "orders",
  acks: -1,
  idempotent: false,
  keyCount: 0,
  recordsPerSecond: 20,
  valueBytes: 100_000,
} as const;

function worldWith(actions: readonly ActionBody[], hooks: WorldHooks = {}): World {
  const run = threeBrokers(7);
  const options = { ...run.options, segmentBytes: 262_144, partitionMemoryBytes: 65_536 };
  const world = new World({ ...run, options }, { keepHistory: false, ...hooks });
  world.runUntil(4_000_000);
  for (const action of actions) expect(world.act(action)).toEqual({ ok: true });
  return world;
}

function growthOf(world: World, fromUs: number, toUs: number): number {
  world.runUntil(fromUs);
  const before = world.measureBytes();
  world.runUntil(toUs);
  return world.measureBytes() - before;
}

test("a world's size counts a record once, although three disks store it", () => {
  const world = worldWith([{ ...PRODUCER, recordsPerSecond: 10 }]);
  const grownBytes = growthOf(world, 8_000_000, 18_000_000);
  expect(grownBytes).toBeGreaterThan(9_000_000);
  expect(grownBytes).toBeLessThan(15_000_000);
});

test("a world's size counts the records that reach no disk", () => {
  const world = worldWith([PRODUCER]);
  world.runUntil(5_000_000);
  for (const node of [1, 2, 3]) world.act({ kind: "pause", node });
  expect(growthOf(world, 8_000_000, 13_000_000)).toBeGreaterThan(9_000_000);
});

test("the recent history of a world and its observers is limited in bytes", () => {
  const [causes, served] = [new CauseLog(), new ServingEvents()];
  const onEvent: WorldHooks["onEvent"] = (event) => served.observe(event);
  const world = worldWith([{ ...PRODUCER, recordsPerSecond: 300 }], { causes, onEvent });
  world.runUntil(7_000_000);
  const sum = (sizes: readonly number[]) => sizes.reduce((all, size) => all + size, 0);
  const ended = world.flights().filter((flight) => !world.inFlight.has(flight));
  expect.soft(sum(ended.map(({ payload }) => payloadBytes(payload)))).toBeLessThan(17e6);
  const kept = new Set([
    ...causes.events.map(({ turn }) => turn.message),
    ...causes.messages.flatMap((message) => [message, message.sentIn.message]),
  ]);
  const keptBytes = [...kept].map((one) => (one ? payloadBytes(one.flight.payload) : 0));
  expect.soft(sum(keptBytes)).toBeLessThan(30e6);
  for (const { node } of world.processes) {
    const earlier = served.receivedBy(node).slice(0, -1);
    expect.soft(sum(earlier.map(({ event }) => event.frame.length))).toBeLessThan(8.1e6);
    expect.soft(sum(world.writes(node).map(({ sizeBytes }) => sizeBytes))).toBeLessThan(8e6);
  }
});
