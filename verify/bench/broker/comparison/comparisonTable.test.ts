import { expect, test } from "vitest";
import { comparisonTable } from "./comparisonTable.ts";
import { WORKLOADS } from "./workloads.ts";

test.each([
  ["awaited1", ["2.00 (1.00–4.00)", "2 × Kafka syncing: met"]],
  ["awaited32", ["0.50 (0.20–1.00)", "1.25 × Kafka: missed"]],
])("compares each run of %s with the same run of the system in its aim", (name, expected) => {
  const workload = WORKLOADS.find((one) => one.name === name)!;
  const rates = {
    Chronik: [1_234, 400, 600],
    Kafka: [1_234, 2_000, 1_200],
    "Kafka syncing": [1_234, 100, 300],
  };
  const row = comparisonTable(new Map([[workload, rates]])).split("\n")[2]!;
  expect(row.split(/ *\| */).slice(1, -1)).toEqual([
    name,
    "600 (400–1,230)",
    "1,230 (1,200–2,000)",
    "300 (100–1,230)",
    ...expected,
  ]);
});
