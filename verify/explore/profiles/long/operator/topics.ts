import type { Actor } from "../../../../../core/explore/faults/actor.ts";
import { NO_NODE } from "../../../../../core/base/ids.ts";
import { partitionKey } from "../../../../../core/metadata/clusterMetadata.ts";
import type { PartitionMetadata } from "../../../../../core/metadata/clusterMetadata.ts";
import { ConfigOperation, ConfigResourceType } from "../../../../../core/wire/index.ts";
import { HEALTHY_LINK } from "../../../../../core/machines/network/linkFaults.ts";
import type { ReplicationMode } from "../../../../../core/metadata/topicOptions.ts";
import { briefly } from "./faults.ts";
import { request } from "./records.ts";
import { anyPartition, leadersOf, metadataOf, until } from "../script.ts";
import type { Episode, Modes } from "../script.ts";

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
  actor: Actor,
  topic: string,
  replicationMode: ReplicationMode,
): Episode {
  const configs = Object.entries(CLEANING_OPTIONS).map(
    ([name, values]) => `${name}=${actor.pick(values)}`,
  );
  actor.act({
    kind: "createTopic",
    topic,
    partitionCount: actor.oneIn(4) ? 2 : 1,
    // A Raft group of two does not survive a lost disk.
    replicationFactor: replicationMode === "raft" ? 3 : actor.chance.between(2, 3),
    minInsyncReplicas: actor.oneIn(3) ? 2 : 1,
    replicationMode,
    configs: configs.join(" "),
  });
  yield* until(() => metadataOf(actor).topics.has(topic), 1_000);
}

/** Deletes and recreates a topic, usually while a slow link delays both changes for one broker. */
export function* recreateTopic(actor: Actor, modes: Modes): Episode {
  const topic = actor.pick(TOPICS);
  const { topicId, config } = metadataOf(actor).topics.get(topic) ?? {};
  const { leader, replicas = [] } = metadataOf(actor).partitions.get(partitionKey(topic, 0)) ?? {};
  const controller = leadersOf(actor)[0]?.node;
  const follower = actor.pick(replicas.filter((node) => node !== leader && node !== controller));
  if (controller !== undefined && !actor.oneIn(5)) {
    const to = (actor.oneIn(4) ? undefined : follower) ?? actor.anyNode().node;
    const extraLatencyUs = actor.chance.between(300_000, 1_000_000);
    const link = { ...HEALTHY_LINK, from: controller, to, extraLatencyUs };
    yield briefly(() => actor.act({ kind: "setLink", ...link }), 600)(actor);
  }
  actor.act({ kind: "admin", command: { kind: "deleteTopic", topic } });
  yield* until(() => metadataOf(actor).topics.get(topic)?.topicId !== topicId, 1_500);
  // Usually keep the replication mode, because a broker is more likely to confuse two similar topics.
  yield* createTopic(
    actor,
    topic,
    (actor.oneIn(4) ? undefined : config?.replicationMode) ?? actor.pick(modes),
  );
}

export function* alterTopic(actor: Actor): Episode {
  const topic = actor.pick(TOPICS);
  for (let left = actor.chance.between(1, 4); left > 0; left--) {
    const [name, values] = actor.pick(Object.entries(ALTERED_OPTIONS))!;
    setOption(actor, topic, name, actor.pick(values));
    yield actor.chance.below(400);
  }
}

/**
 * Takes down a partition's only in-sync replica, and enables unclean elections just long enough to recover
 * the partition.
 */
export function* recoverUncleanly(actor: Actor): Episode {
  const first = anyPartition(actor);
  if (first === undefined || first.group > 0 || first.leader === NO_NODE) return;
  const { topic, leader, replicas } = first;
  const now = (): PartitionMetadata =>
    metadataOf(actor).partitions.get(partitionKey(topic, first.partition)) ?? first;
  const followers = replicas.filter((node) => node !== leader);
  setOption(actor, topic, "min.insync.replicas", "1");
  // Stop only a minority of the nodes, because the leader needs a metadata quorum to shrink the ISR.
  const slowed =
    followers.length < actor.world.processes.length / 2 ? followers : followers.slice(0, 1);
  for (const node of slowed) actor.act({ kind: "kill", node });
  if (slowed.length < followers.length) {
    actor.act({
      kind: "admin",
      command: {
        kind: "reassign",
        topic,
        partition: first.partition,
        replicas: [leader, ...slowed],
      },
    });
  }
  yield* until(() => now().isr.length === 1, 2_500);
  yield actor.chance.between(100, 600);
  actor.act({ kind: "kill", node: leader });
  for (const node of slowed) actor.act({ kind: "restart", node });
  for (let left = 5; left > 0 && [leader, NO_NODE].includes(now().leader); left--) {
    setOption(actor, topic, UNCLEAN, "true");
    yield 500;
  }
  if (!actor.oneIn(4)) setOption(actor, topic, UNCLEAN, "false");
  yield actor.chance.below(500);
  actor.act({ kind: "restart", node: leader });
}

function setOption(actor: Actor, topic: string, name: string, value: string): void {
  const node = actor.pick(actor.world.processes.filter(({ state }) => state === "running"))?.node;
  if (node === undefined) return;
  const configs = [{ name, configOperation: ConfigOperation.SET, value }];
  request(actor, node, {
    api: "incrementalAlterConfigs",
    resources: [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic, configs }],
    validateOnly: false,
  });
}
