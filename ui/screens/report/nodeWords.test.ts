import type { NodeView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { pageWith } from "../../controls/command/testing.ts";
import { nodeWords } from "./nodeWords.ts";
import type { NodesWorld } from "./nodeWords.ts";

const follower: Partial<NodeView> = {
  role: "follower",
  term: 1,
  leader: "n2",
  votedFor: "n2",
  votes: {},
  write: null,
  processSinceUs: 0,
  isolated: false,
};
const leader: Partial<NodeView> = { ...follower, role: "leader", votedFor: "n2" };

/** Three nodes with n2 as leader since 1.188 s, plus the given overrides. */
function worldWith(changes: Record<string, Partial<NodeView>>, more: Partial<NodesWorld> = {}) {
  const nodes = ["n1", "n2", "n3"].map((name) => ({
    name,
    ...(name === "n2" ? leader : follower),
    ...changes[name],
  }));
  const band = { fromUs: 1_188_000, toUs: null, term: 1, leader: "n2" };
  return pageWith({
    nodes,
    world: {
      summary: { term: 1, leader: "n2", commit: 0, lastIndex: 0 },
      run: { bands: [band], marks: [] },
      ...more,
    },
  }).world as NodesWorld;
}

function wordsOf(name: string, world: NodesWorld): string {
  const { verb, state, detail } = nodeWords(world.nodes[name]!, world);
  return `${`${verb} ${state}`.trim()} / ${detail ?? "nothing"}`;
}

test("shows votes after an election, and switches to terms once a node has restarted", () => {
  const elected = worldWith({});
  expect(wordsOf("n2", elected)).toBe("is the leader / since 1.188 s");
  expect(wordsOf("n1", elected)).toBe(" / voted for n2");
  const returned = worldWith({ n3: { processSinceUs: 5_000_000 } });
  expect(wordsOf("n2", returned)).toBe("is the leader / term 1");
  expect(wordsOf("n1", returned)).toBe("is a follower / term 1");
});

test("followers of a powered-off leader have no label", () => {
  const world = worldWith({ n2: { process: "crashed", processSinceUs: 2_400_000 } });
  expect(wordsOf("n2", world)).toBe("is powered off / since 2.400 s");
  expect(wordsOf("n1", world)).toBe(" / nothing");
});

test("a restarted node shows its term", () => {
  const back = { leader: null, votedFor: null, processSinceUs: 5_000_000 };
  const world = worldWith(
    { n1: back },
    { summary: { term: 2, leader: "n2", commit: 0, lastIndex: 0 } },
  );
  expect(wordsOf("n1", world)).toBe("is back / in term 1");
});

test("a candidate shows its vote count", () => {
  const asking = { role: "preCandidate", votes: { n1: "granted" }, votesNeeded: 2 } as const;
  expect(wordsOf("n1", worldWith({ n1: asking }))).toBe("is a candidate / has 1, needs 2");
});
