import { expect, test } from "vitest";
import { observeBroker } from "@chronik/core/broker";
import { threeBrokers } from "@chronik/core/sim";
import { createWorld } from "@chronik/core/sim/clients";
import type { WorldView } from "@chronik/core/view";
import { Replay } from "../session/replay.ts";
import { applyPatch } from "../session/patch.ts";
import { ObservedViews } from "./observedViews.ts";

const CONSUMER = { kind: "startConsumer", client: 2, topic: "orders", group: "readers" } as const;
const { actions, ...others } = threeBrokers(7);
const RUN = { ...others, actions: [...actions, { atUs: 2_500_000, ...CONSUMER }] };
const world = createWorld(RUN);
const views = new ObservedViews();
let view: WorldView | null = null;

/** The page's view of the state that the simulated brokers report at this time. */
function observedAt(us: number): WorldView {
  world.runUntil(us);
  const brokers = world.processes.map(({ broker, sinceUs }) =>
    broker === null ? null : observeBroker(broker, sinceUs, world.nowUs),
  );
  const line = JSON.stringify(brokers);
  const lookAt = { disk: null, partition: null };
  view = applyPatch<WorldView>(view, views.take({ kind: "observed", line, lookAt }));
  return view;
}

test("observed brokers look the same as simulated ones", () => {
  const observed = observedAt(4_000_000);
  const replay = new Replay(RUN, null);
  while (replay.runChunk(RUN.actions, 4_000_000).kind === "unfinished");
  const simulated = replay.view();
  expect(observed.nodeNames).toEqual(simulated.nodeNames);
  for (const name of simulated.nodeNames) {
    const { role, term, leader, commit, applied, metadataHash } = simulated.nodes[name]!;
    const facts = { role, term, leader, commit, applied, metadataHash };
    expect(observed.nodes[name]).toMatchObject(facts);
    expect(observed.logs[name]?.cells).toEqual(simulated.logs[name]?.cells);
  }
  expect(observed.partitionNames).toEqual(simulated.partitionNames);
  const { isr, leader, highWatermark } = simulated.partitions["orders-0"]!;
  expect(observed.partitions["orders-0"]).toMatchObject({ isr, leader, highWatermark });
  expect(simulated.groups).toMatchObject([{ name: "readers" }]);
  expect(observed.groups).toEqual(simulated.groups);
});

test("time starts when the first broker responds", () => {
  const late = new ObservedViews();
  const brokers = world.processes.map(({ broker }) => observeBroker(broker!, 0, 1e15));
  const lines = [brokers.map(() => null), brokers].map((each) => JSON.stringify(each));
  let shown: WorldView | null = null;
  for (const line of lines) {
    shown = applyPatch<WorldView>(shown, late.take({ kind: "observed", line, lookAt: null }));
    expect(shown.nowUs).toBe(0);
  }
});

test("changes between two polls become events", () => {
  const leader = world.processes.find(({ broker }) => broker?.raft?.role === "leader")!.node;
  world.act({ kind: "kill", node: leader });
  const name = `n${leader}`;
  expect(observedAt(4_100_000).nodes[name]?.process).toBe("crashed");
  const { events, nodes, summary } = observedAt(8_000_000);
  expect(summary.leader).not.toBe(name);
  expect(nodes[summary.leader ?? ""]?.role).toBe("leader");
  const texts = events.map(({ what }) =>
    what.map((part) => (typeof part === "string" ? part : part.text)).join(""),
  );
  expect(texts).toContainEqual(`${name}'s process was killed.`);
  expect(texts).toContainEqual(`${summary.leader} is the Raft leader in term ${summary.term}.`);
  expect(texts).toContainEqual(`${name} left the ISR of orders-0.`);

  world.act({ kind: "restart", node: leader });
  observedAt(12_000_000);
  world.act({ kind: "admin", command: { kind: "electPreferredLeaders", topic: null } });
  expect(observedAt(13_000_000).events.at(-1)?.why[0]?.text).toBe(
    "A preferred leader election chose ",
  );
});

test("an observed group has lanes with their owners", () => {
  const [group] = observedAt(20_000_000).consumption!;
  expect(group).toMatchObject({ group: "readers", isWorkKnown: false });
  expect(group!.lanes[0]!.owners.at(-1)).toMatchObject({ owner: "c2" });
});

test("a broker with a lost disk is shown as out of service, not as standalone", () => {
  const lost = createWorld(threeBrokers(7));
  lost.runUntil(4_000_000);
  lost.act({ kind: "kill", node: 3 });
  lost.act({ kind: "wipeDisk", node: 2 });
  lost.act({ kind: "restart", node: 2 });
  lost.runUntil(8_000_000);
  const brokers = lost.processes.map(
    ({ broker }) => broker && observeBroker(broker, 0, lost.nowUs),
  );
  const patch = new ObservedViews().take({
    kind: "observed",
    line: JSON.stringify(brokers),
    lookAt: null,
  });
  const { nodes } = applyPatch<WorldView>(null, patch);
  expect(nodes["n2"]).toMatchObject({ isOutOfService: true, membership: "voter" });
});
