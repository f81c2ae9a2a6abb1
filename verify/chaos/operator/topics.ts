import { NO_NODE } from "../../../core/base/ids.ts";
import { partitionKey } from "../../../core/metadata/clusterMetadata.ts";
import type { PartitionMetadata } from "../../../core/metadata/clusterMetadata.ts";
import { ConfigOperation, ConfigResourceType } from "../../../core/wire/index.ts";
import { HEALTHY_LINK } from "../../../core/sim/network/linkFaults.ts";
import { briefly } from "./faults.ts";
import type { Episode, Driver } from "../driver.ts";

export const TOPICS = ["a", "b"] as const;

type Options = Readonly<Record<string, readonly [string, ...string[]]>>;

const UNCLEAN = "unclean.leader.election.enable";
/**
 * The option values to choose from. Short durations expire within a run, while long ones must never expire.
 */
const CLEANING_OPTIONS: Options = {
  "cleanup.policy": ["delete", "delete", "compact", "compact", "compact,delete"],
  "retention.ms": ["500", "2000", "604800000"],
  "retention.bytes": ["-1", "-1", "600"],
  "delete.retention.ms": ["200", "1500", "86400000"],
  "min.compaction.lag.ms": ["0", "0", "1000"],
  "message.timestamp.type": ["CreateTime", "CreateTime", "CreateTime", "LogAppendTime"],
  "segment.bytes": ["200", "600"],
  "segment.ms": ["400", "604800000"],
  "min.cleanable.dirty.ratio": ["0.1"],
};
const ALTERED_OPTIONS: Options = {
  ...CLEANING_OPTIONS,
  "min.insync.replicas": ["1", "2"],
  [UNCLEAN]: ["true", "false"],
};

/** Creates a topic with random options, and retries until it exists. */
export function* createTopic(
  driver: Driver,
  topic: string,
  replicationMode = driver.pick(driver.modes)!,
): Episode {
  const configs = Object.entries(CLEANING_OPTIONS).map(
    ([name, values]) => `${name}=${driver.pick(values)}`,
  );
  driver.act({
    kind: "createTopic",
    topic,
    partitionCount: driver.oneIn(4) ? 2 : 1,
    // A Raft group of two does not survive a lost disk.
    replicationFactor: replicationMode === "raft" ? 3 : driver.chance.between(2, 3),
    minInsyncReplicas: driver.oneIn(3) ? 2 : 1,
    replicationMode,
    configs: configs.join(" "),
  });
  yield* driver.until(() => driver.metadata.topics.has(topic), 1_000);
}

/** Deletes and recreates a topic, usually while a slow link delays both changes for one broker. */
export function* recreateTopic(driver: Driver): Episode {
  const topic = driver.pick(TOPICS);
  const { topicId, config } = driver.metadata.topics.get(topic) ?? {};
  const { leader, replicas = [] } = driver.metadata.partitions.get(partitionKey(topic, 0)) ?? {};
  const controller = driver.leaders[0]?.node;
  const follower = driver.pick(replicas.filter((node) => node !== leader && node !== controller));
  if (controller !== undefined && !driver.oneIn(5)) {
    const to = (driver.oneIn(4) ? undefined : follower) ?? driver.anyNode().node;
    const extraLatencyUs = driver.chance.between(300_000, 1_000_000);
    const link = { ...HEALTHY_LINK, from: controller, to, extraLatencyUs };
    driver.start(briefly(() => driver.act({ kind: "setLink", ...link }), 600)(driver));
  }
  driver.act({ kind: "admin", command: { kind: "deleteTopic", topic } });
  yield* driver.until(() => driver.metadata.topics.get(topic)?.topicId !== topicId, 1_500);
  // Usually keep the replication mode, because a broker is more likely to confuse two similar topics.
  yield* createTopic(driver, topic, driver.oneIn(4) ? undefined : config?.replicationMode);
}

export function* alterTopic(driver: Driver): Episode {
  const topic = driver.pick(TOPICS);
  for (let left = driver.chance.between(1, 4); left > 0; left--) {
    const [name, values] = driver.pick(Object.entries(ALTERED_OPTIONS))!;
    setOption(driver, topic, name, driver.pick(values));
    yield driver.chance.below(400);
  }
}

/**
 * Takes down a partition's only in-sync replica, and enables unclean elections just long enough to recover
 * the partition.
 */
export function* recoverUncleanly(driver: Driver): Episode {
  const first = driver.anyPartition();
  if (first === undefined || first.group > 0 || first.leader === NO_NODE) return;
  const { topic, leader, replicas } = first;
  const now = (): PartitionMetadata =>
    driver.metadata.partitions.get(partitionKey(topic, first.partition)) ?? first;
  const followers = replicas.filter((node) => node !== leader);
  setOption(driver, topic, "min.insync.replicas", "1");
  // Stop only a minority of the nodes, because the leader needs a metadata quorum to shrink the ISR.
  const slowed =
    followers.length < driver.world.processes.length / 2 ? followers : followers.slice(0, 1);
  for (const node of slowed) driver.act({ kind: "kill", node });
  if (slowed.length < followers.length) {
    driver.act({
      kind: "admin",
      command: {
        kind: "reassign",
        topic,
        partition: first.partition,
        replicas: [leader, ...slowed],
      },
    });
  }
  yield* driver.until(() => now().isr.length === 1, 2_500);
  yield driver.chance.between(100, 600);
  driver.act({ kind: "kill", node: leader });
  for (const node of slowed) driver.act({ kind: "restart", node });
  for (let left = 5; left > 0 && [leader, NO_NODE].includes(now().leader); left--) {
    setOption(driver, topic, UNCLEAN, "true");
    yield 500;
  }
  if (!driver.oneIn(4)) setOption(driver, topic, UNCLEAN, "false");
  yield driver.chance.below(500);
  driver.act({ kind: "restart", node: leader });
}

function setOption(driver: Driver, topic: string, name: string, value: string): void {
  const node = driver.pick(driver.world.processes.filter(({ state }) => state === "running"))?.node;
  if (node === undefined) return;
  const configs = [{ name, configOperation: ConfigOperation.SET, value }];
  driver.request(node, {
    api: "incrementalAlterConfigs",
    resources: [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic, configs }],
    validateOnly: false,
  });
}
