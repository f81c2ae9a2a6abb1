import { expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import type { ActionBody } from "../../sim/index.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { standaloneSentence } from "../narration/status/standaloneSentence.ts";
import { Projector } from "../index.ts";
import { plainText } from "../narration/richText.ts";

/** These words do not apply to a standalone node. */
const CLUSTER_WORDS = /vote|timer|majority|follower|term \d|heartbeat/i;

test("sentences for a standalone node do not mention Raft concepts", () => {
  const projector = new Projector();
  const options = { ...DEFAULT_RUN_OPTIONS, nodeCount: 1, standalone: true };
  const world = createWorld({ seed: 1, options, actions: [] }, { onEvent: projector.onEvent });
  const after = (us: number, action?: ActionBody) => {
    if (action !== undefined) expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + us);
    const view = projector.project(world);
    const { sentence } = view;
    const said = `${plainText(sentence.what)} ${plainText(sentence.why)}`;
    if (sentence.eventId === 0) expect(said).not.toMatch(CLUSTER_WORDS);
    return { view, said };
  };
  const up = after(1_000_000);
  expect(up.said).toContain("n1 runs alone, without Raft.");
  expect(up.view.summary).toEqual({ term: 0, leader: "n1", commit: 2, lastIndex: 2 });
  expect(up.view.nodes["n1"]).toMatchObject({ membership: "standalone", commit: 2, timer: null });
  const topic = { topic: "orders", partitionCount: 1, replicationFactor: 1 };
  after(4_000_000, { kind: "createTopic", ...topic, minInsyncReplicas: 1 });
  const record = { topic: "orders", partition: 0, key: "a", value: "1", acks: -1 } as const;
  after(4_000_000, { kind: "produce", node: null, ...record });
  const down = after(4_000_000, { kind: "kill", node: 1 });
  expect(down.said).toContain("n1 is down, and no other node can take over.");
  expect(down.view.summary).toMatchObject({ leader: null, commit: 4 });
  after(4_000_000, { kind: "restart", node: 1 });
  const paused = after(4_000_000, { kind: "pause", node: 1 });
  expect(paused.said).toContain("n1 is paused, and no other node can take over.");
});

test("the status sentence says that the node runs without Raft", () => {
  const nodes = { n1: { name: "n1", membership: "standalone", process: "running" } };
  const scene = { nodeNames: ["n1"], nodes } as unknown as Parameters<typeof standaloneSentence>[0];
  expect(plainText(standaloneSentence(scene)!.what)).toBe("n1 runs alone, without Raft.");
});
