import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { decodeRecordBatch, encodeRecordBatch, readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { Compaction } from "./compaction.ts";
import { Tombstones } from "./tombstones.ts";

/** Each key is one record in its own segment. */
const KEYS = ["a", "b", "a", "b", "c"];

function filled(): ReplicaLog {
  const log = new ReplicaLog("orders", 0);
  const files = KEYS.map((key, at) => {
    const records = [{ key: utf8Encode(key), value: utf8Encode("paid") }];
    const bytes = encodeRecordBatch({
      baseOffset: at,
      leaderEpoch: 0,
      firstTimestampMs: 1,
      records,
    });
    log.append(storedBatch(readBatchHeader(bytes)!, bytes));
    const [baseOffset, endOffset] = [offset(at), offset(at + 1)];
    return { file: `${at}`, baseOffset, endOffset, headerBytes: 0, sizeBytes: bytes.length };
  });
  log.flushed.recover(files, offset(KEYS.length));
  return log;
}

/** Returns the segments submitted for replacement and the offset of the saved checkpoint. */
function compact(log: ReplicaLog, replace: (file: string) => boolean, stepped = () => {}) {
  const replaced: string[] = [];
  const saved: number[] = [];
  const compaction = new Compaction({
    log,
    files: log.flushed.files,
    cleanEnd: offset(0),
    tombstones: new Tombstones(() => 0, 0),
    keepsTombstones: () => false,
    joinsBefore: offset(0),
    segmentBytesMax: 1,
    reader: {
      request: (_, from, end, maxBytes) => {
        const read = log.read(from, end, maxBytes);
        return { result: read.kind === "bytes" ? read.bytes : "waiting" };
      },
    },
    replacer: {
      replace: (_, [first], __, done) => {
        replaced.push(first!.file);
        done(replace(first!.file));
      },
      saveCheckpoint: ({ flushed }) => saved.push(flushed.compactedTo),
    },
    decode: decodeRecordBatch,
    replaced: () => {},
  });
  for (let steps = 0; !compaction.step(); steps++) {
    expect(steps).toBeLessThan(100);
    stepped();
  }
  return { replaced, saved };
}

test("a compaction saves a checkpoint with the offset that it reached", () => {
  expect(compact(filled(), () => true)).toEqual({ replaced: ["0", "1"], saved: [5] });
});

test("a compaction leaves all later segments unchanged and saves no progress if a segment cannot be replaced", () => {
  const log = filled();
  expect(compact(log, () => false)).toEqual({ replaced: ["0"], saved: [] });
  expect(log.flushed.compactedTo).toBe(0);
});

test("a truncation aborts the compaction", () => {
  const log = filled();
  const truncate = (): boolean => {
    log.truncate(offset(3), true);
    log.flushed.noteCut(1);
    return true;
  };
  expect(compact(log, truncate)).toEqual({ replaced: ["0"], saved: [] });
});

test("a compaction is aborted if retention removes the records that it is about to read", () => {
  const log = filled();
  const removeFirst = (): void => {
    if (log.firstOffset > 0) return;
    log.flushed.beginWith(1, "1.first");
    log.replace(offset(0), offset(1), []);
  };
  expect(compact(log, () => true, removeFirst)).toEqual({ replaced: [], saved: [] });
});
