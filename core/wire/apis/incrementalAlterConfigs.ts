import type { Api } from "../api.ts";
import { bool, int8, list, message, nullable, string, struct } from "../schema.ts";
import { alterConfigsResponse } from "./alterConfigs.ts";
import type { AlterConfigsResourceResponse } from "./alterConfigs.ts";

/** The operation on a config (Kafka: AlterConfigOp.OpType). APPEND and SUBTRACT apply only to lists. */
export const ConfigOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

/** Changes only the listed configs (KIP-339). */
export interface IncrementalAlterConfigsRequest {
  readonly api: "incrementalAlterConfigs";
  readonly resources: readonly {
    readonly resourceType: number;
    readonly resourceName: string;
    readonly configs: readonly {
      readonly name: string;
      readonly configOperation: number;
      readonly value: string | null;
    }[];
  }[];
  /** Validate the request without applying it. */
  readonly validateOnly: boolean;
}
/** One outcome per resource; there is no top-level error. */
export interface IncrementalAlterConfigsResponse {
  readonly api: "incrementalAlterConfigs";
  readonly responses: readonly AlterConfigsResourceResponse[];
}

export const incrementalAlterConfigs: Api<
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse
> = {
  key: 44,
  minVersion: 0,
  maxVersion: 1,
  flexibleSince: 1,
  request: message({
    resources: list(
      struct({
        resourceType: int8,
        resourceName: string,
        configs: list(struct({ name: string, configOperation: int8, value: nullable(string) })),
      }),
    ),
    validateOnly: bool,
  }),
  response: alterConfigsResponse,
};
