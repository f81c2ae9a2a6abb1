import { expect, test } from "vitest";
import type { ActionBody } from "../../actions/actions.ts";
import { createWorld } from "../../world/world.ts";
import { firstVisit } from "../../run/scenario.ts";
import type { World } from "../../world/world.ts";

const FAULT_US = 5_000_000;
const RECORD = { topic: "orders", partition: 0, key: "k", value: "v", acks: -1 } as const;
const SEND: ActionBody = { kind: "produce", node: null, ...RECORD };
const POWER_OFF: ActionBody = { kind: "kill", node: 1 };

/** A cluster whose client is connected to n1, the leader of orders-0. */
function connected(seed = 1042): World {
  const run = firstVisit(seed);
  const options = { ...run.options, clientDeliveryTimeoutUs: 10_000_000 };
  const world = createWorld({ ...run, options });
  world.runUntil(4_000_000);
  world.act(SEND);
  world.runUntil(FAULT_US);
  return world;
}

/** Takes the actions, runs until `untilUs`, and returns the produce requests since the fault. */
function produced(world: World, actions: readonly ActionBody[], untilUs = 14_000_000): string[] {
  for (const action of actions) expect(world.act(action)).toEqual({ ok: true });
  world.runUntil(untilUs);
  expect(world.violation).toBeNull();
  return world.history.requests
    .filter(({ facts, sentAtUs }) => facts.kind === "produce" && sentAtUs >= FAULT_US)
    .map(({ node, outcome }) => `n${node} ${"reason" in outcome ? outcome.reason : outcome.kind}`);
}

test("a request to a powered-off partition leader times out, and is retried at the new one", () => {
  const world = connected();
  expect(produced(world, [POWER_OFF, SEND])).toEqual(["n1 timedOut", "n2 answered"]);
  expect(world.history.acknowledged).toHaveLength(2);
});

test("a second timeout covers the failover of a leader that was also the controller", () => {
  const requests = produced(connected(2), [POWER_OFF, SEND]);
  expect(requests).toEqual(["n1 timedOut", "n1 timedOut", "n2 answered"]);
});

test("a killed process refuses connections", () => {
  const requests = produced(connected(), [{ kind: "killProcess", node: 1 }, SEND]);
  expect(requests).toContain("n1 refused");
  expect(requests).not.toContain("n1 timedOut");
});

test("a node resets its old connections when the power returns", () => {
  const world = connected();
  expect(produced(world, [POWER_OFF, SEND], 5_500_000)).toEqual(["n1 waiting"]);
  expect(produced(world, [{ kind: "restart", node: 1 }], 5_600_000)).toEqual(["n1 closed"]);
});

test("a metadata refresh skips a silent node", () => {
  const world = connected();
  produced(world, [
    { kind: "kill", node: 3 },
    { ...SEND, partition: 2 },
  ]);
  const toN3 = world.history.requests.filter(
    ({ node, sentAtUs }) => node === 3 && sentAtUs >= FAULT_US,
  );
  expect(toN3.map(({ facts }) => facts.kind)).toEqual(["produce"]);
});

test.each([2, 3])("a first record for n1 is not delayed while n%i is powered off", (node) => {
  const world = createWorld(firstVisit(1042));
  world.runUntil(FAULT_US);
  const actions: ActionBody[] = [
    { kind: "kill", node },
    { ...SEND, acks: 1 },
  ];
  expect(produced(world, actions, FAULT_US + 500_000)).toEqual(["n1 answered"]);
});
