import { expect, test } from "vitest";
import { IS_FULL_SCALE, scaled } from "../../core/base/testScale.contract.ts";
import { FRAMES_PER_ROUND, fuzzBrokers } from "./brokerFuzz.ts";

/** `npm run fuzz -- broker` runs a million frames. */
test("brokers respond or close the connection for any input, and keep serving", () => {
  const to = scaled(4 * FRAMES_PER_ROUND);
  const { counts, coverage } = fuzzBrokers({ seed: 1, from: 0, to });
  expect(counts.rounds).toBe(Math.ceil(to / FRAMES_PER_ROUND));
  if (IS_FULL_SCALE) expect(coverage.missed).toEqual([]);
  // Require many of both outcomes; otherwise, frames are being rejected too early to exercise much code.
  expect(counts.responses).toBeGreaterThan(counts.frames / 4);
  expect(counts["connections closed"]).toBeGreaterThan(counts.frames / 10);
});

test("a round is reproducible regardless of what ran before it", () => {
  const from = 5 * FRAMES_PER_ROUND;
  const { counts } = fuzzBrokers({ seed: 2, from, to: from + 300 });
  fuzzBrokers({ seed: 3, from: 0, to: 100 });
  expect(fuzzBrokers({ seed: 2, from, to: from + 300 }).counts).toEqual(counts);
});
