/** A broker stops during a transaction. These cases run one at a time, so each checks several things. */
import { committed, QUIET } from "../../steps/groups.ts";
import { stop } from "../../steps/steps.ts";
import type { Cases, Role, Steps } from "../../steps/steps.ts";
import { topic } from "../../steps/topics.ts";
import { Producer, read } from "../../steps/transactions.ts";

const AT_LEADER = { to: "leader:$t" } as const;

/** Stops a broker while x has a transaction to commit, and y has one that is fenced afterwards. */
function interrupted(role: Role): Steps {
  const [x, y] = [new Producer(2), new Producer(1, "y")];
  const stableAt = (lastStableOffset: number, highWatermark: number) =>
    read(0, { ...AT_LEADER, until: { lastStableOffset, highWatermark } });
  return [
    topic("$t", { replicas: [1, 2, 3] }),
    x.init(),
    y.init(),
    x.transact("abort", AT_LEADER),
    x.write(AT_LEADER),
    x.sendOffsets([["$t", 0, 5]], QUIET),
    y.write(AT_LEADER),
    stop(role),
    x.describe({ omit: ["topics"] }),
    stableAt(3, 7),
    committed({ $t: [0] }, { until: ({ groups }) => groups[0].errorCode === "NONE" }),
    x.end("commit"),
    stableAt(5, 8),
    committed({ $t: [0] }),
    y.tryInit(),
    y.tryWrite(AT_LEADER),
    stableAt(9, 9),
  ];
}

export default {
  "transaction-coordinator": interrupted("transaction-coordinator:$x"),
  "group-coordinator": interrupted("coordinator:$g"),
  "partition-leader": interrupted("leader:$t"),
} satisfies Cases;
