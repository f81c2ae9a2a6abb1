import { decodeAssignment, decodeOwnedPartitions } from "../../clients/consumerProtocol.ts";
import type { Assignment } from "../../clients/consumerProtocol.ts";
import type { WorldEvent } from "../worldEvent.ts";
import type { ClientRequest, Response } from "../../wire/index.ts";

/** The consumer protocol (KIP-848) identifies a topic by its id, and the classic protocol by its name. */
interface Owned {
  readonly topic?: string;
  readonly topicId?: string;
  readonly partitions: readonly number[];
}

interface Change {
  readonly atUs: number;
  readonly cause: "started" | "rebalanced" | "stopped" | "removed";
  readonly owned: readonly Owned[];
}

export interface ExternalMember {
  /** The client id, followed by a number such as "#2" if an earlier member had the same one. */
  readonly name: string;
  readonly clientId: string;
  readonly group: string;
  readonly memberId: string;
  readonly protocol: "classic" | "consumer";
  readonly changes: Change[];
}

/** Both limits exceed what a scene's timeline shows. */
const CHANGES_MAX = 40;
const FORMER_MEMBERS_MAX = 20;

/** Follows the partitions that each external member of a consumer group reads. */
export class ExternalMembers {
  /** The current members, by group and member id. */
  readonly #members = new Map<string, ExternalMember>();
  #former: readonly ExternalMember[] = [];
  /** The number of members so far, by group and client id. */
  readonly #counts = new Map<string, number>();
  readonly #onChange: (member: ExternalMember, change: Change) => void;

  constructor(onChange: (member: ExternalMember, change: Change) => void) {
    this.#onChange = onChange;
  }

  requested(clientId: string, request: ClientRequest, atUs: number): void {
    if (!("groupId" in request)) return;
    const group = request.groupId;
    if (request.api === "leaveGroup") {
      for (const { memberId } of request.members) this.#remove(group, memberId, "stopped", atUs);
    } else if (request.api === "joinGroup" && request.memberId !== "") {
      // An eager member has given up its partitions, whereas a cooperative one lists those that it keeps.
      const [protocol] = request.protocols;
      const owned = ownedOf(protocol ? decodeOwnedPartitions(protocol.metadata) : null);
      this.#assign(this.#join(clientId, group, request.memberId, "classic", atUs), owned, atUs);
    } else if (request.api === "consumerGroupHeartbeat") {
      const member = this.#members.get(`${group} ${request.memberId}`);
      if (request.memberEpoch < 0) this.#remove(group, request.memberId, "stopped", atUs);
      else if (member && request.topicPartitions)
        this.#assign(member, request.topicPartitions, atUs);
    }
  }

  answered(clientId: string, request: ClientRequest, response: Response, atUs: number): void {
    if (!("errorCode" in response) || response.errorCode !== 0) return;
    if (request.api === "syncGroup" && response.api === "syncGroup") {
      const member = this.#join(clientId, request.groupId, request.memberId, "classic", atUs);
      this.#assign(member, ownedOf(decodeAssignment(response.assignment)), atUs);
    } else if (request.api === "consumerGroupHeartbeat" && response.api === request.api) {
      const memberId = response.memberId ?? request.memberId;
      if (request.memberEpoch >= 0)
        this.#join(clientId, request.groupId, memberId, "consumer", atUs);
    }
  }

  /** A member that falls silent is removed by its coordinator. */
  observe(event: WorldEvent["event"], atUs: number): void {
    if (event.kind === "groupRebalanceBegan" || event.kind === "groupEpochBumped") {
      if (event.reason === "sessionEnded" || event.reason === "memberFenced")
        this.#remove(event.groupId, event.memberId, "removed", atUs);
    } else if (event.kind === "groupGenerationFormed" || event.kind === "groupEmptied") {
      const remaining = event.kind === "groupEmptied" ? [] : event.memberIds;
      for (const { group, memberId } of this.#members.values()) {
        if (group === event.groupId && !remaining.includes(memberId))
          this.#remove(group, memberId, "removed", atUs);
      }
    }
  }

  get all(): readonly ExternalMember[] {
    return [...this.#former, ...this.#members.values()];
  }

  #join(
    clientId: string,
    group: string,
    memberId: string,
    protocol: ExternalMember["protocol"],
    atUs: number,
  ): ExternalMember {
    const known = this.#members.get(`${group} ${memberId}`);
    if (known !== undefined) return known;
    const count = (this.#counts.get(`${group} ${clientId}`) ?? 0) + 1;
    this.#counts.set(`${group} ${clientId}`, count);
    const name = count === 1 ? clientId : `${clientId} #${count}`;
    const changes: Change[] = [{ atUs, cause: "started", owned: [] }];
    const member = { name, clientId, group, memberId, protocol, changes };
    this.#members.set(`${group} ${memberId}`, member);
    return member;
  }

  #remove(group: string, memberId: string, cause: Change["cause"], atUs: number): void {
    const member = this.#members.get(`${group} ${memberId}`);
    if (member === undefined) return;
    this.#change(member, { atUs, cause, owned: [] });
    this.#members.delete(`${group} ${memberId}`);
    this.#former = [...this.#former, member].slice(-FORMER_MEMBERS_MAX);
  }

  #assign(member: ExternalMember, owned: readonly Owned[], atUs: number): void {
    if (JSON.stringify(owned) !== JSON.stringify(member.changes.at(-1)?.owned))
      this.#change(member, { atUs, cause: "rebalanced", owned });
  }

  #change(member: ExternalMember, change: Change): void {
    if (member.changes.push(change) > CHANGES_MAX) member.changes.shift();
    this.#onChange(member, change);
  }
}

const ownedOf = (assignment: Assignment | null): readonly Owned[] =>
  Array.from(assignment ?? [], ([topic, partitions]) => ({ topic, partitions }));
