/** The requests of the classic group protocol. A member is a name, and its group is "$g" unless stated. */
import type { Struct } from "../protocol/codec.ts";
import { receive, send } from "./steps.ts";
import type { SendOptions, Step, Steps } from "./steps.ts";
import { topic } from "./topics.ts";

/** The options of a step, with the request's version and the fields that differ from the usual ones. */
export interface Options extends SendOptions {
  readonly version?: number;
  readonly fields?: Struct;
}

/** The JoinGroup fields of each member. A member with a `groupInstanceId` is static. */
export type Members = Readonly<Record<string, Struct>>;

export const QUIET = { quiet: true } as const;
export const STATIC_PAIR = { a: { groupInstanceId: "one" }, b: { groupInstanceId: "two" } };
export const STRANGER = { fields: { memberId: "stale" } };
export const sharedTopic: Steps = topic("$t", { partitions: 3, replicas: [1] });

export function request(api: string, newest: number, body: Struct, options: Options = {}): Step {
  const { version = newest, fields, ...rest } = options;
  const to = `coordinator:${fields?.["groupId"] ?? "$g"}` as const;
  return send(api, version, { ...body, ...fields }, { to, ...rest });
}

export function versions(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

export function protocols(names: readonly string[], topics = ["$t"]): Struct {
  const metadata = { message: "ConsumerProtocolSubscription", version: 0, topics };
  return { protocols: names.map((name) => ({ name, metadata })) };
}

/** A JoinGroup without a member id. The id in its response becomes the member's. */
export function first(member: string, options: Options = {}): Step {
  const timeouts = { sessionTimeoutMs: 120_000, rebalanceTimeoutMs: 120_000 };
  const body = { groupId: "$g", ...timeouts, protocolType: "consumer", ...protocols(["range"]) };
  return request("JoinGroup", 9, body, { on: member, as: member, ...options });
}

/** A JoinGroup with the member's id. With `later`, `joined` reads the response. */
export function join(member: string, options: Options = {}): Step {
  const fields = { memberId: `@${member}.memberId`, ...options.fields };
  return first(member, { as: `${member}-join`, ...options, fields });
}

export function joined(member: string): Step {
  return receive(`${member}-join`, { quiet: false });
}

/** Joins a dynamic member, which takes two requests. */
export function enter(member: string, options: Options = {}): Steps {
  return [first(member, { ...options, ...QUIET, later: false }), join(member, options)];
}

/** Leaves a new member's JoinGroup pending, and waits until the group has `size` members. */
export function arrive(member: string, size: number, fields: Struct = {}): Steps {
  const options = { fields, later: true, ...QUIET };
  return [
    "groupInstanceId" in fields ? first(member, options) : enter(member, options),
    describe({ until: { members: size }, ...QUIET }),
  ];
}

/** Completes the JoinGroup of all members. The first leads, in generation 1 if it is alone and otherwise in 2. */
export function gather(members: Members): Steps {
  const [[leader, fields], ...others] = Object.entries(members) as [
    [string, Struct],
    ...[string, Struct][],
  ];
  const options = { fields, ...QUIET };
  return [
    "groupInstanceId" in fields ? first(leader, options) : enter(leader, options),
    describe({ until: { members: 1 }, ...QUIET }),
    others.map(([member, own], at) => arrive(member, at + 2, own)),
    others.length === 0 ? [] : join(leader, options),
    others.map(([member, own]) => receive("groupInstanceId" in own ? member : `${member}-join`)),
  ];
}

/** Like `gather`, followed by the SyncGroup of all members. */
export function stable(members: Members): Steps {
  const names = Object.keys(members);
  const generation = names.length === 1 ? 1 : 2;
  return [gather(members), names.map((member) => sync(member, generation, names, QUIET))];
}

export const single: Steps = stable({ a: {} });
export const pair: Steps = stable({ a: {}, b: {} });
/** Member b has arrived, and member a has yet to rejoin. */
export const rebalancing: Steps = [single, arrive("b", 2)];

function identity(member: string, generationId: number): Struct {
  return { groupId: "$g", memberId: `@${member}.memberId`, generationId };
}

/** Assigns "for-NAME" to each assignee. Version 4 is the last one that does not name the protocol. */
export function sync(
  member: string,
  generation: number,
  assignees: readonly string[] = [],
  options: Options = {},
): Step {
  const assignments = assignees.map((name) => ({
    memberId: `@${name}.memberId`,
    assignment: `for-${name}`,
  }));
  return request("SyncGroup", 4, { ...identity(member, generation), assignments }, options);
}

export function heartbeat(member: string, generation: number, options: Options = {}): Step {
  return request("Heartbeat", 4, identity(member, generation), options);
}

/** Each member is a name or the fields of an identity. */
export function leave(leaving: readonly (string | Struct)[], options: Options = {}): Step {
  const members = leaving.map((one) =>
    typeof one === "string" ? { memberId: `@${one}.memberId` } : one,
  );
  const body = { groupId: "$g", memberId: members[0]?.["memberId"] ?? "", members };
  return request("LeaveGroup", 5, body, { ordered: true, ...options });
}

export function describe(options: Options = {}): Step {
  return request("DescribeGroups", 5, { groups: [options.fields?.["groupId"] ?? "$g"] }, options);
}

/** Waits for the group's state, and records it with the number of members. */
export function state(groupState: string, members = 0): Step {
  const show = ({ groups: [group] }: Struct): string =>
    `${group.groupState}/${group.members.length}`;
  return describe({ until: { groupState, members }, show });
}

/** A topic, a partition, an offset and further fields of the partition. */
export type Offset = readonly [string, number, (number | bigint)?, Struct?];

/** Puts adjacent partitions of a topic into one entry. */
export function topicsOf(offsets: readonly Offset[]): Struct[] {
  const topics: Struct[] = [];
  for (const [name, partitionIndex, committedOffset = 0, fields] of offsets) {
    if (topics.at(-1)?.["name"] !== name) topics.push({ name, topicId: name, partitions: [] });
    topics.at(-1)!["partitions"].push({ partitionIndex, committedOffset, ...fields });
  }
  return topics;
}

/** Commits without being a member, unless the options come from `by`. */
export function commit(offsets: readonly Offset[], options: Options = {}): Step {
  const body = { groupId: "$g", topics: topicsOf(offsets) };
  return request("OffsetCommit", 9, body, { ordered: true, ...options });
}

export function by(
  member: string,
  generationIdOrMemberEpoch: number,
  fields: Struct = {},
): Options {
  return { fields: { memberId: `@${member}.memberId`, generationIdOrMemberEpoch, ...fields } };
}

/** Fetches the offsets of these partitions by topic, or all offsets. */
export function committed(
  partitions: Readonly<Record<string, number[]>> | null = null,
  options: Options = {},
): Step {
  const topics =
    partitions &&
    Object.entries(partitions).map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
  const group = {
    groupId: "$g",
    topics: topics && topics.map((one) => ({ ...one, topicId: one.name })),
    ...options.fields,
  };
  const body = { groupId: group.groupId, topics, groups: [group], requireStable: true };
  const to = `coordinator:${group.groupId}` as const;
  return request("OffsetFetch", 9, body, { to, ...options, fields: {} });
}

export function deleteGroups(groupsNames: readonly string[] = ["$g"], options: Options = {}): Step {
  return request("DeleteGroups", 2, { groupsNames }, options);
}

/** Records what the coordinator lists about one group. */
export function listed(options: Options = {}, groupId = "$g"): Step {
  return request(
    "ListGroups",
    5,
    {},
    {
      to: `coordinator:${groupId}`,
      until: { errorCode: "NONE" },
      show: ({ groups }, { resolve }) =>
        groups.filter((one: Struct) => one["groupId"] === resolve(groupId)),
      ...options,
    },
  );
}
