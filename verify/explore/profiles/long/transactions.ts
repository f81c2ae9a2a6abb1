import type { Actor } from "../../../../core/explore/faults/actor.ts";
import { partitionKey } from "../../../../core/metadata/clusterMetadata.ts";
import { nodeCounts } from "../../../../core/explore/profiles/options.ts";
import { logsOf, maySkip } from "../../../../core/invariants/historyCheck.ts";
import { differingReplicas, findLostAcknowledgedRecord } from "./keptRecords.ts";
import { storedBatches } from "./storedBatches.ts";
import { SESSION_TIMING } from "../../../../core/explore/profiles/partitionMoves.ts";
import * as moves from "../../../../core/explore/faults/moves.ts";
import { messageType } from "../../../../core/machines/network/messageSelector.ts";
import type { Flight } from "../../../../core/machines/network/network.ts";
import * as faults from "./faults.ts";
import { downNode, laggingClient } from "./finalChecks.ts";
import { checkClients, CLEANING, cleaningConfigs } from "./clients.ts";
import * as workload from "./workload.ts";
import { inject, nextNumber, playEpisodes, SECOND_US } from "./script.ts";
import type { Episode, Modes, Moves, Script } from "./script.ts";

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

/** Transactional producers and processors, with crashes, delayed requests, retention and compaction. */
export const TRANSACTIONS: Script = {
  options: [
    ...CLEANING.options,
    nodeCounts(3, 4),
    [{ partitionMemoryBytes: 0 }, {}],
    [
      {
        // Fast links, disks and elections fit more transactions between two faults.
        ...SESSION_TIMING[1],
        // Short enough that a delayed request arrives after its producer has moved on.
        clientRequestTimeoutUs: 800_000,
        produceTimeoutMs: 700,
        groupSessionTimeoutMs: 2_000,
        groupConsumerSessionTimeoutMs: 2_000,
        groupConsumerHeartbeatIntervalMs: 300,
        transactionAbortIntervalMs: 200,
        partitionFlushBytes: 512,
      },
    ],
  ],
  play(actor, modes) {
    const cleans = !actor.oneIn(3);
    for (const topic of [INPUT, OTHER, OUTPUT]) createTopic(actor, topic, modes, cleans);
    actor.waitUntil(1_500_000);
    for (const [at, topic] of [INPUT, OTHER, OUTPUT].entries()) {
      actor.act({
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
    actor.act({ kind: "startProducer", client: 9, topic: actor.pick([INPUT, OTHER]), ...plain });
    playEpisodes(actor, injectFaults(actor));
    return (
      checkClients(actor) ??
      findLostAcknowledgedRecord(actor.world) ??
      differingReplicas(actor.world) ??
      hangingTransaction(actor) ??
      unprocessedInput(actor)
    );
  },
};

function createTopic(actor: Actor, topic: string, modes: Modes, cleans: boolean): void {
  actor.act({
    kind: "createTopic",
    topic,
    partitionCount: PARTITION_COUNT,
    replicationFactor: 3,
    minInsyncReplicas: 2,
    replicationMode: actor.pick(modes),
    ...(cleans && topic !== OUTPUT && { configs: cleaningConfigs(actor) }),
  });
}

function* injectFaults(actor: Actor): Episode {
  const { world } = actor;
  for (const client of PRODUCERS) yield produce(actor, client);
  for (const client of PROCESSORS) yield supervise(actor, client);
  yield delayRequests(actor);
  yield 800;
  while (world.nowUs < FAULTS_UNTIL_US) {
    inject(actor, FAULTS);
    yield actor.chance.between(1, 600);
  }
  actor.act({ kind: "stopClient", client: 9, crash: false });
  const isDone = (): boolean =>
    world.isSettled &&
    (hangingTransaction(actor) ?? laggingClient(actor) ?? downNode(actor)) === null;
  // The last inputs need a transaction of their own, and a crashed processor's session must expire first.
  for (let second = 0, doneCount = 0; second < 20 && doneCount < 4; second++) {
    faults.endFaults(actor);
    yield 1_000;
    doneCount = isDone() ? doneCount + 1 : 0;
  }
}

/** The producers share two transactional ids, so they fence each other. */
function* produce(actor: Actor, client: number): Episode {
  const { world, chance } = actor;
  while (world.nowUs < FAULTS_UNTIL_US) {
    yield chance.between(1, 250);
    const probe = world.clients.find((one) => one.client === client);
    if (probe?.kind !== "producer") {
      const transactionalId = `shop-${client % 2}`;
      if (!actor.oneIn(client === PRODUCERS[2] ? 30 : 2)) continue;
      actor.act({
        kind: "startTransactionalProducer",
        client,
        transactionalId,
        ...anySettings(actor),
      });
    } else if (probe.state === "failed" || actor.oneIn(80)) {
      actor.act({ kind: "stopClient", client, crash: true });
    } else if (probe.transactional!.stepCount < 4) {
      takeStep(actor, client, probe.transactional!.isInTransaction);
    }
  }
  actor.act({ kind: "stopClient", client, crash: true });
}

function takeStep(actor: Actor, client: number, isInTransaction: boolean): void {
  const { chance } = actor;
  if (!isInTransaction) actor.act({ kind: "beginTransaction", client });
  else if (actor.oneIn(2)) {
    actor.act({ kind: actor.oneIn(3) ? "abortTransaction" : "commitTransaction", client });
    return;
  }
  for (let left = chance.between(1, 3); left > 0; left--) {
    const place = { topic: actor.pick([INPUT, OTHER]), partition: chance.below(PARTITION_COUNT) };
    const record = { key: `k${chance.below(4)}`, value: `v${nextNumber(actor)}` };
    actor.act({ kind: "produceInTransaction", client, ...place, ...record });
  }
}

/** Restarts a processor that has crashed, failed or was fenced. */
function* supervise(actor: Actor, client: number): Episode {
  for (;;) {
    const probe = actor.world.clients.find((one) => one.client === client);
    if (probe?.kind === "consumer" && probe.state === "failed")
      actor.act({ kind: "stopClient", client, crash: true });
    const transactionalId = `billing-${client}`;
    // Mixing the protocols makes the group migrate in both directions.
    const topics = {
      source: INPUT,
      topic: OUTPUT,
      groupProtocol: actor.pick(["classic", "consumer"]),
    };
    actor.act({
      kind: "startProcessor",
      client,
      ...topics,
      transactionalId,
      ...anySettings(actor),
    });
    yield actor.chance.between(200, 1_500);
    if (actor.world.nowUs > FAULTS_UNTIL_US || !actor.oneIn(8)) continue;
    actor.act({ kind: "stopClient", client, crash: !actor.oneIn(3) });
  }
}

function anySettings(actor: Actor) {
  return { transactionVersion: actor.pick([1, 2]), timeoutMs: actor.pick([800, 3_000, 3_000]) };
}

function* delayRequests(actor: Actor): Episode {
  const { world, chance } = actor;
  for (
    yield 2_000;
    world.nowUs < FAULTS_UNTIL_US - 2 * SECOND_US;
    yield chance.between(100, 1_500)
  ) {
    const name = actor.pick(DELAYED_REQUESTS);
    const find = (): Flight | undefined =>
      world.flights().find((flight) => messageType(flight) === name);
    for (let left = 200; left > 0 && find() === undefined; left--) yield 4;
    const flight = find();
    if (flight !== undefined) actor.actOn("delayMessage", flight, chance.between(1, 2 * SECOND_US));
  }
}

function hangingTransaction({ world }: Actor): string | null {
  for (const { node, broker } of world.processes) {
    for (const { key, lastStableOffset, highWatermark } of broker?.replicas.values() ?? []) {
      if (lastStableOffset < highWatermark)
        return `the last stable offset of ${key} on n${node} stays at ${lastStableOffset}`;
    }
  }
  return null;
}

/** The invariant finds an input that was skipped, but not one that is never reached. */
function unprocessedInput({ world }: Actor): string | null {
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
