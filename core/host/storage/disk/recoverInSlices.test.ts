import { expect, test } from "vitest";
import { assert } from "../../../base/assert.ts";
import type { Recovery } from "../../../broker/storage/recover.ts";
import { recoverInSlices } from "./recoverInSlices.ts";

const REFUSED: Recovery = { ok: false, reason: "the disk belongs to another broker", damage: null };

test("timers run while a broker recovers", async () => {
  let ticks = 0;
  const timer = setInterval(() => ticks++, 1);
  const recovery = await recoverInSlices(
    (function* () {
      for (const untilMs = performance.now() + 200; performance.now() < untilMs;) yield;
      return REFUSED;
    })(),
  );
  clearInterval(timer);
  expect(recovery).toBe(REFUSED);
  expect(ticks).toBeGreaterThan(3);
});

test("an invariant violation is reported as the reason for a failed recovery", async () => {
  const steps = (function* () {
    yield;
    assert(false, "offsets must be contiguous");
    return REFUSED;
  })();
  expect(await recoverInSlices(steps)).toMatchObject({ reason: "offsets must be contiguous" });
});
