import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Run } from "@chronik/core/sim";
import { threeBrokers } from "@chronik/core/sim";
import { createWorld } from "@chronik/core/sim/clients";
import { scaled } from "../../core/base/testScale.contract.ts";
import { actionBody } from "./testing/arbitraryRun.ts";
import { formatLink, parseRunText, findRunText } from "./link.ts";
import { formatRunFile, parseRunFile } from "./runFile.ts";
import { HERE } from "./origin.ts";

/** Every action that the world accepts must round-trip through a file and a link. */

const STARTED_US = 4_000_000;

async function expectSaved(run: Run, viewAtUs: number): Promise<void> {
  const shared = { run, viewAtUs, origin: HERE, scenario: "", caption: "" };
  expect(await parseRunFile("run.jsonl", formatRunFile(shared))).toEqual({
    ok: true,
    value: shared,
  });
  const link = await formatLink(shared);
  if (!link.ok) throw new Error(link.problem.detail);
  const text = findRunText(link.value.slice(link.value.indexOf("#"))) ?? "";
  expect(await parseRunText(text)).toEqual({ ok: true, value: { run, viewAtUs } });
}

test("every action that the world accepts can be saved and opened", async () => {
  const taken = new Set<string>();
  // Random values rarely name an existing node, topic or message, so these fields get valid ones.
  const sensible = fc
    .tuple(actionBody, fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 200 }))
    .map(([body, node, message]) => {
      const existing = { node, message, client: node + 1, topic: "orders", partition: node - 1 };
      const isHere = (name: string): boolean => Object.hasOwn(body, name);
      const put = Object.entries(existing).filter(([name]) => isHere(name));
      return { ...body, ...Object.fromEntries(put) };
    });
  await fc.assert(
    fc.asyncProperty(fc.array(sensible, { minLength: 20, maxLength: 40 }), async (bodies) => {
      const world = createWorld(threeBrokers(1), { checkers: false });
      world.runUntil(STARTED_US);
      for (const body of bodies) {
        if (world.act(body).ok) taken.add(body.kind);
        world.runUntil(world.nowUs + 10_000);
      }
      await expectSaved(world.run, world.nowUs);
    }),
    { numRuns: scaled(40) },
  );
  expect(taken.size).toBeGreaterThan(20);
});

test("saved runs that used to be wrongly rejected can be opened", async () => {
  const run = threeBrokers(1042);
  const topic = (name: string, atUs: number) =>
    ({ ...run.actions[0]!, atUs, topic: name, partitionCount: 50 }) as (typeof run.actions)[number];
  const actions: Run["actions"] = [
    ...run.actions,
    { atUs: 9_515_025, kind: "startConsumer", client: 2, topic: "orders", group: "my readers" },
    ...["Invoices_2026", "b", "c"].map((name) => topic(name, 17_000_000)),
    {
      atUs: 18_000_000,
      kind: "admin",
      command: { kind: "createPartitions", topic: "orders", partitionCount: 200 },
    },
    {
      atUs: 19_000_000,
      kind: "flipBit",
      node: 1,
      file: "Invoices_2026-0.00000000.00000000000000000000.log",
      byte: 1,
      bit: 0,
    },
    // This action comes half an hour into the run.
    { atUs: 1_826_676_271, kind: "kill", node: 1 },
  ];
  await expectSaved({ ...run, actions }, 1_900_000_000);
});
