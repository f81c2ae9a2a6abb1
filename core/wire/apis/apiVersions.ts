import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, int64, list, message, since, string, struct } from "../schema.ts";
import { nullable, optional, tagged, withDefault } from "../schema.ts";

/** Requests the versions that the broker supports. A client usually sends it first on each connection. */
export interface ApiVersionsRequest {
  readonly api: "apiVersions";
  readonly clientSoftwareName: string;
  readonly clientSoftwareVersion: string;
  /** The cluster and the broker that the client expects to reach. Default: null and -1. */
  readonly clusterId?: string | null;
  readonly nodeId?: number;
}
/** The inclusive range of versions of each API, and the cluster's features (KIP-584). */
export interface ApiVersionsResponse {
  readonly api: "apiVersions";
  readonly errorCode: ErrorCode;
  readonly apiKeys: readonly {
    readonly apiKey: number;
    readonly minVersion: number;
    readonly maxVersion: number;
  }[];
  readonly supportedFeatures?: readonly FeatureRange[] | null;
  readonly finalizedFeaturesEpoch?: number | null;
  readonly finalizedFeatures?: readonly FeatureRange[] | null;
}
/** The levels of a feature (KIP-584). */
export interface FeatureRange {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

const supported = struct({ name: string, minVersion: int16, maxVersion: int16 });
const finalized = struct({ name: string, maxVersion: int16, minVersion: int16 });

export const apiVersions: Api<ApiVersionsRequest, ApiVersionsResponse> = {
  key: 18,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 3,
  request: message({
    clientSoftwareName: since(3, string),
    clientSoftwareVersion: since(3, string),
    clusterId: since(5, optional(nullable(string))),
    nodeId: since(5, optional(withDefault(-1, int32))),
  }),
  response: message({
    errorCode: int16,
    apiKeys: list(struct({ apiKey: int16, minVersion: int16, maxVersion: int16 })),
    _throttleTimeMs: since(1, int32),
    supportedFeatures: since(3, optional(tagged(0, list(supported)))),
    finalizedFeaturesEpoch: since(3, optional(tagged(1, withDefault(-1, int64)))),
    finalizedFeatures: since(3, optional(tagged(2, list(finalized)))),
    _zkMigrationReady: since(3, tagged(3, bool)),
  }),
};
