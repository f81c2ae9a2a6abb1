import { expect, test } from "vitest";
import { cluster } from "../sim/testing/raftGroup.contract.ts";

/** A broker that dies is not fenced for six seconds. */
const SLOW_FENCING = "brokerSessionTimeoutUs=6s";

const slowLinks = (node: number, latencyUs: number) =>
  [1, 2, 3, 4, 5, 6]
    .filter((other) => other !== node)
    .map((other) => `setLink n${other} n${node} bothWays=true extraLatencyUs=${latencyUs}`);

test.each([
  [3, "1,2"],
  [3, "2"],
  [3, "2,4"],
  [5, "1,2,3"],
])("a move from %i replicas to %s does not rely on one that has just died", (factor, target) => {
  const { play, start, config, isWritable, awaited, move } = cluster({
    replicationFactor: factor,
    options: SLOW_FENCING,
  });
  const voters = [1, 2, 3, 4, 5].slice(0, factor);
  play("kill n2");
  start(target);
  play("run 3s");
  expect(config(1).split("/")[1]).toBe(voters.join(""));
  expect(isWritable()).toBe(true);
  play("run 5s");
  expect(awaited()).toBe("n2 to come online");
  move(voters.join());
  expect(isWritable()).toBe(true);
});

test("a move that waits for a dead replica completes when it returns", () => {
  const { play, start, arrive, ends } = cluster();
  play("kill n2");
  start("1,2");
  play("run 5s", "restart n2");
  arrive("1,2");
  expect(ends()).toMatchObject({ 1: 3, 2: 3 });
});

test("a replica that dies after the voters were prepared does not become necessary", () => {
  const { play, start, until, partition, config, isWritable, move } = cluster({
    options: SLOW_FENCING,
  });
  start("1,2");
  until(() => partition().preparedVoters);
  play("kill n2", "run 2s");
  expect([config(1), isWritable()]).toEqual(["/123/", true]);
  move("1,2,3");
});

test("a preferred election does not block writes for a replica that has just died", () => {
  const { play, move, isWritable } = cluster({ options: SLOW_FENCING });
  move("3,1,2");
  play("run 2s", "kill n3", "admin elect-preferred-leaders", "run 400ms");
  expect(isWritable()).toBe(true);
});

test("a move does not promote a replica that is refilling a replaced disk", () => {
  const { play, start, until, config, arrive } = cluster();
  play("setLink n1 n2 bothWays=true isCut=true", "wipeDisk n2", "restart n2");
  until(() => config(1) === "/13/2");
  play("run 3s");
  start("1,2,4");
  arrive("1,2,4");
  expect(config(1)).toBe("/14/2");
  play("setLink n1 n2 bothWays=true");
  until(() => config(1) === "/124/");
});

test("a replaced disk that dies before its promotion does not become necessary", () => {
  const { play, until, config, ends, isWritable } = cluster({ replicationFactor: 4 });
  play("wipeDisk n2", "restart n2");
  until(() => config(1) === "/134/2" && ends()[2] === 3);
  play("kill n2", "kill n3", "run 3s");
  expect([config(1), isWritable()]).toEqual(["/134/2", true]);
});

test("a distant replica with a replaced disk votes again under steady writes", () => {
  const { play, until, config } = cluster({
    options: "latencyMaxUs=3ms latencyMinUs=1ms syncMinUs=1ms syncMaxUs=3ms",
  });
  play(
    ...slowLinks(3, 15_000),
    "startProducer c2 orders recordsPerSecond=137 acks=all",
    "run 500ms",
  );
  play("wipeDisk n3", "restart n3");
  until(() => config(1) === "/12/3");
  until(() => config(1) === "/123/");
});
