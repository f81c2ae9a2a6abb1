import { expect, test } from "vitest";
import { Cluster } from "../../sim/testing/cluster.contract.ts";

test("a replaced disk does not reuse the producer IDs of the old one, whose records would look like retries", () => {
  const cluster = new Cluster({});
  const { world } = cluster;
  const load = {
    topic: "orders",
    acks: -1,
    recordsPerSecond: 10,
    keyCount: 1,
    valueBytes: 10,
  } as const;
  const produceOnce = (): number => {
    cluster.act({ kind: "startProducer", client: 2, idempotent: true, ...load });
    cluster.wait(1);
    const [producerId] = world.clients.flatMap((one) =>
      one.kind === "producer" ? one.producerId : [],
    );
    cluster.act({ kind: "stopClient", client: 2, crash: false });
    cluster.wait(1);
    return producerId!;
  };
  const first = produceOnce();
  // A producer's second request goes to n2.
  cluster.act({ kind: "kill", node: 2 });
  cluster.act({ kind: "repair", node: 2 });
  cluster.wait(8);
  expect(produceOnce()).toBeGreaterThan(first);
  expect(cluster.records(1)).toBe(world.history.acknowledged.length);
});
