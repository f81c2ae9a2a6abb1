import { expect, test } from "vitest";
import { scaled } from "../../core/base/testScale.contract.ts";
import { fuzzRecords } from "./recordFuzz.ts";

/** `npm run fuzz -- records` runs a million records. */
test("the coordinators' records survive extreme values, and their decoders never throw", () => {
  const counts = fuzzRecords({ seed: 1, from: 0, to: scaled(10_000) });
  for (const count of Object.values(counts)) expect(count).toBeGreaterThan(scaled(1_000));
});
