import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

/** Imports the module in a new process, after `fake` has run. */
function importAfter(fake: string) {
  const program = `${fake};
    const timers = await import(${JSON.stringify(new URL("realTimers.ts", import.meta.url))});
    timers.requireRealTimers();
    process.stdout.write(String(timers.nowMs() > 0 && timers.realTimeMs() > 1e12));`;
  const args = ["--import=tsx", "--input-type=module", "--eval", program];
  return spawnSync(process.execPath, args, { encoding: "utf8" });
}

test("clocks that were frozen before the import have no effect", () => {
  const fake = "globalThis.performance = { now: () => 0 }; Date.now = () => 0";
  expect(importAfter(fake).stdout).toBe("true");
});

test("timers that were replaced before the import are named", () => {
  const fake = '(await import("node:test")).mock.timers.enable({ apis: ["setTimeout"] })';
  expect(importAfter(fake).stderr).toContain("fake timers have replaced those of node:timers");
});
