import { expect, test } from "vitest";
import { PRODUCTION_LIMITS } from "../broker/productionConfig.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { readTrustedRun } from "./readRun.ts";
import { DEFAULT_RUN_OPTIONS, RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { runOptionsError } from "./runSchema.ts";
import { RETIRED_OPTIONS, upgradeHeader, upgradeOptions } from "./upgradeOptions.ts";

test("no retired option is in use again", () => {
  expect([...RETIRED_OPTIONS].filter((name) => name in RUN_OPTIONS)).toEqual([]);
});

test("shippedConfig becomes its limits, unless the run sets them itself", () => {
  const upgraded = upgradeOptions({ shippedConfig: true, fetchBackoffUs: 7 });
  expect(upgraded).toEqual({ ...PRODUCTION_LIMITS, fetchBackoffUs: 7 });
  expect(runOptionsError(upgraded)).toBeNull();
  expect(upgradeOptions({ shippedConfig: false })).toEqual({});
});

test("a run file and a scenario file give the same options", () => {
  const options = { shippedConfig: true, nodeCount: 5, syncTogether: false, recoveryCheckBytes: 9 };
  const args = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  const expected = { ...DEFAULT_RUN_OPTIONS, ...PRODUCTION_LIMITS, nodeCount: 5 };
  expect(readTrustedRun(JSON.stringify({ seed: 1, options })).run.options).toEqual(expected);
  expect(scriptedRun(`cluster ${args.join(" ")}`).run.options).toEqual(expected);
});

test.each([null, [], 7, {}, { options: null }, { options: [] }, { options: { tickMs: 1 } }])(
  "%j is left for the validation to reject",
  (header) => expect(upgradeHeader(header)).toEqual(header),
);
