import { partitionKey } from "../../core/metadata/clusterMetadata.ts";
import { splitChance } from "../../core/sim/world/chance.ts";
import { logsOf, maySkip } from "../../core/sim/checkers/historyCheck.ts";
import { differingReplicas, findLostAcknowledgedRecord } from "./keptRecords.ts";
import { storedBatches } from "./storedBatches.ts";
import { SESSION_TIMING } from "../../core/sim/explore/profiles/partitionMoves.ts";
import { messageType } from "../../core/sim/explore/step.ts";
import * as moves from "../../core/sim/explore/faults/moves.ts";
import type { Flight } from "../../core/sim/network/network.ts";
import { SECOND_US } from "./driver.ts";
import type { Driver, Episode, Moves, Profile } from "./driver.ts";
import * as faults from "./faults.ts";
import { downNode, laggingClient } from "./finalChecks.ts";
import { checkClients, cleaning, clientSetup } from "./profiles.ts";
import * as workload from "./workload.ts";

const FAULTS_UNTIL_US = 10 * SECOND_US;
/** Producers write to both inputs, and processors copy the first one to the output. */
const [INPUT, OTHER, OUTPUT] = ["orders", "payments", "invoices"] as const;
const PARTITION_COUNT = 2;
const PRODUCERS = [2, 3, 4] as const;
const PROCESSORS = [5, 6] as const;

const FAULTS: Moves = [
  [workload.idle, 30],
  [workload.reassign, 4],
  [moves.electPreferredLeaders, 2],
  [moves.plain("kill"), 8],
  [faults.killInDiskOperation, 2],
  [faults.undo("restart"), 30],
  [moves.everywhere("powerCut"), 1],
  [moves.everywhere("powerOn"), 6],
  [faults.oftenAtController(moves.isolate), 6],
  [moves.everywhere("heal"), 14],
  [faults.oftenAtController(moves.plain("pause")), 4],
  [faults.undo("resume"), 12],
  [moves.plain("tear"), 2],
  [moves.plain("snapshot"), 2],
  [moves.cutLink, 1],
  [moves.lossyLink, 1],
  [moves.slowLink, 1],
  [faults.undo("setLink"), 1],
  [faults.disturbMessages, 12],
];
const DELAYED_REQUESTS = [
  "produce",
  "addPartitionsToTxn",
  "txnOffsetCommit",
  "endTxn",
  "writeTxnMarkers",
] as const;

export const transactions: Profile = {
  description:
    "transactional producers and processors, with crashes, delayed requests, retention and compaction",
  setUp(seed, modes) {
    const chance = splitChance(seed, "transactions", 0, 0);
    const { run, topicConfigs } = cleaning.setUp(seed, modes);
    const options = {
      // Fast links, disks and elections fit more transactions between two faults.
      ...SESSION_TIMING[1],
      nodeCount: chance.between(3, 4),
      // Short enough that a delayed request arrives after its producer has moved on.
      clientRequestTimeoutUs: 800_000,
      produceTimeoutMs: 700,
      groupSessionTimeoutMs: 2_000,
      groupConsumerSessionTimeoutMs: 2_000,
      groupConsumerHeartbeatIntervalMs: 300,
      transactionAbortIntervalMs: 200,
      partitionMemoryBytes: chance.below(2) * 65_536,
      partitionFlushBytes: 512,
    };
    if (chance.below(3) === 0) return clientSetup(seed, modes, options);
    return {
      run: { ...run, options: { ...run.options, ...options } },
      modes,
      topicConfigs: topicConfigs!,
    };
  },
  play(driver) {
    for (const topic of [INPUT, OTHER, OUTPUT]) createTopic(driver, topic);
    driver.world.runUntil(1_500_000);
    for (const [at, topic] of [INPUT, OTHER, OUTPUT].entries()) {
      driver.act({
        kind: "startConsumer",
        client: 10 + at,
        topic,
        group: null,
        isolationLevel: "read_committed",
      });
    }
    const plain = {
      recordsPerSecond: 3,
      acks: -1,
      idempotent: true,
      keyCount: 4,
      valueBytes: 20,
    } as const;
    driver.act({ kind: "startProducer", client: 9, topic: driver.pick([INPUT, OTHER]), ...plain });
    for (const client of PRODUCERS) driver.start(produce(driver, client));
    for (const client of PROCESSORS) driver.start(supervise(driver, client));
    driver.start(delayRequests(driver));
    driver.play(injectFaults(driver));
  },
  check: (driver) =>
    checkClients(driver) ??
    findLostAcknowledgedRecord(driver.world) ??
    differingReplicas(driver.world) ??
    hangingTransaction(driver) ??
    unprocessedInput(driver),
  moreThan: {
    transactionsCommitted: 100,
    transactionsAborted: 20,
    read: 200,
    delayMessage: 20,
    leaderships: 50,
  },
};

function createTopic(driver: Driver, topic: string): void {
  driver.act({
    kind: "createTopic",
    topic,
    partitionCount: PARTITION_COUNT,
    replicationFactor: 3,
    minInsyncReplicas: 2,
    replicationMode: driver.pick(driver.modes)!,
    ...(driver.topicConfigs && topic !== OUTPUT && { configs: driver.topicConfigs() }),
  });
}

function* injectFaults(driver: Driver): Episode {
  const { world } = driver;
  yield 800;
  while (world.nowUs < FAULTS_UNTIL_US) {
    driver.inject(FAULTS);
    yield driver.chance.between(1, 600);
  }
  driver.act({ kind: "stopClient", client: 9, crash: false });
  const isDone = (): boolean =>
    world.isSettled &&
    (hangingTransaction(driver) ?? laggingClient(driver) ?? downNode(driver)) === null;
  // The last inputs need a transaction of their own, and a crashed processor's session must expire first.
  for (let second = 0, doneCount = 0; second < 20 && doneCount < 4; second++) {
    faults.endFaults(driver);
    yield 1_000;
    doneCount = isDone() ? doneCount + 1 : 0;
  }
}

/** The producers share two transactional ids, so they fence each other. */
function* produce(driver: Driver, client: number): Episode {
  const { world, chance } = driver;
  while (world.nowUs < FAULTS_UNTIL_US) {
    yield chance.between(1, 250);
    const probe = world.clients.find((one) => one.client === client);
    if (probe?.kind !== "producer") {
      const transactionalId = `shop-${client % 2}`;
      if (!driver.oneIn(client === PRODUCERS[2] ? 30 : 2)) continue;
      driver.act({
        kind: "startTransactionalProducer",
        client,
        transactionalId,
        ...anySettings(driver),
      });
    } else if (probe.state === "failed" || driver.oneIn(80)) {
      driver.act({ kind: "stopClient", client, crash: true });
    } else if (probe.transactional!.stepCount < 4) {
      takeStep(driver, client, probe.transactional!.isInTransaction);
    }
  }
  driver.act({ kind: "stopClient", client, crash: true });
}

function takeStep(driver: Driver, client: number, isInTransaction: boolean): void {
  const { chance } = driver;
  if (!isInTransaction) driver.act({ kind: "beginTransaction", client });
  else if (driver.oneIn(2)) {
    driver.act({ kind: driver.oneIn(3) ? "abortTransaction" : "commitTransaction", client });
    return;
  }
  for (let left = chance.between(1, 3); left > 0; left--) {
    const place = { topic: driver.pick([INPUT, OTHER]), partition: chance.below(PARTITION_COUNT) };
    const record = { key: `k${chance.below(4)}`, value: `v${++driver.recordCount}` };
    driver.act({ kind: "produceInTransaction", client, ...place, ...record });
  }
}

/** Restarts a processor that has crashed, failed or was fenced. */
function* supervise(driver: Driver, client: number): Episode {
  for (;;) {
    const probe = driver.world.clients.find((one) => one.client === client);
    if (probe?.kind === "consumer" && probe.state === "failed")
      driver.act({ kind: "stopClient", client, crash: true });
    const transactionalId = `billing-${client}`;
    // Mixing the protocols makes the group migrate in both directions.
    const topics = {
      source: INPUT,
      topic: OUTPUT,
      groupProtocol: driver.pick(["classic", "consumer"]),
    };
    driver.act({
      kind: "startProcessor",
      client,
      ...topics,
      transactionalId,
      ...anySettings(driver),
    });
    yield driver.chance.between(200, 1_500);
    if (driver.world.nowUs > FAULTS_UNTIL_US || !driver.oneIn(8)) continue;
    driver.act({ kind: "stopClient", client, crash: !driver.oneIn(3) });
  }
}

function anySettings(driver: Driver) {
  return { transactionVersion: driver.pick([1, 2]), timeoutMs: driver.pick([800, 3_000, 3_000]) };
}

function* delayRequests(driver: Driver): Episode {
  const { world, chance } = driver;
  for (
    yield 2_000;
    world.nowUs < FAULTS_UNTIL_US - 2 * SECOND_US;
    yield chance.between(100, 1_500)
  ) {
    const name = driver.pick(DELAYED_REQUESTS);
    const find = (): Flight | undefined =>
      world.flights().find((flight) => messageType(flight) === name);
    for (let left = 200; left > 0 && find() === undefined; left--) yield 4;
    const message = find()?.id;
    if (message !== undefined)
      driver.act({ kind: "delayMessage", message, byUs: chance.between(1, 2 * SECOND_US) });
  }
}

function hangingTransaction({ world }: Driver): string | null {
  for (const { node, broker } of world.processes) {
    for (const { key, lastStableOffset, highWatermark } of broker?.replicas.values() ?? []) {
      if (lastStableOffset < highWatermark)
        return `the last stable offset of ${key} on n${node} stays at ${lastStableOffset}`;
    }
  }
  return null;
}

/** The invariant finds an input that was skipped, but not one that is never reached. */
function unprocessedInput({ world }: Driver): string | null {
  if (world.waivers.length > 0) return null;
  const logs = logsOf(world.processes, (log, node) => storedBatches(log, world.disk(node)));
  const storedValues = (topic: string, partition: number): string[] =>
    [...(logs.get(partitionKey(topic, partition))?.values() ?? [])].flatMap((record) =>
      record.value === null || maySkip(record) ? [] : record.value.split(".")[0]!.toUpperCase(),
    );
  for (let partition = 0; partition < PARTITION_COUNT; partition++) {
    const outputs = new Set(storedValues(OUTPUT, partition));
    const missing = storedValues(INPUT, partition).find((value) => !outputs.has(value));
    if (missing !== undefined) return `${partitionKey(OUTPUT, partition)} lacks ${missing}`;
  }
  return null;
}
