import { describe, expect, test } from "vitest";
import { utf8Decode } from "../../base/utf8.ts";
import { ErrorCode } from "../../wire/index.ts";
import {
  commit,
  committed,
  joinAs,
  stable,
  subscriptionTo,
} from "../groups/testing/groupRequests.ts";
import { TestCoordinators } from "../groups/testing/testCoordinators.ts";

const ALL = { api: "listGroups", statesFilter: [], typesFilter: [] } as const;
const DESCRIBE = { api: "describeGroups", groups: ["g", "nobody"] } as const;
const DELETE = { api: "deleteGroups", groups: ["g", "nobody", ""] } as const;
const FORGET = {
  api: "offsetDelete",
  groupId: "g",
  partitions: [
    { topic: "orders", partition: 0 },
    { topic: "gone", partition: 0 },
  ],
} as const;

/** A group without members that has committed offset 7 of orders-0 and 8 of orders-1. */
function withOffsets(): TestCoordinators {
  const coordinators = new TestCoordinators();
  coordinators.missingTopics.add("gone");
  coordinators.ask(commit([7, 8]));
  coordinators.replicate();
  return coordinators;
}

describe("ListGroups", () => {
  test("lists this coordinator's groups, filtered by state and type", () => {
    const { coordinators } = stable(1);
    const group = { groupId: "g", protocolType: "consumer" };
    expect(coordinators.ask(ALL).response).toMatchObject({
      errorCode: ErrorCode.NONE,
      groups: [{ ...group, groupState: "Stable", groupType: "classic" }],
    });
    const countOf = (changed: object) =>
      coordinators.ask({ ...ALL, ...changed }).response!.groups.length;
    expect(countOf({ statesFilter: ["stable", "Empty"], typesFilter: ["Classic"] })).toBe(1);
    expect(countOf({ statesFilter: ["Empty"] })).toBe(0);
    expect(countOf({ typesFilter: ["consumer"] })).toBe(0);
    expect(coordinators.ask(ALL, { node: 2 }).response).toMatchObject({ errorCode: 0, groups: [] });
  });

  test("reports that the coordinator is still loading its groups", () => {
    const coordinators = withOffsets();
    coordinators.move(2);
    coordinators.led.isComplete = false;
    expect(coordinators.ask(ALL).response!.errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  });
});

describe("DescribeGroups", () => {
  test("reports the authorized operations on request", () => {
    const { coordinators } = stable(1);
    const operations = (request: typeof DESCRIBE & { includeAuthorizedOperations?: boolean }) =>
      coordinators.ask(request).response!.groups[0]!.authorizedOperations;
    expect(operations({ ...DESCRIBE, includeAuthorizedOperations: true })).toBe(0xd48);
    expect(operations(DESCRIBE)).toBeUndefined();
  });

  test("lists members with their assignments, and reports an unknown group as Dead", () => {
    const { coordinators, ids } = stable(2);
    const [group, nobody] = coordinators.ask(DESCRIBE).response!.groups;
    expect(group).toMatchObject({ errorCode: 0, groupState: "Stable", protocolData: "range" });
    expect(group!.members.map(({ memberId }) => memberId)).toEqual(ids);
    expect(group!.members.map((member) => utf8Decode(member.memberAssignment))).toEqual(["0", "1"]);
    expect(nobody).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      groupState: "Dead",
      members: [],
    });
  });

  test("is rejected by a broker that is not the coordinator", () => {
    const [group] = stable(1).coordinators.ask(DESCRIBE, { node: 2 }).response!.groups;
    expect(group).toMatchObject({ groupId: "g", errorCode: ErrorCode.NOT_COORDINATOR });
  });
});

describe("DeleteGroups", () => {
  test("permanently deletes an empty group once the deletion is replicated", () => {
    const coordinators = withOffsets();
    const asked = coordinators.ask(DELETE);
    expect(asked.response).toBeNull();
    coordinators.replicate();
    const codes = new Map(asked.response!.groups.map((one) => [one.groupId, one.errorCode]));
    expect(codes).toEqual(
      new Map<string, number>([
        ["nobody", ErrorCode.GROUP_ID_NOT_FOUND],
        ["", ErrorCode.GROUP_ID_NOT_FOUND],
        ["g", ErrorCode.NONE],
      ]),
    );
    coordinators.move(2);
    expect(committed(coordinators)).toBe(-1);
    expect(coordinators.ask(ALL).response!.groups).toEqual([]);
  });

  test("also deletes offsets that are still being committed", () => {
    const coordinators = new TestCoordinators();
    const committing = coordinators.ask(commit([7]));
    const deleting = coordinators.ask({ api: "deleteGroups", groups: ["g"] });
    coordinators.replicate();
    expect(committing.response!.partitions[0]!.errorCode).toBe(ErrorCode.NONE);
    expect(deleting.response!.groups[0]!.errorCode).toBe(ErrorCode.NONE);
    coordinators.move(2);
    expect(committed(coordinators)).toBe(-1);
  });

  test("does not delete a group with members", () => {
    const { coordinators } = stable(1);
    const [group] = coordinators.ask({ api: "deleteGroups", groups: ["g"] }).response!.groups;
    expect(group!.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
  });

  test("fails when leadership moves or the write times out", () => {
    const lost = withOffsets();
    const asked = lost.ask({ api: "deleteGroups", groups: ["g"] });
    lost.move(2);
    lost.run(200);
    expect(asked.response!.groups[0]!.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
    const late = withOffsets();
    const waiting = late.ask({ api: "deleteGroups", groups: ["g"] });
    late.run(6_000, false);
    expect(waiting.response!.groups[0]!.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    late.replicate();
    expect(late.waiting).toBe(0);
  });
});

describe("OffsetDelete", () => {
  test("permanently deletes the committed offsets of the given partitions", () => {
    const coordinators = withOffsets();
    const asked = coordinators.ask(FORGET);
    expect(committed(coordinators)).toBe(7);
    coordinators.replicate();
    expect(asked.response).toMatchObject({
      errorCode: ErrorCode.NONE,
      partitions: [
        { topic: "gone", errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
        { topic: "orders", errorCode: ErrorCode.NONE },
      ],
    });
    expect([committed(coordinators), committed(coordinators, 1)]).toEqual([-1, 8]);
    coordinators.move(2);
    expect([committed(coordinators), committed(coordinators, 1)]).toEqual([-1, 8]);
  });

  test("a retry succeeds only once the first attempt's tombstones are replicated", () => {
    const coordinators = withOffsets();
    coordinators.ask(FORGET);
    const retry = coordinators.ask(FORGET);
    expect(retry.response).toBeNull();
    coordinators.replicate();
    expect(retry.response).toMatchObject({ errorCode: ErrorCode.NONE });
  });

  test("is rejected for an unknown group", () => {
    const { response } = new TestCoordinators().ask(FORGET);
    expect(response).toMatchObject({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND, partitions: [] });
  });

  test.each([
    ["orders", ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC],
    ["events", ErrorCode.NONE],
  ])("with members subscribed to %s returns error code %i", (topic, errorCode) => {
    const coordinators = withOffsets();
    joinAs(coordinators, { protocols: [{ name: "range", metadata: subscriptionTo(topic) }] });
    coordinators.run(9_000);
    const asked = coordinators.ask(FORGET);
    coordinators.replicate();
    expect(asked.response!.partitions[1]).toMatchObject({ topic: "orders", errorCode });
  });
});
