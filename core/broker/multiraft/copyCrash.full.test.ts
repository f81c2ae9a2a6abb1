import { expect, test } from "vitest";
import { isIndexFile } from "../segments/segmentIndexFile.ts";
import { LaggingMember } from "./testing/laggingMember.ts";

test.each(["kept", "expired", "compacted"] as const)(
  "a power failure at any operation of a copy loses nothing (%s records)",
  (policy) => {
    let stop = 0;
    for (let hasFailed = true; hasFailed; stop++) {
      const cluster = new LaggingMember(policy);
      const { member } = cluster;
      cluster.fallBehind();
      cluster.restart(member);
      cluster.runUntil(() => cluster.incoming !== null);
      let left = stop;
      // Indexes are only hints, and would double the number of runs.
      cluster.hasPower = (id, operation) =>
        id !== member || ("file" in operation && isIndexFile(operation.file)) || left-- > 0;
      cluster.runMs(500);
      hasFailed = left < 0;
      cluster.kill(member, [0, 75, Infinity][stop % 3], stop % 2 === 0);
      cluster.hasPower = () => true;
      expect(cluster.restart(member).stopped).toBeNull();
      cluster.expectCaughtUp();
    }
    expect(stop).toBeGreaterThan(20);
  },
  120_000,
);
