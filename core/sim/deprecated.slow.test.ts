import { describe, expect, test } from "vitest";
import { sampled } from "../base/testScale.contract.ts";
import { nodeId } from "../base/ids.ts";
import type { Serve, Serving } from "../broker/index.ts";
import type { ActionBody } from "./actions/actions.ts";
import type { ClientSide } from "./client/clientSide.ts";
import { replay, World } from "./world/world.ts";
import { withGuests, withShippedConfig, worldParts } from "./deprecated.ts";
import type { CompatibleWorldParts, Situation } from "./deprecated.ts";
import { threeBrokers } from "./run/scenario.ts";
import { SCENARIOS } from "./scenarios.ts";

const RECORD = { topic: "orders", partition: 0, key: "k", value: "v", acks: -1 } as const;
const PRODUCE = { kind: "produce", node: null, ...RECORD } as const;

/** Exercises every kind of input to the client side and to a broker's `Serving`. */
function played(changed: Partial<CompatibleWorldParts>): World {
  const run = threeBrokers(1);
  const options = { ...run.options, partitionFlushBytes: 1 };
  const world = new World({ ...run, options }, {}, { ...worldParts, ...changed });
  const act = (action: ActionBody, thenUs = 1_500_000): void => {
    expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + thenUs);
  };
  world.runUntil(4_000_000);
  act(PRODUCE, 1);
  act({ kind: "dropMessage", message: world.flights().at(-1)!.id });
  act({ kind: "cut", nodes: [3] });
  act({ kind: "heal" });
  act({ kind: "kill", node: 1 });
  act({ ...PRODUCE, node: 1 });
  act({ kind: "addNode" });
  return world;
}

test.each(sampled(SCENARIOS))(
  "scenario $name has the same trace with and without worldParts",
  (scenario) => {
    const run = scenario.run(scenario.seed);
    const untilUs = (scenario.viewAtUs ?? 4_000_000) + 1_000_000;
    const expected = replay(run, untilUs).traceHash();
    for (const parts of [null, withShippedConfig(withGuests(worldParts))]) {
      const world = new World(run, {}, parts);
      world.runUntil(untilUs);
      expect(world.traceHash()).toBe(expected);
      expect(world.history.requests.length).toBeGreaterThan(0);
    }
  },
);

describe("worldParts from release 0.1.0", () => {
  const expected = played({}).traceHash();

  test("a world injects network faults through a custom createTampering", () => {
    const taken: string[] = [];
    const world = played({
      createTampering(host) {
        const tampering = worldParts.createTampering(host);
        const take = tampering.take.bind(tampering);
        tampering.take = (action, nowUs) => {
          taken.push(action.kind);
          take(action, nowUs);
        };
        return tampering;
      },
    });
    expect(taken).toEqual(["dropMessage", "cut", "heal"]);
    expect(world.traceHash()).toBe(expected);
  });

  test("the deprecated members of ClientSide behave like their replacements", () => {
    const OLD_NAMES: Partial<Record<keyof ClientSide, string>> = {
      invoke: "take",
      requestAddNode: "letIn",
      receive: "arrive",
      refused: "lost",
      connectionBroke: "broke",
      handleOutput: "carryOut",
      brokerEnded: "died",
    };
    const used = new Set<string>();
    const world = played({
      createClients: (host) => renamed(worldParts.createClients(host), OLD_NAMES, used),
    });
    expect([...used].sort()).toEqual(Object.values(OLD_NAMES).sort());
    expect(world.traceHash()).toBe(expected);
  });

  test("a plain function can wrap serve, and the deprecated members of Serving behave like their replacements", () => {
    const OLD_NAMES = {
      runConnections: "goOn",
      peerResponse: "peerAnswered",
      diskCompleted: "diskAnswered",
    };
    const used = new Set<string>();
    const serve = ((parts) => renamed(worldParts.serve(parts), OLD_NAMES, used)) as Serve;
    const world = played({ serve });
    expect([...used].sort()).toEqual(Object.values(OLD_NAMES).sort());
    expect(world.traceHash()).toBe(expected);
  });

  test("Serving claims and completes only disk operations on segment files", () => {
    const servings: Serving[] = [];
    const serve = ((parts) => servings[servings.push(worldParts.serve(parts)) - 1]) as Serve;
    const run = threeBrokers(1);
    const options = { ...run.options, partitionFlushBytes: 1 };
    const world = new World({ ...run, options }, {}, { ...worldParts, serve });
    const serving = servings[0]!;
    world.runUntil(4_000_000);
    world.act(PRODUCE);
    while (world.writes(nodeId(1)).length === 0) world.stepTimestamp();
    const last = () => world.writes(nodeId(1)).at(-1)!.operation;
    while (!serving.owns(last().id) && world.nowUs < 8_000_000) world.stepTimestamp();
    expect(last()).toMatchObject({ file: expect.stringMatching(/^orders-0\./) });
    expect(serving.complete({ id: last().id, error: null, bytes: null })).toBeNull();
    expect(serving.owns(last().id)).toBe(false);
  });

  test("refusalOf accepts a Situation", () => {
    const world = played({});
    const { processes, cuts, links, network: settings } = world;
    const situation: Situation = {
      processes,
      network: { cuts, links, settings, sentCount: 0, flight: () => null },
      topics: new Map([["orders", 3]]),
      disk: (node) => world.disk(node),
      repairing: new Set(),
      isRunning: () => false,
    };
    const refusalOf = (action: ActionBody): string | null =>
      worldParts.refusalOf(action, situation);
    expect(refusalOf(PRODUCE)).toBeNull();
    expect(refusalOf({ kind: "cut", nodes: [2] })).toBeNull();
    expect(refusalOf({ kind: "failSync", node: 2 })).toBeNull();
    expect(refusalOf({ kind: "restart", node: 2 })).toBe("n2 is already running.");
  });
});

/** Redirects method calls to their deprecated names, and records the names in `used`. */
function renamed<T extends object>(
  target: T,
  oldNames: Partial<Record<keyof T, string>>,
  used: Set<string>,
): T {
  return new Proxy(target, {
    get(_, key) {
      const oldName = oldNames[key as keyof T];
      if (oldName !== undefined) used.add(oldName);
      const member: unknown = Reflect.get(target, oldName ?? key);
      return typeof member === "function" ? member.bind(target) : member;
    },
  });
}
