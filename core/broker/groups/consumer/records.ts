import { required } from "../../../base/assert.ts";
import type { RecordInput, TopicPartitions } from "../../../wire/index.ts";
import { bytes, int32, int64, int8, list, message, nullable } from "../../../wire/schema.ts";
import { nullAsEmpty, string, struct, tagged, uuid } from "../../../wire/schema.ts";
import type { Message } from "../../../wire/schema.ts";
import { partitionId, toTopics } from "./member.ts";
import type { Assigned, CurrentAssignment, MemberMetadata } from "./member.ts";
import { Versioned } from "./versioned.ts";

/** The values of a consumer group's records in the offsets topic, which have Kafka's format. */
export interface RecordValues {
  /** ConsumerGroupMetadata. The hash covers the ids and sizes of the subscribed topics. */
  readonly group: { readonly epoch: number; readonly topicsHash: number | null };
  /** ConsumerGroupMemberMetadata, by member id. */
  readonly member: MemberMetadata;
  /** ConsumerGroupTargetAssignmentMetadata. */
  readonly targetEpoch: { readonly epoch: number; readonly timestampMs: number | null };
  /** ConsumerGroupTargetAssignmentMember, by member id. */
  readonly target: { readonly topics: readonly TopicPartitions[] };
  /** ConsumerGroupCurrentMemberAssignment, by member id. */
  readonly current: StoredAssignment;
  /** ConsumerGroupRegularExpression, by pattern. */
  readonly pattern: { readonly names: readonly string[] };
}
export type RecordKind = keyof RecordValues;

/** The last value of each of a group's records, by member id, by pattern, or by "". */
export type StoredGroup = { readonly [Kind in RecordKind]: Map<string, RecordValues[Kind]> };

interface StoredAssignment {
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly state: number;
  readonly assigned: readonly StoredTopic[];
  readonly revoking: readonly StoredTopic[];
}
interface StoredTopic extends TopicPartitions {
  readonly epochs: readonly number[] | null;
}

interface Format<Value> {
  /** The record type, which takes the place of the key's version. */
  readonly type: number;
  readonly key: Versioned<{ readonly groupId: string; readonly name?: string }>;
  readonly value: Versioned<Value>;
}

const GROUP_KEY = new Versioned<{ groupId: string }>(message({ groupId: string }), false);
const NAMED_KEY = new Versioned<{ groupId: string; name: string }>(
  message({ groupId: string, name: string }),
  false,
);
const TOPIC = { topicId: uuid, partitions: list(int32) };
const STORED_TOPICS = list(struct({ ...TOPIC, epochs: tagged(0, nullable(list(int32))) }));
const PROTOCOLS = list(struct({ name: string, metadata: bytes }));
const STATES = ["stable", "unrevoked", "unreleased"] as const;

const FORMATS: { readonly [Kind in RecordKind]: Format<RecordValues[Kind]> } = {
  group: format(3, GROUP_KEY, message({ epoch: int32, topicsHash: tagged(0, int64) })),
  member: format(
    5,
    NAMED_KEY,
    message({
      instanceId: nullable(string),
      rackId: nullable(string),
      clientId: string,
      clientHost: string,
      topicNames: list(string),
      pattern: nullAsEmpty(string),
      rebalanceTimeoutMs: int32,
      assignor: nullable(string),
      classic: tagged(0, nullable(struct({ sessionTimeoutMs: int32, protocols: PROTOCOLS }))),
    }),
  ),
  targetEpoch: format(6, GROUP_KEY, message({ epoch: int32, timestampMs: tagged(0, int64) })),
  target: format(7, NAMED_KEY, message({ topics: list(struct(TOPIC)) })),
  current: format(
    8,
    NAMED_KEY,
    message({
      epoch: int32,
      previousEpoch: int32,
      state: int8,
      assigned: STORED_TOPICS,
      revoking: STORED_TOPICS,
    }),
  ),
  pattern: format(
    16,
    NAMED_KEY,
    message({ names: list(string), _version: int64, _timestampMs: int64 }),
  ),
};
const KINDS = Object.keys(FORMATS) as RecordKind[];

function format<Value>(
  type: number,
  key: Format<Value>["key"],
  value: Message<Value>,
): Format<Value> {
  return { type, key, value: new Versioned(value, true) };
}

/** A record without a value is a tombstone. */
export function encodeRecord<Kind extends RecordKind>(
  kind: Kind,
  groupId: string,
  name: string,
  value: RecordValues[Kind] | null,
): RecordInput {
  const { type, key, value: codec } = FORMATS[kind];
  return { key: key.encode({ groupId, name }, type), value: value && codec.encode(value) };
}

/** Applies a record to the stored groups, and ignores unknown and malformed records. */
export function replayConsumerRecord(groups: Map<string, StoredGroup>, record: RecordInput): void {
  const { key, value } = record;
  if (key?.[0] !== 0) return;
  const kind = KINDS.find((one) => FORMATS[one].type === key[1]);
  if (kind !== undefined) replay(groups, kind, key, value);
}

function replay(
  groups: Map<string, StoredGroup>,
  kind: RecordKind,
  keyBytes: Uint8Array,
  valueBytes: Uint8Array | null,
): void {
  const key = FORMATS[kind].key.decode(keyBytes);
  if (key === null) return;
  const { groupId, name = "" } = key;
  const group = groups.get(groupId) ?? emptyGroup();
  groups.set(groupId, group);
  const values: Map<string, object> = group[kind];
  const value = valueBytes && FORMATS[kind].value.decode(valueBytes);
  if (value !== null) values.set(name, value);
  else if (valueBytes === null) values.delete(name);
}

function emptyGroup(): StoredGroup {
  return Object.fromEntries(KINDS.map((kind) => [kind, new Map()])) as StoredGroup;
}

export function toStored(current: CurrentAssignment): StoredAssignment {
  const topicsOf = (assigned: Assigned): StoredTopic[] =>
    toTopics(assigned.keys()).map(({ topicId, partitions }) => {
      const epochs = partitions.map((partition) =>
        required(assigned.get(partitionId(topicId, partition)), "a partition id must be canonical"),
      );
      return { topicId, partitions, epochs };
    });
  const { assigned, revoking } = current;
  const state = STATES.indexOf(current.state);
  return { ...current, state, assigned: topicsOf(assigned), revoking: topicsOf(revoking) };
}

export function fromStored(stored: StoredAssignment): CurrentAssignment {
  const { epoch, previousEpoch } = stored;
  const assignedOf = (topics: readonly StoredTopic[]): Assigned =>
    new Map(
      topics.flatMap(({ topicId, partitions, epochs }) =>
        partitions.map((partition, at) => [partitionId(topicId, partition), epochs?.[at] ?? epoch]),
      ),
    );
  const [assigned, revoking] = [assignedOf(stored.assigned), assignedOf(stored.revoking)];
  return { epoch, previousEpoch, state: STATES[stored.state] ?? "unreleased", assigned, revoking };
}
