import { ALL_API_VERSIONS, ErrorCode } from "../../wire/index.ts";
import type { ApiVersionsRequest, ApiVersionsResponse } from "../../wire/index.ts";
import type { BrokerContext } from "../context.ts";
import { clientOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import { clusterIdOf } from "./cluster/describedCluster.ts";
import { FEATURES } from "./cluster/features.ts";

/** The form of a client's software name and version (KIP-511). */
const SOFTWARE = /^[a-z\d](?:[a-z\d.-]*[a-z\d])?$/i;

export function apiVersionsResponse(
  context: BrokerContext,
  request: ApiVersionsRequest,
  origin: Origin,
): ApiVersionsResponse {
  const { api } = request;
  const errorCode = findRequestError(context, request, clientOf(origin).apiVersion);
  if (errorCode !== ErrorCode.NONE) return { api, errorCode, apiKeys: [] };
  const apiKeys = ALL_API_VERSIONS.map(({ apiKey, minVersion, maxVersion }) => ({
    apiKey,
    minVersion,
    maxVersion,
  }));
  return {
    api,
    errorCode,
    apiKeys,
    supportedFeatures: FEATURES,
    finalizedFeaturesEpoch: 0,
    finalizedFeatures: FEATURES,
  };
}

function findRequestError(
  context: BrokerContext,
  request: ApiVersionsRequest,
  version: number,
): ErrorCode {
  const { clientSoftwareName, clientSoftwareVersion, clusterId = null, nodeId = -1 } = request;
  const isNamed = SOFTWARE.test(clientSoftwareName) && SOFTWARE.test(clientSoftwareVersion);
  if ((version >= 3 && !isNamed) || (clusterId === null) !== (nodeId === -1)) {
    return ErrorCode.INVALID_REQUEST;
  }
  if (clusterId === null) return ErrorCode.NONE;
  // A client with stale metadata may have reached another broker at the address that it knows.
  const isExpected =
    nodeId === context.config.id && clusterId === (clusterIdOf(context) ?? clusterId);
  return isExpected ? ErrorCode.NONE : ErrorCode.REBOOTSTRAP_REQUIRED;
}
