import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { NO_DISK_FAULTS } from "../../machines/disk/diskFaults.ts";
import { LOG_SIZES_MAX, WrittenLogs } from "./writtenLogs.ts";

const NODE = nodeId(1);
const PROCESS = { node: NODE, broker: null, remains: null } as never;

test("doubles the sampling step so that a long run keeps a bounded size history", () => {
  const views = new WrittenLogs();
  let id = 0;
  const written = (atUs: number, logBytes: number): void =>
    views.observe({
      id: ++id,
      atUs,
      node: NODE,
      event: { kind: "writeCompleted", operation: id, logBytes },
    });
  const now = () =>
    views.of({ processes: [PROCESS], disk: () => ({ files: [], faults: NO_DISK_FAULTS }) })
      .writtenSizes["n1"]!;
  written(100_000, 50);
  written(200_000, 60);
  written(1_000_000, 70);
  expect(now()).toMatchObject({ stepUs: 250_000, sizesBytes: [60, 60, 60, 60, 70] });
  for (let second = 2; second <= 3_600; second++) written(second * 1_000_000, second);
  const { sizesBytes, stepUs } = now();
  expect(sizesBytes.length).toBeLessThanOrEqual(LOG_SIZES_MAX);
  expect(sizesBytes.length).toBeGreaterThan(LOG_SIZES_MAX / 2);
  // Each sample is the last size within its step.
  expect(sizesBytes.slice(0, -1)).toEqual(
    sizesBytes.slice(0, -1).map((_, at) => ((at + 1) * stepUs) / 1_000_000 - 1),
  );
  expect(sizesBytes.at(-1)).toBe(3_600);
});
