/** OffsetCommit, OffsetFetch and OffsetDelete. */
import type { Struct } from "../../protocol/codec.ts";
import {
  arrive,
  by,
  commit,
  committed,
  deleteGroups,
  describe,
  gather,
  leave,
  listed,
  pair,
  protocols,
  QUIET,
  rebalancing,
  request,
  sharedTopic,
  single,
  stable,
  state,
  topicsOf,
  versions,
} from "../../steps/groups.ts";
import type { Offset, Options } from "../../steps/groups.ts";
import { send, settle, sleep } from "../../steps/steps.ts";
import type { Cases, Step } from "../../steps/steps.ts";
import { topic, TIMEOUT_MS } from "../../steps/topics.ts";

const FIVE: Offset[] = [["$t", 0, 5]];
const withFive = [sharedTopic, commit(FIVE, QUIET)];
const otherTopic = topic("$u", { partitions: 2, replicas: [2] });
const NO_GROUP = { fields: { groupId: "" } };
const STALE = { fields: { memberId: "stale", generationIdOrMemberEpoch: 3 } };
const ELSEWHERE = { to: "non-coordinator:$g" } as const;
const epoch = (committedLeaderEpoch: number) => ({ committedLeaderEpoch });
const note = (length: number) => ({ committedMetadata: "m".repeat(length) });
const deleteOtherTopic = [
  send("DeleteTopics", 5, { topicNames: ["$u"], timeoutMs: TIMEOUT_MS }, QUIET),
  settle,
];

function deleteOffsets(offsets: readonly Offset[], options: Options = {}): Step {
  const topics = topicsOf(offsets).map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }: Struct) => ({ partitionIndex })),
  }));
  return request("OffsetDelete", 0, { groupId: "$g", topics }, { ordered: true, ...options });
}

export default {
  "commit-every-version": [
    sharedTopic,
    single,
    versions(2, 10).map((version) => [
      commit([["$t", 0, version, epoch(0)]], { ...by("a", 1), version }),
      committed(),
    ]),
  ],
  "commit-unknown-topic-id": [
    sharedTopic,
    commit(
      [
        ["$t", 0, 1],
        ["$t", 3, 1],
        ["$missing", 0, 2],
      ],
      { version: 10 },
    ),
    committed(),
  ],
  "commit-simple-consumer": [
    sharedTopic,
    commit([
      ["$t", 0, 5],
      ["$t", 2, 9],
    ]),
    committed(),
    describe(),
  ],
  "commit-simple-consumer-in-active-group": [sharedTopic, single, commit(FIVE), committed()],
  "commit-simple-consumer-in-emptied-group": [
    sharedTopic,
    single,
    leave(["a"]),
    commit(FIVE),
    committed(),
  ],
  "empty-group-id": [
    sharedTopic,
    commit(FIVE, NO_GROUP),
    [7, 9].map((version) => committed({ $t: [0] }, { ...NO_GROUP, version })),
    describe({ to: "coordinator:", fields: { groups: [""] } }),
    listed({}, ""),
    deleteOffsets(FIVE, NO_GROUP),
    deleteGroups([""], { to: "coordinator:" }),
  ],
  "commit-unknown-group": [
    sharedTopic,
    [8, 9].map((version) => commit(FIVE, { ...STALE, version })),
    describe(),
  ],
  "commit-wrong-generation": [
    sharedTopic,
    single,
    [-1, 0, 2].map((generation) => commit(FIVE, by("a", generation))),
  ],
  "commit-while-preparing-rebalance": [
    sharedTopic,
    rebalancing,
    commit(FIVE, by("a", 1)),
    committed(),
  ],
  "commit-before-sync": [sharedTopic, gather({ a: {} }), commit(FIVE, by("a", 1)), committed()],
  "commit-unknown-topic": [commit([["$missing", 0, 5]]), describe()],
  "commit-unknown-partitions-among-known": [
    sharedTopic,
    commit([
      ["$t", -1, 1],
      ["$t", 0, 2],
      ["$t", 3, 3],
      ["not a name", 0, 4],
    ]),
    committed(),
  ],
  "commit-negative-offsets": [
    withFive,
    commit([
      ["$t", 0, -1],
      ["$t", 1, -2],
      ["$t", 2, -1001],
    ]),
    committed(),
  ],
  "commit-largest-offset": [sharedTopic, commit([["$t", 0, 2n ** 63n - 1n]]), committed()],
  "commit-metadata-size-limit": [
    sharedTopic,
    commit([
      ["$t", 0, 1, note(4_096)],
      ["$t", 1, 1, note(4_097)],
    ]),
    committed(),
  ],
  "commit-only-too-large-metadata": [
    sharedTopic,
    commit([["$t", 0, 1, note(4_097)]]),
    deleteGroups(),
  ],
  "commit-null-metadata": [
    sharedTopic,
    commit([["$t", 0, 1, { committedMetadata: null }]]),
    committed(),
  ],
  "commit-leader-epochs": [
    sharedTopic,
    commit([["$t", 0, 9, epoch(7)]]),
    commit([
      ["$t", 0, 4, epoch(2)],
      ["$t", 1, 1, epoch(1_000)],
      ["$t", 2, 1, epoch(-5)],
    ]),
    committed(),
  ],
  "commit-without-retention": [
    sharedTopic,
    commit(FIVE, { version: 2, fields: { retentionTimeMs: 0 } }),
    sleep(1_000),
    committed(),
  ],
  "not-coordinator": [
    withFive,
    commit(
      [
        ["$t", 0, 1],
        ["$missing", 0, 1],
      ],
      ELSEWHERE,
    ),
    [1, 2, 8].map((version) => committed({ $t: [0] }, { ...ELSEWHERE, version })),
    deleteOffsets(FIVE, ELSEWHERE),
  ],
  "fetch-every-version": [
    sharedTopic,
    commit([["$t", 0, 5, { ...epoch(3), ...note(4) }]]),
    versions(1, 10).map((version) => committed({ $t: [0, 1] }, { version })),
  ],
  "fetch-unknown-topic-id": [
    withFive,
    committed({ $missing: [0], $t: [0, 7] }, { version: 10, ordered: true }),
  ],
  "fetch-all-topics": [
    sharedTopic,
    otherTopic,
    commit([
      ["$t", 0, 1],
      ["$u", 1, 2],
    ]),
    commit([["$t", 2, 3]]),
    [2, 8, 10].map((version) => committed(null, { version })),
  ],
  "fetch-all-topics-committed-by-two-members": [
    sharedTopic,
    otherTopic,
    pair,
    ["a", "b"].map((member, at) =>
      commit(
        [
          ["$t", at, 1],
          ["$u", at, 2],
        ],
        by(member, 2),
      ),
    ),
    committed(null, { version: 7 }),
  ],
  "fetch-empty-topic-list": [withFive, [7, 9].map((version) => committed({}, { version }))],
  "fetch-topic-without-partitions": [withFive, committed({ $t: [] })],
  "fetch-unknown-group": [
    sharedTopic,
    [1, 9].map((version) => committed({ $t: [0] }, { version })),
    committed(),
    describe(),
  ],
  "fetch-batch": [
    sharedTopic,
    commit(FIVE, { fields: { groupId: "$gAa" } }),
    commit([["$t", 1, 2]], { fields: { groupId: "$gBB" } }),
    // These ids have the same hash code, and so the same coordinator.
    send("OffsetFetch", 8, {
      groups: [
        { groupId: "$gAa", topics: null },
        { groupId: "$gBB", topics: [{ name: "$t", partitionIndexes: [1] }] },
        { groupId: "$gC#", topics: null },
      ],
    }),
  ],
  "fetch-with-member-id-during-rebalance": [
    sharedTopic,
    rebalancing,
    commit(FIVE, by("a", 1)),
    committed(null, { fields: { memberId: "@a.memberId", memberEpoch: 99 } }),
  ],
  "delete-in-empty-group": [
    sharedTopic,
    commit([
      ["$t", 0, 1],
      ["$t", 1, 2],
    ]),
    deleteOffsets([
      ["$t", 0],
      ["$t", 2],
      ["$t", 3],
      ["$missing", 0],
    ]),
    committed(),
  ],
  "delete-last-offset": [withFive, deleteOffsets(FIVE), sleep(2_000), describe(), deleteGroups()],
  "delete-in-unknown-group": [sharedTopic, deleteOffsets(FIVE)],
  "delete-subscribed-and-other-topic": [
    sharedTopic,
    otherTopic,
    single,
    commit([...FIVE, ["$u", 0, 2]], by("a", 1)),
    deleteOffsets([...FIVE, ["$u", 0]]),
    committed(),
  ],
  "delete-topic-of-arriving-member": [
    otherTopic,
    single,
    arrive("b", 2, protocols(["range"], ["$u"])),
    deleteOffsets([["$u", 0]]),
  ],
  "delete-in-active-connect-group": [
    sharedTopic,
    stable({ a: { protocolType: "connect" } }),
    deleteOffsets(FIVE),
  ],
  "delete-with-unreadable-subscription": [
    sharedTopic,
    stable({ a: { protocols: [{ name: "range", metadata: "" }] } }),
    commit(FIVE, by("a", 1)),
    deleteOffsets(FIVE),
  ],
  "topic-deletion-removes-its-offsets": [
    sharedTopic,
    otherTopic,
    single,
    commit([...FIVE, ["$u", 0, 2], ["$u", 1, 3]], by("a", 1)),
    deleteOtherTopic,
    committed(null, { until: { topics: 1 } }),
    committed({ $u: [0] }),
    state("Stable", 1),
  ],
  "recreated-topic-starts-afresh": [
    otherTopic,
    commit([["$u", 0, 2]]),
    deleteOtherTopic,
    otherTopic,
    committed({ $u: [0] }, { until: { committedOffset: -1 } }),
    commit([["$u", 0, 1]]),
    committed(),
  ],
} satisfies Cases;
