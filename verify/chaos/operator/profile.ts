import { splitChance, weighted } from "../../../core/sim/world/chance.ts";
import { differingReplicas } from "../keptRecords.ts";
import type { Weights } from "../../../core/sim/world/chance.ts";
import { everywhere, isolate } from "../../../core/sim/explore/faults/moves.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/sim/run/runOptions.ts";
import type { RunOptions } from "../../../core/sim/run/runOptions.ts";
import { settleDisks } from "../storedBatches.ts";
import type { World } from "../../../core/sim/world/world.ts";
import { briefly, crash, moveWallClock, strainDisks } from "./faults.ts";
import { loseDisk } from "./lostDisk.ts";
import { DAY_MS, deleteRecords, produce } from "./records.ts";
import { notCaughtUp, notExpired, notRecovered } from "./recovery.ts";
import type { Driver, Episode, Profile } from "../driver.ts";
import { alterTopic, createTopic, recoverUncleanly, recreateTopic, TOPICS } from "./topics.ts";

/**
 * Short timeouts and small files allow several failovers, segment rolls and snapshots within a few seconds.
 */
const OPTIONS: RunOptions = {
  ...DEFAULT_RUN_OPTIONS,
  electionTicks: 5,
  brokerSessionTimeoutUs: 900_000,
  replicaLagTimeMaxUs: 900_000,
  fetchMaxWaitMs: 400,
  clientRetryBackoffUs: 100_000,
  segmentBytes: 4_096,
  snapshotEntries: 20,
  snapshotTrailingEntries: 3,
  partitionFlushBytes: 200,
  partitionMemoryBytes: 512,
  logRetentionCheckIntervalMs: 200,
  wallClockStartMs: 20_000 * DAY_MS,
};

const EPISODES: Weights<(driver: Driver) => Episode> = [
  [recreateTopic, 5],
  [alterTopic, 5],
  [recoverUncleanly, 2],
  [deleteRecords, 2],
  [moveWallClock, 2],
  [briefly(crash), 3],
  [briefly(everywhere("powerCut"), 0, 100), 1],
  [briefly(isolate), 1],
  [briefly(strainDisks), 2],
];
const EPISODE_COUNT = 5;
/** Episodes start within this time. */
const CHAOS_MS = 3_500;
const RECOVERY_MS = 20_000;

/** Short runs in which an operator changes topics, loses a disk and moves clocks while clients send records. */
export const operator: Profile = {
  description:
    "recreated and reconfigured topics, wiped and rolled-back disks, moved clocks and unusual timestamps",
  setUp(seed, modes) {
    const chance = splitChance(seed, "operatorChaos", 0, 0);
    const nodeCount = chance.below(6) === 0 ? 4 : 3;
    const advertisedAddresses = Array.from({ length: nodeCount }, (_, at) => `n${at + 1}:9092`);
    const indexes = chance.below(2) === 0 ? { indexSegments: true } : {};
    const options = { ...OPTIONS, nodeCount, advertisedAddresses, ...indexes };
    return { run: { seed, options, actions: [] }, modes };
  },
  play(driver) {
    driver.play(prepare(driver));
    driver.play(misbehave(driver));
  },
  check: finalProblem,
  moreThan: {
    produceSucceeded: 150,
    deleteTopicApplied: 10,
    alterTopicApplied: 20,
    recordsExpired: 20,
    segmentsCompacted: 50,
    uncleanLosses: 0.2,
    diskErased: 0.4,
    diskRolledBack: 0.4,
  },
};

function* prepare(driver: Driver): Episode {
  driver.act({ kind: "timeOut", node: driver.anyNode().node });
  yield* driver.until(() => notRecovered(driver) === null, RECOVERY_MS);
  const [first, second] = TOPICS;
  driver.start(createTopic(driver, second));
  yield* createTopic(driver, first);
  if (!driver.oneIn(3)) return;
  driver.act({
    kind: "startProducer",
    client: 2,
    topic: first,
    recordsPerSecond: 5,
    acks: -1,
    idempotent: true,
    keyCount: 3,
    valueBytes: 0,
  });
}

function* misbehave(driver: Driver): Episode {
  const episodes = Array.from({ length: EPISODE_COUNT }, () =>
    weighted(driver.chance, EPISODES)(driver),
  );
  if (driver.oneIn(3)) episodes[0] = loseDisk(driver);
  for (const episode of episodes) driver.start(episode, driver.chance.between(300, CHAOS_MS));
  const isOver = (): boolean => !episodes.some((episode) => driver.isRunning(episode));
  driver.start(produce(driver, () => !isOver()));
  yield* driver.until(isOver, Infinity);
  driver.act({ kind: "stopClient", client: 2, crash: true });
}

/**
 * Lets the cluster recover and compares its replicas. Then advances the wall clocks and expects retention to
 * delete all records.
 */
function finalProblem(driver: Driver): string | null {
  const unsettled = (): string | null => notRecovered(driver) ?? notCaughtUp(driver);
  driver.play(waitFor(driver, unsettled));
  const problem = unsettled() ?? compareReplicas(driver.world);
  if (problem !== null) return problem;
  driver.start(raceWallClocks(driver));
  driver.play(waitFor(driver, () => notExpired(driver)));
  return notExpired(driver);
}

function compareReplicas(world: World): string | null {
  settleDisks(world);
  return differingReplicas(world);
}

function* waitFor(driver: Driver, problem: () => string | null): Episode {
  yield* driver.until(() => problem() === null, RECOVERY_MS);
}

/**
 * Advances the clocks repeatedly, because a record without a timestamp may be assigned a time after the first
 * jump.
 */
function* raceWallClocks(driver: Driver): Episode {
  for (;;) {
    for (const { node } of driver.world.processes)
      driver.act({ kind: "moveWallClock", node, byMs: 20 * DAY_MS });
    yield 300;
  }
}
