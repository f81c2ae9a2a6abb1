/** The requests of chaos runs. */
import type { ReplicationMode } from "../../core/metadata/topicOptions.ts";
import type { Move } from "../../core/sim/explore/faults/actor.ts";
import { rackNames } from "../../core/sim/run/racks.ts";
import type { Driver } from "./driver.ts";

const TOPICS_MAX = 4;
const CREATION_US_MAX = 5_000_000;
/** Random producers and consumers are c2 to c9. */
const CLIENT_FIRST = 2;
const CLIENT_LAST = 9;
/** Each initial topic has a consumer without a group. Their client numbers count down from this value. */
const LONE_CONSUMER_LAST = 20;

export const idle: Move = () => {};

export const produce: Move<Driver> = (driver, { node }) => {
  const number = ++driver.recordCount;
  driver.act({
    kind: "produce",
    node: driver.chance.below(5) < 3 ? null : node,
    topic: "orders",
    partition: driver.chance.below(3),
    key: `k${number % 7}`,
    value: `v${number}`,
    acks: driver.pick([-1, -1, -1, 1, 0]),
  });
};

export const consume: Move = (actor) =>
  actor.act({ kind: "consume", topic: "orders", partition: actor.chance.below(3), node: null });

export const addTopic: Move<Driver> = (driver) => {
  if (driver.topicCount < TOPICS_MAX) createTopic(driver, driver.pick(driver.modes)!);
};

export const rebalance: Move = (actor) =>
  actor.act({ kind: "admin", command: { kind: "rebalance" } });

export const reassign: Move<Driver> = (driver) => {
  const target = driver.anyPartition();
  if (target === undefined) return;
  const { topic, partition } = target;
  // Fewer than two replicas would not meet min.insync.replicas.
  const replicas = driver.someNodes(driver.chance.between(2, 4));
  driver.act({ kind: "admin", command: { kind: "reassign", topic, partition, replicas } });
};

export const startAnyClient: Move<Driver> = (driver) =>
  startClient(driver, driver.chance.between(CLIENT_FIRST, CLIENT_LAST));

export const stopAnyClient: Move = (actor) => {
  const client = actor.chance.between(CLIENT_FIRST, CLIENT_LAST);
  actor.act({ kind: "stopClient", client, crash: actor.oneIn(2) });
};

/** Creates a topic and a consumer for each replication mode, and starts four random clients. */
export function startClients(driver: Driver): void {
  for (const mode of driver.modes) createTopic(driver, mode);
  // A fault during the first election could lose the topics, and the run would then test no client.
  const { world } = driver;
  while (driver.metadata.topics.size < driver.topicCount && world.nowUs < CREATION_US_MAX) {
    world.runUntil(world.nowUs + 50_000);
    if (world.violation !== null) return;
  }
  for (let at = 0; at < driver.modes.length; at++) {
    startConsumer(driver, LONE_CONSUMER_LAST - at, `t${at + 1}`, null);
  }
  for (let client = CLIENT_FIRST; client < CLIENT_FIRST + 4; client++) startClient(driver, client);
}

export function stopProducers(driver: Driver): void {
  for (const { kind, client } of driver.world.clients) {
    if (kind === "producer") driver.act({ kind: "stopClient", client, crash: false });
  }
}

function createTopic(driver: Driver, replicationMode: ReplicationMode): void {
  const { nodeCount } = driver.world.options;
  driver.act({
    kind: "createTopic",
    topic: `t${++driver.topicCount}`,
    partitionCount: driver.chance.between(1, 3),
    replicationFactor: Math.min(3, nodeCount),
    minInsyncReplicas: Math.min(2, nodeCount),
    replicationMode,
    ...(driver.topicConfigs && { configs: driver.topicConfigs() }),
  });
}

function startClient(driver: Driver, client: number): void {
  const { chance } = driver;
  const topic = `t${chance.between(1, driver.topicCount)}`;
  if (driver.oneIn(3)) {
    // Each group reads only one topic; otherwise its members would wait for each other's partitions.
    return startConsumer(driver, client, topic, `${driver.pick(["blue", "green"])}-${topic}`);
  }
  const idempotent = driver.oneIn(2);
  driver.act({
    kind: "startProducer",
    client,
    topic,
    recordsPerSecond: chance.between(1, 15),
    acks: idempotent ? -1 : driver.pick([-1, 1, 1, 0]),
    idempotent,
    keyCount: chance.below(6),
    valueBytes: chance.below(60),
    batchRecords: chance.between(1, 20),
  });
}

/** Consumers are assigned to the racks round-robin. */
function startConsumer(driver: Driver, client: number, topic: string, group: string | null): void {
  const racks = rackNames(driver.world.options.rackCount);
  const rack = racks[client % racks.length];
  driver.act({ kind: "startConsumer", client, topic, group, ...(rack !== undefined && { rack }) });
}
