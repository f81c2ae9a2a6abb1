import {
  elect,
  electPreferred,
  ledBy,
  placement,
  PREFERRED,
  reassign,
  UNCLEAN,
} from "../steps/admin.ts";
import type { Cases } from "../steps/steps.ts";
import { batch, filledTopic, produce, topic } from "../steps/topics.ts";

/** failover.ts has the elections that need a stopped broker. */
export default {
  preferred: [
    filledTopic("$t"),
    reassign("$t", [2, 1]),
    electPreferred("$t"),
    placement("$t"),
    ledBy("$t", 2),
    produce("$t", batch(1), { to: 2 }),
  ],
  "not-needed": [topic("$t"), elect(PREFERRED, { $t: [0] }), elect(UNCLEAN, { $t: [0] })],
  "unknown-topic": [elect(PREFERRED, { $t: [0] }), elect(UNCLEAN, { $t: [0] })],
  "unknown-partition": [topic("$t"), elect(PREFERRED, { $t: [0, 1, -1] })],
  "unknown-type": [topic("$t"), elect(2, { $t: [0] })],
  "partition-named-twice": [topic("$t"), elect(PREFERRED, { $t: [0, 0] })],
  "no-partitions": [topic("$t"), elect(PREFERRED, {}), elect(PREFERRED, { $t: [] })],
  "versions-and-brokers": [
    topic("$t"),
    [0, 1, 2].map((version) => elect(PREFERRED, { $t: [0] }, { version, to: version + 1 })),
  ],
} satisfies Cases;
