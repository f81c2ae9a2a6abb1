import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { int16, int32, int8, list, message, nullable, since, string, struct } from "../schema.ts";
import { withDefault } from "../schema.ts";
import { aclFilter } from "./describeAcls.ts";

/** Decoded only so that it can be rejected, because ACLs are not supported. */
export interface DeleteAclsRequest {
  readonly api: "deleteAcls";
  /** The filters' fields are not decoded, because ACLs are not supported. */
  readonly filters: readonly object[];
}
/** This broker reports SECURITY_DISABLED for every filter. */
export interface DeleteAclsResponse {
  readonly api: "deleteAcls";
  /** One result per filter, in request order. */
  readonly results: readonly {
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
  }[];
}

export const deleteAcls: Api<DeleteAclsRequest, DeleteAclsResponse> = {
  key: 31,
  minVersion: 0,
  maxVersion: 3,
  flexibleSince: 2,
  request: message({ filters: list(struct(aclFilter)) }),
  response: message({
    _throttleTimeMs: int32,
    results: list(
      struct({
        errorCode: int16,
        errorMessage: nullable(string),
        _matchingAcls: list(
          struct({
            _errorCode: int16,
            _errorMessage: nullable(string),
            _resourceType: int8,
            _resourceName: string,
            _patternType: since(1, withDefault(3, int8)),
            _principal: string,
            _host: string,
            _operation: int8,
            _permissionType: int8,
          }),
        ),
      }),
    ),
  }),
};
