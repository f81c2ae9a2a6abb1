import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { scriptedActions } from "../../scenario/scriptedRun.ts";
import { DEFAULT_RUN_OPTIONS } from "../options/runOptions.ts";
import { firstVisit } from "../../run/scenario.ts";
import { createWorld } from "../../world/world.ts";
import type { World } from "../../world/world.ts";
import { isBookkeeping, Network } from "./network.ts";
import type { Payload } from "./network.ts";

const request = (body: object) => ({ kind: "request", correlationId: 1, request: body }) as Payload;
const DISK_STATUS = request({ api: "diskStatus" });

/** Takes the fault, and then has n1 sync a record. */
function play(world: World, fault: string): void {
  for (const action of scriptedActions(`${fault}\nproduce orders 0 key=a value=1 acks=1`, 0)
    .actions)
    expect(world.act(action)).toEqual({ ok: true });
  world.runUntil(4_500_000);
}

test("bookkeeping changes no other message's id, arrival or loss", () => {
  const fatesWith = (asides: readonly Payload[]) => {
    const network = new Network(7, DEFAULT_RUN_OPTIONS, () => {}, true);
    const [from, to] = [network.node(nodeId(1)), network.node(nodeId(2))];
    network.link(from, to).lossPercent = 50;
    for (let nowUs = 0; nowUs < 50_000; nowUs += 1_000) {
      for (const aside of asides) network.send(from, to, aside, nowUs);
      network.send(from, to, request({ api: "fetch" }), nowUs);
    }
    return [...network.inFlight].map((one) => [one.id, one.arrivesAtUs, one.willBeLost]);
  };
  const rollCall = request({ api: "groupHeartbeat", groups: [] });
  expect(fatesWith([DISK_STATUS, rollCall])).toEqual(fatesWith([]));
});

test("bookkeeping is neither listed nor reported as lost", () => {
  const lost: Payload[] = [];
  const world = createWorld(firstVisit(7), {
    onEvent: ({ event }) => void (event.kind === "messageLost" && lost.push(event.flight.payload)),
  });
  world.runUntil(4_000_000);
  play(world, "kill n3");
  expect(lost.length).toBeGreaterThan(0);
  expect([...lost, ...world.flights().map((one) => one.payload)].some(isBookkeeping)).toBe(false);
});

test("a cut stops bookkeeping too", () => {
  const world = createWorld(firstVisit(7));
  const knownOfN1 = () => world.processes[2]!.broker!.diskMarks.find(({ node }) => node === 1);
  world.runUntil(4_000_000);
  const before = knownOfN1();
  play(world, "cut n3");
  expect(world.processes[0]!.broker!.diskMarks).not.toContainEqual(before);
  expect(knownOfN1()).toEqual(before);
});
