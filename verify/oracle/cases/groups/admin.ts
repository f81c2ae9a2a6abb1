/** FindCoordinator, DescribeGroups, ListGroups, DeleteGroups, and the records in the offsets topic. */
import { decodeEmbedded } from "../../protocol/codec.ts";
import type { Struct } from "../../protocol/codec.ts";
import {
  arrive,
  commit,
  committed,
  deleteGroups,
  describe,
  enter,
  first,
  gather,
  heartbeat,
  join,
  leave,
  listed,
  QUIET,
  rebalancing,
  request,
  sharedTopic,
  single,
  stable,
  state,
  STATIC_PAIR,
  STRANGER,
  sync,
  versions,
} from "../../steps/groups.ts";
import type { Options } from "../../steps/groups.ts";
import { send } from "../../steps/steps.ts";
import type { CaseContext, Cases, Step, Steps } from "../../steps/steps.ts";

const OFFSETS_TOPIC = "__consumer_offsets";
const ELSEWHERE = { to: "non-coordinator:$g" } as const;
const withOffset = [sharedTopic, commit([["$t", 0, 1]], QUIET)];
const AVAILABLE = {
  until: (response: Struct) => !JSON.stringify(response).includes("NOT_AVAILABLE"),
};
/** The first lookup of a group creates the offsets topic. */
const offsetsTopic = (options: Options): Steps => [
  describe(QUIET),
  request("Metadata", 12, { topics: [{ name: OFFSETS_TOPIC }] }, { as: "offsets", ...options }),
];

function find(version: number, keyType: number, keys: string[], options: Options = {}): Step {
  const body = { key: keys[0] ?? "", keyType, coordinatorKeys: keys };
  return send("FindCoordinator", version, body, { ...AVAILABLE, ...options });
}

/** Kafka places a group by Java's `String.hashCode`. */
function partitionOfGroup({ resolve }: CaseContext): number {
  let hash = 0;
  for (const letter of resolve("$g") as string)
    hash = (Math.imul(31, hash) + letter.codePointAt(0)!) | 0;
  return Math.abs(hash) % resolve("@offsets.topics.0.partitions.length");
}

function recordsOfGroup({ responses }: Struct, { resolve }: CaseContext): Struct[] {
  const batches: Struct[] = responses[0].partitions[0].records ?? [];
  // Other cases write transactions, and the record types of the consumer group protocol.
  return batches
    .flatMap(({ attributes, records }) => (attributes === undefined ? (records as Struct[]) : []))
    .filter(({ key }) => key[1] <= 2)
    .flatMap(({ key, value }) => {
      const kind = key[1] < 2 ? "OffsetCommit" : "GroupMetadata";
      const record = {
        key: decodeEmbedded(`${kind}Key`, key),
        value: value && decodeEmbedded(`${kind}Value`, value),
      };
      // Kafka also stores a new group before its first generation.
      return record.key?.["group"] === resolve("$g") && record.value?.generation !== 0
        ? [record]
        : [];
    });
}

/** Records the group's first records in the offsets topic. */
function stored(
  count: number,
  shown: (records: Struct[]) => unknown = (records) => records,
): Steps {
  const partitions = [{ partition: partitionOfGroup, fetchOffset: 0, partitionMaxBytes: 1 << 24 }];
  return [
    offsetsTopic(QUIET),
    request(
      "Fetch",
      12,
      { topics: [{ topic: OFFSETS_TOPIC, partitions }] },
      {
        until: (response, context) => recordsOfGroup(response, context).length >= count,
        show: (response, context) => shown(recordsOfGroup(response, context)),
      },
    ),
  ];
}

export default {
  "find-every-version": versions(0, 6).map((version) => find(version, 0, ["$g"])),
  "find-empty-batch": find(4, 0, []),
  "find-empty-group-id": [3, 4].map((version) => find(version, 0, [""])),
  "find-all-brokers-agree": [
    find(3, 0, ["$g"], { as: "found" }),
    [1, 2, 3].map((to) =>
      find(3, 0, ["$g"], {
        to,
        show: ({ nodeId }, { resolve }) => nodeId === resolve("@found.nodeId"),
      }),
    ),
  ],
  "find-transaction-key": find(3, 1, ["$x"]),
  "find-unknown-key-type": [3, 4].map((version) => find(version, 9, ["$g"])),
  "find-invalid-share-key": [5, 6].map((version) => find(version, 2, ["$g"])),
  "describe-stable": [
    stable({ a: STATIC_PAIR.a, b: {} }),
    [0, 5, 6].map((version) => describe({ version })),
  ],
  "describe-preparing-rebalance": [rebalancing, describe()],
  "describe-completing-rebalance": [gather({ a: {} }), describe()],
  "describe-completing-second-rebalance": [single, join("a"), describe()],
  "describe-interrupted-rebalance": [single, join("a"), arrive("b", 2), describe()],
  "describe-emptied": [single, leave(["a"]), describe({ until: { groupState: "Empty" } })],
  "describe-unknown-group": [0, 5, 6].map((version) =>
    describe({ version, fields: { includeAuthorizedOperations: version > 0 } }),
  ),
  "describe-authorized-operations": [
    single,
    describe({ fields: { includeAuthorizedOperations: true } }),
  ],
  "describe-with-consumer-api": [single, request("ConsumerGroupDescribe", 0, { groupIds: ["$g"] })],
  "not-coordinator": [
    single,
    first("b", { ...ELSEWHERE, ...STRANGER }),
    first("b", { ...ELSEWHERE, fields: { sessionTimeoutMs: 1 } }),
    sync("a", 1, [], ELSEWHERE),
    heartbeat("a", 1, ELSEWHERE),
    leave(["a"], ELSEWHERE),
    describe({ ...ELSEWHERE, version: 6, fields: { includeAuthorizedOperations: true } }),
    deleteGroups(["$g"], ELSEWHERE),
  ],
  "list-every-version": [single, versions(0, 5).map((version) => listed({ version }))],
  "list-state-filter": [
    single,
    [["Stable"], ["Empty"], ["Empty", "Stable"], ["STABLE"], [" stable "], ["Running"], [""]].map(
      (statesFilter) => listed({ version: 4, fields: { statesFilter } }),
    ),
  ],
  "list-type-filter": [
    single,
    ["classic", "Classic", " classic", "consumer", "share", "other"].map((type) =>
      listed({ fields: { typesFilter: [type] } }),
    ),
  ],
  "delete-group-with-offsets": [
    withOffset,
    deleteGroups(["$g"], { version: 0 }),
    committed(),
    describe(),
    listed(),
    deleteGroups(),
  ],
  "delete-active-group": [single, deleteGroups(), heartbeat("a", 1)],
  "delete-group-with-pending-member": [
    withOffset,
    first("a"),
    state("Empty"),
    deleteGroups(),
    join("a"),
  ],
  // These ids have the same hash code, and so the same coordinator.
  "delete-batch": [
    sharedTopic,
    enter("a", { fields: { groupId: "$gAa" } }),
    commit([["$t", 0, 1]], { fields: { groupId: "$gBB" } }),
    deleteGroups(["$gAa", "$gBB", "$gC#", "$gBB"], { to: "coordinator:$gAa" }),
  ],
  "delete-v3": deleteGroups(["$g"], { version: 3 }),
  "offsets-topic-is-internal": offsetsTopic({ show: ({ topics }) => topics[0].isInternal }),
  "offsets-topic-partitions": offsetsTopic({
    show: ({ topics }) => topics[0].partitions.length,
  }),
  "offsets-topic-config": [
    offsetsTopic(QUIET),
    request(
      "DescribeConfigs",
      4,
      {
        resources: [
          {
            resourceType: 2,
            resourceName: OFFSETS_TOPIC,
            configurationKeys: ["cleanup.policy", "segment.bytes"],
          },
        ],
      },
      {
        show: ({ results }) =>
          results[0].configs.map(({ name, value }: Struct) => ({ name, value })),
      },
    ),
  ],
  "offset-record": [
    sharedTopic,
    commit([["$t", 1, 42, { committedLeaderEpoch: 3, committedMetadata: "note" }]]),
    stored(1),
  ],
  "offset-record-with-retention": [
    sharedTopic,
    commit([["$t", 0, 1]], { version: 4, fields: { retentionTimeMs: 2_592_000_000 } }),
    stored(1, (records) =>
      records.map(({ value }) => ({
        ...value,
        expireTimestamp: value.expireTimestamp - value.commitTimestamp,
      })),
    ),
  ],
  "group-records": [stable({ a: STATIC_PAIR.a }), leave(["a"]), stored(2)],
} satisfies Cases;
