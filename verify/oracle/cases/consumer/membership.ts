/** Joining, reconciling, leaving and fencing in the consumer group protocol. */
import {
  acknowledge,
  beat,
  describe,
  epochs,
  fourPartitions,
  join,
  leave,
  owning,
  pair,
  revoking,
  single,
  tryBeat,
} from "../../steps/consumers.ts";
import { QUIET } from "../../steps/groups.ts";
import { stop } from "../../steps/steps.ts";
import type { Cases } from "../../steps/steps.ts";

const [ONE, TWO] = [{ instanceId: "one" }, { instanceId: "two" }];
const PREVIOUS = { memberEpoch: "@a.memberEpoch-1" };
const pause = leave("a", { ...ONE, memberEpoch: -2 });

export default {
  join: [fourPartitions, join("a"), describe(), acknowledge("a"), beat("a"), epochs()],
  "join-v0": [fourPartitions, join("a", { memberId: "" }, { version: 0 }), epochs()],
  "join-v0-with-id": [fourPartitions, join("a", {}, { version: 0 })],
  "join-retried": [single(), join("a"), epochs()],
  "full-heartbeat": [
    single(),
    beat("a", { rebalanceTimeoutMs: 120_000, subscribedTopicNames: ["$t"], ...owning(0, 1, 2, 3) }),
    beat("a", { subscribedTopicNames: ["$t"] }),
  ],
  "second-member": [
    single(),
    join("b"),
    describe(),
    beat("a"),
    beat("b"),
    epochs(),
    acknowledge("a"),
    epochs(),
    beat("b"),
    epochs(),
  ],
  "not-yet-revoked": [revoking(), beat("a"), beat("a", owning(0, 1, 2)), beat("b"), describe()],
  "revokes-everything": [revoking(), beat("a", { topicPartitions: [] }), beat("b")],
  "third-member-while-revoking": [
    revoking(),
    join("c"),
    beat("a", owning(0, 1)),
    beat("b"),
    beat("c"),
    epochs(),
  ],
  "joiner-leaves-while-revoking": [revoking(), leave("b"), beat("a"), beat("a", owning(0, 1))],
  "owner-leaves-while-revoking": [revoking(), leave("a"), beat("b"), epochs()],
  "rejoin-while-revoking": [revoking(), join("a"), beat("b")],
  "rebalance-timeout": [
    revoking({ rebalanceTimeoutMs: 200 }),
    epochs({ until: { members: 1 } }),
    beat("b"),
    tryBeat("a"),
    join("a"),
  ],
  leave: [pair(), leave("a"), epochs(), beat("b"), epochs()],
  "last-member-leaves": [single(), leave("a"), describe(), tryBeat("a"), join("a")],
  "leave-twice": [single(), leave("a"), leave("a")],
  "unknown-member": [single(), tryBeat("m", { memberEpoch: 1 }), leave("m")],
  "unknown-group": [tryBeat("a", { memberEpoch: 1 }), leave("a"), describe()],
  "future-epoch": [single(), tryBeat("a", { memberEpoch: "@a.memberEpoch+1" }), beat("a")],
  "previous-epoch": [
    pair(),
    tryBeat("a", PREVIOUS),
    tryBeat("a", { ...PREVIOUS, ...owning(0, 1, 2) }),
    tryBeat("a", { ...PREVIOUS, ...owning(0, 1) }),
  ],
  "older-epoch": [
    pair(),
    leave("b"),
    beat("a", {}, QUIET),
    tryBeat("a", { memberEpoch: "@a.memberEpoch-2", ...owning(0) }),
  ],
  "member-details": [
    single({ rackId: "east" }),
    beat("a", { rackId: "west", rebalanceTimeoutMs: 5_000 }, { clientId: "other" }),
    describe(),
  ],
  "static-pause": [pair(ONE, TWO), pause, describe(), beat("b")],
  "static-replaced": [pair(ONE, TWO), pause, join("c", ONE), epochs(), tryBeat("a", ONE)],
  "static-returns": [pair(ONE, TWO), pause, join("a", ONE), epochs()],
  "static-returns-with-other-topics": [
    single(ONE),
    pause,
    join("c", { ...ONE, subscribedTopicNames: ["$u"] }),
    epochs(),
  ],
  "static-unreleased": [single(ONE), join("b", ONE), epochs()],
  "static-rejoins-unreleased": [single(ONE), join("a", ONE)],
  "static-wrong-member": [
    single(ONE),
    tryBeat("m", { ...ONE, memberEpoch: "@a.memberEpoch" }),
    leave("m", { ...ONE, memberEpoch: -2 }),
    leave("m", ONE),
  ],
  "static-unknown-instance": [
    single(ONE),
    tryBeat("a", TWO),
    leave("a", { ...TWO, memberEpoch: -2 }),
  ],
  "static-leaves-for-good": [pair(ONE, TWO), leave("a", ONE), beat("b"), epochs()],
  "static-paused-keeps-partitions": [single(ONE), pause, join("b", TWO), beat("b"), join("c", ONE)],
  "static-pause-while-revoking": [revoking(ONE, TWO), pause, beat("b"), describe()],
  "coordinator-failover": [
    revoking(ONE, TWO),
    stop("coordinator:$g"),
    describe({ until: { members: 2 } }),
    beat("b"),
    acknowledge("a"),
    beat("b"),
    join("c", ONE),
  ],
} satisfies Cases;
