import { expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../core/base/testScale.contract.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";
import { crashBrokers } from "./brokers.ts";

test.each(IS_FULL_SCALE ? (["raft", "isr"] as const) : (["raft"] as const))(
  "three brokers in %s mode keep equal replicas through each fault of the network, and wrong directories",
  async (mode) => {
    const summaries: string[] = [];
    await crashBrokers({
      mode,
      port: testPort("linkFaults"),
      seed: 1,
      isPowerLoss: false,
      isOver: (rounds) => rounds >= (IS_FULL_SCALE ? 24 : 5),
      report: (summary) => void summaries.push(summary),
    });
    expect(summaries).toEqual([
      expect.stringMatching(
        / [1-9]\d* acknowledged .* [1-9]\d* directory faults, (4|\d\d) network faults/,
      ),
    ]);
  },
);
