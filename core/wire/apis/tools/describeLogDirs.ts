import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, grouped, int16, int32, int64, list, message, nullable } from "../../schema.ts";
import { since, string, struct, withDefault } from "../../schema.ts";

/** Requests the sizes of the replicas on the broker that receives it. */
export interface DescribeLogDirsRequest {
  readonly api: "describeLogDirs";
  /** Null requests all replicas on the broker. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[] | null;
}
/** One result per data directory, of which this broker has one. */
export interface DescribeLogDirsResponse {
  readonly api: "describeLogDirs";
  readonly errorCode: ErrorCode;
  readonly results: readonly {
    readonly errorCode: ErrorCode;
    readonly logDir: string;
    readonly partitions: readonly {
      readonly topic: string;
      readonly partition: number;
      readonly sizeBytes: number;
    }[];
    /** The size of the directory's volume; -1 if it is unknown, like `usableBytes`. */
    readonly totalBytes: number;
    readonly usableBytes: number;
  }[];
}

export const describeLogDirs: Api<DescribeLogDirsRequest, DescribeLogDirsResponse> = {
  key: 35,
  minVersion: 1,
  maxVersion: 5,
  flexibleSince: 2,
  request: message({
    partitions: nullable(grouped({ topic: string }, { partition: int32 }, true)),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: since(3, int16),
    results: list(
      struct({
        errorCode: int16,
        logDir: string,
        partitions: grouped(
          { topic: string },
          { partition: int32, sizeBytes: int64, _offsetLag: int64, _isFutureKey: bool },
        ),
        totalBytes: since(4, withDefault(-1, int64)),
        usableBytes: since(4, withDefault(-1, int64)),
        _isCordoned: since(5, bool),
      }),
    ),
  }),
};
