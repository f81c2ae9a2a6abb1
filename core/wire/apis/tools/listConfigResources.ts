import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  int16,
  int32,
  int8,
  list,
  message,
  since,
  string,
  struct,
  withDefault,
} from "../../schema.ts";

/** Lists the resources that have configs, filtered by `ConfigResourceType`. */
export interface ListConfigResourcesRequest {
  readonly api: "listConfigResources";
  /** An empty list requests all types; in version 0, only client metrics. */
  readonly resourceTypes: readonly number[];
}
/** The names and types to pass to a DescribeConfigs request. */
export interface ListConfigResourcesResponse {
  readonly api: "listConfigResources";
  readonly errorCode: ErrorCode;
  readonly configResources: readonly {
    readonly resourceName: string;
    readonly resourceType: number;
  }[];
}

export const listConfigResources: Api<ListConfigResourcesRequest, ListConfigResourcesResponse> = {
  key: 74,
  minVersion: 0,
  maxVersion: 1,
  flexibleSince: 0,
  request: message({ resourceTypes: since(1, list(int8)) }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    configResources: list(
      struct({ resourceName: string, resourceType: since(1, withDefault(16, int8)) }),
    ),
  }),
};
