/** Offsets that are committed in a transaction (KIP-447). */
import { beat, pair, single as consumer } from "../../steps/consumers.ts";
import {
  commit,
  committed,
  deleteGroups,
  listed,
  QUIET,
  rebalancing,
  request,
  single,
  stable,
  versions,
} from "../../steps/groups.ts";
import type { Offset, Options } from "../../steps/groups.ts";
import type { Cases, Step, Steps } from "../../steps/steps.ts";
import { atEpoch, inBothProtocols, Producer, started } from "../../steps/transactions.ts";

const FIVE: Offset[] = [["$t", 0, 5]];
const BOTH = { $t: [0, 1] };

function as(memberId: string, generation: number | string, groupInstanceId?: string): Options {
  return { fields: { memberId, generationIdOrMemberEpoch: generation, groupInstanceId } };
}

function lastStable(): Step {
  const groups = [{ groupId: "$g", topics: [{ name: "$t", partitionIndexes: [0, 1] }] }];
  return request("OffsetFetch", 9, { groups, requireStable: false });
}

function inConsumerGroup(group: Steps, script: (p: Producer) => Steps): Steps {
  const producer = new Producer(2);
  return [group, producer.init(), script(producer)];
}

export default {
  ...inBothProtocols({
    commit: (p) => [p.sendOffsets(FIVE), committed(BOTH), p.end("commit"), committed(BOTH)],
    abort: (p) => [
      commit([["$t", 0, 1]], QUIET),
      p.sendOffsets(FIVE),
      lastStable(),
      p.end("abort"),
      committed(BOTH),
    ],
    fenced: (p) => [p.sendOffsets(FIVE), p.tryInit(), p.tryCommitOffsets(FIVE), committed(BOTH)],
    late: (p) => [
      p.sendOffsets(FIVE),
      p.end("commit"),
      p.tryCommitOffsets([["$t", 0, 6]], atEpoch(0)),
      committed(BOTH),
    ],
    "bad-identity": (p) =>
      [{ producerId: "@x.producerId+9999" }, { transactionalId: "$y" }, { producerEpoch: 1 }].map(
        (fields) => p.tryCommitOffsets(FIVE, { fields }),
      ),
  }),
  "all-versions": started(1, (p) => [
    p.tryAddOffsets(),
    versions(0, 6).map((version) =>
      p.tryCommitOffsets(
        [["$t", 0, version, { committedLeaderEpoch: 0, committedMetadata: "m" }]],
        {
          version,
        },
      ),
    ),
    p.end("commit"),
    committed(),
  ]),
  "not-added": started(1, (p) =>
    versions(0, 4).map((version) => p.tryCommitOffsets(FIVE, { version })),
  ),
  "unstable-in-each-version": started(2, (p) => [
    commit([["$t", 0, 1]], QUIET),
    p.sendOffsets([...FIVE, ["$t", 1, 6]], QUIET),
    [6, 7, 8, 10].map((version) => committed(BOTH, { version })),
    committed(),
  ]),
  "plain-commit-after": started(2, (p) => [
    p.sendOffsets(FIVE, QUIET),
    commit([["$t", 0, 9]]),
    committed(BOTH),
    lastStable(),
    p.end("commit"),
    committed(BOTH),
  ]),
  "two-producers": started(2, (x) => {
    const y = new Producer(2, "y");
    return [
      y.init(),
      x.sendOffsets(FIVE, QUIET),
      y.sendOffsets([["$t", 0, 7]], QUIET),
      y.end("commit"),
      committed(BOTH),
      x.end("commit"),
      committed(BOTH),
    ];
  }),
  "two-groups-and-records": started(1, (p) => [
    p.write(),
    p.sendOffsets(FIVE),
    p.sendOffsets([["$t", 1, 7]], { fields: { groupId: "$h" } }),
    p.end("commit"),
    committed(),
    committed(null, { fields: { groupId: "$h" } }),
  ]),
  "unknown-partitions": started(2, (p) => [
    p.sendOffsets([...FIVE, ["$t", 2], ["$u", 0]]),
    p.tryCommitOffsets(
      [
        ["$t", 1, 6],
        ["$u", 0],
      ],
      { version: 6 },
    ),
    p.end("commit"),
    committed(),
  ]),
  "large-metadata": started(2, (p) => [
    p.sendOffsets([...FIVE, ["$t", 1, 6, { committedMetadata: "m".repeat(4_097) }]]),
    p.end("commit"),
    committed(),
  ]),
  "wrong-broker": started(2, (p) => p.tryCommitOffsets(FIVE, { to: "non-coordinator:$g" })),
  "creates-group": started(2, (p) => [p.sendOffsets(FIVE, QUIET), listed()]),
  "unknown-group-with-generation": started(2, (p) =>
    [5, 6].map((version) => p.tryCommitOffsets(FIVE, { ...as("m", 1), version })),
  ),
  "group-deleted": started(2, (p) => [
    p.sendOffsets(FIVE, QUIET),
    deleteGroups(),
    p.end("commit"),
    committed(BOTH),
  ]),
  "offset-deleted": started(2, (p) => [
    p.sendOffsets([...FIVE, ["$t", 1, 6]], QUIET),
    request("OffsetDelete", 0, {
      groupId: "$g",
      topics: [{ name: "$t", partitions: [{ partitionIndex: 0 }] }],
    }),
    p.end("commit"),
    committed(BOTH),
  ]),
  "classic-member": started(2, (p) => [
    single,
    [
      as("@a.memberId", 1),
      as("@a.memberId", 2),
      as("@a.memberId", -1),
      as("m", 1),
      as("", 1),
      {},
    ].map((member) => p.tryCommitOffsets(FIVE, member)),
  ]),
  "classic-rebalancing": started(2, (p) => [
    rebalancing,
    p.sendOffsets(FIVE, as("@a.memberId", 1)),
  ]),
  "classic-static-member": started(2, (p) => [
    stable({ a: { groupInstanceId: "one" } }),
    [as("@a.memberId", 1, "one"), as("m", 1, "one"), as("@a.memberId", 1, "two")].map((member) =>
      p.tryCommitOffsets(FIVE, member),
    ),
  ]),
  "consumer-member": inConsumerGroup(consumer(), (p) =>
    [5, 6].map((version) =>
      [as("a", "@a.memberEpoch"), as("a", "@a.memberEpoch+1"), as("a", 0), as("m", 1), {}].map(
        (member) => p.tryCommitOffsets(FIVE, { ...member, version }),
      ),
    ),
  ),
  "consumer-previous-epoch": inConsumerGroup(pair(), (p) => [
    beat("a", {}, QUIET),
    [0, 3].map((partition) => p.tryCommitOffsets([["$t", partition]], as("a", "@a.memberEpoch-1"))),
  ]),
} satisfies Cases;
