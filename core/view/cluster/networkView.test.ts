import { describe, expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import type { ActionBody, Flight } from "../../sim/index.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { Projector } from "../project.ts";
import type { FlightView } from "../model/network.ts";

/** Creates a world with inter-broker traffic, and its view. */
function setUp() {
  const projector = new Projector();
  const world = createWorld(threeBrokers(1), { onEvent: projector.onEvent });
  world.runUntil(4_000_000);
  const act = (body: ActionBody) => expect(world.act(body)).toEqual({ ok: true });
  const view = () => projector.project(world);
  const flightView = (id: number): FlightView => view().flights.find((each) => each.id === id)!;
  const inFlight = (): Flight =>
    world.flights().find(({ to, arrivesAtUs }) => to.kind === "node" && arrivesAtUs > world.nowUs)!;
  return { world, act, view, flightView, inFlight };
}

const LINK = {
  kind: "setLink",
  from: 1,
  to: 2,
  bothWays: false,
  isCut: false,
  lossPercent: 0,
  extraLatencyUs: 0,
} as const;

describe("links", () => {
  test("are listed per direction when they have a fault", () => {
    const { act, view } = setUp();
    expect(view().links).toEqual([]);
    act({ ...LINK, bothWays: true, lossPercent: 20 });
    expect(view().links).toEqual([
      { id: "link:n1>n2", from: "n1", to: "n2", isCut: false, lossPercent: 20, extraLatencyUs: 0 },
      { id: "link:n2>n1", from: "n2", to: "n1", isCut: false, lossPercent: 20, extraLatencyUs: 0 },
    ]);
    act({ ...LINK, bothWays: true });
    expect(view().links).toEqual([]);
  });

  test("isolate a node if all of that node's links are cut in both directions", () => {
    const { act, view } = setUp();
    act({ ...LINK, isCut: true, bothWays: true });
    act({ ...LINK, to: 3, isCut: true });
    expect(view().nodes["n1"]?.isolated).toBe(false);
    act({ ...LINK, to: 3, isCut: true, bothWays: true });
    expect(view().nodes["n1"]?.isolated).toBe(true);
    expect(view().nodes["n2"]?.isolated).toBe(false);
  });

  test("report the network settings", () => {
    const { act, view } = setUp();
    expect(view().network).toEqual({ latencyMinUs: 25_000, latencyMaxUs: 60_000, lossPercent: 0 });
    act({ kind: "setNetwork", latencyMinUs: 10, latencyMaxUs: 20, lossPercent: 3 });
    expect(view().network).toEqual({ latencyMinUs: 10, latencyMaxUs: 20, lossPercent: 3 });
  });
});

describe("a message in flight", () => {
  test("keeps its identity until a fault changes it", () => {
    const { world, flightView, inFlight } = setUp();
    const { id } = inFlight();
    const before = flightView(id);
    world.runUntil(world.nowUs + 1_000);
    expect(flightView(id)).toBe(before);
  });

  test("records when it last started moving after a hold, release or delay", () => {
    const { world, act, flightView, inFlight } = setUp();
    const { id, sentAtUs } = inFlight();
    expect(flightView(id)).toMatchObject({ movesFromUs: sentAtUs, movesFromFraction: 0 });
    const heldAtUs = world.nowUs;
    act({ kind: "holdMessage", message: id });
    expect(flightView(id)).toMatchObject({ heldAtUs, movesFromUs: sentAtUs });
    world.runUntil(heldAtUs + 3_000_000);
    act({ kind: "releaseMessage", message: id });
    const released = flightView(id);
    expect(released).toMatchObject({ sentAtUs, heldAtUs: null, movesFromUs: world.nowUs });
    act({ kind: "delayMessage", message: id, byUs: 1_000 });
    expect(flightView(id).arrivesAtUs).toBe(released.arrivesAtUs + 1_000);
  });

  test("produces a marked copy when it is duplicated", () => {
    const { world, act, view, inFlight } = setUp();
    const { id } = inFlight();
    act({ kind: "duplicateMessage", message: id });
    const twin = view().flights.at(-1)!;
    expect(twin).toMatchObject({ isDuplicate: true, sentAtUs: world.nowUs });
    expect(twin.title).toBe(view().flights.find((each) => each.id === id)!.title);
  });

  test("is included in the event for a fault that targets it", () => {
    const messages: (Flight | undefined)[] = [];
    const world = createWorld(threeBrokers(1), {
      onEvent: ({ event }) => {
        if (event.kind === "actionTaken" && event.action.kind === "dropMessage") {
          messages.push(event.message);
        }
      },
    });
    world.runUntil(4_000_000);
    const flight = world.flights().at(-1)!;
    world.act({ kind: "dropMessage", message: flight.id });
    expect(messages).toEqual([flight]);
  });
});
