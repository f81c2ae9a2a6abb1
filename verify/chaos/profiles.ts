import type { ReplicationMode } from "../../core/metadata/topicOptions.ts";
import { splitChance } from "../../core/sim/world/chance.ts";
import { differingReplicas, findLostAcknowledgedRecord } from "./keptRecords.ts";
import * as moves from "../../core/sim/explore/faults/moves.ts";
import type { Run } from "../../core/sim/run/run.ts";
import { DEFAULT_RUN_OPTIONS } from "../../core/sim/run/runOptions.ts";
import type { RunOptions } from "../../core/sim/run/runOptions.ts";
import { threeBrokers } from "../../core/sim/run/scenario.ts";
import { Driver, SECOND_US } from "./driver.ts";
import type { Moves, Profile, Setup } from "./driver.ts";
import * as faults from "./faults.ts";
import {
  downNode,
  historyAnomaly,
  laggingClient,
  underReplicated,
  unhealthyCluster,
  unreadableRecord,
} from "./finalChecks.ts";
import * as workload from "./workload.ts";
import { PRODUCT_DEFAULTS } from "../explore/profiles/defaults.ts";

const NODE_FAULTS: Moves = [
  [workload.produce, 46],
  [workload.consume, 4],
  [moves.plain("kill"), 13],
  [faults.undo("restart"), 17],
  [faults.oftenAtController(moves.isolate), 7],
  [moves.everywhere("heal"), 7],
  [moves.plain("timeOut"), 6],
];

function injectNodeFaults(driver: Driver, untilUs: number): void {
  driver.repeat(untilUs, 1_500_000, () => driver.inject(NODE_FAULTS));
}

/** Generates a run of three brokers with random crashes, network partitions and requests. */
export function randomRun(seed: number, durationUs: number): Run {
  const driver = new Driver({ run: threeBrokers(seed), modes: [] }, { keepRecent: false });
  injectNodeFaults(driver, durationUs);
  return driver.world.run;
}

export const nodes: Profile = {
  description: "crashes and network partitions",
  setUp: (seed, modes) => ({ run: threeBrokers(seed), modes }),
  play(driver) {
    const termsWithLeader = new Set<number>();
    driver.repeat(60 * SECOND_US, 1_500_000, () => {
      for (const { broker } of driver.leaders) termsWithLeader.add(broker!.raft!.term);
      driver.inject(NODE_FAULTS);
    });
    if (termsWithLeader.size > 1) driver.count("runsWithLeaderChange");
  },
  moreThan: { runsWithLeaderChange: 9, acknowledged: 30, restarts: 30 },
};

export const healing: Profile = {
  description: "like nodes, followed by a full recovery",
  setUp: nodes.setUp,
  play(driver) {
    const { world } = driver;
    injectNodeFaults(driver, 30 * SECOND_US);
    faults.endFaults(driver);
    // Early faults can make the client give up on creating the topic.
    if (world.history.operations[0]!.state === "gaveUp") driver.act(world.run.actions[0]!);
    world.runUntil(45 * SECOND_US);
  },
  check: (driver) => unhealthyCluster(driver) ?? unreadableRecord(driver),
  moreThan: { acknowledged: 30 },
};

export const power: Profile = {
  description: "like nodes, with power failures of the whole cluster",
  setUp: nodes.setUp,
  play(driver) {
    for (const seconds of [5, 10, 15]) {
      injectNodeFaults(driver, seconds * SECOND_US);
      driver.act({ kind: "powerCut" });
      driver.world.runUntil(driver.world.nowUs + 100_000);
      driver.act({ kind: "powerOn" });
    }
    injectNodeFaults(driver, 20 * SECOND_US);
  },
  moreThan: { acknowledged: 10 },
};

const DISK_FAULTS: Moves = [
  [workload.addTopic, 3],
  [moves.plain("kill"), 4],
  [faults.killInDiskOperation, 6],
  [faults.undo("restart"), 30],
  [moves.everywhere("powerCut"), 2],
  [moves.everywhere("powerOn"), 2],
  [faults.oftenAtController(moves.isolate), 4],
  [moves.everywhere("heal"), 6],
  [moves.plain("timeOut"), 4],
  [faults.anyDiskFault, 14],
  [moves.plain("failSync"), 4],
  [moves.plain("tear"), 5],
  [moves.plain("snapshot"), 3],
  [faults.corruptOneDisk, 4],
  [faults.repair, 8],
];

export const disks: Profile = {
  description: "torn writes, lost caches, failed syncs, full disks and flipped bits",
  setUp(seed) {
    const run = threeBrokers(seed);
    // Small enough that segments and snapshots are replaced many times in a run.
    const small = { segmentBytes: 2_048, snapshotEntries: 8, snapshotTrailingEntries: 2 };
    return { run: { ...run, options: { ...run.options, ...small } }, modes: ["isr"] };
  },
  play(driver) {
    // Some runs produce no records, because records keep old log segments from being removed.
    const isQuiet = driver.world.run.seed % 4 === 0;
    const all: Moves = [[isQuiet ? workload.idle : workload.produce, 70], ...DISK_FAULTS];
    driver.repeat(18 * SECOND_US, SECOND_US, () => driver.inject(all));
    driver.everySecond(30 * SECOND_US, () => {
      faults.endFaults(driver);
      faults.repair(driver);
    });
  },
  // A partition whose only in-sync replica is corrupt cannot recover.
  warn: (driver) => downNode(driver) ?? unhealthyCluster(driver),
  moreThan: {
    healed: 9.8,
    acknowledged: 20,
    restarts: 30,
    logTruncated: 0.4,
    tornTailTruncated: 8,
    writeTorn: 5,
    syncFailed: 5,
    bitFlipped: 2,
    damageFound: 2,
    repairsFinished: 2,
    snapshotTaken: 40,
    snapshotInstalled: 5,
    segmentsRemoved: 8,
    diskFull: 3,
    rejectedForSpace: 4,
  },
};

/** Small enough that segments, snapshots and group generations are replaced many times in a run. */
const CLIENT_OPTIONS: RunOptions = {
  ...DEFAULT_RUN_OPTIONS,
  segmentBytes: 8_192,
  snapshotEntries: 30,
  snapshotTrailingEntries: 5,
  partitionFlushBytes: 2_048,
  partitionMemoryBytes: 65_536,
  groupInitialRebalanceDelayMs: 500,
  producerDeliveryTimeoutUs: 7_000_000,
  preferredLeaderCheckUs: 3_000_000,
};
const CLIENT_FAULTS: Moves = [
  [workload.startAnyClient, 12],
  [workload.stopAnyClient, 6],
  [workload.addTopic, 2],
  [workload.reassign, 4],
  [workload.rebalance, 1],
  [moves.electPreferredLeaders, 2],
  [moves.plain("kill"), 10],
  [faults.undo("restart"), 22],
  [moves.everywhere("powerCut"), 1],
  [faults.oftenAtController(moves.isolate), 8],
  [moves.everywhere("heal"), 9],
  [moves.plain("timeOut"), 5],
  [faults.mildDiskFault, 10],
  [moves.plain("failSync"), 2],
  [moves.plain("tear"), 4],
  [moves.plain("snapshot"), 3],
];
const NETWORK_FAULTS: Moves = [
  [faults.oftenAtController(moves.plain("pause")), 8],
  [faults.undo("resume"), 12],
  [moves.skewClock, 5],
  [moves.holdStage, 11],
  [faults.undo("holdStage"), 2],
  [moves.cutLink, 3],
  [moves.lossyLink, 3],
  [moves.slowLink, 3],
  [faults.undo("setLink"), 1],
  [moves.setNetwork, 3],
  [faults.disturbMessages, 50],
  [moves.add("addNode"), 1],
];

export function clientSetup(
  seed: number,
  modes: readonly ReplicationMode[],
  more: Partial<RunOptions> = {},
): Setup {
  const nodeCount = splitChance(seed, "nodeCount", 0, 0).between(3, 5);
  return { run: { seed, options: { ...CLIENT_OPTIONS, nodeCount, ...more }, actions: [] }, modes };
}

/** Runs 12 s with faults, 8 s for the cluster to recover, and 10 s for the consumers to catch up. */
function playWithClients(driver: Driver, extraFaults?: Moves): void {
  workload.startClients(driver);
  driver.repeat(12 * SECOND_US, 900_000, () => {
    driver.inject(CLIENT_FAULTS);
    if (extraFaults === undefined) return;
    for (let left = driver.chance.between(1, 4); left > 0; left--) driver.inject(extraFaults);
  });
  // A pending torn write or failed fsync may stop a node after the other faults have ended.
  driver.everySecond(20 * SECOND_US, () => faults.endFaults(driver));
  workload.stopProducers(driver);
  driver.everySecond(30 * SECOND_US, () => faults.endFaults(driver));
}

export const checkClients = (driver: Driver): string | null =>
  historyAnomaly(driver) ?? downNode(driver) ?? underReplicated(driver, 3) ?? laggingClient(driver);

export const clients: Profile = {
  description: "node and disk faults, with producers and consumer groups whose history is checked",
  setUp: clientSetup,
  play: playWithClients,
  check: checkClients,
  moreThan: {
    acknowledgedAll: 500,
    acknowledgedLeader: 200,
    givenUp: 20,
    duplicates: 1,
    read: 2_000,
    offsetsCommitted: 50,
    rebalances: 8,
    leaderships: 50,
  },
};

export const tampering: Profile = {
  description:
    "like clients, with paused processes, skewed clocks, and dropped, delayed or duplicated messages",
  setUp: (seed, modes) => clientSetup(seed, modes, { forwardProduce: seed % 2 === 0 }),
  play: (driver) => playWithClients(driver, NETWORK_FAULTS),
  check: checkClients,
  moreThan: {
    acknowledgedAll: 400,
    acknowledgedLeader: 200,
    givenUp: 20,
    read: 1_500,
    offsetsCommitted: 40,
    leaderships: 50,
    pause: 20,
    resume: 20,
    skewClock: 20,
    holdStage: 40,
    setLink: 60,
    setNetwork: 10,
    dropMessage: 30,
    holdMessage: 60,
    releaseMessage: 60,
    duplicateMessage: 60,
    delayMessage: 60,
    addNode: 1,
  },
};

export const defaults: Profile = {
  ...tampering,
  description:
    "like tampering, with the exact defaults of the page, the test cluster and chronik broker",
  setUp(seed, modes) {
    const all = Object.values(PRODUCT_DEFAULTS);
    return { run: { seed, options: all[seed % all.length]!, actions: [] }, modes };
  },
  moreThan: { acknowledgedAll: 400, read: 1_000, leaderships: 30 },
};

export const options: Profile = {
  ...tampering,
  description: "like tampering, with racks, follower reads, forwarding and backpressure",
  setUp(seed, modes) {
    const chance = splitChance(seed, "options", 0, 0);
    const more: Partial<RunOptions> = {
      rackCount: chance.between(0, 3),
      rackAwareReplicaSelector: chance.below(4) > 0,
      forwardProduce: chance.below(2) === 0,
      syncTogether: seed % 2 === 0,
      partialFetches: seed % 3 > 0,
      // Short enough that consumers look up their preferred read replica again.
      metadataMaxAgeUs: chance.between(1, 8) * SECOND_US,
      ...(chance.below(6) === 0 && { standalone: true, nodeCount: 1 }),
      // Low enough that a few records on a slow disk cause backpressure.
      queuedRequestBytesMax: chance.between(20, 200),
      unwrittenBytesMax: chance.between(500, 5_000),
    };
    // A standalone node cannot host a Raft partition.
    return clientSetup(seed, more.standalone ? ["isr"] : modes, more);
  },
  moreThan: {
    acknowledgedAll: 400,
    read: 1_500,
    leaderships: 50,
    readReplicaPreferred: 10,
    clientMuted: 10,
  },
};

export const cleaning: Profile = {
  ...tampering,
  description: "like tampering, with retention and compaction",
  setUp(seed, modes) {
    const chance = splitChance(seed, "cleaning", 0, 0);
    const topicConfigs = (): string => {
      const segments = `segment.bytes=${chance.between(200, 2_000)} segment.ms=${chance.between(500, 5_000)}`;
      const byTime = `retention.ms=${chance.between(1_000, 10_000)}`;
      const bySize = `retention.bytes=${chance.between(500, 5_000)}`;
      const compacted = "min.cleanable.dirty.ratio=0.1 cleanup.policy=compact";
      const policies = [byTime, bySize, compacted, compacted, `${compacted},delete ${byTime}`];
      return `${segments} ${policies[chance.below(policies.length)]}`;
    };
    const more = {
      logRetentionCheckIntervalMs: 300,
      indexSegments: true,
      forwardProduce: seed % 2 === 0,
    };
    return { ...clientSetup(seed, modes, more), topicConfigs };
  },
  check: (driver) =>
    checkClients(driver) ??
    findLostAcknowledgedRecord(driver.world) ??
    differingReplicas(driver.world),
  moreThan: { acknowledgedAll: 400, read: 1_000, leaderships: 50, recordsExpired: 30 },
};
