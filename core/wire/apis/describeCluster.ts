import type { NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, since } from "../schema.ts";
import { optional, string, struct, withDefault } from "../schema.ts";
import type { NodeEndpoint } from "./leader.ts";
import { OPERATIONS_NOT_ASKED } from "./metadata.ts";

/** Lists the cluster's brokers, without the topics that a Metadata request returns (KIP-700). */
export interface DescribeClusterRequest {
  readonly api: "describeCluster";
  /** 1 for brokers, 2 for controllers (KIP-919). */
  readonly endpointType: number;
  /** Default: false. */
  readonly includeClusterAuthorizedOperations?: boolean;
  /** Default: false. */
  readonly includeFencedBrokers?: boolean;
}
/** The cluster's id and broker addresses. `controllerId` is -1 if the controller is unknown. */
export interface DescribeClusterResponse {
  readonly api: "describeCluster";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly endpointType: number;
  readonly clusterId: string;
  readonly controllerId: NodeId | -1;
  readonly brokers: readonly (NodeEndpoint & { readonly isFenced?: boolean })[];
  /** The authorized operations, as a bit set (KIP-430). Default: `OPERATIONS_NOT_ASKED`. */
  readonly clusterAuthorizedOperations?: number;
}

export const describeCluster: Api<DescribeClusterRequest, DescribeClusterResponse> = {
  key: 60,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 0,
  request: message({
    includeClusterAuthorizedOperations: optional(bool),
    endpointType: since(1, withDefault(1, int8)),
    includeFencedBrokers: since(2, optional(bool)),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullable(string),
    endpointType: since(1, withDefault(1, int8)),
    clusterId: string,
    controllerId: withDefault(-1, int32),
    brokers: list(
      struct({
        nodeId: int32,
        host: string,
        port: int32,
        rack: optional(nullable(string)),
        isFenced: since(2, optional(bool)),
      }),
    ),
    clusterAuthorizedOperations: optional(withDefault(OPERATIONS_NOT_ASKED, int32)),
  }),
};
