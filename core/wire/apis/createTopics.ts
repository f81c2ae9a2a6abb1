import type { NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, nullAsEmpty } from "../schema.ts";
import { optional, since, string, struct, tagged, uuid, withDefault } from "../schema.ts";

/** Creates topics, each of which succeeds or fails separately. */
export interface CreateTopicsRequest {
  readonly api: "createTopics";
  readonly topics: readonly CreatableTopic[];
  readonly timeoutMs: number;
  /** Validate the request without applying it. */
  readonly validateOnly: boolean;
}
/** A topic to create. Give either the two counts or `assignments`. */
export interface CreatableTopic {
  readonly topic: string;
  /** -1 for the broker's default, or for the number of `assignments`. */
  readonly partitionCount: number;
  readonly replicationFactor: number;
  /** The replicas of each partition; empty lets the controller choose. */
  readonly assignments: readonly {
    readonly partition: number;
    readonly brokerIds: readonly NodeId[];
  }[];
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
}
/** One outcome per topic, with the values that the broker chose for its defaults. */
export interface CreateTopicsResponse {
  readonly api: "createTopics";
  readonly topics: readonly {
    readonly topic: string;
    readonly topicId: string;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
    readonly partitionCount: number;
    readonly replicationFactor: number;
    /** The topic's effective configs (KIP-525). */
    readonly configs?: readonly {
      readonly name: string;
      readonly value: string | null;
      readonly readOnly: boolean;
      readonly configSource: number;
      readonly isSensitive?: boolean;
    }[];
  }[];
}

const topicConfig = struct({
  name: string,
  value: nullable(string),
  readOnly: bool,
  configSource: withDefault(-1, int8),
  isSensitive: optional(bool),
});

export const createTopics: Api<CreateTopicsRequest, CreateTopicsResponse> = {
  key: 19,
  minVersion: 0,
  maxVersion: 7,
  flexibleSince: 5,
  request: message({
    topics: list(
      struct({
        topic: string,
        partitionCount: int32,
        replicationFactor: int16,
        assignments: nullAsEmpty(list(struct({ partition: int32, brokerIds: list(int32) }))),
        configs: nullAsEmpty(list(struct({ name: string, value: nullable(string) }))),
      }),
    ),
    timeoutMs: int32,
    validateOnly: since(1, bool),
  }),
  response: message({
    _throttleTimeMs: since(2, int32),
    topics: list(
      struct({
        topic: string,
        topicId: since(7, uuid),
        errorCode: int16,
        errorMessage: since(1, nullable(string)),
        _configErrorCode: since(5, tagged(0, int16)),
        partitionCount: since(5, withDefault(-1, int32)),
        replicationFactor: since(5, withDefault(-1, int16)),
        configs: optional(since(5, nullAsEmpty(list(topicConfig)))),
      }),
    ),
  }),
};
