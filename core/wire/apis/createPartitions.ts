import type { NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, list, message, nullable, string, struct } from "../schema.ts";

/** Adds partitions to existing topics. A partition count can never be lowered. */
export interface CreatePartitionsRequest {
  readonly api: "createPartitions";
  readonly topics: readonly {
    readonly topic: string;
    /** The new total, including the existing partitions. */
    readonly count: number;
    /** The replicas of each new partition; null lets the controller choose. */
    readonly assignments: readonly { readonly brokerIds: readonly NodeId[] }[] | null;
  }[];
  readonly timeoutMs: number;
  /** Validate the request without applying it. */
  readonly validateOnly: boolean;
}
/** One outcome per topic; there is no top-level error. */
export interface CreatePartitionsResponse {
  readonly api: "createPartitions";
  readonly topics: readonly {
    readonly topic: string;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
  }[];
}

export const createPartitions: Api<CreatePartitionsRequest, CreatePartitionsResponse> = {
  key: 37,
  minVersion: 0,
  maxVersion: 3,
  flexibleSince: 2,
  request: message({
    topics: list(
      struct({
        topic: string,
        count: int32,
        assignments: nullable(list(struct({ brokerIds: list(int32) }))),
      }),
    ),
    timeoutMs: int32,
    validateOnly: bool,
  }),
  response: message({
    _throttleTimeMs: int32,
    topics: list(struct({ topic: string, errorCode: int16, errorMessage: nullable(string) })),
  }),
};
