import { expect, test } from "vitest";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { diagnose } from "./figure2.ts";
import { ProgramWorld } from "./programWorld.ts";
import { functionProgram } from "./protocol.ts";
import { reachOf } from "./reach.ts";

test("a withdrawn log is no truncation, and is checked again when it returns", () => {
  const entry = { term: 1 };
  const states = [
    { role: "leader", term: 1, log: [entry, entry] },
    { log: false, snapshot_index: 1 },
    { log: [entry], snapshot_term: 1 },
    { log: [] },
  ];
  const program = functionProgram(() => ({ dest, step, body }) => {
    const state = body.type === "campaign" ? states.shift() : null;
    const done = { type: "done", step, protocol: 1, features: ["campaign"], state };
    return [{ src: dest, dest: "host", body: done }];
  });
  const options = { ...DEFAULT_RUN_OPTIONS, stage: "snapshots" } as const;
  const world = new ProgramWorld({ seed: 1, options, actions: [] }, program);
  for (let step = 0; step < 3; step++) world.act({ kind: "timeOut", node: 1 });
  expect(world.violation).toBeNull();
  expect(reachOf(world).conflictingLogs).toBe(0);
  expect(diagnose(world.journal, 3)).toEqual({});
  world.act({ kind: "timeOut", node: 1 });
  expect(world.violation?.rule).toBe("Leader Append-Only");
});
