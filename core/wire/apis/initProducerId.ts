import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { int16, int32, int64, message, nullable, since, string, withDefault } from "../schema.ts";

/**
 * Requests an id for an idempotent producer. With a `transactionalId`, it also fences earlier producers with
 * that id.
 */
export interface InitProducerIdRequest {
  readonly api: "initProducerId";
  readonly transactionalId: string | null;
  readonly transactionTimeoutMs: number;
  /** -1, with epoch -1, for a new producer. */
  readonly producerId: number;
  readonly producerEpoch: number;
}
/** The id and epoch for the producer's batches, whose sequence numbers then start at 0. */
export interface InitProducerIdResponse {
  readonly api: "initProducerId";
  readonly errorCode: ErrorCode;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export const initProducerId: Api<InitProducerIdRequest, InitProducerIdResponse> = {
  key: 22,
  minVersion: 0,
  maxVersion: 5,
  flexibleSince: 2,
  request: message({
    transactionalId: nullable(string),
    transactionTimeoutMs: int32,
    producerId: since(3, withDefault(-1, int64)),
    producerEpoch: since(3, withDefault(-1, int16)),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    producerId: int64,
    producerEpoch: int16,
  }),
};
