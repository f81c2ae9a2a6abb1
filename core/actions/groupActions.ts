import { nullable, oneOf, text } from "../base/field.ts";
import { formatList } from "../base/format.ts";
import { topic } from "../broker/console/commands.ts";
import type { GroupView, MemberView } from "../broker/groups/groupView.ts";
import type { OffsetResetSettings } from "../clients/clientSide.ts";
import type { Process } from "../machines/node/process.ts";
import type { ActionTable, ActionWorld } from "./action.ts";
import { mustHaveTopic } from "./clientActions.ts";

/** Actions on consumer groups. The group's coordinator carries them out. */

/** The maximum length of a string in the Kafka protocol. */
const NAME_LENGTH_MAX = 32_767;
const isName = ({ length }: string): boolean => length > 0 && length <= NAME_LENGTH_MAX;
export const groupField = text(isName, "a group id");
export const memberField = text(isName, "a member id or client id");

/** Ends the session of group members, as if their heartbeats had stopped. */
export interface ExpireMemberAction {
  readonly kind: "expireMember";
  readonly group: string;
  /** A member id, client id or instance id. Null means all members. */
  readonly member: string | null;
}

const expireMember: ActionTable<ExpireMemberAction> = {
  fields: { group: groupField, member: nullable(memberField) },
  defaults: { member: null },
  isTraced: true,
  check: ({ group, member }, world) => {
    const views = coordinatorsOf(group, world.processes).map(({ view }) => view);
    if (views.some((view) => membersNamed(view, member).length > 0)) return null;
    const known = views.flatMap((view) => membersNamed(view, null).map(({ memberId }) => memberId));
    return (
      mustHaveMembers(group, world) ??
      `Group "${group}" has no member "${member}". Its members are ${known.join(", ")}.`
    );
  },
  take: ({ group, member }, world) => {
    for (const { process, view } of coordinatorsOf(group, world.processes)) {
      for (const { memberId } of membersNamed(view, member)) {
        world.step(process, { kind: "expireMember", groupId: group, memberId });
      }
    }
  },
  describe: ({ group, member }) => ({
    did: `expired ${member ?? "all members"} in group ${group}`,
    effect: `member of ${group} expired`,
    fault: "expired session",
    note: "The coordinator removes an expired member as if its heartbeats had stopped, and rejects its commits.",
    isMarked: true,
  }),
};

/** Makes all members of a group rejoin it. */
export interface RebalanceAction {
  readonly kind: "rebalance";
  readonly group: string;
}

const rebalance: ActionTable<RebalanceAction> = {
  fields: { group: groupField },
  isTraced: true,
  check: ({ group }, world) => mustHaveMembers(group, world),
  take: ({ group }, world) => {
    for (const { process } of coordinatorsOf(group, world.processes)) {
      world.step(process, { kind: "rebalanceGroup", groupId: group });
    }
  },
  describe: ({ group }) => ({
    did: `started a rebalance of group ${group}`,
    effect: `rebalance of ${group}`,
    fault: "rebalance",
    note: "Each member finds out from its next heartbeat, and must rejoin.",
    isMinor: true,
    isMarked: true,
  }),
};

/** Client 1 resets the offsets of a group that has no members, as `kafka-consumer-groups --reset-offsets` does. */
export interface ResetOffsetsAction extends OffsetResetSettings {
  readonly kind: "resetOffsets";
}

const resetOffsets: ActionTable<ResetOffsetsAction> = {
  fields: { group: groupField, topic, to: oneOf(["earliest", "latest"]) },
  words: ["group", "topic", "to"],
  check: ({ group, topic }, world) => {
    const members = coordinatorsOf(group, world.processes).flatMap(({ view }) =>
      membersNamed(view, null).map(({ clientId }) => clientId),
    );
    if (members.length === 0) return mustHaveTopic(topic, world);
    return `The offsets of group "${group}" can be reset only while it is empty, but it has ${formatList([...new Set(members)].sort())}. Stop its consumers first. A crashed or static member stays until its session expires.`;
  },
  take: (action, { clients }) => clients.resetOffsets(action),
  describe: ({ group, topic, to }) => ({
    did: `asked to reset group ${group} to the ${to} offsets of ${topic}`,
    effect: `reset of ${group} to ${to}`,
    note: "The coordinator accepts the new offsets only while the group has no members.",
    isMarked: true,
  }),
};

export const groupActions = { expireMember, rebalance, resetOffsets };

/** The running brokers that coordinate the group. There are two if a deposed one has not found out yet. */
export function coordinatorsOf<P extends Process>(
  groupId: string,
  processes: readonly P[],
): { readonly process: P; readonly view: GroupView }[] {
  return processes.flatMap((process) => {
    if (process.state !== "running" || process.isPaused) return [];
    const view = process.broker?.groups.find((each) => each.groupId === groupId);
    return view === undefined ? [] : [{ process, view }];
  });
}

/** The members with this member id, client id or instance id, or all members if `name` is null. */
export function membersNamed({ members }: GroupView, name: string | null): MemberView[] {
  return [...members.values()].filter(
    ({ memberId, clientId, groupInstanceId }) =>
      name === null || [memberId, clientId, groupInstanceId].includes(name),
  );
}

function mustHaveMembers(groupId: string, { processes }: ActionWorld): string | null {
  const coordinators = coordinatorsOf(groupId, processes);
  if (coordinators.length === 0) return `No running broker coordinates a group "${groupId}".`;
  const hasMembers = coordinators.some(({ view }) => view.members.size > 0);
  return hasMembers ? null : `Group "${groupId}" has no members.`;
}
