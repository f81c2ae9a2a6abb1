/** The formats in which the coordinators store what clients send. */
import { ASSIGNMENT, SUBSCRIPTION } from "../../core/broker/groups/consumer/classicFormats.ts";
import {
  encodeRecord,
  fromStored,
  replayConsumerRecord,
} from "../../core/broker/groups/consumer/records.ts";
import type {
  RecordKind,
  RecordValues,
  StoredGroup,
} from "../../core/broker/groups/consumer/records.ts";
import {
  decodeOffsetsRecord,
  encodeOffsetsRecord,
} from "../../core/broker/groups/offsetsRecord.ts";
import type { OffsetsRecord } from "../../core/broker/groups/offsetsRecord.ts";
import { subscribedTopicsOf } from "../../core/broker/groups/subscriptions.ts";
import type { Transaction } from "../../core/broker/transactions/transaction.ts";
import {
  decodeTransaction,
  encodeTransaction,
  STATES,
} from "../../core/broker/transactions/transactionRecord.ts";
import type { RecordInput } from "../../core/wire/index.ts";
import { encodeMarker, readMarker } from "../../core/wire/recordBatch.ts";
import type { Choices } from "./choices.ts";
import { ODD } from "./oddFields.ts";

export interface RecordFormat {
  /** Generates a value that a request could cause, and its record. */
  generate(any: Choices): { readonly value: unknown; readonly record: RecordInput };
  /** Returns null if the record is malformed or has another format. */
  decode(record: RecordInput): unknown;
}

function format<Value>(
  anyValue: (odd: OddValues) => Value,
  encode: (value: Value) => RecordInput,
  decode: (record: RecordInput) => unknown,
): RecordFormat {
  const generate = (any: Choices) => {
    const value = anyValue(oddValues(any));
    return { value, record: encode(value) };
  };
  return { generate, decode };
}

type OddValues = ReturnType<typeof oddValues>;

function oddValues(any: Choices) {
  const list = <Item>(create: () => Item): Item[] => any.some(2, create);
  // Mutations of a long string would rarely hit anything else.
  const strings = ODD.string.filter(({ length }) => length < 100 || any.oneIn(8));
  const string = (): string => any.of(strings);
  const int32 = (): number => any.of(ODD.int32);
  return {
    any,
    list,
    string,
    int32,
    nullable: (): string | null => any.of([null, string()]),
    int16: (): number => any.of(ODD.int16),
    int64: (): number => any.of(ODD.int64),
    /** Timestamps and producer IDs, which the broker chooses or checks. */
    safe: (): number => any.of(ODD.int64.filter(Number.isSafeInteger)),
    bytes: (): Uint8Array => any.of(ODD.bytes),
    byId: () => ({ topicId: any.of(ODD.uuid), partitions: list(int32) }),
    byName: () => ({ topic: string(), partitions: list(int32) }),
  };
}

function anyOffsetsRecord(odd: OddValues): OffsetsRecord {
  const { any, string, nullable, int32, int64, safe, bytes } = odd;
  const groupId = string();
  if (any.maybe()) {
    const shared = { committedOffset: int64(), metadata: string(), commitTimestampMs: safe() };
    const value = any.of([
      null,
      { ...shared, committedLeaderEpoch: int32(), topicId: any.of([null, ...ODD.uuid]) },
      { ...shared, committedLeaderEpoch: -1, topicId: null, expireTimestampMs: int64() },
    ]);
    return { kind: "offset", groupId, topic: string(), partition: int32(), value };
  }
  const members = odd.list(() => ({
    memberId: string(),
    groupInstanceId: nullable(),
    clientId: string(),
    clientHost: string(),
    rebalanceTimeoutMs: int32(),
    sessionTimeoutMs: int32(),
    subscription: bytes(),
    assignment: bytes(),
  }));
  const names = { protocolType: string(), protocolName: nullable(), leader: nullable() };
  const value = { ...names, generation: int32(), stateTimestampMs: safe(), members };
  return { kind: "group", groupId, value: any.oneIn(8) ? null : value };
}

function anyConsumerValues(odd: OddValues): RecordValues {
  const { any, list, string, nullable, int32, safe } = odd;
  const protocols = list(() => ({ name: string(), metadata: odd.bytes() }));
  const topics = () => list(() => ({ ...odd.byId(), epochs: any.of([null, [int32()]]) }));
  const epochs = { epoch: int32(), previousEpoch: int32() };
  return {
    group: { epoch: int32(), topicsHash: safe() },
    member: {
      instanceId: nullable(),
      rackId: nullable(),
      clientId: string(),
      clientHost: string(),
      topicNames: list(string),
      pattern: string(),
      rebalanceTimeoutMs: int32(),
      assignor: nullable(),
      classic: any.of([null, { sessionTimeoutMs: int32(), protocols }]),
    },
    targetEpoch: { epoch: int32(), timestampMs: safe() },
    target: { topics: list(odd.byId) },
    current: { ...epochs, state: any.of([0, 1, 2]), assigned: topics(), revoking: topics() },
    pattern: { names: list(string) },
  };
}

function anyConsumerRecord(odd: OddValues) {
  const values = anyConsumerValues(odd);
  const kind = odd.any.of(Object.keys(values) as RecordKind[]);
  const name = kind === "group" || kind === "targetEpoch" ? "" : odd.string();
  return { kind, groupId: odd.string(), name, value: values[kind] };
}

function decodeConsumerRecord(record: RecordInput): unknown {
  const groups = new Map<string, StoredGroup>();
  replayConsumerRecord(groups, record);
  for (const [groupId, group] of groups) {
    for (const current of group.current.values()) fromStored(current);
    for (const [kind, values] of Object.entries(group)) {
      for (const [name, value] of values) return { kind, groupId, name, value };
    }
  }
  return null;
}

function anyTransaction({ any, list, string, int16, int32, safe }: OddValues): Transaction {
  const state = any.of(STATES.filter((one) => one !== "Dead"));
  return {
    transactionalId: string(),
    state,
    producerId: safe(),
    producerEpoch: int16(),
    previousProducerId: safe(),
    nextProducerId: safe(),
    lastProducerEpoch: int16(),
    timeoutMs: int32(),
    partitions: state === "Empty" ? [] : list(() => ({ topic: string(), partition: int32() })),
    startedAtMs: safe(),
    updatedAtMs: safe(),
    version: int16(),
  };
}

export const RECORD_FORMATS = {
  offsets: format(anyOffsetsRecord, encodeOffsetsRecord, ({ key, value }) =>
    decodeOffsetsRecord(key, value),
  ),
  consumerGroup: format(
    anyConsumerRecord,
    ({ kind, groupId, name, value }) => encodeRecord(kind, groupId, name, value),
    decodeConsumerRecord,
  ),
  transaction: format(anyTransaction, encodeTransaction, decodeTransaction),
  subscription: format(
    ({ list, string, nullable, byName }) => ({
      topicNames: list(string),
      owned: list(byName),
      rackId: nullable(),
    }),
    (value) => ({ key: null, value: SUBSCRIPTION.encode(value, 3) }),
    ({ value }) => value && SUBSCRIPTION.decode(value),
  ),
  subscribedTopics: format(
    ({ list, string }) => new Set(list(string)),
    (topics) => {
      const subscription = { topicNames: [...topics], owned: [], rackId: null };
      return { key: null, value: SUBSCRIPTION.encode(subscription) };
    },
    ({ value }) => value && subscribedTopicsOf([{ metadata: value }]),
  ),
  assignment: format(
    ({ any, list, byName, bytes }) => ({
      topics: list(byName),
      userData: any.of([null, bytes()]),
    }),
    (value) => ({ key: null, value: ASSIGNMENT.encode(value) }),
    ({ value }) => value && ASSIGNMENT.decode(value),
  ),
  marker: format(
    ({ any, int32 }) => ({ isCommit: any.maybe(), coordinatorEpoch: int32() }),
    (marker) => {
      const batch = encodeMarker({ ...marker, producerId: 1, producerEpoch: 0, timestampMs: 0 });
      return { key: null, value: batch };
    },
    ({ value }) => value && readMarker(value),
  ),
} satisfies { readonly [name: string]: RecordFormat };
