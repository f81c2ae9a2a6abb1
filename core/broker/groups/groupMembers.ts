import { assert } from "../../base/assert.ts";
import { copyBytes, equalBytes, NO_BYTES } from "../../base/bytes.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type { JoinGroupRequest, JoinGroupResponse } from "../../wire/index.ts";
import { javaHashCode } from "../coordinator/partitionOfKey.ts";
import { clientOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import type { MemberView } from "./groupView.ts";
import type { GroupValue, GroupValueMember } from "./offsetsRecord.ts";

export interface Member extends MemberView {
  memberId: string;
  /** The address of the client that first joined, such as "/10.0.0.7"; empty if it is unknown. */
  readonly clientHost: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  sessionDeadlineUs: number;
  protocols: JoinGroupRequest["protocols"];
  assignment: Uint8Array;
  joining: Origin | null;
  syncing: Origin | null;
  /** The member has requested its assignment in this generation. */
  hasSynced: boolean;
  /** The member does not know its id yet, so it cannot send heartbeats. */
  isNew: boolean;
}

/** The members of a group, in the order in which they joined. */
export class GroupMembers {
  /** The leader's member id; null while there are no members. */
  leader: string | null = null;
  /** The expiry time of each member id that has been issued but not yet used to join. */
  readonly pending = new Map<string, number>();
  readonly #byId = new Map<string, Member>();
  readonly #byInstance = new Map<string, Member>();

  get byId(): ReadonlyMap<string, Member> {
    return this.#byId;
  }

  get size(): number {
    return this.#byId.size;
  }

  [Symbol.iterator](): MapIterator<Member> {
    return this.#byId.values();
  }

  /** Adds the members in a group's record, each with a full session. */
  load({ leader, protocolName, members }: GroupValue, nowUs: number): void {
    this.leader = leader;
    for (const { subscription, ...member } of members) {
      this.add({
        ...member,
        protocols: [{ name: protocolName ?? "", metadata: subscription }],
        sessionDeadlineUs: nowUs + member.sessionTimeoutMs * 1000,
        joining: null,
        syncing: null,
        hasSynced: true,
        isNew: false,
      });
    }
  }

  add(member: Member): void {
    this.#byId.set(member.memberId, member);
    if (member.groupInstanceId !== null) this.#byInstance.set(member.groupInstanceId, member);
    this.leader ??= member.memberId;
  }

  remove({ memberId, groupInstanceId }: Member): void {
    if (groupInstanceId !== null) this.#byInstance.delete(groupInstanceId);
    this.#byId.delete(memberId);
    if (memberId === this.leader) this.leader = this.findBy(() => true)?.memberId ?? null;
  }

  rename(member: Member, memberId: string): void {
    if (member.memberId === this.leader) this.leader = memberId;
    this.#byId.delete(member.memberId);
    member.memberId = memberId;
    this.add(member);
  }

  /** Replaces a leader that has not joined. Returns the leader, or null if no member has joined. */
  electJoinedLeader(): string | null {
    const current = this.#byId.get(this.leader ?? "");
    const joined = current?.joining ? current : this.findBy(({ joining }) => joining !== null);
    if (joined === undefined) return null;
    this.leader = joined.memberId;
    return this.leader;
  }

  every(predicate: (member: Member) => boolean): boolean {
    for (const member of this) if (!predicate(member)) return false;
    return true;
  }

  findBy(predicate: (member: Member) => boolean): Member | undefined {
    for (const member of this) if (predicate(member)) return member;
    return undefined;
  }

  /**
   * A static member is identified by its instance id. Its previous member id is fenced (KIP-345).
   */
  find(memberId: string, groupInstanceId: string | null): Member | ErrorCode {
    if (groupInstanceId === null) return this.#byId.get(memberId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
    const known = this.findByInstance(groupInstanceId);
    if (known === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return known.memberId === memberId ? known : ErrorCode.FENCED_INSTANCE_ID;
  }

  findByInstance(groupInstanceId: string | null): Member | undefined {
    return groupInstanceId === null ? undefined : this.#byInstance.get(groupInstanceId);
  }

  /** The longest rebalance timeout of all members. */
  get rebalanceTimeoutUs(): number {
    let timeoutMs = 0;
    for (const member of this) timeoutMs = Math.max(timeoutMs, member.rebalanceTimeoutMs);
    return timeoutMs * 1000;
  }

  /** Whether at least one of these protocols is supported by all members. */
  supportAnyOf(protocols: JoinGroupRequest["protocols"]): boolean {
    return protocols.some(({ name }) => this.#allSupport(name));
  }

  /** Of the protocols that all members support, selects the one that the most members prefer. */
  selectProtocol(): string {
    const votes = new Map<string, number>();
    const isCommon = new Map<string, boolean>();
    for (const { protocols } of this) {
      const vote = protocols.find(({ name }) => {
        if (!isCommon.has(name)) isCommon.set(name, this.#allSupport(name));
        return isCommon.get(name);
      });
      assert(vote !== undefined, "all members must support a common protocol");
      votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1);
    }
    // In Kafka a tie goes to the first name in a hash table with 16 slots.
    const slotOf = (name: string): number =>
      (javaHashCode(name) ^ (javaHashCode(name) >>> 16)) & 15;
    const ranked = [...votes].sort(([a, forA], [b, forB]) => forB - forA || slotOf(a) - slotOf(b));
    return ranked[0]?.[0] ?? "";
  }

  #allSupport(name: string): boolean {
    return this.every(({ protocols }) => protocols.some((protocol) => protocol.name === name));
  }

  /** The subscriptions for the leader's JoinGroup response. */
  metadataFor(protocolName: string): JoinGroupResponse["members"] {
    return Array.from(this, (member) => {
      const { memberId, groupInstanceId } = member;
      return { memberId, groupInstanceId, metadata: metadataOf(member, protocolName) };
    });
  }

  /** The members in the form stored in the group's record. */
  values(protocolName: string, assignments: Assignments | null): GroupValueMember[] {
    return Array.from(this, (member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      sessionTimeoutMs: member.sessionTimeoutMs,
      subscription: metadataOf(member, protocolName),
      assignment: assignments === null ? member.assignment : assignedTo(member, assignments),
    }));
  }
}

/** By member id. */
export type Assignments = ReadonlyMap<string, Uint8Array>;

export function assignedTo({ memberId }: Member, assignments: Assignments): Uint8Array {
  return assignments.get(memberId) ?? NO_BYTES;
}

export function hasProtocols(
  { protocols }: Member,
  others: JoinGroupRequest["protocols"],
): boolean {
  return (
    protocols.length === others.length &&
    protocols.every(({ name, metadata }, at) => {
      const other = others[at];
      return other?.name === name && equalBytes(metadata, other.metadata);
    })
  );
}

/** Copies the bytes, because a view would keep the whole request frame in memory. */
export function copyOf(protocols: JoinGroupRequest["protocols"]): JoinGroupRequest["protocols"] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: copyBytes(metadata) }));
}

/** Java prints an address without a host name like this, and tools expect it. */
export function hostOf(origin: Origin): string {
  const { clientAddress } = clientOf(origin);
  return clientAddress === undefined ? "" : `/${clientAddress}`;
}

function metadataOf({ protocols }: Member, name: string): Uint8Array {
  return protocols.find((protocol) => protocol.name === name)?.metadata ?? NO_BYTES;
}
