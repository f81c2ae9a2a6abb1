import { describe, expect, test } from "vitest";
import { leaderEpoch, nodeId, offset } from "../../../base/index.ts";
import { EventDescriber, ORDERS_ID } from "../../testing/eventDescriber.contract.ts";
import type { Of } from "../../testing/eventDescriber.contract.ts";

const ORDERS = { topic: "orders", partition: 0 };

/** The node appends a record as the leader, and responds. Returns the description of the response. */
function take(
  describer: EventDescriber,
  node: number,
  acks: 0 | 1 | -1,
  at: number,
): string | null {
  const place = { ...ORDERS, baseOffset: offset(at), lastOffset: offset(at) };
  const batch = { ...place, topicId: ORDERS_ID, leaderEpoch: leaderEpoch(node - 1) };
  describer.describe(node, { kind: "recordsAppended", ...batch, asLeader: true });
  const result = { errorCode: 0, acks, waitedFor: "replicas" } as const;
  return describer.describe(node, { kind: "produceAnswered", ...place, ...result });
}

/** n2 becomes the leader with the given log end offset. */
const led = (logEndOffset: number): Of<"partitionLeaderChanged"> => ({
  kind: "partitionLeaderChanged",
  ...ORDERS,
  topicId: ORDERS_ID,
  from: nodeId(1),
  to: nodeId(2),
  leaderEpoch: leaderEpoch(1),
  logEndOffset,
});

const truncated = (from: number, to: number): Of<"replicaTruncated"> => ({
  kind: "replicaTruncated",
  ...ORDERS,
  fromOffset: offset(from),
  toOffset: offset(to),
  committedCount: 0,
});

describe("the explanation of a lost record", () => {
  test.each([
    [0, "acks=0 did not wait for any disk"],
    [1, "acks=1 waited only for n1's disk"],
    [-1, "acks=all had promised durability"],
  ] as const)("covers acks=%i", (acks, why) => {
    const describer = EventDescriber.running();
    take(describer, 1, acks, 4);
    // Other nodes also learn of the new leader, but that is not a loss event.
    expect(describer.describe(3, led(4))).toBeNull();
    expect(describer.describe(2, led(4))).toBe(
      `2 bad: Offset 4 of orders-0 is lost. The new partition leader, n2, does not have it; ${why}.`,
    );
    expect(describer.describe(1, truncated(5, 4))).toBe(
      "2 bad: n1 truncated offset 4 of orders-0. " +
        "The partition leader does not have it, so data that n1 accepted is lost.",
    );
  });

  test("reports the strongest acks setting when several records are lost", () => {
    const describer = EventDescriber.running();
    take(describer, 1, 1, 3);
    take(describer, 1, 0, 5);
    expect(describer.describe(2, led(2))).toBe(
      "2 bad: Offsets 2 to 5 of orders-0 are lost. The new partition leader, n2, does not have them; " +
        "acks=1 waited only for n1's disk.",
    );
  });

  test("reports a record that a stale leader accepted after the leader change", () => {
    const describer = EventDescriber.running();
    describer.describe(2, led(4));
    expect(take(describer, 1, 1, 4)).toBe(
      "2 bad: n1 accepted offset 4 of orders-0, which is lost. " +
        "n2 is now the partition leader, but n1 does not know that.",
    );
    expect(take(describer, 2, 1, 4)).toContain("n2 acknowledged offset 4");
  });

  test("reports no loss if the new leader has the record", () => {
    const describer = EventDescriber.running();
    take(describer, 1, 1, 4);
    expect(describer.describe(2, led(5))).toBeNull();
    expect(describer.describe(1, truncated(6, 5))).toContain(
      "The partition leader does not have it.",
    );
  });
});
