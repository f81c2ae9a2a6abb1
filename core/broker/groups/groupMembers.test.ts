import { expect, test } from "vitest";
import { NO_BYTES } from "../../base/bytes.ts";
import { ErrorCode } from "../../wire/index.ts";
import { GroupMembers } from "./groupMembers.ts";
import type { Member } from "./groupMembers.ts";

const SIZE = 200;

/** Static members that count how often any of their fields is read. */
function countingMembers(): { roster: GroupMembers; reads: { count: number } } {
  const roster = new GroupMembers();
  const reads = { count: 0 };
  const protocols = [{ name: "range", metadata: NO_BYTES }];
  for (let at = 0; at < SIZE; at++) {
    const member = {
      memberId: `member-${at}`,
      groupInstanceId: `host-${at}`,
      protocols,
    } as unknown as Member;
    const get = (_: Member, field: keyof Member): unknown => {
      reads.count++;
      return member[field];
    };
    roster.add(new Proxy(member, { get }));
  }
  reads.count = 0;
  return { roster, reads };
}

test("selecting a protocol examines each member a constant number of times", () => {
  const { roster, reads } = countingMembers();
  expect(roster.selectProtocol()).toBe("range");
  expect(reads.count).toBeLessThanOrEqual(2 * SIZE);
});

test("finding a static member examines no other member", () => {
  const { roster, reads } = countingMembers();
  const found = roster.find("member-150", "host-150") as Member;
  expect(reads.count).toBe(1);
  roster.rename(found, "restarted");
  expect(roster.find("member-150", "host-150")).toBe(ErrorCode.FENCED_INSTANCE_ID);
  expect(roster.find("restarted", "host-150")).toBe(found);
  roster.remove(found);
  expect(roster.find("restarted", "host-150")).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});
