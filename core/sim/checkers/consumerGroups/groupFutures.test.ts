import { afterEach, expect, test, vi } from "vitest";
import { ConsumerGroup } from "../../../broker/groups/consumer/consumerGroup.ts";
import { GroupRecords } from "../../../broker/groups/consumer/groupRecords.ts";
import { PatternMatches } from "../../../broker/groups/consumer/patternMatches.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { splitChance } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { groupFutureProblem } from "./groupFutures.ts";
import { patternFutureProblem } from "./patternFutures.ts";

afterEach(() => void vi.restoreAllMocks());

const chance = (): Chance => splitChance(1, "groups", 1, 0);

test("the shipped coordinator passes", () => {
  expect(groupFutureProblem(chance(), 2)).toBeNull();
  expect(patternFutureProblem(chance())).toBeNull();
});

test("a conversion must delete the classic group's record", () => {
  vi.spyOn(GroupRecords.prototype, "deleteClassicGroup").mockReturnValue();
  expect(groupFutureProblem(chance(), 16)).toMatch(/log has 1 instead of 0 for classicRecords/);
});

test("a response must wait for the group's records", () => {
  vi.spyOn(GroupRecords.prototype, "whenReplicated").mockImplementation(function (
    this: GroupRecords,
    complete,
  ) {
    this.save();
    complete(ErrorCode.NONE);
  });
  expect(groupFutureProblem(chance(), 16)).toMatch(/before the group's records were committed/);
});

test("a new coordinator must start the members' sessions", () => {
  const { load } = Object.getOwnPropertyDescriptors(ConsumerGroup.prototype);
  vi.spyOn(ConsumerGroup.prototype, "load").mockImplementation(function (
    this: ConsumerGroup,
    stored,
  ) {
    load.value!.call(this, stored);
    for (const member of this.roster.values()) member.sessionDeadlineUs = Infinity;
  });
  expect(groupFutureProblem(chance(), 16)).toMatch(/^after a failover, the group has Infinity/);
});

test("a search for topics must stop when its budget is spent", () => {
  const { update } = Object.getOwnPropertyDescriptors(PatternMatches.prototype);
  vi.spyOn(PatternMatches.prototype, "update").mockImplementation(function (
    this: PatternMatches,
    topics,
  ) {
    return update.value!.call(this, topics, { steps: Infinity });
  });
  expect(patternFutureProblem(chance())).toMatch(/was charged 0 steps/);
});
