import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import type { Run } from "./run.ts";

const FIRST_VISIT_US = 2_000_000;

/**
 * Three brokers with empty disks, and a client that creates a topic. The client retries until there is a
 * controller, so every seed has a leader and the topic after about 4 s.
 */
export function threeBrokers(seed: number): Run {
  return {
    seed,
    options: DEFAULT_RUN_OPTIONS,
    actions: [
      {
        atUs: 0,
        kind: "createTopic",
        topic: "orders",
        partitionCount: 3,
        replicationFactor: 3,
        minInsyncReplicas: 2,
      },
    ],
  };
}

/** Like `threeBrokers`, but creates the topic after 2 s, so that the first election is shown on its own. */
export function firstVisit(seed: number): Run {
  const run = threeBrokers(seed);
  return { ...run, actions: run.actions.map((action) => ({ ...action, atUs: FIRST_VISIT_US })) };
}
