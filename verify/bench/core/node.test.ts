import { expect, test } from "vitest";
import { nodeWorkloads } from "./node.ts";

test.each(nodeWorkloads(0.01))("workload $name produces the expected counters", (workload) => {
  expect(workload.prepare()()).toEqual(workload.expected);
});
