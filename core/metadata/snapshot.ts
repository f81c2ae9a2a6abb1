import { assert } from "../base/assert.ts";
import { NO_NODE } from "../base/ids.ts";
import type { LeaderEpoch, NodeId, Offset, PartitionEpoch } from "../base/ids.ts";
import { utf8Decode, utf8Encode } from "../base/utf8.ts";
import {
  EMPTY_METADATA,
  isMember,
  isTopicId,
  isTopicName,
  NO_TOPIC_ID,
  partitionKey,
} from "./clusterMetadata.ts";
import type {
  ClusterMetadata,
  NodeMetadata,
  PartitionKey,
  PartitionMetadata,
  TopicMetadata,
} from "./clusterMetadata.ts";
import {
  readConfig,
  readDiskShortage,
  readGroupHash,
  readOtherOptions,
  withStoredConfig,
} from "./codec.ts";
import { Fields, parseJson } from "./jsonFields.ts";
import type { Problem } from "./jsonFields.ts";
import { outOfRange } from "./topicOptions.ts";

/** The metadata in a snapshot, or the `path` of the invalid field with the reason. */
export type MetadataDecoded =
  | { readonly ok: true; readonly metadata: ClusterMetadata }
  | { readonly ok: false; readonly path: string; readonly message: string };

/**
 * Encodes the whole state as human-readable JSON. Nodes that have applied the same log write the same bytes,
 * because rows are in creation order and fields are in a fixed order.
 */
export function encodeMetadata(state: ClusterMetadata): Uint8Array {
  const problem: Problem = { path: null, message: "" };
  const canonical = <Row>(rows: ReadonlyMap<unknown, Row>, read: (fields: Fields) => Row) =>
    [...rows.values()].map((row) => read(new Fields(row, "", problem)));
  const { nextProducerId, nextGroup, clusterId, dynamicConfigs, metadataVersion } = state;
  const text = JSON.stringify({
    nodes: canonical(state.nodes, readNode),
    topics: canonical(state.topics, readTopic).map(({ grownFrom = 0, ...topic }) => ({
      ...withStoredConfig(topic),
      ...(grownFrom !== impliedGrownFrom(state, topic) && { grownFrom }),
    })),
    partitions: canonical(state.partitions, readPartition),
    nextProducerId,
    nextGroup,
    clusterId,
    dynamicConfigs:
      dynamicConfigs &&
      Object.entries(dynamicConfigs).map(([resource, otherOptions]) => ({
        resource,
        otherOptions,
      })),
    metadataVersion,
  });
  assert(problem.path === null, `${problem.path} ${problem.message}`);
  return utf8Encode(text);
}

/**
 * Decodes untrusted bytes. Rejects states that no sequence of commands can produce, since `applyCommand`
 * relies on their invariants. Fields missing from version 1 get the values that version implied.
 */
export function decodeMetadata(bytes: Uint8Array): MetadataDecoded {
  const parsed = parseJson(utf8Decode(bytes));
  if (!parsed.ok) return { ok: false, path: "", message: parsed.message };
  const problem: Problem = { path: null, message: "" };
  const fields = new Fields(parsed.value, "", problem);
  const metadata = readMetadata(fields);
  fields.rejectUnknown();
  if (problem.path === null) return { ok: true, metadata };
  return { ok: false, path: problem.path, message: problem.message };
}

export function readMetadata(fields: Fields): ClusterMetadata {
  const nodes = new Map<NodeId, NodeMetadata>();
  for (const one of fields.inners("nodes")) {
    const node = readNode(one);
    if (nodes.has(node.node)) one.reject("node", "is a duplicate");
    nodes.set(node.node, node);
  }
  const topics = new Map<string, TopicMetadata>();
  const topicIds = new Set<string>();
  for (const one of fields.inners("topics")) {
    const topic = readTopic(one);
    if (topics.has(topic.topic)) one.reject("topic", "is a duplicate");
    topics.set(topic.topic, topic);
    checkTopic(one, topic, topicIds);
  }
  const partitions = new Map<PartitionKey, PartitionMetadata>();
  const groups = new Set<number>();
  const nextProducerId = fields.integer("nextProducerId", EMPTY_METADATA.nextProducerId);
  const nextGroup = readCountFromOne(fields, "nextGroup", EMPTY_METADATA.nextGroup);
  const named = {
    ...fields.optionalText("clusterId"),
    ...readDynamicConfigs(fields),
    ...fields.optionalInteger("metadataVersion", Number),
  };
  const metadata = { nodes, topics, partitions, nextProducerId, nextGroup, ...named };
  for (const one of fields.inners("partitions")) {
    const partition = readPartition(one);
    const key = partitionKey(partition.topic, partition.partition);
    if (partitions.has(key)) one.reject("partition", "is a duplicate");
    partitions.set(key, partition);
    checkPartition(one, partition, metadata);
    if (partition.group !== 0 && groups.has(partition.group)) {
      one.reject("group", "is already used by another partition");
    }
    groups.add(partition.group);
  }
  for (const { grownFrom: stored, ...topic } of topics.values()) {
    const grownFrom = stored ?? impliedGrownFrom(metadata, topic);
    topics.set(topic.topic, grownFrom === 0 ? topic : { ...topic, grownFrom });
  }
  return metadata;
}

/** Earlier releases stored no `grownFrom`, and served a topic's partitions while others were unassigned. */
function impliedGrownFrom({ partitions }: ClusterMetadata, topic: TopicMetadata): number {
  let assigned = 0;
  while (partitions.has(partitionKey(topic.topic, assigned))) assigned++;
  return assigned < topic.partitionCount ? assigned : 0;
}

function readDynamicConfigs(fields: Fields): Pick<ClusterMetadata, "dynamicConfigs"> {
  if (!fields.has("dynamicConfigs")) return {};
  const entries = fields.inners("dynamicConfigs").map((one) => {
    return [one.text("resource"), readOtherOptions(one).otherOptions ?? {}] as const;
  });
  return { dynamicConfigs: Object.fromEntries(entries) };
}

function checkTopic(
  fields: Fields,
  { topicId, partitionCount, assignment }: TopicMetadata,
  topicIds: Set<string>,
): void {
  if (topicId !== NO_TOPIC_ID && topicIds.has(topicId)) {
    fields.reject("topicId", "is already used by another topic");
  }
  topicIds.add(topicId);
  const fits = (assignment?.length ?? 0) <= partitionCount;
  if (!fits) fields.reject("assignment", "lists more partitions than the topic has");
}

function checkPartition(
  fields: Fields,
  { topic, partition, replicas, leader, isr, eligible = [], group, ...moving }: PartitionMetadata,
  state: ClusterMetadata,
): void {
  const known = state.topics.get(topic);
  if (known === undefined) {
    fields.reject("topic", "is not in the list of topics");
    return;
  }
  if (partition >= known.partitionCount)
    fields.reject("partition", "exceeds the topic's partition count");
  const { addingReplicas, removingReplicas } = moving;
  const target = replicas.slice(0, Math.max(0, replicas.length - removingReplicas.length));
  if (target.length === 0)
    fields.reject("replicas", "must include a replica that is not being removed");
  if (new Set(replicas).size < replicas.length) fields.reject("replicas", "contains a node twice");
  if (!replicas.every((node) => state.nodes.has(node))) {
    fields.reject("replicas", "contains an unknown node");
  }
  if (replicas.slice(target.length).join() !== removingReplicas.join()) {
    fields.reject("removingReplicas", "must match the end of the replica list");
  }
  const prepared = moving.preparedVoters?.flat() ?? [];
  if (!prepared.every((node) => replicas.includes(node)))
    fields.reject("preparedVoters", "must be among the replicas");
  const wanted = replicas.filter((node) => target.includes(node) || prepared.includes(node));
  if (!isSubsequence(addingReplicas, wanted)) {
    fields.reject("addingReplicas", "must be among the target replicas");
  }
  const isRaft = known.config.replicationMode === "raft";
  if (isRaft !== group > 0) fields.reject("group", "does not match the topic's replication mode");
  if (group >= state.nextGroup) fields.reject("group", "has not been allocated yet");
  if (isr.length === 0) fields.reject("isr", "is empty");
  if (leader !== NO_NODE && !isr.includes(leader))
    fields.reject("isr", "does not contain the leader");
  if (!isSubsequence(isr, replicas)) fields.reject("isr", "is not a subsequence of the replicas");
  if (!isr.every((node) => isMember(state, node))) {
    fields.reject("isr", "contains a node that is not a member");
  }
  const others = replicas.filter(
    (node) => group === 0 && !isr.includes(node) && isMember(state, node),
  );
  if (!isSubsequence(eligible, others))
    fields.reject("eligible", "is not a subsequence of the members outside the ISR");
}

/** Whether `some` is a subsequence of `nodes`. */
function isSubsequence(some: readonly NodeId[], nodes: readonly NodeId[]): boolean {
  return nodes.filter((node) => some.includes(node)).join() === some.join();
}

function readNode(fields: Fields): NodeMetadata {
  const node = fields.node("node");
  if (node === NO_NODE) fields.reject("node", "must not be 0");
  return {
    node,
    address: fields.text("address"),
    generation: fields.integer("generation"),
    state: fields.word("state", ["member", "removed", "joining"]),
    brokerEpoch: fields.integer("brokerEpoch", 0),
    incarnation: fields.integer("incarnation", -1),
    isFenced: fields.flag("isFenced", false),
    ...fields.optionalText("rack"),
    ...fields.optionalText("peerAddress"),
    ...fields.optionalText("listeners"),
    ...fields.optionalText("diskId"),
    ...fields.optionalFlag("isReplacing"),
    ...(fields.has("diskShortage") && {
      diskShortage: readDiskShortage(fields.inner("diskShortage")),
    }),
  };
}

function readTopic(fields: Fields): TopicMetadata {
  const topic = fields.text("topic");
  if (!isTopicName(topic)) fields.reject("topic", `"${topic}" is not a valid topic name`);
  const topicId = fields.text("topicId", NO_TOPIC_ID);
  if (!isTopicId(topicId)) fields.reject("topicId", `"${topicId}" is not a valid topic ID`);
  const partitionCount = readCountFromOne(fields, "partitionCount");
  const replicationFactor = readCountFromOne(fields, "replicationFactor");
  const assignment = fields.nodeLists("assignment");
  const inner = fields.inner("config");
  const config = readConfig(inner);
  const wrong = outOfRange(config);
  if (wrong !== undefined) inner.reject(wrong.field, "is out of range");
  const shape = { topic, topicId, partitionCount, replicationFactor, assignment, config };
  const growth = fields.optionalInteger("grownFrom", Number);
  return { ...shape, ...readOtherOptions(fields), ...readGroupHash(fields), ...growth };
}

function readCountFromOne(fields: Fields, key: string, ifAbsent?: number): number {
  const count = fields.integer(key, ifAbsent);
  if (count === 0) fields.reject(key, "must be at least 1");
  return count;
}

function readPartition(fields: Fields): PartitionMetadata {
  return {
    topic: fields.text("topic"),
    partition: fields.integer("partition"),
    replicas: fields.nodes("replicas"),
    addingReplicas: fields.nodes("addingReplicas", []),
    removingReplicas: fields.nodes("removingReplicas", []),
    group: fields.integer("group", 0),
    leader: fields.node("leader"),
    leaderEpoch: fields.integer("leaderEpoch") as LeaderEpoch,
    isr: fields.nodes("isr"),
    partitionEpoch: fields.integer("partitionEpoch") as PartitionEpoch,
    // These fields are omitted when unset, so older partitions keep their encoding.
    ...fields.optionalNodes("eligible"),
    ...fields.optionalInteger("logStartOffset", (value) => value as Offset),
    ...fields.optionalInteger("uncleanEpoch", (value) => value as LeaderEpoch),
    ...fields.optionalInteger("forcedEpoch", (value) => value as LeaderEpoch),
    ...fields.optionalNodes("departed"),
    ...(fields.has("founders") && {
      founders: fields
        .inners("founders")
        .map((one) => ({ node: one.node("node"), generation: one.integer("generation") })),
    }),
    ...(fields.has("joins") && {
      joins: fields
        .inners("joins")
        .map((one) => ({ node: one.node("node"), count: one.integer("count") })),
    }),
    ...(fields.has("preparedVoters") && {
      preparedVoters: fields.nodeLists("preparedVoters") ?? [],
    }),
    ...(fields.has("voters") && { voters: fields.nodeLists("voters") ?? [] }),
    ...fields.optionalNodes("lagging"),
    ...fields.optionalInteger("transferee", (value) => value as NodeId),
  };
}
