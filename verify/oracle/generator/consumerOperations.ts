/** The consumer protocol's operations (KIP-848). Like real clients, members omit the fields that are optional. */
import type { Struct } from "../protocol/codec.ts";
import { send } from "../steps/steps.ts";
import type { Steps } from "../steps/steps.ts";
import {
  finishDowngrade,
  finishJoin,
  GROUP,
  remove,
  TIMEOUT_MS,
  TO_COORDINATOR,
} from "./groupOperations.ts";
import type { Draw, MemberModel, Model, Operation } from "./model.ts";

const CONSUMERS_MAX = 3;
const [JOIN, LEAVE, STATIC_LEAVE] = [0, -1, -2];

export const useDefaultAssignor: Operation = (model) => {
  model.assignor = null;
  return [];
};

function beat(member: MemberModel, draw: Draw, fields: Struct, as?: string): Steps {
  const body = { groupId: GROUP, memberId: member.id, ...fields };
  if (as !== undefined) member.epochs.push(`@${as}.memberEpoch`);
  const options = { on: member.name, clientId: member.name, ...(as !== undefined && { as }) };
  return send("ConsumerGroupHeartbeat", draw.version("ConsumerGroupHeartbeat"), body, options);
}

function anySubscription({ topics }: MemberModel, draw: Draw): string[] {
  if (draw.oneIn(12)) return [];
  return draw.oneIn(2) ? [topics[0]] : draw.some(topics);
}

/**
 * Unlike Kafka, Chronik rebalances a converted group whose assignment is incomplete. A subscription to one more
 * topic makes Kafka rebalance too.
 */
function extraTopics({ consumers, group, subscriptions }: Model): string[] {
  const isComplete = group.state === "Stable" && group.assignedFor === subscriptions;
  return consumers.length > 0 || group.members.length === 0 || isComplete ? [] : ["$w"];
}

function enter(model: Model, member: MemberModel, draw: Draw, extra: string[] = []): Steps {
  member.id ??= member.name;
  member.isReleased = false;
  const topics = [...anySubscription(member, draw), ...extra];
  // Kafka may assign partitions to a new member that subscribes to nothing.
  if (topics.length === 0 && model.group.members.length > 1) topics.push("$w");
  const fields = {
    memberEpoch: JOIN,
    instanceId: member.instanceId,
    rebalanceTimeoutMs: TIMEOUT_MS,
    subscribedTopicNames: topics,
    serverAssignor: model.assignor,
    topicPartitions: [],
    ...draw.sometimes(4, { rackId: "west" }),
    ...draw.sometimes(4, { subscribedTopicRegex: "" }),
  };
  return beat(member, draw, fields, model.name("beat"));
}

/** The first consumer converts a classic group, which fails the pending joins. */
export const join: Operation = (model, draw) => {
  if (model.consumers.length === CONSUMERS_MAX) return [];
  const extra = extraTopics(model);
  const member = model.addMember("consumer", draw.oneIn(2));
  return [enter(model, member, draw, extra), model.classicMembers.map(finishJoin)];
};

/** A static member of either protocol restarts with this one. */
export const restart: Operation = (model, draw) => {
  const previous = draw.pick(
    ...model.group.members.filter(({ instanceId }) => instanceId !== null),
  );
  if (previous === undefined) return [];
  if (previous.protocol === "consumer" && !previous.isReleased) {
    const duplicate = { ...previous, id: model.name("m"), epochs: [] };
    return draw.oneIn(4) ? enter(model, duplicate, draw) : release(previous, draw);
  }
  const extra = extraTopics(model);
  const member = model.addMember("consumer", true, previous);
  return [enter(model, member, draw, extra), [previous, ...model.classicMembers].map(finishJoin)];
};

function release(member: MemberModel, draw: Draw): Steps {
  member.isReleased = true;
  return beat(member, draw, { memberEpoch: STATIC_LEAVE, instanceId: member.instanceId });
}

export const heartbeat: Operation = (model, draw) => {
  const member = draw.pick(...model.consumers);
  if (member === undefined) return [];
  // A member that was fenced joins again with the same id.
  if (member.isReleased || (member.instanceId === null && draw.oneIn(12))) {
    return enter(model, member, draw);
  }
  const isStale = draw.oneIn(10);
  const isFull = draw.oneIn(5);
  const optional = (n: number, fields: Struct): Struct => draw.sometimes(isFull ? 1 : n, fields);
  const fields = {
    memberEpoch: isStale ? draw.pick(...member.epochs.slice(-3)) : member.epochs.at(-1),
    ...optional(2, { instanceId: member.instanceId }),
    ...optional(8, { rackId: draw.pick("east", "west") }),
    ...optional(8, { rebalanceTimeoutMs: TIMEOUT_MS + draw.between(0, 1) }),
    ...optional(4, { subscribedTopicNames: anySubscription(member, draw) }),
    ...optional(8, { serverAssignor: model.assignor }),
    ...optional(2, { topicPartitions: anyPartitions(model, draw) }),
  };
  return beat(member, draw, fields, isStale ? undefined : model.name("beat"));
};

/** The partitions that a member claims to own: often none or all, which confirms a revocation or delays it. */
function anyPartitions({ topics }: Model, draw: Draw): Struct[] {
  if (draw.oneIn(3)) return [];
  const isAll = draw.oneIn(2);
  return Array.from(topics, ([topicId, topic]) => {
    const all = Array.from({ length: topic.partitions }, (_, at) => at);
    return { topicId, partitions: isAll ? all : draw.some(all) };
  });
}

export const leave: Operation = (model, draw) => {
  const member = draw.pick(...model.consumers);
  if (member === undefined || !remove(model, member)) return [];
  const instance = draw.sometimes(2, { instanceId: member.instanceId });
  return [beat(member, draw, { memberEpoch: LEAVE, ...instance }), finishDowngrade(model, draw)];
};

export const describe: Operation = (_, draw) => {
  const body = { groupIds: [GROUP], ...draw.sometimes(4, { includeAuthorizedOperations: true }) };
  return send("ConsumerGroupDescribe", draw.version("ConsumerGroupDescribe"), body, TO_COORDINATOR);
};
