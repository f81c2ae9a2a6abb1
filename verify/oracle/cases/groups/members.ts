/** SyncGroup, Heartbeat, LeaveGroup, and the timeouts of sessions and rebalances. */
import {
  arrive,
  by,
  commit,
  describe,
  enter,
  first,
  gather,
  heartbeat,
  join,
  joined,
  leave,
  pair,
  QUIET,
  rebalancing,
  sharedTopic,
  single,
  stable,
  state,
  STATIC_PAIR,
  STRANGER,
  sync,
  versions,
} from "../../steps/groups.ts";
import { receive, sleep } from "../../steps/steps.ts";
import type { Cases } from "../../steps/steps.ts";

const named = (protocolType: string, protocolName: string) => ({
  fields: { protocolType, protocolName },
});
const assigning = (assignment: string) => ({
  fields: { assignments: [{ memberId: "@a.memberId", assignment }] },
});
const rebalanceIn = (rebalanceTimeoutMs: number) => ({ rebalanceTimeoutMs });
const SHORT = { sessionTimeoutMs: 6_000 };
const NO_GROUP = { fields: { groupId: "", memberId: "" } };
/** No response shows that the coordinator has received the follower's request, so a pause has to do. */
const followerWaits = [
  gather({ a: {}, b: {} }),
  sync("b", 2, [], { on: "b", as: "sync", later: true }),
  sleep(2_000),
];

export default {
  "sync-every-version": [
    single,
    versions(0, 5).map((version) => sync("a", 1, [], { version, ...named("consumer", "range") })),
  ],
  "sync-follower-waits-for-leader": [
    followerWaits,
    sync("a", 2, ["a", "b"]),
    receive("sync"),
    state("Stable", 2),
  ],
  "sync-second-assignment-is-ignored": [single, sync("a", 1, [], assigning("changed"))],
  "sync-wrong-generation": [single, sync("a", 2, ["a"])],
  "sync-unknown-group-and-member": [sync("a", 1, [], STRANGER), single, sync("a", 1, [], STRANGER)],
  "sync-wrong-protocol": [
    single,
    [named("consumer", "sticky"), named("connect", "range")].map((options) =>
      sync("a", 1, [], { version: 5, ...options }),
    ),
  ],
  "sync-v5-without-protocol": [
    gather({ a: {} }),
    sync("a", 1, ["a"], { version: 5 }),
    state("CompletingRebalance", 1),
    sync("a", 1, [], { version: 5, ...NO_GROUP }),
  ],
  "sync-during-rebalance": [rebalancing, sync("a", 1)],
  "sync-interrupted-by-new-member": [
    followerWaits,
    arrive("c", 3),
    receive("sync"),
    sync("a", 2, ["a", "b"]),
  ],
  "sync-assignment-larger-than-a-batch": [
    gather({ a: {} }),
    sync("a", 1, [], assigning("x".repeat(1_200_000))),
    state("PreparingRebalance", 1),
  ],
  "heartbeat-every-version": [
    single,
    versions(0, 4).map((version) => heartbeat("a", 1, { version })),
  ],
  "heartbeat-wrong-generation": [
    single,
    [-1, 0, 2].map((generation) => heartbeat("a", generation)),
  ],
  "heartbeat-unknown-group": [heartbeat("a", 1, STRANGER), describe()],
  "heartbeat-empty-group-id": heartbeat("a", 1, NO_GROUP),
  "leave-every-version": versions(0, 5).map((version) => [
    enter(`v${version}`, QUIET),
    leave([`v${version}`], { version }),
    state("Empty"),
  ]),
  "leave-twice": [
    single,
    leave(["a"]),
    leave(["a"]),
    leave(["a"], { version: 2 }),
    heartbeat("a", 1),
  ],
  "leave-leader": [pair, leave(["a"]), heartbeat("b", 2), join("b")],
  "leave-unknown-group": leave([STRANGER.fields]),
  "leave-empty-group-id": leave([STRANGER.fields], NO_GROUP),
  "leave-empty-batch": [single, leave([]), heartbeat("a", 1)],
  "leave-batch-with-unknown-member": [
    pair,
    leave([STRANGER.fields, "b"]),
    state("PreparingRebalance", 1),
  ],
  "leave-batch-during-rebalance": [
    rebalancing,
    leave(["a", "b"]),
    state("Empty"),
    joined("b"),
    enter("c"),
  ],
  "leave-by-instance-id": [
    stable(STATIC_PAIR),
    leave([STATIC_PAIR.b], { version: 3 }),
    state("PreparingRebalance", 1),
    heartbeat("b", 2),
  ],
  "leave-by-unknown-instance-id": [
    stable(STATIC_PAIR),
    leave([{ groupInstanceId: "three" }]),
    state("Stable", 2),
  ],
  "leave-pending-member": [first("a"), leave(["a"]), join("a")],
  "leave-pending-member-of-stable-group": [single, first("b"), leave(["b"]), heartbeat("a", 1)],
  "leave-completes-rebalance": [rebalancing, leave(["a"]), joined("b")],
  "session-of-only-member": [
    sharedTopic,
    stable({ a: SHORT }),
    state("Empty"),
    heartbeat("a", 1),
    commit([["$t", 0, 1]], by("a", 1)),
    join("a"),
  ],
  "session-of-leader": [
    stable({ a: SHORT, b: {} }),
    state("PreparingRebalance", 1),
    heartbeat("b", 2),
    join("b"),
  ],
  "heartbeats-keep-session": [
    stable({ a: SHORT }),
    versions(1, 8).map(() => [sleep(1_000), heartbeat("a", 1, QUIET)]),
    state("Stable", 1),
  ],
  "waiting-join-outlasts-session": [
    single,
    arrive("b", 2, SHORT),
    sleep(8_000),
    join("a"),
    joined("b"),
  ],
  "rebalance-drops-dynamic-member": [
    stable({ a: rebalanceIn(5_000) }),
    enter("b", { fields: rebalanceIn(5_000) }),
    heartbeat("a", 1),
  ],
  "rebalance-keeps-static-member": [
    stable({ a: { ...STATIC_PAIR.a, ...rebalanceIn(5_000) } }),
    enter("b", { fields: rebalanceIn(5_000) }),
    heartbeat("a", 1),
  ],
  "longest-rebalance-timeout-counts": [
    stable({ a: rebalanceIn(4_000) }),
    arrive("b", 2),
    sleep(7_000),
    join("a"),
    joined("b"),
  ],
  "leader-never-syncs": [
    gather({ a: rebalanceIn(7_000), b: rebalanceIn(7_000) }),
    sync("b", 2),
    heartbeat("a", 2),
    join("b"),
  ],
  "pending-member-expires": [single, first("b", { fields: SHORT }), join("a"), join("b")],
} satisfies Cases;
