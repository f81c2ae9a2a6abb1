/** Subscriptions by name and by pattern, and the two assignors. */
import type { Struct } from "../../protocol/codec.ts";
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
  sixPartitions,
} from "../../steps/consumers.ts";
import { QUIET } from "../../steps/groups.ts";
import { send, settle, valuesOf } from "../../steps/steps.ts";
import type { Cases, Step, Steps } from "../../steps/steps.ts";
import { TIMEOUT_MS, topic } from "../../steps/topics.ts";

const UNIFORM = { serverAssignor: "uniform" };
const other = (partitions: number): Steps => topic("$u", { partitions, replicas: [1] });
const names = (...subscribedTopicNames: string[]): Struct => ({ subscribedTopicNames });
const deleteTopic = [
  send("DeleteTopics", 5, { topicNames: ["$t"], timeoutMs: TIMEOUT_MS }, QUIET),
  settle,
];

function joinAll(members: Readonly<Record<string, Struct>>, fields: Struct = {}): Steps {
  return Object.entries(members).map(([name, own]) => join(name, { ...fields, ...own }, QUIET));
}

const countOf = (assignment: Struct): number => valuesOf(assignment, "partitions").flat().length;

const targets = describe({
  show: ({ groups }) =>
    groups[0].members
      .map(({ memberId, targetAssignment }: Struct) => ({ memberId, ...targetAssignment }))
      .sort((a: Struct, b: Struct) => a["memberId"].localeCompare(b["memberId"])),
  omit: ["topicId"],
});

/** The uniform assignor may choose any partitions, and any member for a remainder. */
const shares = describe({
  show: ({ groups }) =>
    groups[0].members.map((it: Struct) => countOf(it["targetAssignment"])).sort(),
});

/** Kafka resolves a pattern in the background, so the member rejoins until it has that many partitions. */
function matching(subscribedTopicRegex: string, count: number, fields: Struct = {}): Step {
  return join(
    "a",
    { subscribedTopicNames: null, subscribedTopicRegex, ...fields },
    { until: ({ assignment }) => countOf(assignment) === count, mask: ["memberEpoch"] },
  );
}

export default {
  "two-topics": [fourPartitions, other(1), join("a", names("$t", "$u"))],
  "duplicate-names": [fourPartitions, join("a", names("$t", "$t")), describe()],
  "no-topics": [join("a", names()), describe()],
  "no-topics-after-a-leave": [pair(), leave("b"), join("c", names()), targets],
  "invalid-topic-name": [join("a", names("no spaces", ""))],
  "topic-created-later": [join("a"), fourPartitions, beat("a"), epochs()],
  "topic-deleted": [single(), deleteTopic, beat("a"), acknowledge("a"), epochs()],
  "topic-recreated": [single(), deleteTopic, topic("$t"), beat("a"), acknowledge("a")],
  "partitions-added": [single(), sixPartitions, beat("a")],
  "unrelated-topic": [single(), other(1), beat("a")],
  "subscribe-to-more": [single(), other(1), beat("a", names("$t", "$u"))],
  "subscribe-to-other": [single(), other(1), beat("a", names("$u")), acknowledge("a"), epochs()],
  unsubscribe: [pair(), beat("a", names()), acknowledge("a"), beat("b")],
  "unsubscribe-while-revoking": [
    other(2),
    revoking(names("$t", "$u")),
    beat("a", names("$t")),
    describe(),
    acknowledge("a"),
  ],
  "claim-after-revocation": [
    single(),
    beat("a", { ...names(), topicPartitions: [] }),
    beat("a", owning(0)),
    join("b"),
    beat("a"),
  ],
  "range-remainder": [fourPartitions, joinAll({ c: {}, a: {}, b: {} }), targets],
  "range-copartitions": [
    fourPartitions,
    other(4),
    joinAll({ a: {}, b: {} }, names("$t", "$u")),
    targets,
  ],
  "range-more-members": [other(2), joinAll({ a: {}, b: {}, c: {} }, names("$u")), targets],
  "range-different-topics": [
    fourPartitions,
    other(3),
    joinAll({ a: {}, b: names("$t", "$u"), c: names("$u") }),
    targets,
  ],
  "range-static-order": [
    fourPartitions,
    joinAll({ a: {}, b: { instanceId: "z" }, c: { instanceId: "y" } }),
    targets,
  ],
  "uniform-is-default": [fourPartitions, join("a", { serverAssignor: null }), epochs()],
  "uniform-across-topics": [
    fourPartitions,
    other(3),
    joinAll({ a: {}, b: {}, c: {} }, { ...UNIFORM, ...names("$t", "$u") }),
    shares,
  ],
  "uniform-different-topics": [
    fourPartitions,
    other(2),
    joinAll({ a: {}, b: names("$t", "$u"), c: names("$u") }, UNIFORM),
    shares,
  ],
  "uniform-is-sticky": [
    pair(),
    beat("a", UNIFORM),
    beat("b", UNIFORM),
    join("c", { ...UNIFORM, ...names("$u") }, QUIET),
    leave("c"),
    beat("a", owning(0, 1)),
    targets,
  ],
  "assignor-by-majority": [
    fourPartitions,
    joinAll({ a: {}, b: UNIFORM, c: UNIFORM }),
    epochs(),
    beat("c", { serverAssignor: "range" }, QUIET),
    epochs(),
  ],
  "unknown-assignor": [join("a", { serverAssignor: "sticky" }), describe()],
  pattern: [
    fourPartitions,
    other(1),
    matching("$t|$u", 5),
    describe({ mask: ["groupEpoch", "assignmentEpoch", "memberEpoch"] }),
  ],
  "pattern-matches-whole-name": [fourPartitions, topic("$tt"), matching("$t", 4)],
  "pattern-and-names": [fourPartitions, other(1), matching("$u.*", 5, names("$t"))],
  "pattern-in-re2-syntax": [topic("$t1"), matching("(?i)$t(?P<n>[[:digit:]])\\z", 1)],
  "pattern-that-backtracks": [topic(`$t${"a".repeat(60)}`), other(1), matching("$t(a+)+b|$u", 1)],
  "pattern-removed": [
    fourPartitions,
    matching("$t", 4),
    beat("a", { subscribedTopicRegex: "" }, { mask: ["memberEpoch"] }),
  ],
  "pattern-matches-new-topic": [
    fourPartitions,
    matching("$t|$u", 4),
    other(1),
    matching("$t|$u", 5),
  ],
  "pattern-invalid": [
    ["[", "*", "(?=a)", "(a)\\1", "a{1001}"].map((subscribedTopicRegex) =>
      join("a", { subscribedTopicRegex }),
    ),
    describe(),
  ],
} satisfies Cases;
