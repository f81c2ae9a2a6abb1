import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/index.ts";
import type { Disk } from "../../machines/disk/disk.ts";
import { segmentFileName } from "../../wal/index.ts";
import { logStart, segmentBytes } from "../../wal/testing/segments.ts";
import { SyncedLog } from "./syncedLog.ts";

test("a carried high watermark counts only once the segment's whole preamble is synced", () => {
  const topicId = "1".repeat(32);
  const carried = [0, 1].map((partition) => {
    const replica = { topic: "orders", partition, topicId };
    return { kind: "openReplica", ...replica, highWatermark: offset(7) } as const;
  });
  const records = [logStart(1, carried.length), ...carried];
  const { bytes } = segmentBytes({ segment: 1, firstSequence: 1, records });
  let syncedBytes = bytes.length - 1;
  const disk: Pick<Disk, "syncedBytes" | "copy"> = {
    syncedBytes: (file) => (file === segmentFileName(1) ? syncedBytes : 0),
    copy: (_, from, to) => to.set(bytes.subarray(from, to.length), from),
  };
  const synced = new SyncedLog(disk as Disk);
  const stored = () => {
    synced.catchUp();
    return synced.highWatermarkOf({ key: partitionKey("orders", 0), topicId });
  };
  expect(stored()).toBe(0);
  syncedBytes++;
  expect(stored()).toBe(7);
});
