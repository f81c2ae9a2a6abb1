import { offset } from "../../../base/ids.ts";
import { encodeRecordBatch, readBatchHeader } from "../../../wire/index.ts";
import { ReplicaLog } from "../../replicas/replicaLog.ts";
import { storedBatch } from "../../replicas/storedBatch.ts";

/** A committed log with one record in each segment. A segment is named after its offset. */
export function flushedLog(count: number): ReplicaLog {
  const log = new ReplicaLog("orders", 0);
  const files = Array.from({ length: count }, (_, at) => {
    const records = [{ key: null, value: null }];
    const baseOffset = offset(at);
    const bytes = encodeRecordBatch({ baseOffset, leaderEpoch: 0, firstTimestampMs: 1, records });
    log.append(storedBatch(readBatchHeader(bytes)!, bytes));
    const sizes = { headerBytes: 0, sizeBytes: bytes.length };
    return { file: `${at}`, baseOffset, endOffset: offset(at + 1), ...sizes };
  });
  log.flushed.recover(files, offset(count));
  log.raiseHighWatermark(offset(count));
  return log;
}
