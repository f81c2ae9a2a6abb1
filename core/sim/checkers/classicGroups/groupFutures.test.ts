import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { Group } from "../../../broker/groups/group.ts";
import { GroupMembers } from "../../../broker/groups/groupMembers.ts";
import { OffsetExpiry } from "../../../broker/groups/offsetExpiry.ts";
import { Shard } from "../../../broker/groups/shard.ts";
import { splitChance } from "../../chance.ts";
import { groupFutureProblem } from "./groupFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function firstProblem(futureCount: number): string | null {
  const chance = splitChance(1, "coordinator", 0, 0);
  let problem: string | null = null;
  for (let left = futureCount; left > 0; left--) problem ??= groupFutureProblem(chance);
  return problem;
}

test("the shipped coordinator passes", () => {
  expect(firstProblem(scaled(10))).toBeNull();
});

test.each([
  {
    bug: "always selects the same protocol",
    plant: () => vi.spyOn(GroupMembers.prototype, "selectProtocol").mockReturnValue("range"),
    text: /instead of "sticky" as protocolName/,
  },
  {
    bug: "abandons its pending requests in a failover",
    plant: () => vi.spyOn(Group.prototype, "unload").mockReturnValue(),
    text: /did not respond to \w+Group with NOT_COORDINATOR/,
  },
  {
    bug: "never deletes an offset",
    plant: () => vi.spyOn(OffsetExpiry.prototype, "apply").mockReturnValue(),
    text: /kept the offset of orders-\d after its expiry|kept an expired group/,
  },
  {
    bug: "reveals a deletion before it is replicated",
    plant: () =>
      vi.spyOn(Shard.prototype, "delete").mockImplementation(function (this: Shard, { groupId }) {
        this.groups.delete(groupId);
      }),
    text: /returned -1 instead of/,
  },
])("finds a coordinator that $bug", ({ plant, text }) => {
  plant();
  expect(firstProblem(100)).toMatch(text);
});
