import { expect, test } from "vitest";
import { CODEC } from "../../../core/host/replicate/codec.ts";
import { Explorer } from "../../../core/explore/explorer.ts";
import { memberProfile } from "../../../core/replicateCheck/profile.ts";
import { profileOf } from "../../../core/explore/profiles/profiles.ts";

/** The time of each `apply` in a short search whose snapshots have this many extra bytes. */
function courseOf(paddingBytes: number): number[] {
  const times: number[] = [];
  const member = memberProfile((world) => ({
    codec: CODEC,
    burstMax: 5,
    create: () => ({
      apply: () => void times.push(world.nowUs),
      snapshot: () => "x".repeat(paddingBytes),
      restore() {},
    }),
    draw: () => 0,
    requestOf: () => ({ command: "tick" }),
  }));
  const explorer = new Explorer({ profile: profileOf("member", { member }), seed: 1 });
  while (explorer.runs < 10) expect(explorer.next()).toBeNull();
  return times;
}

// V8 gives a number 2 or 9 bytes, depending on the objects that the process has created before.
test("a run does not depend on the size of its snapshots", () => {
  const course = courseOf(0);
  expect(course.length).toBeGreaterThan(100);
  expect(courseOf(2_000)).toEqual(course);
});
