/** The requests of the consumer group protocol (KIP-848). A member's name is its id, and its group is "$g". */
import type { Struct } from "../protocol/codec.ts";
import { QUIET, request } from "./groups.ts";
import type { Options } from "./groups.ts";
import { send, settle } from "./steps.ts";
import type { Step, Steps } from "./steps.ts";
import { TIMEOUT_MS, topic } from "./topics.ts";

export const fourPartitions: Steps = topic("$t", { partitions: 4, replicas: [1] });

/** Adds two partitions to `fourPartitions`. */
export const sixPartitions: Steps = [
  send(
    "CreatePartitions",
    3,
    { topics: [{ name: "$t", count: 6, assignments: null }], timeoutMs: TIMEOUT_MS },
    QUIET,
  ),
  settle,
];

/** Joins with the range assignor, whose result is fully specified, unless `fields` names another. */
export function join(member: string, fields: Struct = {}, options: Options = {}): Step {
  const subscription = { subscribedTopicNames: ["$t"], serverAssignor: "range" };
  const joining = { memberEpoch: 0, rebalanceTimeoutMs: 120_000, topicPartitions: [] };
  return beat(member, { ...joining, ...subscription, ...fields }, options);
}

/** A heartbeat with the member's latest epoch. Its response has the next one. */
export function beat(member: string, fields: Struct = {}, options: Options = {}): Step {
  return tryBeat(member, fields, { as: member, ...options });
}

/** Like `beat`, but the member ignores the response. */
export function tryBeat(member: string, fields: Struct = {}, options: Options = {}): Step {
  const body = { groupId: "$g", memberId: member, memberEpoch: `@${member}.memberEpoch` };
  return request("ConsumerGroupHeartbeat", 1, { ...body, ...fields }, { on: member, ...options });
}

/** The heartbeat fields of a member that owns these partitions of $t. */
export function owning(...partitions: number[]): Struct {
  return { topicPartitions: [{ topicId: "$t", partitions }] };
}

/** Acknowledges the assignment in the member's latest response. */
export function acknowledge(member: string, options: Options = {}): Step {
  return beat(member, { topicPartitions: `@${member}.assignment.topicPartitions` }, options);
}

export function leave(member: string, fields: Struct = {}): Step {
  return tryBeat(member, { memberEpoch: -1, ...fields });
}

export function deleteOffset(name: string): Step {
  const topics = [{ name, partitions: [{ partitionIndex: 0 }] }];
  return request("OffsetDelete", 0, { groupId: "$g", topics });
}

export function describe(options: Options = {}): Step {
  const show = ({ groups }: Struct): Struct => groups[0];
  return request("ConsumerGroupDescribe", 1, { groupIds: ["$g"] }, { show, ...options });
}

/** Records the group's state and epochs, and the epoch of each member. */
export function epochs(options: Options = {}): Step {
  const show = ({ groups: [group] }: Struct): Struct => {
    const { errorCode, groupState, groupEpoch, assignmentEpoch, assignorName } = group;
    const members = group.members.map(({ memberId, memberEpoch }: Struct) => ({
      memberId,
      memberEpoch,
    }));
    return { errorCode, groupState, groupEpoch, assignmentEpoch, assignorName, members };
  };
  return describe({ show, ...options });
}

/** Member a owns all of `fourPartitions`. */
export function single(fields: Struct = {}): Steps {
  return [fourPartitions, join("a", fields, QUIET), acknowledge("a", QUIET)];
}

/** Member b has joined, and member a has been told to revoke partitions 2 and 3. */
export function revoking(a: Struct = {}, b: Struct = {}): Steps {
  return [single(a), join("b", b, QUIET), beat("a", {}, QUIET)];
}

/** Member a owns partitions 0 and 1, and member b owns 2 and 3. */
export function pair(a: Struct = {}, b: Struct = {}): Steps {
  return [revoking(a, b), acknowledge("a", QUIET), beat("b", {}, QUIET), acknowledge("b", QUIET)];
}
