import { describe, expect, test } from "vitest";
import { MovingTopics } from "../../../broker/testing/movingTopics.ts";
import { Readiness } from "./readiness.ts";

const SECOND_US = 1_000_000;
const ALL_BROKERS = -1;
const CATCHING_UP = "The broker is catching up on 1 partition: a-0.";

/** Restarts a broker, and runs until it is in service, which is when /healthz passes. */
function restarted(cluster: MovingTopics, id: number, readiness = new Readiness()): Readiness {
  const broker = cluster.restart(id);
  const step = broker.step.bind(broker);
  broker.step = (input, atUs, moreFollow) => {
    step(input, atUs, moreFollow);
    readiness.stepped(broker, input);
  };
  cluster.runUntil(() => broker.isInService);
  return readiness;
}

/** Stops a broker for so long that it misses records. */
function fallBehind(cluster: MovingTopics, id: number): void {
  cluster.kill(id);
  cluster.run(12 * SECOND_US);
  for (let left = 20; left > 0; left--) expect(cluster.write("a")).toBe(0);
  cluster.run(3 * SECOND_US);
}

function throttle(cluster: MovingTopics, rate: number | null): void {
  cluster.alter("a", { "leader.replication.throttled.replicas": "*" });
  cluster.alter(ALL_BROKERS, { "leader.replication.throttled.rate": rate });
}

/** Withholds the records that a broker lacks, but not the metadata. */
function withhold(cluster: MovingTopics, id: number): void {
  cluster.fateOf = (_, to, message) => {
    const isFetched = message.kind === "response" && message.response.api === "fetch";
    const isAppended = message.kind === "raft" && (message.group ?? 0) !== 0;
    return to === id && (isFetched || isAppended) ? "lost" : "arrives";
  };
}

function deliverAll(cluster: MovingTopics): void {
  cluster.fateOf = () => "arrives";
  cluster.run(15 * SECOND_US);
}

describe.each(["isr", "raft"])("in %s mode, a broker", (mode) => {
  function placed(replicas: readonly number[], nodeCount = 3): MovingTopics {
    const cluster = new MovingTopics(nodeCount);
    cluster.place("a", mode, replicas, 3);
    return cluster;
  }

  test("is ready once its replica has caught up, and stays ready until it starts again", () => {
    const cluster = placed([1, 2, 3]);
    fallBehind(cluster, 3);
    withhold(cluster, 3);
    const readiness = restarted(cluster, 3);
    cluster.run(5 * SECOND_US);
    expect(readiness.problem()).toBe(CATCHING_UP);
    deliverAll(cluster);

    withhold(cluster, 3);
    cluster.send("a");
    cluster.run(40 * SECOND_US);
    const { isr, lagging = [] } = cluster.partition("a");
    expect(isr.filter((node) => !lagging.includes(node))).toEqual([1, 2]);
    expect(readiness.problem()).toBeNull();
    expect(restarted(cluster, 3, readiness).problem()).toBe(CATCHING_UP);
  });

  test("waits for an offline partition only after it has returned", () => {
    const cluster = placed([1, 2, 3], 5);
    fallBehind(cluster, 3);
    for (const id of [1, 2]) cluster.kill(id);
    cluster.restart(3);
    cluster.run(15 * SECOND_US);
    withhold(cluster, 3);
    const readiness = restarted(cluster, 3);
    expect(readiness.problem()).toBeNull();
    for (const id of [1, 2]) cluster.restart(id);
    cluster.run(10 * SECOND_US);
    expect(readiness.problem()).toBe(CATCHING_UP);
    deliverAll(cluster);
    expect(readiness.problem()).toBeNull();
  });

  test("becomes ready after a restart of all brokers", () => {
    const cluster = placed([1, 2, 3]);
    fallBehind(cluster, 3);
    for (const id of [1, 2]) cluster.restart(id);
    const readiness = restarted(cluster, 3);
    cluster.run(10 * SECOND_US);
    expect(readiness.problem()).toBeNull();
  });

  test.each([0, 1])("does not wait for a replica that a move adds at %i bytes/s", (rate) => {
    const cluster = placed([1, 2]);
    throttle(cluster, rate);
    cluster.reassign("a", [1, 2, 3]);
    expect(restarted(cluster, 3).problem()).toBeNull();
    expect(cluster.isMoving("a")).toBe(true);
  });

  test("waits for an original replica during a move, unless a pause keeps it behind", () => {
    const cluster = placed([1, 2, 3], 4);
    throttle(cluster, 1);
    cluster.reassign("a", [1, 3, 4]);
    fallBehind(cluster, 3);
    withhold(cluster, 3);
    const readiness = restarted(cluster, 3);
    expect(readiness.problem()).toBe(CATCHING_UP);
    throttle(cluster, 0);
    deliverAll(cluster);
    expect([readiness.problem(), cluster.isMoving("a")]).toEqual([null, true]);
  });

  test("does not wait for a deleted topic", () => {
    const cluster = placed([1, 2, 3]);
    fallBehind(cluster, 3);
    withhold(cluster, 3);
    const readiness = restarted(cluster, 3);
    cluster.administer(cluster.controller.id, { kind: "deleteTopic", topic: "a" });
    cluster.run(SECOND_US);
    expect(readiness.problem()).toBeNull();
  });
});
