import { expect, test } from "vitest";
import { walWorkloads } from "./wal.ts";

test.each(walWorkloads(0.01))(
  "workload $name produces the expected counters on two consecutive runs",
  (workload) => {
    expect(workload.prepare()()).toEqual(workload.expected);
    expect(workload.prepare()()).toEqual(workload.expected);
  },
);
