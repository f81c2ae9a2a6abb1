/** Offsets, administration and invalid requests in the consumer group protocol. */
import type { Struct } from "../../protocol/codec.ts";
import { alter, ofGroup, SET } from "../../steps/configs.ts";
import {
  beat,
  deleteOffset,
  describe,
  epochs,
  fourPartitions,
  join,
  leave,
  pair,
  revoking,
  single,
  tryBeat,
} from "../../steps/consumers.ts";
import * as classic from "../../steps/groups.ts";
import { commit, committed, deleteGroups, listed, QUIET } from "../../steps/groups.ts";
import type { Options } from "../../steps/groups.ts";
import type { Cases, Step } from "../../steps/steps.ts";
import { topic } from "../../steps/topics.ts";

const FIRST = { $t: [0] };
const ONE = { instanceId: "one" };

function commitAs(memberId: string, epoch: number | string, partition = 0, version = 9): Step {
  const fields = { memberId, generationIdOrMemberEpoch: epoch };
  return commit([["$t", partition, 5]], { fields, version });
}

function fetchAs(memberId: string | null, memberEpoch: number | string): Step {
  return committed(FIRST, { fields: { memberId, memberEpoch } });
}

const invalidJoin = (fields: Struct, options: Options = {}): Step =>
  join("a", fields, { to: "coordinator:$g", ...options });

export default {
  commit: [
    single(),
    commitAs("a", "@a.memberEpoch"),
    commitAs("a", "@a.memberEpoch", 1, 10),
    committed(),
  ],
  "commit-old-version": [single(), commitAs("a", "@a.memberEpoch", 0, 8)],
  "commit-future-epoch": [single(), commitAs("a", "@a.memberEpoch+1")],
  "commit-previous-epoch": [
    pair(),
    commitAs("a", "@a.memberEpoch-1"),
    commitAs("a", "@a.memberEpoch-1", 3),
    commitAs("b", "@b.memberEpoch-1", 3),
  ],
  "commit-unassigned-partition": [pair(), commitAs("a", "@a.memberEpoch", 3)],
  "commit-while-revoking": [revoking(), commitAs("a", "@a.memberEpoch", 3)],
  "commit-unknown-member": [single(), commitAs("m", "@a.memberEpoch"), commitAs("", -1)],
  "commit-to-empty-group": [
    single(),
    leave("a"),
    commitAs("a", "@a.memberEpoch"),
    commitAs("", -1),
  ],
  "fetch-as-member": [
    pair(),
    commitAs("a", "@a.memberEpoch"),
    fetchAs("a", "@a.memberEpoch"),
    fetchAs("a", "@a.memberEpoch-1"),
    fetchAs("a", "@a.memberEpoch+1"),
    fetchAs("m", 1),
    fetchAs(null, -1),
    committed(FIRST, { version: 7 }),
  ],
  "delete-offsets": [
    single(),
    topic("$u"),
    deleteOffset("$t"),
    deleteOffset("$u"),
    leave("a"),
    deleteOffset("$t"),
  ],
  "delete-group": [
    single(),
    commitAs("a", "@a.memberEpoch"),
    deleteGroups(),
    leave("a"),
    deleteGroups(),
    describe(),
    committed(),
    join("a"),
  ],
  "list-each-state": [
    single(),
    listed(),
    join("b", {}, QUIET),
    listed(),
    leave("b"),
    listed(),
    leave("a"),
    listed(),
  ],
  "list-filters": [
    single(),
    [{ typesFilter: ["Consumer"] }, { typesFilter: ["classic"] }, { statesFilter: ["stable"] }].map(
      (fields) => listed({ fields }),
    ),
    listed({ version: 0 }),
  ],
  "describe-v0": [
    single(),
    describe({ version: 0, fields: { includeAuthorizedOperations: true } }),
  ],
  "describe-empty-id": describe({ fields: { groupIds: [""] }, to: "coordinator:" }),
  "describe-with-classic-api": [single(), classic.describe(), classic.describe({ version: 6 })],
  "remove-members": [
    pair(ONE),
    classic.leave([
      { memberId: "", groupInstanceId: "one" },
      { memberId: "", groupInstanceId: "x" },
    ]),
    classic.leave(["b", { memberId: "m" }]),
    epochs(),
  ],
  "heartbeat-interval": [
    fourPartitions,
    alter(ofGroup("$g"), SET, { "consumer.heartbeat.interval.ms": "7000" }),
    join("a"),
  ],
  "wrong-broker": [
    join("a", {}, { to: "non-coordinator:$g" }),
    describe({ to: "non-coordinator:$g" }),
  ],
  "empty-ids": [
    { groupId: "" },
    { groupId: " " },
    { memberId: "" },
    { instanceId: "" },
    { rackId: "" },
  ].map((fields) => invalidJoin(fields)),
  "incomplete-join": [
    [{ rebalanceTimeoutMs: -1 }, { subscribedTopicNames: null }, { topicPartitions: null }].map(
      (fields) => invalidJoin(fields),
    ),
    describe(),
  ],
  "join-with-partitions": [
    fourPartitions,
    invalidJoin({ topicPartitions: [{ topicId: "$t", partitions: [0] }] }),
  ],
  "invalid-epochs": [single(), [-2, -3].map((memberEpoch) => tryBeat("a", { memberEpoch }))],
  "heartbeat-v0-without-id": [single(), tryBeat("a", { memberId: "" }, { version: 0 })],
  "invalid-change-is-ignored": [
    single(),
    tryBeat("a", { serverAssignor: "" }),
    tryBeat("a", { subscribedTopicNames: [], subscribedTopicRegex: "(" }),
    beat("a"),
    describe(),
  ],
  "owns-unknown-partitions": [
    single(),
    beat("a", { topicPartitions: [{ topicId: "$u", partitions: [-1, 9] }] }),
  ],
} satisfies Cases;
