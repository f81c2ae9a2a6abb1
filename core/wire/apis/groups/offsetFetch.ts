import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  bool,
  grouped,
  int16,
  int32,
  int64,
  list,
  message,
  nullable,
  since,
} from "../../schema.ts";
import { optional, string, struct, withDefault } from "../../schema.ts";
import type { WithEmptyTopics } from "../../schema.ts";
import { TOPIC_NAME_OR_ID } from "./offsetCommit.ts";

/** Reads the committed offsets of groups. Send it to their coordinator. */
export interface OffsetFetchRequest {
  readonly api: "offsetFetch";
  /** Exactly one group before version 8. */
  readonly groups: readonly OffsetFetchGroup[];
  /** Fails a partition for which an open transaction has an offset (KIP-447). */
  readonly requireStable?: boolean;
}
export interface OffsetFetchGroup extends WithEmptyTopics {
  readonly groupId: string;
  /** Set by a member that uses the consumer protocol (KIP-848). */
  readonly memberId?: string | null;
  readonly memberEpoch?: number;
  /** Null requests all of the group's committed offsets. */
  readonly partitions:
    | readonly {
        readonly topic: string;
        /** From version 10 on, identifies the topic instead of `topic`. */
        readonly topicId?: string;
        readonly partition: number;
      }[]
    | null;
}
/** One entry per requested group, each with its own error code. */
export interface OffsetFetchResponse {
  readonly api: "offsetFetch";
  readonly groups: readonly OffsetFetchGroupResponse[];
}
export interface OffsetFetchGroupResponse extends WithEmptyTopics {
  readonly groupId: string;
  readonly errorCode: ErrorCode;
  readonly partitions: readonly OffsetFetchPartitionResponse[];
}
/** The offset at which the group resumes in one partition. */
export interface OffsetFetchPartitionResponse {
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  /** -1 if no offset was committed. */
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly metadata: string | null;
  readonly errorCode: ErrorCode;
}

/** From this version on, a request can have several groups. */
const GROUPS_SINCE = 8;

export const offsetFetch: Api<OffsetFetchRequest, OffsetFetchResponse> = {
  key: 9,
  minVersion: 1,
  maxVersion: 10,
  flexibleSince: 6,
  request: message({
    groups: list(
      struct({
        groupId: string,
        memberId: since(9, optional(nullable(string))),
        memberEpoch: since(9, optional(withDefault(-1, int32))),
        // Clients send null from version 2 on. In version 1, an empty list requests nothing.
        partitions: nullable(grouped(TOPIC_NAME_OR_ID, { partition: int32 }, true)),
      }),
      GROUPS_SINCE,
    ),
    requireStable: since(7, optional(bool)),
  }),
  response: message({
    _throttleTimeMs: since(3, int32),
    groups: list(
      struct({
        groupId: since(GROUPS_SINCE, string),
        partitions: grouped(TOPIC_NAME_OR_ID, {
          partition: int32,
          committedOffset: int64,
          committedLeaderEpoch: since(5, withDefault(-1, int32)),
          metadata: nullable(string),
          errorCode: int16,
        }),
        errorCode: since(2, int16),
      }),
      GROUPS_SINCE,
    ),
  }),
};
