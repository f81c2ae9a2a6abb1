import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { grouped, int16, int32, int64, message, string } from "../schema.ts";

/** Deletes the oldest records of partitions. Send it to their leader. */
export interface DeleteRecordsRequest {
  readonly api: "deleteRecords";
  readonly partitions: readonly DeleteRecordsPartition[];
  readonly timeoutMs: number;
}
/** The new log start offset of one partition, which must not be above its high watermark. */
export interface DeleteRecordsPartition {
  readonly topic: string;
  readonly partition: number;
  /** The first offset to keep; -1 deletes all committed records. */
  readonly offset: number;
}
/** One outcome per partition; there is no top-level error. */
export interface DeleteRecordsResponse {
  readonly api: "deleteRecords";
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    /** The new log start offset; -1 after an error. */
    readonly lowWatermark: number;
    readonly errorCode: ErrorCode;
  }[];
}

export const deleteRecords: Api<DeleteRecordsRequest, DeleteRecordsResponse> = {
  key: 21,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 2,
  request: message({
    partitions: grouped({ topic: string }, { partition: int32, offset: int64 }),
    timeoutMs: int32,
  }),
  response: message({
    _throttleTimeMs: int32,
    partitions: grouped(
      { topic: string },
      { partition: int32, lowWatermark: int64, errorCode: int16 },
    ),
  }),
};
