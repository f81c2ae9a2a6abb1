import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { int16, int32, int8, list, message, nullable, since, string, struct } from "../schema.ts";
import { withDefault } from "../schema.ts";

/** The filter is not decoded, because ACLs are not supported. */
export interface DescribeAclsRequest {
  readonly api: "describeAcls";
}
/** This broker always reports SECURITY_DISABLED, because ACLs are not supported. */
export interface DescribeAclsResponse {
  readonly api: "describeAcls";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

/** The filter shared by DescribeAcls and DeleteAcls. Pattern type 3 is a literal name. */
export const aclFilter = {
  _resourceTypeFilter: int8,
  _resourceNameFilter: nullable(string),
  _patternTypeFilter: since(1, withDefault(3, int8)),
  _principalFilter: nullable(string),
  _hostFilter: nullable(string),
  _operation: int8,
  _permissionType: int8,
};

export const describeAcls: Api<DescribeAclsRequest, DescribeAclsResponse> = {
  key: 29,
  minVersion: 0,
  maxVersion: 3,
  flexibleSince: 2,
  request: message(aclFilter),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullable(string),
    _resources: list(
      struct({
        _resourceType: int8,
        _resourceName: string,
        _patternType: since(1, withDefault(3, int8)),
        _acls: list(
          struct({ _principal: string, _host: string, _operation: int8, _permissionType: int8 }),
        ),
      }),
    ),
  }),
};
