import { expect, test } from "vitest";
import { wireWorkloads } from "./wire.ts";

test.each(wireWorkloads(0.001))(
  "workload $name produces the expected counters on two consecutive runs",
  (workload) => {
    expect(workload.prepare()()).toEqual(workload.expected);
    expect(workload.prepare()()).toEqual(workload.expected);
  },
);
