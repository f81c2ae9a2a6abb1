import { expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../core/base/testScale.contract.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";
import { torment } from "./members.ts";

test(
  "five processes of replicate() stay linearizable through kills, pauses, joins, removals and faulty connections",
  { timeout: 300_000 },
  async () => {
    const summary = await torment(
      "processes",
      IS_FULL_SCALE ? 120 : 12,
      testPort("memberFaults"),
      1,
    );
    expect(summary).toMatch(/linearizable .* Each of [1-9]\d* commands was applied once/);
  },
);

test("three processes of replicate() wait while most of their directories are wrong, and lose no command", async () => {
  const summary = await torment(
    "directories",
    IS_FULL_SCALE ? 300 : 0,
    testPort("memberFaults"),
    1,
  );
  expect(summary).toMatch(
    /after [1-9]\d* directory faults. Each of [1-9]\d* commands was applied once/,
  );
});
