import { expect, test } from "vitest";
import type { NodeRun } from "../../../raftCheck/nodeRun.ts";
import { ProgramWorld } from "../../../raftCheck/programWorld.ts";
import { functionProgram } from "../../../raftCheck/protocol.ts";
import { recordFailure } from "../../../raftCheck/recordFailure.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../machines/options/runOptions.ts";
import { courseNotes } from "./notes.ts";

/** A run that allows delays, and in which every node starts as the leader. */
function failure(hasDelay: boolean): NodeRun {
  const program = functionProgram(() => ({ dest: src, step }) => {
    const delays = hasDelay && step > 0 ? [{ type: "note", text: "A goroutine waits." }] : [];
    const done = { type: "done", step, protocol: 1, state: { role: "leader", term: 1 } };
    return [...delays, done].map((body) => ({ src, dest: "host", body }));
  });
  const options = { ...DEFAULT_RUN_OPTIONS, stage: "election", threadDelayMs: 8 } as const;
  return recordFailure(new ProgramWorld({ seed: 1, options, actions: [] }, program), true);
}

test("relates the names of the nodes to me", () => {
  expect(courseNotes(failure(false))).toEqual([expect.stringMatching(/^n1 .* me == 0/)]);
});

test("suggests a race only for a shrunk run with a delay that missed no deadline", () => {
  const delayed = failure(true);
  const stuck: NodeRun = { ...delayed, verdict: { ...delayed.verdict, kind: "liveness" } };
  expect(courseNotes(delayed).join()).toContain("race");
  for (const run of [stuck, failure(false), { ...delayed, isShrunk: false }])
    expect(courseNotes(run).join()).not.toContain("race");
});
