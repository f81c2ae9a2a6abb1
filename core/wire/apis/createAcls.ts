import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { int16, int32, int8, list, message, nullable, since, string, struct } from "../schema.ts";
import { withDefault } from "../schema.ts";

/** Decoded only so that it can be rejected, because ACLs are not supported. */
export interface CreateAclsRequest {
  readonly api: "createAcls";
  readonly creations: readonly { readonly resourceName: string; readonly principal: string }[];
}
/** This broker reports SECURITY_DISABLED for every creation. */
export interface CreateAclsResponse {
  readonly api: "createAcls";
  /** One result per creation, in request order. */
  readonly results: readonly {
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
  }[];
}

export const createAcls: Api<CreateAclsRequest, CreateAclsResponse> = {
  key: 30,
  minVersion: 0,
  maxVersion: 3,
  flexibleSince: 2,
  request: message({
    creations: list(
      struct({
        _resourceType: int8,
        resourceName: string,
        _resourcePatternType: since(1, withDefault(3, int8)),
        principal: string,
        _host: string,
        _operation: int8,
        _permissionType: int8,
      }),
    ),
  }),
  response: message({
    _throttleTimeMs: int32,
    results: list(struct({ errorCode: int16, errorMessage: nullable(string) })),
  }),
};
