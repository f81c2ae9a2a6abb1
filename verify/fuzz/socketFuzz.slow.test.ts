import { expect, test } from "vitest";
import { testPort } from "../../core/host/testing/testPorts.ts";
import { fuzzSockets } from "./socketFuzz.ts";

const PORT = testPort("socketFuzz");

/** Use `npm run fuzz -- socket` for longer runs. */
test("brokers survive malformed socket traffic while serving a well-behaved client", async () => {
  const counts = await fuzzSockets({ seed: 1, from: 0, to: 300, firstPort: PORT });
  expect(counts.frames).toBeGreaterThan(1_000);
  expect(counts["connections closed by brokers"]).toBeGreaterThan(50);
  expect(counts["records acknowledged"]).toBeGreaterThan(0);
}, 120_000);
