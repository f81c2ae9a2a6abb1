import { expect, test } from "vitest";
import { warmUp } from "./warmUp.ts";

/** Each round takes one second. */
function warmUpWith(ratesOf: (round: number) => readonly number[], secondsMax: number) {
  let rounds = 0;
  return warmUp(
    () => Promise.resolve(ratesOf(++rounds)),
    secondsMax,
    () => rounds * 1_000,
  );
}

test("ends five rounds after the last gain, even if an earlier round was slow", async () => {
  const rates = [100, 200, 50, 400, 405, 390];
  const result = await warmUpWith((round) => [rates[round - 1] ?? 400], 60);
  expect(result).toEqual({ seconds: 9, isSteady: true });
});

test("continues to the time limit while a workload with a low rate still gains slowly", async () => {
  const result = await warmUpWith((round) => [1_000_000, 100 * 1.02 ** round], 60);
  expect(result).toEqual({ seconds: 60, isSteady: false });
});
