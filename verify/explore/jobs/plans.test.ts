import { expect, test } from "vitest";
import { commandFor } from "./job.ts";
import { soakPlan } from "./plans.ts";

test("a command that sets environment variables names its shells", () => {
  const { jobs } = soakPlan(["--from=1"]);
  let job = jobs.next().value!;
  while (!("env" in job)) job = jobs.next().value!;
  expect(commandFor(job)).toMatch(/^In bash or zsh: CHRONIK_TEST_SCALE=full CHRONIK_SEED=\d+ npx /);
});
