import type { Struct } from "../protocol/codec.ts";
import { send, settle } from "../steps/steps.ts";
import type { Steps } from "../steps/steps.ts";
import { metadata, TIMEOUT_MS } from "../steps/topics.ts";
import type { Draw, Model, Operation } from "./model.ts";

/** Valid values, none of which lets retention or compaction act within a sequence. */
const CONFIGS: Readonly<Record<string, readonly string[]>> = {
  "cleanup.policy": ["delete", "compact", "compact,delete"],
  "compression.type": ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"],
  "max.message.bytes": ["1000", "100000"],
  "message.timestamp.type": ["CreateTime", "LogAppendTime"],
  "message.timestamp.before.max.ms": ["600000", "9223372036854775807"],
  "message.timestamp.after.max.ms": ["600000", "9223372036854775807"],
  "min.insync.replicas": ["1", "2", "3"],
  "retention.ms": ["-1", "86400000"],
  "retention.bytes": ["-1", "1073741824"],
  "delete.retention.ms": ["0", "1000"],
  "min.compaction.lag.ms": ["0", "60000"],
  "min.cleanable.dirty.ratio": ["0.1", "1"],
  "segment.ms": ["86400000"],
  "unclean.leader.election.enable": ["true", "false"],
};
const CONFIG_NAMES = Object.keys(CONFIGS);
const TOPIC_RESOURCE = 2;
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];

function configs(draw: Draw): Struct[] {
  return draw.some(CONFIG_NAMES, 3).map((name) => ({ name, value: draw.pick(...CONFIGS[name]!) }));
}

function awaitLeader(name: string, partitionCount: number): Steps {
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
    partitionIndex,
    timestamp: -1,
  }));
  const body = { replicaId: -1, topics: [{ name, partitions }] };
  return [settle, send("ListOffsets", 7, body, { until: { errorCode: "NONE" }, quiet: true })];
}

function create(name: string, model: Model, draw: Draw, validateOnly: boolean): Steps {
  const partitions = draw.pick(1, 1, 1, 2, 3);
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: model.replicas,
  }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments };
  const body = {
    topics: [{ ...topic, configs: draw.oneIn(2) ? configs(draw) : [] }],
    validateOnly,
  };
  const version = draw.version("CreateTopics");
  // The response lists every config, and some defaults differ deliberately.
  const options = model.setting.isRaft ? { quiet: true } : { omit: ["configs"] };
  const request = send("CreateTopics", version, body, options);
  if (validateOnly || model.topics.has(name)) return request;
  model.topics.set(name, { partitions, ends: [] });
  // Older versions do not return the topic's id.
  const learnId = version < 7 ? metadata(name, { quiet: true }) : [];
  return [request, awaitLeader(name, partitions), learnId];
}

export const createFirstTopic: Operation = (model, draw) => create("$t", model, draw, false);

export const createTopic: Operation = (model, draw) =>
  create(model.topics.has("$t") ? draw.pick("$t", "$u", "$u") : "$t", model, draw, draw.oneIn(4));

export const deleteTopics: Operation = (model, draw) => {
  const names = draw.pick(["$t"], ["$u"], ["$u"], ["$t", "$u"]);
  const byId = draw.oneIn(3) && names.length === 1;
  const topics = names.map((name) => (byId ? { topicId: name } : { name }));
  for (const name of names) model.topics.delete(name);
  const body = { topics, topicNames: names, timeoutMs: TIMEOUT_MS };
  return [send("DeleteTopics", draw.version("DeleteTopics", byId ? 6 : 0), body), settle];
};

export const createPartitions: Operation = (model, draw) => {
  const [name = ""] = draw.topics();
  const topic = model.topics.get(name);
  const added = draw.pick(1, 1, 2, 0, -1);
  const count = (topic?.partitions ?? 1) + added;
  const assignments = Array.from({ length: added }, () => ({ brokerIds: model.replicas }));
  const validateOnly = draw.oneIn(4);
  const body = { topics: [{ name, count, assignments }], timeoutMs: TIMEOUT_MS, validateOnly };
  const request = send("CreatePartitions", draw.version("CreatePartitions"), body);
  if (topic === undefined || validateOnly || added < 1) return request;
  topic.partitions = count;
  return [request, awaitLeader(name, count)];
};

export const describeTopics: Operation = (model, draw) => {
  const names = draw.topics();
  if (draw.oneIn(3)) {
    const cursor = { topicName: draw.pick(...names), partitionIndex: draw.between(0, 2) };
    return send("DescribeTopicPartitions", 0, {
      topics: names.map((name) => ({ name })),
      ...draw.sometimes(2, { responsePartitionLimit: draw.between(1, 3) }),
      ...draw.sometimes(3, { cursor }),
    });
  }
  // Before version 4, the request creates missing topics.
  const version = draw.version("Metadata", names.every((it) => model.topics.has(it)) ? 0 : 4);
  const byId = version >= 12 && draw.oneIn(3);
  return send("Metadata", version, {
    topics: names.map((name) => (byId ? { topicId: name, name: null } : { name })),
    allowAutoTopicCreation: false,
    ...draw.sometimes(3, { includeTopicAuthorizedOperations: true }),
    ...draw.sometimes(3, { includeClusterAuthorizedOperations: true }),
  });
};

export const alterConfigs: Operation = (_, draw) => {
  const api = draw.pick("AlterConfigs", "IncrementalAlterConfigs", "IncrementalAlterConfigs");
  const withOperation = (config: Struct): Struct => {
    const isList = config["name"] === "cleanup.policy";
    const configOperation = draw.pick(SET, SET, DELETE, ...(isList ? [APPEND, SUBTRACT] : []));
    return { ...config, configOperation };
  };
  const resources = draw.topics().map((resourceName) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName,
    configs: api === "AlterConfigs" ? configs(draw) : configs(draw).map(withOperation),
  }));
  const body = { resources, ...draw.sometimes(5, { validateOnly: true }) };
  return [send(api, draw.version(api), body), settle];
};

export const describeConfigs: Operation = (_, draw) => {
  const includeSynonyms = draw.oneIn(2);
  // The last synonym of min.insync.replicas is its default, which differs deliberately.
  const names = CONFIG_NAMES.filter((name) => !includeSynonyms || name !== "min.insync.replicas");
  return send("DescribeConfigs", draw.version("DescribeConfigs"), {
    resources: draw.topics().map((resourceName) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName,
      configurationKeys: draw.some(names, 8),
    })),
    includeSynonyms,
  });
};
