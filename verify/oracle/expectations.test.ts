import { expect, it } from "vitest";
import { Expectations } from "./expectations.ts";

const KAFKA = "Fetch v4 {offset=1 leaderEpoch=0}";
const OURS = "Fetch v4 {offset=2 leaderEpoch=0}";
const expectations = new Expectations(
  new Map(["same", "listed", "unpinned"].map((id) => [id, KAFKA])),
  new Map([["listed", OURS]]),
  ["listed", "unpinned"],
);

it("rejects a difference that the table does not list", () => {
  expect(expectations.check("same", KAFKA)).toBeNull();
  expect(expectations.check("same", OURS)).toContain("offset=[-1-]{+2+}");
  expect(expectations.check("new", KAFKA)).toMatch(/^No recording/);
});

it("requires the pinned outcome of a listed case, and that it still differs", () => {
  expect(expectations.check("listed", OURS)).toBeNull();
  expect(expectations.check("listed", OURS.replace("=2", "=3"))).toMatch(/pinned outcome/);
  expect(expectations.check("listed", KAFKA)).toMatch(/^No longer differs/);
  expect(expectations.check("unpinned", OURS)).toMatch(/^Not pinned/);
});

it("ignores the values of leader epochs only in Raft mode", () => {
  const later = KAFKA.replace("leaderEpoch=0", "leaderEpoch=2");
  expect(expectations.check("same", later, true)).toBeNull();
  expect(expectations.check("same", later)).not.toBeNull();
  expect(expectations.check("same", KAFKA.replace("=0", "=-1"), true)).not.toBeNull();
});
