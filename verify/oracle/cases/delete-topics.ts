import type { Struct } from "../protocol/codec.ts";
import { admin, shape } from "../steps/admin.ts";
import type { AdminOptions } from "../steps/admin.ts";
import { describe, ofTopic } from "../steps/configs.ts";
import { settle } from "../steps/steps.ts";
import type { Cases, Step } from "../steps/steps.ts";
import { batch, fetch, filledTopic, metadata, produce, topic } from "../steps/topics.ts";

function remove(topics: readonly Struct[], options?: AdminOptions): Step {
  const topicNames = topics.map(({ name }) => name);
  return admin("DeleteTopics", 6, { topics, topicNames }, options);
}

const BY_NAME = { name: "$t" };
const BY_ID = { topicId: "$t" };

export default {
  "by-name": [
    filledTopic("$t"),
    remove([BY_NAME]),
    shape("$t"),
    produce("$t", batch(1)),
    fetch("$t", 0),
  ],
  "by-id": [topic("$t"), remove([BY_ID]), shape("$t"), fetch("$t", 0, { version: 13 })],
  versions: [1, 2, 3, 4, 5].map((version) => [
    topic(`$t${version}`),
    remove([{ name: `$t${version}` }, { name: "$unknown" }], { version }),
  ]),
  "name-and-id": [topic("$t"), remove([{ ...BY_NAME, ...BY_ID }]), shape("$t")],
  "neither-name-nor-id": [remove([{}])],
  "no-topics": [remove([])],
  "unknown-id": [remove([BY_ID])],
  "invalid-name": [remove([{ name: "$t a" }, { name: "" }])],
  "known-and-unknown": [topic("$t"), remove([BY_NAME, { name: "$unknown" }]), shape("$t")],
  "named-twice": [
    topic("$t"),
    remove([BY_NAME, BY_NAME]),
    remove([BY_NAME, BY_NAME], { version: 5 }),
    remove([BY_ID, BY_ID]),
    shape("$t"),
  ],
  "by-name-and-by-id": [topic("$t"), remove([BY_NAME, BY_ID]), shape("$t")],
  "already-deleted": [topic("$t"), remove([BY_NAME]), remove([BY_NAME]), remove([BY_ID])],
  "at-every-broker": [1, 2, 3].map((to) => [
    topic(`$t${to}`),
    remove([{ name: `$t${to}` }], { to }),
  ]),
  "recreated-is-new": [
    filledTopic("$t", { configs: { "retention.ms": 3_600_000 } }),
    remove([BY_NAME], { as: "old" }),
    topic("$t"),
    remove([{ topicId: "@old.responses.0.topicId" }]),
    settle,
    metadata("$t"),
    produce("$t", batch(1)),
    describe(ofTopic("$t"), ["retention.ms"]),
  ],
} satisfies Cases;
