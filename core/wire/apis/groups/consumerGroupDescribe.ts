import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, since, string } from "../../schema.ts";
import { struct, uuid, withDefault } from "../../schema.ts";
import type { TopicPartitions } from "./consumerGroupHeartbeat.ts";

/** Describes groups of the consumer protocol (KIP-848). Send it to their coordinator. */
export interface ConsumerGroupDescribeRequest {
  readonly api: "consumerGroupDescribe";
  readonly groups: readonly string[];
  readonly includeAuthorizedOperations: boolean;
}
/** One entry per requested group, each with its own error code. */
export interface ConsumerGroupDescribeResponse {
  readonly api: "consumerGroupDescribe";
  readonly groups: readonly DescribedConsumerGroup[];
}
/** A KIP-848 group. `assignmentEpoch` is the group epoch for which the target assignment was computed. */
export interface DescribedConsumerGroup {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly groupId: string;
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly assignorName: string;
  readonly members: readonly DescribedConsumer[];
  readonly authorizedOperations: number;
}
/** A member of a KIP-848 group. Its `assignment` converges to `targetAssignment` as it reconciles. */
export interface DescribedConsumer {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly memberEpoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string | null;
  readonly assignment: DescribedAssignment;
  readonly targetAssignment: DescribedAssignment;
  /** 0 for the classic protocol, 1 for the consumer protocol, and -1 before version 1. */
  readonly memberType: number;
}
/** A member's partitions, with both the name and the id of each topic. */
export interface DescribedAssignment {
  readonly topicPartitions: readonly (TopicPartitions & { readonly topic: string })[];
}

const assignment = withDefault(
  { topicPartitions: [] },
  struct({
    topicPartitions: list(struct({ topicId: uuid, topic: string, partitions: list(int32) })),
  }),
);
const member = struct({
  memberId: string,
  instanceId: nullable(string),
  rackId: nullable(string),
  memberEpoch: int32,
  clientId: string,
  clientHost: string,
  subscribedTopicNames: list(string),
  subscribedTopicRegex: nullable(string),
  assignment,
  targetAssignment: assignment,
  memberType: since(1, withDefault(-1, int8)),
});

export const consumerGroupDescribe: Api<
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse
> = {
  key: 69,
  minVersion: 0,
  maxVersion: 1,
  flexibleSince: 0,
  request: message({ groups: list(string), includeAuthorizedOperations: bool }),
  response: message({
    _throttleTimeMs: int32,
    groups: list(
      struct({
        errorCode: int16,
        errorMessage: nullable(string),
        groupId: string,
        groupState: string,
        groupEpoch: int32,
        assignmentEpoch: int32,
        assignorName: string,
        members: list(member),
        authorizedOperations: int32,
      }),
    ),
  }),
};
