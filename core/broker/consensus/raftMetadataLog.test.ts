import { expect, test } from "vitest";
import { TestCluster } from "../testing/testCluster.ts";

const SECOND_US = 1_000_000;
const INIT_PRODUCER_ID = {
  api: "initProducerId",
  transactionalId: null,
  transactionTimeoutMs: 0,
  producerId: -1,
  producerEpoch: -1,
} as const;

test("a follower that waits for one Ready proposes a command once, however often it retries", () => {
  const cluster = new TestCluster(3, { brokerSessionTimeoutUs: 60 * SECOND_US });
  cluster.boot();
  const { controller } = cluster;
  const { id } = cluster.alive.find((broker) => broker !== controller)!;
  const { appliedIndex } = controller;

  cluster.step(id, { kind: "holdStage", stage: "advance", on: true });
  cluster.run(SECOND_US);
  for (let second = 0; second < 10; second++) {
    cluster.request(id, INIT_PRODUCER_ID);
    cluster.run(SECOND_US);
  }
  const last = cluster.request(id, INIT_PRODUCER_ID);
  cluster.step(id, { kind: "holdStage", stage: "advance", on: false });
  cluster.runUntil(() => last.response !== null);

  expect(last.response).toMatchObject({ errorCode: 0 });
  cluster.run(SECOND_US);
  expect(controller.appliedIndex - appliedIndex).toBeLessThanOrEqual(2);
});
