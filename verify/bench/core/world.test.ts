import { expect, test } from "vitest";
import { sampled } from "../../../core/base/testScale.contract.ts";
import { worldWorkloads } from "./world.ts";

test.each(sampled(worldWorkloads(0.1).filter(({ units }) => units <= 1_000)))(
  "workload $name produces the expected counters",
  (workload) => {
    expect(workload.prepare()()).toEqual(workload.expected);
  },
);
