import type { NodeId } from "../../../base/ids.ts";
import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { int16, int32, message, nullable, string } from "../../schema.ts";

/** Removes a broker from the cluster (KIP-631). */
export interface UnregisterBrokerRequest {
  readonly api: "unregisterBroker";
  readonly brokerId: NodeId;
}
/** `errorMessage` explains why the broker was not removed, and is null on success. */
export interface UnregisterBrokerResponse {
  readonly api: "unregisterBroker";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

export const unregisterBroker: Api<UnregisterBrokerRequest, UnregisterBrokerResponse> = {
  key: 64,
  minVersion: 0,
  maxVersion: 0,
  flexibleSince: 0,
  request: message({ brokerId: int32 }),
  response: message({ _throttleTimeMs: int32, errorCode: int16, errorMessage: nullable(string) }),
};
