import { expect, test, vi } from "vitest";
import type { Broker } from "../../../broker/index.ts";
import type { Recovery } from "../../../broker/storage/recover.ts";
import { adminResult, topicRequest, TestCluster } from "../../../broker/testing/testCluster.ts";
import { EventLog } from "../log/eventLog.ts";
import { parseExposition } from "../metrics/testing/parseExposition.ts";
import { Monitor } from "./monitor.ts";

const SECOND_US = 1_000_000;

/** Starts a cluster with a topic, and monitors the broker that `choose` picks. */
function monitored(size: number, choose = (cluster: TestCluster): Broker => cluster.broker(1)) {
  const cluster = new TestCluster(size, size === 1 ? { peers: [] } : {});
  cluster.boot();
  const broker = choose(cluster);
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const log = new EventLog({ node: broker.id, format: "text", level: "debug", write });
  const monitor = new Monitor(log, true);
  monitor.stepped(broker, null, [], 0);
  const [step, takeOutputs] = [broker.step.bind(broker), broker.takeOutputs.bind(broker)];
  broker.step = (input, atUs, moreFollow) => {
    step(input, atUs, moreFollow);
    const outputs = takeOutputs();
    monitor.stepped(broker, input, outputs, atUs);
    broker.takeOutputs = () => ((broker.takeOutputs = takeOutputs), outputs);
  };
  cluster.request(broker.id, topicRequest("orders", 3, size));
  cluster.run(SECOND_US);
  const others = cluster.alive.filter((one) => one !== broker).map(({ id }) => id);
  return {
    cluster,
    broker,
    others,
    monitor,
    log: (): string => lines.join("\n"),
    healthProblem: (): string | null => monitor.metrics!.healthProblem(),
    metric: (name: string) => parseExposition(monitor.metrics!.metrics()).get(`chronik_${name}`),
    health: () => {
      const request = cluster.administer(broker.id, { kind: "health" });
      cluster.runUntil(() => request.response !== null);
      return monitor.amended(adminResult(request)).result;
    },
  };
}

const controller = (cluster: TestCluster): Broker => cluster.controller;
const follower = (cluster: TestCluster): Broker =>
  cluster.alive.find((one) => one !== cluster.controller)!;

test.each([
  ["the controller", controller],
  ["a follower", follower],
])("%s reports losing and regaining the quorum", (_, choose) => {
  const { cluster, others, log, healthProblem, metric } = monitored(3, choose);
  const state = () =>
    ["healthy", "brokers_alive", "partitions_offline", "partitions_under_replicated"].map(metric);
  expect(state()).toEqual([1, 3, 0, 0]);
  for (const id of others) cluster.kill(id);
  cluster.run(6 * SECOND_US);
  expect(healthProblem()).toMatch(/^No controller is reachable/);
  expect(state()).toEqual([0, 1, 2, 1]);
  expect(log().match(/WARN Health check failed\. No controller/g)).toHaveLength(1);
  for (const id of others) cluster.restart(id);
  cluster.run(15 * SECOND_US);
  expect(state()).toEqual([1, 3, 0, 0]);
  expect(log()).toContain("Health check passed again.");
});

test("a rejected peer is named as the cause of a lost quorum, but does not fail a healthy broker", () => {
  const { cluster, others, monitor, log, healthProblem } = monitored(3);
  const reason = "n2 runs release 0.6.0, which is too old.";
  const recovery = { ok: true, event: null } as Recovery;
  monitor.recovered(
    recovery,
    { problem: null },
    { rejections: () => [reason], unreachable: () => [] },
  );
  expect([healthProblem(), monitor.metrics!.healthWarnings()]).toEqual([null, [reason]]);
  for (const id of others) cluster.kill(id);
  cluster.run(6 * SECOND_US);
  expect(healthProblem()).toBe(`No controller is reachable. ${reason}`);
  expect(log()).toContain(`WARN Health check failed. No controller is reachable. ${reason}`);
});

test("an election does not fail the health check", () => {
  const { cluster, log, metric } = monitored(3, follower);
  cluster.kill(cluster.controller.id);
  cluster.run(10 * SECOND_US);
  expect(log()).not.toContain("Health check failed");
  expect([metric("healthy"), metric("brokers_alive")]).toEqual([1, 2]);
});

test("a restarted broker is unhealthy until the cluster registers it again, even if its stored metadata lists it", () => {
  const { cluster, broker, monitor, healthProblem } = monitored(3, follower);
  cluster.kill(broker.id);
  monitor.stepped(cluster.restart(broker.id), null, [], 0);
  expect(healthProblem()).toBe("The broker has not joined the cluster yet.");
});

test("a broker is unhealthy as soon as it starts shutting down", () => {
  const { cluster, healthProblem } = monitored(3);
  cluster.step(1, { kind: "handOver" });
  expect(healthProblem()).toBe("The broker is shutting down.");
});

test("a broker that is out of service fails the health check, and logs each reason once", () => {
  const { cluster, broker, healthProblem, log } = monitored(3);
  const reason = vi.spyOn(broker, "outOfService", "get");
  for (const text of ["The disk is empty.", "The disk was removed."]) {
    reason.mockReturnValue(text);
    cluster.run(SECOND_US);
    expect(healthProblem()).toBe(text);
  }
  expect(log().match(/WARN Health check failed\. The disk/g)).toHaveLength(2);
});

test('a full disk fails both /healthz and "cluster health" on a standalone broker', () => {
  const { cluster, healthProblem, health } = monitored(1);
  expect(health()?.facts).toEqual([{ name: "health", value: "healthy" }]);
  cluster.disk(1).roomBytes = 0;
  cluster.produce(1, "orders", 0, "order", 1);
  cluster.run(SECOND_US);
  expect(healthProblem()).toBe("The disk is full.");
  expect(health()).toMatchObject({
    facts: [{ name: "health", value: "critical" }],
    rows: [["The disk is full.", "n1"]],
  });
});

test("a disk that hangs fails the health check", () => {
  const { cluster, healthProblem } = monitored(1);
  cluster.run(10 * SECOND_US);
  expect(healthProblem()).toBeNull();
  cluster.diskUs.set(1, 60 * SECOND_US);
  cluster.produce(1, "orders", 0, "order", 1);
  cluster.run(6 * SECOND_US);
  expect(healthProblem()).toBe("The disk has not completed a write for 5 s.");
});

test("an expired certificate fails the health check", () => {
  const { monitor, healthProblem } = monitored(1);
  const security: { problem: string | null } = { problem: null };
  monitor.recovered({ ok: true, event: null } as Recovery, security);
  expect(healthProblem()).toBeNull();
  security.problem = "The certificate in broker.pem has expired.";
  expect(healthProblem()).toBe(security.problem);
});

test("the debug log shows persisted entries, the hard state and applied commands", () => {
  const log = monitored(3).log();
  expect(log).toMatch(/DEBUG Persisted \d+ Raft entries, up to index \d+\./);
  expect(log).toMatch(/DEBUG Persisted HardState term=\d+ vote=\d+ commit=\d+/);
  expect(log).toMatch(/DEBUG Applied AssignPartition at index \d+: .*topic="orders"/);
});

test("the learners and the leaving voters of a Raft group raise no alarm", () => {
  const { cluster, broker, others, log, metric } = monitored(3, controller);
  const [other, spare] = [others[0]!, others[1]!];
  const move = (...replicas: typeof others): void => {
    cluster.administer(broker.id, { kind: "reassign", topic: "ledger", partition: 0, replicas });
    cluster.run(6 * SECOND_US);
  };
  cluster.administer(broker.id, { kind: "deleteTopic", topic: "orders" });
  cluster.createTopic("ledger", 1, 3, 1, { "replication.mode": "raft" });
  move(broker.id);
  move(broker.id, other);
  move(broker.id);
  expect(log()).not.toContain("in sync");
  expect(log()).toContain(`Reassignment of ledger-0 ended with the replicas n${broker.id}.`);
  cluster.kill(spare);
  move(spare);
  expect(["partitions_offline", "partitions_under_replicated"].map(metric)).toEqual([0, 0]);
});

test("logs when a Raft group's voter falls behind, and when it has caught up", () => {
  const { cluster, broker, log } = monitored(3, controller);
  cluster.createTopic("events", 3, 3, 2, { "replication.mode": "raft" });
  cluster.run(SECOND_US);
  const { partition } = [...broker.metadata.partitions.values()].find(
    ({ topic, leader }) => topic === "events" && leader === broker.id,
  )!;
  const changes = () =>
    log().match(new RegExp(`ISR.*events-${partition}|events-${partition}.*ISR`, "g"));
  cluster.cut(follower(cluster).id);
  cluster.produce(broker.id, "events", partition, "a", -1);
  cluster.run(4 * SECOND_US);
  expect(changes()).toHaveLength(1);
  cluster.heal();
  cluster.run(4 * SECOND_US);
  expect(changes()).toHaveLength(2);
});
