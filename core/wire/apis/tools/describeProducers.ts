import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { grouped, int16, int32, int64, list, message, nullable } from "../../schema.ts";
import { optional, string, struct, withDefault } from "../../schema.ts";
import type { WithEmptyTopics } from "../../schema.ts";

export interface DescribeProducersRequest extends WithEmptyTopics {
  readonly api: "describeProducers";
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}
export interface DescribeProducersResponse extends WithEmptyTopics {
  readonly api: "describeProducers";
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
    readonly activeProducers: readonly ActiveProducer[];
  }[];
}
/** The state that a partition keeps to deduplicate the batches of one producer. */
export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  /** -1 if it is unknown. */
  readonly lastTimestampMs: number;
  /** The coordinator epoch of the producer's last marker; -1 or absent if it has none. */
  readonly coordinatorEpoch?: number;
  /** The first offset of the producer's open transaction; -1 or absent if it has none. */
  readonly currentTxnStartOffset?: number;
}

export const describeProducers: Api<DescribeProducersRequest, DescribeProducersResponse> = {
  key: 61,
  minVersion: 0,
  maxVersion: 0,
  flexibleSince: 0,
  request: message({ partitions: grouped({ topic: string }, { partition: int32 }, true) }),
  response: message({
    _throttleTimeMs: int32,
    partitions: grouped(
      { topic: string },
      {
        partition: int32,
        errorCode: int16,
        errorMessage: nullable(string),
        activeProducers: list(
          struct({
            producerId: int64,
            producerEpoch: int32,
            lastSequence: int32,
            lastTimestampMs: int64,
            coordinatorEpoch: optional(withDefault(-1, int32)),
            currentTxnStartOffset: optional(withDefault(-1, int64)),
          }),
        ),
      },
    ),
  }),
};
