/** JoinGroup of dynamic and static members. */
import type { Struct } from "../../protocol/codec.ts";
import {
  arrive,
  by,
  commit,
  committed,
  describe,
  enter,
  first,
  gather,
  heartbeat,
  join,
  joined,
  leave,
  listed,
  pair,
  protocols,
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

const TWO = { fields: STATIC_PAIR.b };
const ONE = { fields: STATIC_PAIR.a };
const LONGEST = { rebalanceTimeoutMs: 2 ** 31 - 1 };
const UNUSUAL = { fields: { groupId: "$g Grüße / 消费者 🙂" } };
const startsWith =
  (prefix: string) =>
  ({ memberId }: Struct) =>
    memberId.startsWith(prefix);

export default {
  "every-version": versions(0, 9).map((version) =>
    first(`v${version}`, { version, fields: { groupId: `$g${version}` } }),
  ),
  "member-id-required": [first("a"), state("Empty"), join("a"), state("CompletingRebalance", 1)],
  "member-id-starts-with-client-id": first("a", {
    clientId: "billing",
    show: startsWith("billing-"),
  }),
  "empty-group-id": first("a", { fields: { groupId: "" } }),
  "unusual-group-id": [
    sharedTopic,
    enter("a", UNUSUAL),
    sync("a", 1, ["a"], UNUSUAL),
    commit([["$t", 0, 1]], by("a", 1, UNUSUAL.fields)),
    committed(null, UNUSUAL),
    listed({}, UNUSUAL.fields.groupId),
  ],
  "unknown-member-of-unknown-group": [first("a", STRANGER), describe()],
  "session-timeout-limits": [-1, 0, 5_999, 6_000, 1_800_000, 1_800_001].map((sessionTimeoutMs) =>
    first("a", { fields: { sessionTimeoutMs } }),
  ),
  "largest-rebalance-timeout": [
    stable({ a: LONGEST, b: LONGEST }),
    state("Stable", 2),
    heartbeat("a", 2),
  ],
  "no-protocols": [first("a", { fields: { protocols: [] } }), state("Empty")],
  "empty-protocol-type": first("a", { fields: { protocolType: "" } }),
  "other-protocol-type": [
    single,
    first("b", { fields: { protocolType: "connect" } }),
    state("Stable", 1),
  ],
  "no-common-protocol": [
    single,
    first("b", { fields: protocols(["roundrobin", "sticky"]) }),
    state("Stable", 1),
  ],
  "only-member-changes-protocol": [
    single,
    join("a", { fields: protocols(["sticky"]) }),
    state("Stable", 1),
  ],
  "selects-common-protocol": [
    stable({ a: protocols(["sticky", "range"]), b: protocols(["roundrobin", "range"]) }),
    describe(),
  ],
  "tied-vote": [
    stable({ a: protocols(["sticky", "range"]), b: protocols(["range", "sticky"]) }),
    describe(),
  ],
  "tied-vote-reversed": [
    stable({ a: protocols(["range", "sticky"]), b: protocols(["sticky", "range"]) }),
    describe(),
  ],
  "protocol-upgrade-after-leave": [
    stable({ a: protocols(["cooperative-sticky", "range"]), b: {} }),
    leave(["b"]),
    join("a", { fields: protocols(["cooperative-sticky", "range"]) }),
  ],
  "second-member": [
    rebalancing,
    heartbeat("a", 1),
    join("a"),
    joined("b"),
    state("CompletingRebalance", 2),
  ],
  "leader-rejoins-unchanged": [
    pair,
    join("a", { later: true }),
    state("PreparingRebalance", 2),
    join("b"),
    joined("a"),
  ],
  "follower-rejoins-unchanged": [pair, join("b"), state("Stable", 2), sync("b", 2)],
  "repeated-before-sync": [
    gather({ a: {}, b: {} }),
    join("a"),
    join("b"),
    state("CompletingRebalance", 2),
  ],
  "retried-while-waiting": [
    rebalancing,
    join("b", { on: "retry", later: true }),
    sleep(2_000),
    join("a"),
    joined("b"),
  ],
  "large-metadata-reaches-leader": [
    enter("a", {
      fields: {
        protocolType: "connect",
        protocols: [{ name: "range", metadata: "x".repeat(300_000) }],
      },
    }),
    sync("a", 1, ["a"]),
  ],
  "generation-continues-after-empty": [single, leave(["a"]), enter("b")],
  "group-with-simple-offsets": [sharedTopic, commit([["$t", 0, 5]]), enter("a"), committed()],
  "pending-member-does-not-start-rebalance": [
    single,
    first("b"),
    heartbeat("a", 1),
    state("Stable", 1),
  ],
  "pending-member-with-instance-id": [first("a"), join("a", ONE)],
  "static-without-member-id": [
    first("a", ONE),
    first("b", { fields: { groupId: "$h", ...ONE.fields }, show: startsWith("one-") }),
  ],
  "static-follower-restarts": [
    stable(STATIC_PAIR),
    first("c", TWO),
    sync("c", 2),
    heartbeat("a", 2),
    state("Stable", 2),
  ],
  "static-leader-restarts": [
    stable(STATIC_PAIR),
    first("c", ONE),
    sync("c", 2),
    state("Stable", 2),
  ],
  "static-leader-restarts-v8": [stable(STATIC_PAIR), first("c", { ...ONE, version: 8 })],
  "static-old-instance-is-fenced": [
    sharedTopic,
    stable(STATIC_PAIR),
    first("c", TWO),
    heartbeat("b", 2, TWO),
    sync("b", 2, [], TWO),
    commit([["$t", 0, 1]], by("b", 2, TWO.fields)),
    join("b", TWO),
    leave([{ memberId: "@b.memberId", ...TWO.fields }]),
  ],
  "static-old-id-without-instance-id": [
    sharedTopic,
    stable(STATIC_PAIR),
    first("c", TWO),
    heartbeat("b", 2, { version: 2 }),
    commit([["$t", 0, 1]], { ...by("b", 2), version: 6 }),
  ],
  "static-restart-with-other-subscription": [
    stable({ a: ONE.fields }),
    first("b", { fields: { ...ONE.fields, ...protocols(["range"], ["orders"]) } }),
    state("Stable", 1),
  ],
  "static-restart-before-sync": [
    gather({ a: ONE.fields }),
    first("b", ONE),
    state("CompletingRebalance", 1),
  ],
  "static-restart-fences-waiting-join": [
    single,
    arrive("b", 2, TWO.fields),
    first("c", { ...TWO, later: true }),
    receive("b", { quiet: false }),
    join("a"),
    receive("c"),
  ],
  "static-unknown-instance-with-member-id": [
    sharedTopic,
    single,
    heartbeat("a", 1, TWO),
    sync("a", 1, [], TWO),
    commit([["$t", 0, 1]], by("a", 1, TWO.fields)),
    join("a", TWO),
  ],
} satisfies Cases;
