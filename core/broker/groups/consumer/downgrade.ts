import { NO_BYTES } from "../../../base/bytes.ts";
import { wallClockMs } from "../../clock.ts";
import type { GroupContext } from "../group.ts";
import type { GroupValue } from "../offsetsRecord.ts";
import { CONSUMER_PROTOCOL } from "../subscriptions.ts";
import type { ConsumerMember } from "./member.ts";
import { classicAssignment } from "./views.ts";

/** The record of a classic group with these members; null unless all of them use the classic protocol. */
export function classicValueOf(
  { topic, clock }: GroupContext,
  roster: ReadonlyMap<string, ConsumerMember>,
  generation: number,
  mustRebalance: boolean,
): GroupValue | null {
  const members = [];
  for (const member of roster.values()) {
    const { classic } = member.metadata;
    if (classic === null) return null;
    members.push({ member, ...classic });
  }
  const [first] = members;
  if (first === undefined) return null;
  const { protocols } = first;
  const protocolName = protocols.find(({ name }) => allSupport(roster.values(), name))?.name ?? "";
  return {
    protocolType: CONSUMER_PROTOCOL,
    generation,
    protocolName,
    leader: mustRebalance ? null : first.member.memberId,
    stateTimestampMs: wallClockMs(clock),
    members: members.map(({ member, sessionTimeoutMs, protocols }) => {
      const { instanceId, clientId, clientHost, rebalanceTimeoutMs } = member.metadata;
      return {
        memberId: member.memberId,
        groupInstanceId: instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        subscription: protocols.find(({ name }) => name === protocolName)?.metadata ?? NO_BYTES,
        assignment: classicAssignment(topic, member),
      };
    }),
  };
}

/** Whether all members that use the classic protocol support this assignor. */
export function allSupport(members: Iterable<ConsumerMember>, name: string): boolean {
  return [...members].every(
    ({ metadata }) => metadata.classic?.protocols.some((one) => one.name === name) ?? true,
  );
}
