import { expect, test } from "vitest";
import { cluster } from "../../../sim/testing/raftGroup.contract.ts";
import { toLeader, topicOf } from "./routes.ts";

test("a write needs a majority of the remaining voters, not of the removed replicas too", () => {
  const { world, play } = cluster({ replicationFactor: 5 });
  const leader = () => toLeader(topicOf(world, "orders"), 0, true)(world);
  for (const node of ["n4", "n5"]) play(`kill ${node}`, "run 3s", `removeNode ${node}`, "run 4s");
  play("kill n3");
  expect(leader().id).toBe(1);
  play("kill n2");
  expect(leader).toThrow("orders-0 needs 2 of its replicas");
});
