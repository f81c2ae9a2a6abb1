import { expect, test } from "vitest";
import { createWorld } from "../world/world.ts";
import { threeBrokers } from "../sim/index.ts";
import type { ActionBody, FaultSpec } from "../sim/index.ts";
import type { Inspected } from "./model/inspection.ts";
import { plainText } from "./narration/richText.ts";
import { Projector } from "./project.ts";

const RECORD = {
  topic: "orders",
  partition: 0,
  key: "k",
  value: "v",
  acks: -1,
  node: null,
} as const;

/** Takes the actions once the cluster is ready, each followed by `gapUs` of simulated time. */
function play(actions: readonly ActionBody[], gapUs = 1_500_000) {
  const projector = new Projector();
  const run = threeBrokers(1042);
  const timed = actions.map((action, at) => ({ ...action, atUs: 4_000_000 + at * gapUs }));
  const world = createWorld(
    { ...run, actions: [...run.actions, ...timed] },
    { onEvent: projector.onEvent },
  );
  world.runUntil(4_000_000 + actions.length * gapUs);
  const view = projector.project(world);
  return {
    view,
    story: view.events.map(({ what, why }) => `${plainText(what)} ${plainText(why)}`).join("\n"),
    marks: view.run.marks.map(({ label }) => label),
    inspect: (what: Inspected) => {
      projector.inspect(what);
      return projector.project(world).inspection!;
    },
  };
}

const inject = (spec: FaultSpec): ActionBody => ({ kind: "injectFault", api: "Produce", ...spec });

test("a dropped response is shown on its request, and the retry is narrated as a duplicate", () => {
  const { view, story, marks } = play([
    inject({ effect: "dropResponse" }),
    { kind: "produce", ...RECORD },
  ]);
  expect(view.requestFaults).toMatchObject([
    { id: 1, text: "Drop the response to the next Produce request", hits: 1, isActive: false },
  ]);
  const produces = view.requests.filter(({ kind }) => kind === "produce");
  expect(produces.map(({ fault }) => fault)).toEqual(["fault 1: response dropped", undefined]);
  expect(story).toContain("Fault 1 dropped the response to a Produce request for orders-0");
  expect(story).toContain("c1's record was stored twice in orders-0: at offsets 0 and 1.");
  expect(marks).toContain("response dropped");
});

test.each([
  ["dropResponse", true],
  ["dropRequest", false],
] as const)("no duplicate is narrated after %s with idempotent=%s", (effect, idempotent) => {
  const { view, story } = play([inject({ effect }), { kind: "produce", ...RECORD, idempotent }]);
  expect(view.requests.at(-1)).toMatchObject({ attempt: 2, text: "offset 0" });
  expect(story).not.toContain("stored twice");
});

test.each<[FaultSpec, string, number]>([
  [{ effect: "dropRequest" }, "request dropped", 1],
  [{ effect: "dropResponse" }, "response dropped", 2],
  [{ effect: "error", error: "REQUEST_TIMED_OUT" }, "REQUEST_TIMED_OUT", 1],
])("a broker's requests list the one hit by %o once, with its bytes", (spec, label, frameCount) => {
  const { view, inspect } = play([inject(spec), { kind: "produce", ...RECORD }]);
  const node = view.nodes[view.partitions["orders-0"]!.leader!]!.id;
  const produces = inspect({ kind: "node", id: node }).received.filter(
    ({ api }) => api === "Produce",
  );
  expect(produces.map(({ fault }) => fault)).toEqual([`fault 1: ${label}`, undefined]);
  expect(produces[1]!.answeredAtUs).not.toBeNull();
  const hit = inspect({ kind: "received", id: view.requestFaults[0]!.lastHit! });
  expect(hit.fault).toMatch(/^Fault 1 /);
  expect(hit.frames).toHaveLength(frameCount);
});

test("an outage caused by a fault is not attributed to the user", () => {
  const { story } = play([
    inject({ effect: "isolateBroker", durationMs: 300 }),
    { kind: "produce", ...RECORD },
  ]);
  expect(story).toMatch(/Fault 1 isolated n\d\./);
  expect(story).toMatch(/Fault 1 reconnected n\d\./);
  expect(story).not.toMatch(/You (isolated|reconnected|healed)/);
});

test("only the first hits of a fault are narrated and marked, but all are counted", () => {
  const { view, marks } = play(
    [
      inject({ effect: "delay", api: "Fetch", delayMs: 1, times: 0 }),
      ...Array.from({ length: 12 }, (): ActionBody => ({
        kind: "consume",
        topic: "orders",
        partition: 0,
        node: null,
      })),
    ],
    300_000,
  );
  expect(view.requestFaults[0]).toMatchObject({ hits: 12, isActive: true });
  expect(marks.filter((label) => label === "response delayed")).toHaveLength(10);
});

test("group and clock actions are narrated and marked", () => {
  const { story, marks } = play(
    [
      { kind: "startConsumer", client: 2, topic: "orders", group: "readers" },
      { kind: "rebalance", group: "readers" },
      { kind: "expireMember", group: "readers", member: "c2" },
      { kind: "advanceTime", ms: 7 * 86_400_000 },
    ],
    5_000_000,
  );
  expect(story).toContain("You expired c2 in group readers.");
  expect(story).toContain("You advanced the brokers' wall clocks by 7 days.");
  expect(marks).toEqual(
    expect.arrayContaining(["rebalance of readers", "member of readers expired", "clocks +7 days"]),
  );
});
