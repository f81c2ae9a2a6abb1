import type { NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { grouped, int16, int32, list, message, nullable, string } from "../schema.ts";

/** Lists the partitions whose replicas are being moved (KIP-455). */
export interface ListPartitionReassignmentsRequest {
  readonly api: "listPartitionReassignments";
  readonly timeoutMs: number;
  /** Null requests all reassignments in progress. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[] | null;
}
/** Omits the partitions that have no reassignment in progress. */
export interface ListPartitionReassignmentsResponse {
  readonly api: "listPartitionReassignments";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly replicas: readonly NodeId[];
    readonly addingReplicas: readonly NodeId[];
    readonly removingReplicas: readonly NodeId[];
  }[];
}

export const listPartitionReassignments: Api<
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse
> = {
  key: 46,
  minVersion: 0,
  maxVersion: 0,
  flexibleSince: 0,
  request: message({
    timeoutMs: int32,
    partitions: nullable(grouped({ topic: string }, { partition: int32 }, true)),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullable(string),
    partitions: grouped(
      { topic: string },
      {
        partition: int32,
        replicas: list(int32),
        addingReplicas: list(int32),
        removingReplicas: list(int32),
      },
    ),
  }),
};
