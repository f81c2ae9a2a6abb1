/** The time that an answer to "Why?" takes in a long run, and the cost of recording causes. */
import { CauseLog, threeBrokers, World } from "@chronik/core/sim";
import { explain } from "@chronik/core/view";
import type { Suite, Workload } from "../suite.ts";

const SECOND_US = 1_000_000;
const RECORD = { topic: "orders", partition: 0, node: null, key: "k", value: "v" };

/** Runs a producer as the page would until the run has this many events, and then fails over. */
function play(eventCount: number, causes?: CauseLog): World {
  const seen = { count: 0 };
  const hooks = { onEvent: () => void seen.count++, keepHistory: false, ...(causes && { causes }) };
  const world = new World(threeBrokers(1042), hooks);
  world.runUntil(4 * SECOND_US);
  world.act({
    kind: "startProducer",
    client: 2,
    topic: "orders",
    recordsPerSecond: 100,
    acks: -1,
    idempotent: true,
    keyCount: 100,
    valueBytes: 20,
  });
  while (seen.count < eventCount) world.runUntil(world.nowUs + SECOND_US);
  world.act({ kind: "kill", node: 2 });
  world.runUntil(world.nowUs + SECOND_US);
  world.act({ kind: "produce", ...RECORD, acks: -1 });
  world.runUntil(world.nowUs + 5 * SECOND_US);
  return world;
}

/** The last of these has the longest chain of causes. */
const REFS = ["leader", "node:n2", "partition:orders-1", "replica:orders-0:n2", "record"];

/** The page asks the world that it has already simulated, so an answer needs no replay. */
function answers(eventCount: number): Workload {
  let run: Parameters<typeof explain>[1] | null = null;
  return {
    name: `answers${eventCount}`,
    what: `${REFS.length} answers about a failover at the end of a run of ${eventCount} events`,
    unit: "answers",
    units: REFS.length,
    expected: { blamed: REFS.length },
    prepare: () => {
      const causes = new CauseLog();
      const played = (run ??= { world: play(eventCount, causes), causes });
      return () => {
        const all = REFS.map((ref) => explain({ ref, atUs: played.world.nowUs }, played));
        return {
          blamed: all.filter(({ steps }) => steps.some((one) => one.source === "kill")).length,
        };
      };
    },
  };
}

const recording = (
  name: string,
  what: string,
  createLog: () => CauseLog | undefined,
): Workload => ({
  name,
  what: `a run of 100000 events ${what}`,
  unit: "events",
  units: 100_000,
  expected: { violations: 0 },
  prepare: () => () => ({ violations: play(100_000, createLog()).violation === null ? 0 : 1 }),
});

export const whySuite: Suite = {
  name: "why",
  what: "Answers to “Why?”, and the recording of their causes",
  workloads: [
    answers(100_000),
    answers(1_000_000),
    recording("unrecorded", "without a cause log", () => undefined),
    recording("recorded", "with a cause log", () => new CauseLog()),
  ],
};
