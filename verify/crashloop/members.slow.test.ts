import { expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../core/base/testScale.contract.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";
import { torment } from "./members.ts";

test(
  "five processes of replicate() stay linearizable through kills, pauses, joins, removals and faulty connections",
  { timeout: 300_000 },
  async () => {
    const summary = await torment(IS_FULL_SCALE ? 120 : 12, testPort("memberFaults"), 1);
    expect(summary).toMatch(/linearizable .* Each of [1-9]\d* commands was applied once/);
  },
);
