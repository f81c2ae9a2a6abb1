import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { flat, int16, int32, list, message, nullable, since, string, struct } from "../schema.ts";
import { until, uuid } from "../schema.ts";

/** Deletes topics with all their records. */
export interface DeleteTopicsRequest {
  readonly api: "deleteTopics";
  /** Identified by name or, from version 6 on, by id. */
  readonly topics: readonly { readonly topic: string | null; readonly topicId: string }[];
  readonly timeoutMs: number;
}
/** One outcome per topic; there is no top-level error. */
export interface DeleteTopicsResponse {
  readonly api: "deleteTopics";
  readonly topics: readonly {
    readonly topic: string | null;
    readonly topicId: string;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
  }[];
}

/** From this version on, items have an id and a name (KIP-516). Earlier items are plain names. */
const IDS_SINCE = 6;

export const deleteTopics: Api<DeleteTopicsRequest, DeleteTopicsResponse> = {
  key: 20,
  minVersion: 0,
  maxVersion: 6,
  flexibleSince: 4,
  request: message({
    _names: until(
      IDS_SINCE - 1,
      flat({
        topics: list(flat({ topic: nullable(string, IDS_SINCE), topicId: since(IDS_SINCE, uuid) })),
      }),
    ),
    _namesOrIds: since(
      IDS_SINCE,
      flat({ topics: list(struct({ topic: nullable(string), topicId: uuid })) }),
    ),
    timeoutMs: int32,
  }),
  response: message({
    _throttleTimeMs: since(1, int32),
    topics: list(
      struct({
        topic: nullable(string, IDS_SINCE),
        topicId: since(IDS_SINCE, uuid),
        errorCode: int16,
        errorMessage: since(5, nullable(string)),
      }),
    ),
  }),
};
