import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, string, struct } from "../schema.ts";

/** Replaces the whole configuration: omitted configs are reset to their defaults. */
export interface AlterConfigsRequest {
  readonly api: "alterConfigs";
  readonly resources: readonly {
    readonly resourceType: number;
    readonly resourceName: string;
    readonly configs: readonly { readonly name: string; readonly value: string | null }[];
  }[];
  /** Validate the request without applying it. */
  readonly validateOnly: boolean;
}
/** One outcome per resource; there is no top-level error. */
export interface AlterConfigsResponse {
  readonly api: "alterConfigs";
  readonly responses: readonly AlterConfigsResourceResponse[];
}
/** The outcome for one resource, whose configs are changed all together or not at all. */
export interface AlterConfigsResourceResponse {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly resourceType: number;
  readonly resourceName: string;
}

/** The response schema shared by AlterConfigs and IncrementalAlterConfigs. */
export const alterConfigsResponse = message({
  _throttleTimeMs: int32,
  responses: list(
    struct({
      errorCode: int16,
      errorMessage: nullable(string),
      resourceType: int8,
      resourceName: string,
    }),
  ),
});

export const alterConfigs: Api<AlterConfigsRequest, AlterConfigsResponse> = {
  key: 33,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 2,
  request: message({
    resources: list(
      struct({
        resourceType: int8,
        resourceName: string,
        configs: list(struct({ name: string, value: nullable(string) })),
      }),
    ),
    validateOnly: bool,
  }),
  response: alterConfigsResponse,
};
