import { expect, test } from "vitest";
import type { Profile } from "./driver.ts";
import { power } from "./profiles.ts";
import { playSeeds } from "./randomRuns.ts";

const RUNS = 25;

// The control is the chaos profile "power", which must pass with honest disks.
test("the checkers detect violations when fsync lies on a majority of the disks", () => {
  const lying: Profile = {
    ...power,
    play(driver) {
      for (const node of [1, 2])
        driver.act({ kind: "diskFault", node, fault: "lyingSync", on: true });
      power.play(driver);
    },
  };
  const { failures } = playSeeds(lying, 1, RUNS, []);
  expect(failures.length).toBeGreaterThan(RUNS / 2);
  for (const rule of ["Acknowledged records are kept", "Terms and votes are kept"]) {
    expect(failures.filter(({ text }) => text.startsWith(rule)).length, rule).toBeGreaterThan(0);
  }
});
