/** A group moves between the protocols. Member c uses the classic one. */
import type { Struct } from "../../protocol/codec.ts";
import {
  acknowledge,
  beat,
  deleteOffset,
  describe,
  epochs,
  fourPartitions,
  join,
  leave,
  single,
  sixPartitions,
} from "../../steps/consumers.ts";
import * as classic from "../../steps/groups.ts";
import { commit, committed, listed, QUIET } from "../../steps/groups.ts";
import type { Options } from "../../steps/groups.ts";
import type { Cases, Step, Steps } from "../../steps/steps.ts";

const GENERATION = "@c-join.generationId";
const ALL = [0, 1, 2, 3];

function subscription(partitions: number[], name = "range"): Struct {
  const metadata = {
    message: "ConsumerProtocolSubscription",
    version: 1,
    topics: ["$t"],
    ownedPartitions: partitions.length === 0 ? [] : [{ topic: "$t", partitions }],
  };
  return { protocols: [{ name, metadata }] };
}

const rejoin = (...owned: number[]): Step => classic.join("c", { fields: subscription(owned) });
const enter = (options: Options = {}): Steps =>
  classic.enter("c", { fields: subscription([]), ...options });
const heartbeat = (generationId = GENERATION): Step =>
  classic.heartbeat("c", 0, { fields: { generationId } });
const sync = (fields: Struct = {}, options: Options = {}): Step =>
  classic.sync("c", 0, [], { fields: { generationId: GENERATION, ...fields }, ...options });
const commitAt = (generation: string, version = 9): Step =>
  commit([["$t", 0, 5]], {
    ...classic.by("c", 0, { generationIdOrMemberEpoch: generation }),
    version,
  });

const assignment = {
  message: "ConsumerProtocolAssignment",
  version: 1,
  assignedPartitions: [{ topic: "$t", partitions: ALL }],
};

/** A classic group in which member c owns all partitions. */
const classicGroup = [
  fourPartitions,
  enter(QUIET),
  sync({ assignments: [{ memberId: "@c.memberId", assignment }] }, QUIET),
];
const upgraded = [classicGroup, join("a", {}, QUIET)];

/** Member a owns partitions 0 and 1, and member c owns 2 and 3. */
const mixed = [
  upgraded,
  classic.join("c", { fields: subscription([]), ...QUIET }),
  sync({}, QUIET),
  beat("a", {}, QUIET),
];

/** A classic group whose static member c owns these partitions. */
const staticGroup = (partitions: number[]): Steps => {
  const own = { ...assignment, assignedPartitions: [{ topic: "$t", partitions }] };
  return [
    fourPartitions,
    classic.first("c", { fields: { ...subscription([]), groupInstanceId: "one" }, ...QUIET }),
    sync({ generationId: 1, assignments: [{ memberId: "@c.memberId", assignment: own }] }, QUIET),
  ];
};
/** Real clients name no assignor unless one is configured. */
const RESTARTED = { instanceId: "one", serverAssignor: null };

export default {
  upgrade: [classicGroup, join("a"), describe(), listed(), classic.describe()],
  "upgrade-eager": [upgraded, heartbeat(), rejoin(), sync(), heartbeat(), beat("a"), epochs()],
  "upgrade-cooperative": [
    upgraded,
    rejoin(...ALL),
    sync(),
    beat("a"),
    heartbeat(),
    rejoin(2, 3),
    sync(),
    beat("a"),
  ],
  "upgrade-completes": [upgraded, classic.leave(["c"]), beat("a"), describe()],
  "upgrade-before-sync": [fourPartitions, enter(QUIET), join("a"), sync(), heartbeat(), epochs()],
  "upgrade-of-empty-group": [
    classicGroup,
    commitAt(GENERATION),
    classic.leave(["c"], QUIET),
    join("a"),
    listed(),
    committed(),
  ],
  "upgrade-of-offsets-only": [
    fourPartitions,
    commit([["$t", 0, 5]], QUIET),
    join("a"),
    committed(),
  ],
  "upgrade-of-other-protocol-type": [
    classic.stable({ c: { protocolType: "connect" } }),
    join("a"),
    listed(),
  ],
  "upgrade-with-unreadable-assignment": [
    fourPartitions,
    classic.stable({ c: {} }),
    join("a"),
    listed(),
  ],
  "upgrade-with-user-data": [
    fourPartitions,
    enter(QUIET),
    sync(
      { assignments: [{ memberId: "@c.memberId", assignment: { ...assignment, userData: "u" } }] },
      QUIET,
    ),
    join("a"),
  ],
  "upgrade-replaces-static-member": [
    staticGroup(ALL),
    join("a", { instanceId: "one" }),
    describe(),
  ],
  "upgrade-without-assignor": [
    staticGroup(ALL),
    join("a", RESTARTED),
    deleteOffset("$t"),
    sixPartitions,
    beat("a"),
  ],
  "upgrade-of-incomplete-assignment": [staticGroup([0, 1]), join("a", RESTARTED), beat("a")],
  "static-restart-with-other-topic": [
    staticGroup(ALL),
    classic.first("c", {
      fields: { ...classic.protocols(["range"], ["$u"]), groupInstanceId: "one" },
      ...QUIET,
    }),
    deleteOffset("$t"),
  ],
  "heartbeat-does-not-upgrade": [classicGroup, beat("a", { memberEpoch: 1 }), leave("a"), listed()],
  // Member c gets a random id, and the range assignor puts static members first.
  "classic-joins": [
    single({ instanceId: "one" }),
    enter(),
    sync(),
    heartbeat(),
    beat("a"),
    acknowledge("a"),
    heartbeat(),
    rejoin(),
    sync(),
    describe(),
  ],
  "classic-joins-empty-group": [
    single(),
    leave("a"),
    enter(),
    classic.state("CompletingRebalance", 1),
    describe(),
  ],
  "classic-with-other-protocol-type": [
    single(),
    classic.first("c", { fields: { protocolType: "connect" } }),
  ],
  "classic-with-other-assignor": [
    mixed,
    classic.first("d", { fields: subscription([], "sticky") }),
  ],
  "classic-wrong-generation": [
    mixed,
    heartbeat(`${GENERATION}+1`),
    sync({ generationId: `${GENERATION}-1` }),
    sync({ protocolType: "consumer", protocolName: "sticky" }, { version: 5 }),
  ],
  "classic-commits": [
    mixed,
    commitAt(GENERATION, 7),
    commitAt(`${GENERATION}+1`),
    commitAt(`${GENERATION}-1`),
  ],
  "classic-requests-of-consumer": [single(), classic.heartbeat("a", 2), classic.sync("a", 2)],
  downgrade: [mixed, leave("a"), listed(), heartbeat(), rejoin(2, 3), describe()],
  "downgrade-before-revocation": [upgraded, leave("a"), classic.describe(), join("b")],
  "downgrade-keeps-offsets": [
    mixed,
    commitAt(GENERATION),
    leave("a"),
    commitAt(GENERATION),
    committed(),
  ],
  "downgrade-by-static-member": [
    single({ instanceId: "one" }),
    leave("a", { instanceId: "one", memberEpoch: -2 }),
    classic.first("c", { fields: { ...subscription([]), groupInstanceId: "one" } }),
    sync({ generationId: "@c.generationId" }),
    listed(),
  ],
  "downgrade-with-other-subscription": [
    single({ instanceId: "one", subscribedTopicNames: ["$t", "$u"] }),
    classic.first("c", { fields: { ...subscription([]), groupInstanceId: "one" } }),
    listed(),
    classic.join("c", { fields: { ...subscription([]), groupInstanceId: "one" } }),
  ],
} satisfies Cases;
