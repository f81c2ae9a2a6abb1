import { ErrorCode, errorResponse } from "../../wire/index.ts";
import type { ClientApi, ClientRequest, ClientResponse } from "../../wire/index.ts";

/**
 * Transactions and ACLs are not supported. ApiVersions omits these requests, so most clients never send them.
 * The rest get an error, because closing the connection would make them retry until they time out.
 */
const UNSUPPORTED_APIS = [
  "addPartitionsToTxn",
  "addOffsetsToTxn",
  "endTxn",
  "txnOffsetCommit",
  "describeAcls",
  "createAcls",
  "deleteAcls",
] as const satisfies readonly ClientApi[];

type UnsupportedRequest = Extract<
  ClientRequest,
  { readonly api: (typeof UNSUPPORTED_APIS)[number] }
>;

export function isSupported(api: ClientApi): boolean {
  return UNSUPPORTED_APIS.every((unsupported) => unsupported !== api);
}

/** Returns errors that no client retries. Kafka returns SECURITY_DISABLED if it has no authorizer. */
export function unsupportedResponse(
  _context: unknown,
  request: UnsupportedRequest,
): ClientResponse {
  return "transactionalId" in request
    ? errorResponse(request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
    : errorResponse(request, ErrorCode.SECURITY_DISABLED, "This broker does not support ACLs.");
}
