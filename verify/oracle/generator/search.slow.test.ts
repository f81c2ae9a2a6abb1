import { expect, it } from "vitest";
import { scaled } from "../../../core/base/testScale.contract.ts";
import { CoreTarget } from "../targets/core.ts";
import { caseText, kindOf, Search } from "./search.ts";
import { sequenceOf, stepsOf } from "./sequence.ts";

const SETTING = { brokers: 1, isRaft: false };

it("generates sequences that run to their end, whichever ran before them", async () => {
  const search = new Search(new CoreTarget(1), SETTING);
  for (let seed = 1; seed <= scaled(100); seed++) {
    expect(await search.differenceIn(sequenceOf(seed)), `seed ${seed}`).toBeNull();
  }
});

it("shrinks a difference to the one request that shows it", async () => {
  // A cluster of two lists another broker in its Metadata responses.
  const search = new Search(new CoreTarget(2), SETTING);
  const sequence = Array.from({ length: 50 }, (_, seed) => sequenceOf(seed)).find((each) =>
    stepsOf(each, SETTING).some((it) => it.kind === "send" && it.api === "Metadata" && !it.quiet),
  );
  const found = await search.differenceIn(sequence!);
  expect(found?.kind).toMatch(/^Metadata: /);
  const { sequence: smallest } = await search.shrink(found!);
  expect(caseText("found", stepsOf(smallest, SETTING))).toMatch(
    /^"found": \[\n {2}send\('Metadata', .*\),\n],$/,
  );
});

it("names a difference by its API and field, and keeps only the values of error codes", () => {
  const fetch = (fields: string): string => `Produce v3 {}\nFetch v4 {partitions=[{${fields}}]}`;
  expect(kindOf(fetch("offset=1"), fetch("offset=2"))).toBe("Fetch: offset= instead of offset=");
  expect(kindOf(fetch("errorCode=NONE"), fetch("errorCode=CORRUPT_MESSAGE"))).toBe(
    "Fetch: errorCode=CORRUPT_MESSAGE instead of errorCode=NONE",
  );
});
