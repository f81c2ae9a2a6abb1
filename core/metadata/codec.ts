import { assert } from "../base/assert.ts";
import type { LeaderEpoch, Offset, PartitionEpoch } from "../base/ids.ts";
import { utf8Decode, utf8Encode } from "../base/utf8.ts";
import { NO_TOPIC_ID } from "./clusterMetadata.ts";
import type { DiskShortage, GroupHash, MetadataCommand } from "./command.ts";
import { Fields, parseJson } from "./jsonFields.ts";
import type { Problem } from "./jsonFields.ts";
import { withOtherOptions } from "./otherOptionChanges.ts";
import type { OtherOptions } from "./otherOptionChanges.ts";
import { configOf, TOPIC_OPTIONS } from "./topicOptions.ts";
import type { AlterableConfig, OptionValue, TopicConfig, TopicOption } from "./topicOptions.ts";

/** A command, or the `path` of the invalid field with the reason. */
export type CommandDecoded =
  | { readonly ok: true; readonly command: MetadataCommand }
  | { readonly ok: false; readonly path: string; readonly message: string };

/**
 * Encodes a command as canonical JSON, with a fixed key order and no whitespace, so that equal commands have
 * equal bytes.
 *
 * @throws InvariantError if `decodeCommand` would reject a field.
 */
export function encodeCommand(command: MetadataCommand): Uint8Array {
  const problem: Problem = { path: null, message: "" };
  const canonical = readCommand(new Fields(command, "", problem));
  assert(problem.path === null, `${command.kind}: ${problem.path} ${problem.message}`);
  const stored = canonical?.kind === "createTopic" ? withStoredConfig(canonical) : canonical;
  return utf8Encode(JSON.stringify(stored));
}

/** Decodes untrusted bytes. Fields missing from version 1 commands get the values that version implied. */
export function decodeCommand(bytes: Uint8Array): CommandDecoded {
  const parsed = parseJson(utf8Decode(bytes));
  if (!parsed.ok) return { ok: false, path: "", message: parsed.message };
  const problem: Problem = { path: null, message: "" };
  const fields = new Fields(parsed.value, "", problem);
  const command = readCommand(fields);
  fields.rejectUnknown();
  if (command === null || problem.path !== null) {
    return { ok: false, path: problem.path ?? "", message: problem.message };
  }
  return { ok: true, command };
}

const loggedCommands = new WeakMap<Uint8Array, CommandDecoded>();

/** Like `decodeCommand`, for the data of a log entry, which never changes and is decoded once for all its readers. */
export function decodeEntryData(data: Uint8Array): CommandDecoded {
  let decoded = loggedCommands.get(data);
  if (decoded === undefined) loggedCommands.set(data, (decoded = decodeCommand(data)));
  return decoded;
}

/** The field is omitted when unset, so older topics keep their encoding. */
export function readGroupHash(fields: Fields): { readonly groupHash?: GroupHash } {
  return fields.has("groupHash") ? { groupHash: fields.word("groupHash", ["absolute"]) } : {};
}

/** Names and values are not validated here; the proposing broker has already done that. */
export function readOtherOptions(fields: Fields): { readonly otherOptions?: OtherOptions } {
  if (!fields.has("otherOptions")) return {};
  const changes = fields.texts("otherOptions");
  const otherOptions = withOtherOptions(undefined, changes);
  return otherOptions === undefined ? {} : { otherOptions };
}

/** Options missing from a stored config get their defaults. */
export function readConfig(fields: Fields): TopicConfig {
  return configOf((option) => {
    const ifAbsent = option.storedSince === 1 ? undefined : option.defaultValue;
    return readOption(fields, option, ifAbsent);
  });
}

/**
 * Returns the stored form of `topic`. Newer options at their defaults become undefined, so that JSON omits them.
 */
export function withStoredConfig(topic: { readonly config: TopicConfig }): object {
  const config = configOf(({ field, storedSince, defaultValue }) => {
    const value = topic.config[field];
    return storedSince === undefined && value === defaultValue ? undefined : value;
  });
  return { ...topic, config };
}

/** An alterTopic command contains only the options that it changes. */
function readAlteration(fields: Fields): Partial<AlterableConfig> {
  const named = TOPIC_OPTIONS.filter(
    ({ field, mayBeAltered }) => mayBeAltered && fields.has(field),
  );
  return Object.fromEntries(named.map((option) => [option.field, readOption(fields, option)]));
}

/** Accepts integers below the option's minimum; `applyCommand` rejects them later. */
function readOption(fields: Fields, option: TopicOption, ifAbsent?: OptionValue): OptionValue {
  const { field } = option;
  switch (option.kind) {
    case "integer":
      return fields.integer(field, ifAbsent as number | undefined, Math.min(0, option.min));
    case "boolean":
      return fields.flag(field, ifAbsent as boolean | undefined);
    case "choice":
      return fields.word(field, option.values, ifAbsent as string | undefined);
  }
}

function readCommand(fields: Fields): MetadataCommand | null {
  const kind = fields.text("kind");
  if (isKind(kind)) return { kind, ...READERS[kind](fields) } as MetadataCommand;
  fields.reject("kind", `"${kind}" is not a command`);
  return null;
}

type Kind = MetadataCommand["kind"];
type Readers = {
  readonly [K in Kind]: (fields: Fields) => Omit<Extract<MetadataCommand, { kind: K }>, "kind">;
};

/** The fields of each kind, in the order in which they are encoded. */
export const READERS: Readers = {
  addNode: (fields) => ({
    node: fields.node("node"),
    address: fields.text("address"),
    generation: fields.integer("generation"),
  }),
  removeNode: (fields) => ({
    node: fields.node("node"),
    generation: fields.integer("generation"),
    ...fields.optionalFlag("isReplacing"),
    ...fields.optionalFlag("keepsReassignments"),
  }),
  admitNode: (fields) => ({
    node: fields.node("node"),
    address: fields.text("address", ""),
    generation: fields.integer("generation"),
  }),
  registerBroker: (fields) => ({
    node: fields.node("node"),
    incarnation: fields.integer("incarnation"),
    ...fields.optionalText("rack"),
    ...fields.optionalText("address"),
    ...fields.optionalText("peerAddress"),
    ...fields.optionalText("diskId"),
  }),
  advertiseListeners: (fields) => ({
    node: fields.node("node"),
    listeners: fields.text("listeners"),
  }),
  fenceBroker: brokerEpochFields,
  unfenceBroker: brokerEpochFields,
  reportDiskShortage: (fields) => ({ node: fields.node("node"), ...readDiskShortage(fields) }),
  createTopic: (fields) => ({
    topic: fields.text("topic"),
    topicId: fields.text("topicId", NO_TOPIC_ID),
    partitionCount: fields.integer("partitionCount"),
    replicationFactor: fields.integer("replicationFactor"),
    assignment: fields.nodeLists("assignment"),
    config: readConfig(fields.inner("config")),
    ...readOtherOptions(fields),
    ...readGroupHash(fields),
  }),
  deleteTopic: (fields) => ({
    topic: fields.text("topic"),
    topicId: fields.text("topicId"),
  }),
  createPartitions: (fields) => ({
    topic: fields.text("topic"),
    topicId: fields.text("topicId"),
    partitionCount: fields.integer("partitionCount"),
    ...(fields.has("assignment") && { assignment: fields.nodeLists("assignment") ?? [] }),
  }),
  alterTopic: (fields) => ({
    topic: fields.text("topic"),
    topicId: fields.text("topicId"),
    ...readAlteration(fields),
    ...(fields.has("otherOptions") && { otherOptions: fields.texts("otherOptions") }),
  }),
  alterConfigs: (fields) => ({
    resource: fields.text("resource"),
    configs: fields.texts("configs"),
  }),
  assignPartition: (fields) => ({
    ...partitionFields(fields),
    replicas: fields.nodes("replicas"),
    ...fields.optionalNodes("isr"),
  }),
  setPartitionLeader: (fields) => ({
    ...partitionFields(fields),
    leader: fields.node("leader"),
    unclean: fields.flag("unclean", false),
    ...fields.optionalFlag("isForced"),
    ...epochFields(fields),
  }),
  updateIsr: (fields) => {
    const at = partitionFields(fields);
    const isr = fields.nodes("isr");
    // Version 1 had no broker epochs.
    const unregistered = isr.map(() => 0);
    const brokerEpochs = fields.integers("brokerEpochs", unregistered);
    return {
      ...at,
      isr,
      brokerEpochs,
      ...fields.optionalFlag("keepsEligible"),
      ...epochFields(fields),
    };
  },
  reassignPartition: (fields) => ({
    ...partitionFields(fields),
    replicas: fields.nodes("replicas"),
    ...fields.optionalFlag("keepsReplicas"),
    ...epochFields(fields),
  }),
  prepareVoters: (fields) => ({ ...partitionFields(fields), ...epochFields(fields) }),
  transferLeadership: (fields) => ({
    ...partitionFields(fields),
    leader: fields.node("leader"),
    ...epochFields(fields),
  }),
  completeReassignment: (fields) => ({
    ...partitionFields(fields),
    ...epochFields(fields),
  }),
  reportPartitionLeader: (fields) => ({
    ...partitionFields(fields),
    leader: fields.node("leader"),
    leaderEpoch: fields.integer("leaderEpoch") as LeaderEpoch,
    ...fields.optionalNodes("isr"),
    ...fields.optionalNodes("departed"),
    ...(fields.has("voters") && { voters: fields.nodeLists("voters") ?? [] }),
    ...fields.optionalNodes("lagging"),
    ...fields.optionalInteger("partitionEpoch", (value) => value as PartitionEpoch),
  }),
  deleteRecords: (fields) => ({
    ...partitionFields(fields),
    leaderEpoch: fields.integer("leaderEpoch") as LeaderEpoch,
    logStartOffset: fields.integer("logStartOffset") as Offset,
  }),
  allocateProducerIds: (fields) => ({
    node: fields.node("node"),
    firstProducerId: fields.integer("firstProducerId"),
    count: fields.integer("count"),
  }),
  raiseMetadataVersion: (fields) => ({ version: fields.integer("version") }),
};

function isKind(kind: string): kind is Kind {
  return Object.hasOwn(READERS, kind);
}

function brokerEpochFields(fields: Fields) {
  return { node: fields.node("node"), brokerEpoch: fields.integer("brokerEpoch") };
}

function partitionFields(fields: Fields) {
  const topic = fields.text("topic");
  return { topic, ...fields.optionalText("topicId"), partition: fields.integer("partition") };
}

function epochFields(fields: Fields) {
  return {
    leaderEpoch: fields.integer("leaderEpoch") as LeaderEpoch,
    partitionEpoch: fields.integer("partitionEpoch") as PartitionEpoch,
  };
}

export function readDiskShortage(fields: Fields): DiskShortage {
  return { isFull: fields.flag("isFull"), groups: fields.integers("groups") };
}
