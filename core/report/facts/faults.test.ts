import { expect, test } from "vitest";
import type { Action } from "../../actions/actions.ts";
import { actionStep, mergeSteps } from "./faults.ts";

const merged = (...actions: readonly Action[]) =>
  mergeSteps(actions.map((action) => actionStep(action, "The test")!));

test("the same action on several nodes is one step", () => {
  expect(
    merged(...[1, 2, 3].map((node) => ({ kind: "kill", node, atUs: node }) as const)),
  ).toMatchObject([
    {
      atUs: 1,
      text: "The test powered off n1, n2 and n3.",
      fault: { name: "power failure", label: "n1, n2 and n3 lost power" },
    },
  ]);
});

const SKEW = { kind: "skewClock", node: 1, percent: 50, atUs: 0 } as const;

test.each<readonly [string, Action]>([
  ["another value", { ...SKEW, node: 2, percent: 200 }],
  ["another kind", { kind: "pause", node: 2, atUs: 0 }],
  ["the same node", SKEW],
  ["a later time", { ...SKEW, node: 2, atUs: 60_000 }],
])("an action with %s is a step of its own", (_, second) => {
  expect(merged(SKEW, second)).toHaveLength(2);
});

test("an action that ends a fault does not count as one", () => {
  const steps = merged(SKEW, { ...SKEW, percent: 100 });
  expect(steps.map(({ fault }) => fault?.name)).toEqual(["clock skew", undefined]);
});
