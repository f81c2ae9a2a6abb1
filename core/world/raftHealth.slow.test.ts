import { expect, test } from "vitest";
import { readCluster } from "../broker/console/reads.ts";
import type { ReadCommand } from "../broker/console/reads.ts";
import { preferredLeader } from "../broker/controller/elector.ts";
import { cluster } from "../sim/testing/raftGroup.contract.ts";

function observed(shape: Parameters<typeof cluster>[0] = {}) {
  const group = cluster(shape);
  const controller = () => group.world.processes[6]!.broker!;
  const read = (command: ReadCommand) => {
    const { metadata, appliedIndex, id, raft } = controller();
    const { confState } = raft!.status();
    const step = readCluster({ metadata, appliedIndex, controller: id, confState }, command);
    if (step.kind !== "done") throw new Error(`${command.kind} is ${step.kind}`);
    const { facts, rows } = step.result;
    return { rows, ...Object.fromEntries(facts.map(({ name, value }) => [name, value])) };
  };
  const health = () => read({ kind: "health" });
  const info = () => read({ kind: "partitionInfo", topic: "orders", partition: 0 });
  return { ...group, controller, health, info };
}

const CUT = "setLink n1 n3 bothWays=true isCut=true";
const RECORD = "produce orders 0 key=a value=4";

test("a live voter that lacks records is out of sync until it has caught up", () => {
  const { play, health, info } = observed();
  play(CUT, RECORD, "run 2500ms");
  expect(health()).toEqual({
    health: "degraded",
    "if n1 or n2 fails": "partitions of orders stop accepting acks=all",
    rows: [["under-replicated", "orders-0"]],
  });
  expect(info().rows.map((row) => row[2])).toEqual(["yes", "yes", "no"]);
  play("setLink n1 n3 bothWays=true", "run 2500ms");
  expect(health()).toEqual({ health: "healthy", rows: [] });
});

test("a voter that has missed records is out of sync from the time it returns", () => {
  const { play, until, health, controller } = observed();
  play("kill n3", "run 3s", RECORD, "run 3s", CUT, "restart n3");
  until(() => ![...controller().metadata.nodes.values()].some(({ isFenced }) => isFenced));
  expect(health()).toMatchObject({ health: "degraded" });
});

test("a new leader keeps a voter out of sync", () => {
  const { play, until, partition } = observed({ replicationFactor: 5 });
  play("kill n3", "run 3s", RECORD, "run 3s", "kill n1");
  until(() => partition().leader !== 1);
  expect(partition().lagging).toEqual([3]);
  play("run 5s");
  expect(partition().lagging).toEqual([3]);
});

test("a group that needs its lagging voter is critical", () => {
  const { play, health, isWritable } = observed();
  play(CUT, RECORD, "run 2500ms", "kill n2", "run 2500ms");
  expect(isWritable()).toBe(false);
  expect(health()).toMatchObject({ health: "critical" });
});

test("a lagging voter is not elected as the preferred leader", () => {
  const { play, move, partition, controller } = observed();
  move("3,1,2");
  expect(preferredLeader(controller().metadata, partition())).not.toBeNull();
  play(CUT, RECORD, "run 2500ms");
  expect(preferredLeader(controller().metadata, partition())).toBeNull();
});

test("neither steady writes nor the death of an idle follower cost a metadata entry", () => {
  const { play, partition } = observed();
  const { partitionEpoch } = partition();
  play("startProducer c2 orders recordsPerSecond=100 acks=all", "run 5s", "stopClient c2");
  play("run 2s", "kill n3", "run 5s", "restart n3", "run 5s");
  expect(partition().partitionEpoch).toBe(partitionEpoch);
});

test("the majority counts only the voters that remain", () => {
  const { play, info, config } = observed({ replicationFactor: 5 });
  for (const node of ["n4", "n5"]) play(`kill ${node}`, "run 3s", `removeNode ${node}`, "run 4s");
  expect(config(1)).toBe("/123/");
  expect(info()).toMatchObject({ "min ISR": 2 });
});

test("a partition whose cancellation waits for its original replicas is not offline", () => {
  const { play, start, until, config, info, isWritable } = observed();
  start("4,5,6");
  until(() => config(1) === "/456/123");
  play("kill n2", "kill n3");
  start("1,2,3");
  play("run 6s");
  expect(isWritable()).toBe(true);
  expect(info()).toMatchObject({ state: "being moved", "waiting for": "n2 and n3 to come online" });
});
