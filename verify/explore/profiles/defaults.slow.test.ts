import { expect, test } from "vitest";
import { PRODUCTION_BROKER_CONFIG } from "../../../core/broker/productionConfig.ts";
import { runOptionsOf } from "../../../core/host/cluster/clusterOptions.ts";
import { World } from "../../../core/sim/index.ts";
import { defaultOpening } from "../../../src/share/opening.ts";
import { PRODUCT_DEFAULTS } from "./defaults.ts";

test("the searched defaults are those of the page and the test cluster", () => {
  expect(defaultOpening().run.options).toEqual(PRODUCT_DEFAULTS.page);
  expect(runOptionsOf({}, [])).toEqual({
    ...PRODUCT_DEFAULTS.testCluster,
    advertisedAddresses: [],
    checkSteps: false,
    wallClockStartMs: expect.any(Number),
  });
});

test("the searched defaults give a broker the configuration of chronik broker", () => {
  const world = new World({ seed: 1, options: PRODUCT_DEFAULTS.broker, actions: [] });
  world.runUntil(1);
  const { addressOf: _, ...expected } = PRODUCTION_BROKER_CONFIG;
  expect(world.processes[0]!.broker!.config).toMatchObject(expected);
});
