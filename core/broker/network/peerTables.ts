import { assert } from "../../base/assert.ts";
import { ENTRY_FIELDS, MESSAGE_FIELDS } from "../../raft/messageCodec.ts";
import { alterPartitionReassignments } from "../../wire/apis/alterPartitionReassignments.ts";
import { createPartitions } from "../../wire/apis/createPartitions.ts";
import { deleteTopics } from "../../wire/apis/deleteTopics.ts";
import { createTopics } from "../../wire/apis/createTopics.ts";
import { electLeaders } from "../../wire/apis/electLeaders.ts";
import { fetch } from "../../wire/apis/fetch.ts";
import { produce } from "../../wire/apis/produce.ts";
import { describeQuorum } from "../../wire/apis/tools/describeQuorum.ts";
import { unregisterBroker } from "../../wire/apis/tools/unregisterBroker.ts";
import { addPartitionsToTxn } from "../../wire/apis/transactions/addPartitionsToTxn.ts";
import { writeTxnMarkers } from "../../wire/apis/transactions/writeTxnMarkers.ts";
import type {
  BrokerHeartbeatRequest,
  CopyRecordsRequest,
  CopyRecordsResponse,
  JoinRequest,
  JoinResponse,
  QuiescentGroup,
} from "../../wire/index.ts";
import { bool, bytes, int16, int32, int64, list, message } from "../../wire/schema.ts";
import { nullable, string, struct, uuid } from "../../wire/schema.ts";
import type { Layout, Message, Table, Type } from "../../wire/schema.ts";
import type { DiskMark, DiskStamp } from "../identity/diskMarks.ts";

/** An inter-broker API: a client API, or one of the APIs that only brokers use. */
interface PeerApi {
  readonly request: Table;
  readonly response: Table;
}

/** An optional field: if the sender omits it, it is also absent after decoding. */
const optional = (tag: number, field: Layout): Layout => ({ ...field, tag, defaultValue: null });

const errorOnly: Message<{ readonly errorCode: number }> = message({ errorCode: int16 });
const join = {
  node: int32,
  address: string,
  generation: int32,
  lostDisk: optional(0, string),
} satisfies Record<keyof Omit<JoinRequest, "api">, Layout>;
const joinResponse = {
  errorCode: int16,
  errorMessage: optional(0, string),
  generation: optional(1, int32),
} satisfies Record<keyof Omit<JoinResponse, "api">, Layout>;
const brokerHeartbeat = {
  brokerId: int32,
  incarnation: int64,
  rack: optional(0, string),
  address: optional(1, string),
  peerAddress: optional(2, string),
  diskId: optional(3, string),
  wantShutDown: bool,
  metadataVersion: optional(4, int16),
  listeners: optional(5, string),
} satisfies Record<keyof Omit<BrokerHeartbeatRequest, "api">, Layout>;
const copyRecords = {
  group: int32,
  term: int64,
  firstOffset: int64,
  endOffset: int64,
  tombstonesEnd: int64,
  removalId: int64,
  records: bytes,
  compactedTo: optional(0, int64),
  acknowledged: optional(1, struct({ removalId: int64, compactedTo: int64 })),
} satisfies Record<keyof Omit<CopyRecordsRequest, "api">, Layout>;
const copyRecordsResponse = {
  group: int32,
  nextOffset: int64,
  compactedTo: optional(0, int64),
} satisfies Record<keyof Omit<CopyRecordsResponse, "api">, Layout>;
const quiescentGroup = {
  group: int32,
  term: int64,
  commit: int64,
} satisfies Record<keyof QuiescentGroup, Layout>;

const markerOrder = {
  brokerEpoch: int64,
  leaderEpochs: list(struct({ topic: string, partition: int32, leaderEpoch: int32 })),
};

/**
 * The order determines the message numbers on the wire. The previous release must be able to read every
 * message, so a new field needs a tag. A new API goes last, and waits for a metadata version.
 */
export const PEER_APIS: Readonly<Record<string, PeerApi>> = {
  brokerHeartbeat: { request: brokerHeartbeat, response: errorOnly.fields },
  join: { request: join, response: joinResponse },
  diskStatus: { request: {}, response: {} },
  ...Object.fromEntries(
    Object.entries({
      fetch: {
        request: { fields: { ...withCompactedTo(fetch.request.fields), isPartial: bool } },
        response: { fields: withCompactedTo(fetch.response.fields) },
      },
      produce: forwarded(produce),
      createTopics: {
        ...createTopics,
        // No broker reads `isStrict`, but the previous release expects its byte.
        request: { fields: { ...createTopics.request.fields, isStrict: bool } },
      },
      createPartitions: forwarded(createPartitions),
      deleteTopics: forwarded(deleteTopics),
      alterPartitionReassignments: forwarded(alterPartitionReassignments),
      electLeaders: forwarded(electLeaders),
      describeQuorum,
      unregisterBroker,
      addPartitionsToTxn,
      writeTxnMarkers: {
        ...writeTxnMarkers,
        request: { fields: { ...writeTxnMarkers.request.fields, ...markerOrder } },
      },
    }).map(([name, { request, response }]) => [
      name,
      { request: inOneVersion(request.fields), response: inOneVersion(response.fields) },
    ]),
  ),
  copyRecords: { request: copyRecords, response: copyRecordsResponse },
  groupHeartbeat: {
    request: { groups: list(struct(quiescentGroup)) },
    response: { rejectedGroups: list(int32) },
  },
};

const starts = {
  ...nullable(list(struct({ id: int64, afterSequence: int64 }))),
  defaultValue: null,
};

export const DISK_STAMP: Layout = nullable(
  struct({
    diskId: string,
    generation: int32,
    marks: list(
      struct({ node: int32, generation: int32, sequence: int64, starts } satisfies Record<
        keyof DiskMark,
        Layout
      >),
    ),
  } satisfies Record<keyof DiskStamp, Layout>),
);

const { context: _context, ...entryFields } = ENTRY_FIELDS;
const { priority: _priority, requestSnapshot: _requestSnapshot, ...messageFields } = MESSAGE_FIELDS;

/** Brokers omit the fields of Raft options that they do not use, and their node ids have 32 bits. */
export const RAFT_MESSAGE: Table = {
  ...messageFields,
  to: int32,
  from: int32,
  entries: list(struct(entryFields)),
  vote: int32,
};

interface ApiTables {
  readonly request: { readonly fields: Table };
  readonly response: { readonly fields: Table };
}

/** Adds the extra fields of a `Forwarded` request. */
function forwarded({ request, response }: ApiTables): ApiTables {
  const seenTopics = list(struct({ topic: string, topicId: uuid }));
  return {
    request: { fields: { ...request.fields, seenTopics, apiVersion: optional(0, int16) } },
    response,
  };
}

/** Adds the field to each partition of a fetch, under a tag that is far above Kafka's. Its absence decodes as null. */
function withCompactedTo(fields: Table): Table {
  const { partitions } = fields;
  const type = partitions?.type;
  const isGrouped = partitions !== undefined && typeof type === "object" && type.kind === "grouped";
  assert(isGrouped, "a fetch must group its partitions by topic");
  const items = { ...type.items, compactedTo: optional(100, int64) };
  return { ...fields, partitions: { ...partitions, type: { ...type, items } } };
}

/** Each Kafka version has a subset of the fields. Brokers use a single version that has all of them. */
function inOneVersion(table: Table): Table {
  const fields: { [name: string]: Layout } = {};
  for (const [name, field] of Object.entries(table)) {
    const { type, nullableSince } = field;
    if (typeof type === "object" && type.kind === "flat") {
      Object.assign(fields, inOneVersion(type.fields));
    } else if (!name.startsWith("_")) {
      const since = Number.isFinite(nullableSince) ? 0 : nullableSince;
      const always = { since: 0, until: Number.POSITIVE_INFINITY, nullableSince: since };
      fields[name] = { ...field, ...always, type: typeInOneVersion(type) };
    }
  }
  return fields;
}

function typeInOneVersion(type: Type): Type {
  if (typeof type === "string") return type;
  switch (type.kind) {
    case "flat":
    case "struct":
      return { kind: "struct", fields: inOneVersion(type.fields) };
    case "list": {
      const item = { ...type.item, type: typeInOneVersion(type.item.type) };
      return { kind: "list", item, countedSince: 0 };
    }
    case "grouped":
      return { ...type, keys: inOneVersion(type.keys), items: inOneVersion(type.items) };
  }
}
