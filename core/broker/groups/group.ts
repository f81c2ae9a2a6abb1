import { assert } from "../../base/assert.ts";
import { copyBytes, NO_BYTES } from "../../base/bytes.ts";
import type { Offset } from "../../base/ids.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  LeaveGroupRequest,
  OffsetCommitRequest,
  Response,
  SyncGroupRequest,
} from "../../wire/index.ts";
import { wallClockMs } from "../clock.ts";
import type { Clock } from "../clock.ts";
import type { Origin } from "../outbox.ts";
import { joinGroupError, syncGroupError } from "./errorResponse.ts";
import type { GroupEvent, RebalanceReason } from "./groupEvent.ts";
import { assignedTo, copyOf, GroupMembers, hasProtocols } from "./groupMembers.ts";
import type { Assignments, StaticRejoin, Member } from "./groupMembers.ts";
import type { CommittedOffset, GroupState, GroupView, MemberView } from "./groupView.ts";
import type { GroupValue, GroupValueMember } from "./offsetsRecord.ts";

/** The request header fields that a group needs. */
export interface GroupClient {
  readonly clientId: string;
  readonly apiVersion: number;
}

/** The coordinator services that a group uses. */
export interface GroupContext {
  readonly clock: Clock;
  readonly initialRebalanceDelayUs: number;
  /** Null if events are disabled. */
  readonly emit: ((event: GroupEvent) => void) | null;
  respond(origin: Origin, response: Response): void;
  nextMemberId(name: string): string;
  /**
   * Writes the group's record. `Group.written` is called with its offset when the result is known.
   */
  store(group: Group, value: GroupValue): Stored;
}
export type Stored =
  | { readonly ok: true; readonly lastOffset: Offset }
  | { readonly ok: false; readonly errorCode: ErrorCode };

/** From this version on, a new member must rejoin with its assigned member id (KIP-394). */
const MEMBER_ID_REQUIRED_VERSION = 4;
/** From this version on, a leader can be told to skip the assignment (KIP-814). */
const SKIP_ASSIGNMENT_VERSION = 9;
/**
 * How long a new member may wait for the response to its first join
 * (group.new.member.join.timeout).
 */
const NEW_MEMBER_JOIN_TIMEOUT_US = 300_000_000;
const NEVER_US = Number.POSITIVE_INFINITY;
const NOTHING_ASSIGNED: Assignments = new Map();

/**
 * A consumer group using Kafka's classic protocol. JoinGroup completes when all members have joined or the
 * rebalance times out. SyncGroup completes when the leader's assignment is replicated, so no partition is
 * assigned to two members in one generation, even if the coordinator changes.
 */
export class Group implements GroupView {
  readonly groupId: string;
  /** The committed offsets, which the coordinator sets. */
  readonly offsets = new Map<PartitionKey, CommittedOffset>();
  /** The wall-clock time at which the last member left; -1 if the group never had one. */
  emptySinceMs = -1;
  /** No offset expires before this wall-clock time, which saves the coordinator a scan on every tick. */
  nextExpiryMs = -1;
  readonly #context: GroupContext;
  readonly #members = new GroupMembers();
  /**
   * The expiry time of each member id that has been issued but not yet used to join (Kafka: pendingMembers).
   */
  readonly #pendingMembers = new Map<string, number>();
  #state: GroupState = "empty";
  #generation = 0;
  #protocolType: string | null = null;
  #protocolName: string | null = null;
  #leader: string | null = null;
  #phaseDeadlineUs = NEVER_US;
  /** The delay of the first rebalance, which lets more members join. */
  #initialDelay: { hasNewcomer: boolean; readonly untilUs: number } | null = null;
  /** This generation's assignment, held here until it is replicated. */
  #assigning: { readonly writtenAt: Offset; readonly assignments: Assignments } | null = null;

  /**
   * Creates a new group, or loads it from its record. Loaded members get a full session timeout.
   */
  constructor(groupId: string, context: GroupContext, value: GroupValue | null = null) {
    this.groupId = groupId;
    this.#context = context;
    if (value === null) return;
    this.emptySinceMs = value.stateTimestampMs;
    this.#generation = value.generation;
    this.#protocolType = value.protocolType;
    this.#protocolName = value.protocolName;
    this.#leader = value.leader;
    if (value.members.length > 0) this.#state = "stable";
    for (const { subscription, ...member } of value.members) {
      this.#members.add({
        ...member,
        protocols: [{ name: value.protocolName ?? "", metadata: subscription }],
        sessionDeadlineUs: context.clock.nowUs + member.sessionTimeoutMs * 1000,
        joining: null,
        syncing: null,
        hasSynced: true,
        isNew: false,
        rejoin: null,
      });
    }
  }

  get state(): GroupState {
    return this.#state;
  }

  get generation(): number {
    return this.#generation;
  }

  get protocolType(): string | null {
    return this.#protocolType;
  }

  get protocolName(): string | null {
    return this.#protocolName;
  }

  get leader(): string | null {
    return this.#leader;
  }

  get phaseDeadlineUs(): number {
    return this.#phaseDeadlineUs;
  }

  get members(): ReadonlyMap<string, MemberView> {
    return this.#members.byId;
  }

  /** The members, with their subscriptions in the selected protocol and their assignments. */
  get memberValues(): readonly GroupValueMember[] {
    return this.#members.values(this.#protocolName ?? "", null);
  }

  /** True if the group has no members and no pending members. */
  get isEmpty(): boolean {
    return this.#state === "empty" && this.#pendingMembers.size === 0;
  }

  // Requests.

  join(origin: Origin, request: JoinGroupRequest, client: GroupClient): void {
    const { memberId, groupInstanceId, protocols } = request;
    const reject = (errorCode: ErrorCode): void => this.#rejectJoin(origin, memberId, errorCode);
    if (!this.#supports(request)) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    if (memberId === "") return this.#joinWithoutId(origin, request, client);
    if (groupInstanceId === null && this.#pendingMembers.delete(memberId)) {
      return this.#add(origin, memberId, request, client);
    }
    const member = this.#members.find(memberId, groupInstanceId);
    if (typeof member === "number") return reject(member);
    // The leader rejoins when the subscribed topics have changed, which requires a rebalance.
    const isLeaderAgain = this.#state === "stable" && memberId === this.#leader;
    const isUnchanged = !isLeaderAgain && hasProtocols(member, protocols);
    if (this.#state !== "preparingRebalance" && isUnchanged) {
      // The response to the member's last join may have been lost.
      this.#touch(member);
      return this.#respondToJoin(origin, memberId, this.#leader, false);
    }
    this.#update(member, origin, request);
    this.#rebalance("memberRejoined", memberId);
  }

  sync(origin: Origin, request: SyncGroupRequest): void {
    const reject = (errorCode: ErrorCode): void =>
      this.#context.respond(origin, syncGroupError(errorCode));
    const member = this.#findOfGeneration(request);
    if (typeof member === "number") return reject(member);
    if (
      (request.protocolType ?? this.#protocolType) !== this.#protocolType ||
      (request.protocolName ?? this.#protocolName) !== this.#protocolName
    ) {
      return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    if (this.#state === "preparingRebalance") return reject(ErrorCode.REBALANCE_IN_PROGRESS);
    member.hasSynced = true;
    if (this.#members.every(({ hasSynced }) => hasSynced)) this.#phaseDeadlineUs = NEVER_US;
    this.#touch(member);
    if (this.#state === "stable") return this.#respondToSync(origin, member);
    // The member is retrying, possibly after closing the connection of its earlier request.
    this.#rejectSync(member, ErrorCode.REBALANCE_IN_PROGRESS);
    member.syncing = origin;
    if (member.memberId !== this.#leader || this.#assigning !== null) return;
    const assignments = new Map<string, Uint8Array>();
    for (const one of request.assignments) assignments.set(one.memberId, copyBytes(one.assignment));
    const stored = this.#store(assignments);
    if (stored.ok) this.#assigning = { writtenAt: stored.lastOffset, assignments };
    else this.#assignmentFailed(stored.errorCode);
  }

  heartbeat(request: HeartbeatRequest): ErrorCode {
    const member = this.#findOfGeneration(request);
    if (typeof member === "number") return member;
    this.#touch(member);
    const isPreparing = this.#state === "preparingRebalance";
    return isPreparing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  leave({ memberId, groupInstanceId }: LeaveGroupRequest["members"][number]): ErrorCode {
    if (groupInstanceId === null && this.#pendingMembers.delete(memberId)) {
      this.#completeJoinIfAllHaveJoined();
      return ErrorCode.NONE;
    }
    // An administrator may identify a static member by its instance id alone.
    const known = memberId === "" ? this.#members.findByInstance(groupInstanceId) : undefined;
    const member = known ?? this.#members.find(memberId, groupInstanceId);
    if (typeof member === "number") return member;
    this.#remove(member);
    this.#rebalance("memberLeft", member.memberId);
    return ErrorCode.NONE;
  }

  /** Checks whether offsets may be committed. A member's commit counts as a heartbeat. */
  checkCommit(request: OffsetCommitRequest): ErrorCode {
    const { generationId, memberId, groupInstanceId } = request;
    // A consumer that assigns partitions to itself may commit to a group without members.
    if (generationId < 0 && this.#state === "empty") return ErrorCode.NONE;
    if (generationId < 0 && memberId === "" && groupInstanceId === null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    const member = this.#findOfGeneration(request);
    if (typeof member === "number") return member;
    if (this.#state === "completingRebalance") return ErrorCode.REBALANCE_IN_PROGRESS;
    this.#touch(member);
    return ErrorCode.NONE;
  }

  // Timeouts and write results.

  tick(): void {
    const { nowUs } = this.#context.clock;
    for (const [memberId, deadlineUs] of this.#pendingMembers) {
      if (nowUs < deadlineUs) continue;
      this.#pendingMembers.delete(memberId);
      this.#completeJoinIfAllHaveJoined();
    }
    for (const member of this.#members) {
      const isWaiting = member.joining !== null || member.syncing !== null;
      if (nowUs < member.sessionDeadlineUs || (isWaiting && !member.isNew)) continue;
      this.expire(member.memberId);
    }
    if (nowUs >= this.#phaseDeadlineUs) this.#endPhase();
  }

  /** Removes a member whose session has ended. */
  expire(memberId: string): void {
    const member = this.#members.byId.get(memberId);
    if (member === undefined) return;
    this.#remove(member);
    this.#rebalance("sessionEnded", memberId);
  }

  /** Brings the end of a member's session forward. */
  ageSession(memberId: string, byUs: number): void {
    const member = this.#members.byId.get(memberId);
    if (member === undefined) return;
    member.sessionDeadlineUs -= byUs;
    this.tick();
  }

  /** Makes all members rejoin, which they find out with their next heartbeat. */
  requestRebalance(): void {
    if (this.#state !== "empty") this.#rebalance("requested", "");
  }

  /** Called when the write of the group's record at this offset has completed or timed out. */
  written(offset: Offset, errorCode: ErrorCode): void {
    if (this.#assigning?.writtenAt === offset) {
      if (errorCode === ErrorCode.NONE) this.#assigned(this.#assigning.assignments);
      else this.#assignmentFailed(errorCode);
    }
    const member = this.#members.findBy(({ rejoin }) => rejoin?.writtenAt === offset);
    if (member?.rejoin) this.#completeRejoin(member, member.rejoin, errorCode);
  }

  /** Fails all pending requests, because the group has moved to another coordinator. */
  unload(): void {
    for (const member of this.#members) this.#rejectAll(member, ErrorCode.NOT_COORDINATOR);
  }

  // Joining.

  #supports({ protocolType, protocols }: JoinGroupRequest): boolean {
    if (protocolType === "" || protocols.length === 0) return false;
    if (this.#members.size === 0) return true;
    return protocolType === this.#protocolType && this.#members.supportAnyOf(protocols);
  }

  #joinWithoutId(origin: Origin, request: JoinGroupRequest, client: GroupClient): void {
    const { groupInstanceId, sessionTimeoutMs } = request;
    const memberId = this.#context.nextMemberId(groupInstanceId ?? client.clientId);
    const known = this.#members.findByInstance(groupInstanceId);
    if (known !== undefined) return this.#rejoinAsStatic(known, memberId, origin, request, client);
    if (groupInstanceId !== null || client.apiVersion < MEMBER_ID_REQUIRED_VERSION) {
      return this.#add(origin, memberId, request, client);
    }
    // If the response is lost, the client retries without an id. Adding the member only once it has an id
    // avoids counting it twice.
    this.#pendingMembers.set(memberId, this.#context.clock.nowUs + sessionTimeoutMs * 1000);
    this.#rejectJoin(origin, memberId, ErrorCode.MEMBER_ID_REQUIRED);
  }

  #add(
    origin: Origin,
    memberId: string,
    { groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs, ...request }: JoinGroupRequest,
    { clientId }: GroupClient,
  ): void {
    if (this.#members.size === 0) this.#protocolType = request.protocolType;
    if (this.#initialDelay !== null) this.#initialDelay.hasNewcomer = true;
    this.#members.add({
      memberId,
      groupInstanceId,
      clientId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      sessionDeadlineUs: this.#context.clock.nowUs + NEW_MEMBER_JOIN_TIMEOUT_US,
      protocols: copyOf(request.protocols),
      assignment: NO_BYTES,
      joining: origin,
      syncing: null,
      hasSynced: false,
      isNew: true,
      rejoin: null,
    });
    this.#leader ??= memberId;
    this.#rebalance("memberJoined", memberId);
  }

  #update(member: Member, origin: Origin, request: JoinGroupRequest): void {
    const { joining } = member;
    if (joining !== null) {
      this.#rejectJoin(joining, member.memberId, ErrorCode.REBALANCE_IN_PROGRESS);
    }
    member.joining = origin;
    member.protocols = copyOf(request.protocols);
    member.sessionTimeoutMs = request.sessionTimeoutMs;
    member.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
  }

  /**
   * A static member has restarted (KIP-345). It replaces its previous incarnation, which is fenced.
   * If nothing else has changed it keeps its assignment, and there is no rebalance.
   */
  #rejoinAsStatic(
    member: Member,
    memberId: string,
    origin: Origin,
    request: JoinGroupRequest,
    { apiVersion }: GroupClient,
  ): void {
    const formerLeader = this.#leader;
    if (member.memberId === formerLeader) this.#leader = memberId;
    this.#rejectAll(member, ErrorCode.FENCED_INSTANCE_ID);
    this.#members.rename(member, memberId);
    this.#update(member, origin, request);
    const isSelected =
      this.#state === "stable" && this.#members.selectProtocol() === this.#protocolName;
    if (!isSelected) return this.#rebalance("memberRejoined", memberId);
    const stored = this.#store(null);
    // An older client would recompute the assignment if it were told that it is the leader.
    const canSkip = apiVersion >= SKIP_ASSIGNMENT_VERSION;
    const rejoin = {
      writtenAt: stored.ok ? stored.lastOffset : null,
      leader: canSkip ? this.#leader : formerLeader,
      skipAssignment: canSkip && memberId === this.#leader,
    };
    member.rejoin = rejoin;
    if (!stored.ok) this.#completeRejoin(member, rejoin, stored.errorCode);
  }

  #completeRejoin(
    member: Member,
    { leader, skipAssignment }: StaticRejoin,
    errorCode: ErrorCode,
  ): void {
    const { joining, memberId } = member;
    assert(joining !== null, "a rejoining member must have a pending join");
    member.rejoin = null;
    member.joining = null;
    this.#touch(member);
    if (errorCode === ErrorCode.NONE) {
      return this.#respondToJoin(joining, memberId, leader, skipAssignment);
    }
    // Omit the new id from the response, so that the client rejoins without one.
    this.#rejectJoin(joining, "", errorCode);
    this.#rebalance("memberRejoined", memberId);
  }

  // Rebalancing.

  /** Requires all members to rejoin. Each request stays pending until the others have joined. */
  #rebalance(reason: RebalanceReason, memberId: string): void {
    if (this.#state !== "preparingRebalance") this.#beginRebalance(reason, memberId);
    this.#completeJoinIfAllHaveJoined();
  }

  #beginRebalance(reason: RebalanceReason, memberId: string): void {
    const { clock, initialRebalanceDelayUs, emit } = this.#context;
    const { groupId, generation } = this;
    emit?.({ kind: "groupRebalanceBegan", groupId, generation, reason, memberId });
    for (const member of this.#members) {
      this.#rejectSync(member, ErrorCode.REBALANCE_IN_PROGRESS);
      member.rejoin = null;
    }
    this.#assigning = null;
    const untilUs = clock.nowUs + this.#members.rebalanceTimeoutUs;
    this.#phaseDeadlineUs = untilUs;
    if (this.#state === "empty") {
      this.#initialDelay = { hasNewcomer: false, untilUs };
      this.#phaseDeadlineUs = clock.nowUs + initialRebalanceDelayUs;
    }
    this.#state = "preparingRebalance";
  }

  #completeJoinIfAllHaveJoined(): void {
    if (this.#state !== "preparingRebalance" || this.#initialDelay !== null) return;
    if (this.#pendingMembers.size > 0) return;
    if (this.#members.every(({ joining }) => joining !== null)) this.#completeJoin();
  }

  #endPhase(): void {
    if (this.#state !== "preparingRebalance") {
      const late = [...this.#members].filter(({ hasSynced }) => !hasSynced);
      for (const member of late) this.#remove(member);
      return this.#rebalance("assignmentNotFetched", late[0]?.memberId ?? "");
    }
    const delay = this.#initialDelay;
    const { nowUs } = this.#context.clock;
    if (delay?.hasNewcomer !== true || nowUs >= delay.untilUs) return this.#completeJoin();
    // More members have joined, so extend the delay, but not beyond the rebalance timeout.
    delay.hasNewcomer = false;
    this.#phaseDeadlineUs = Math.min(nowUs + this.#context.initialRebalanceDelayUs, delay.untilUs);
  }

  /**
   * Removes the dynamic members that have not joined, and forms the next generation from the
   * others.
   */
  #completeJoin(): void {
    this.#initialDelay = null;
    for (const member of this.#members) {
      if (member.joining === null && member.groupInstanceId === null) this.#remove(member);
    }
    this.#phaseDeadlineUs = this.#context.clock.nowUs + this.#members.rebalanceTimeoutUs;
    const joined = this.#members.findBy(({ joining }) => joining !== null);
    // All members are static and none has joined, so wait until their sessions expire.
    if (joined === undefined && this.#members.size > 0) return;
    this.#generation++;
    if (joined === undefined) return this.#becomeEmpty();
    const leader = this.#members.byId.get(this.#leader ?? "");
    this.#leader = leader?.joining ? leader.memberId : joined.memberId;
    this.#protocolName = this.#members.selectProtocol();
    this.#state = "completingRebalance";
    for (const member of this.#members) {
      const { joining, memberId } = member;
      member.joining = null;
      member.isNew = false;
      member.hasSynced = false;
      this.#touch(member);
      if (joining !== null) this.#respondToJoin(joining, memberId, this.#leader, false);
    }
    const { groupId, generation } = this;
    const memberIds = [...this.#members.byId.keys()];
    const formed = { groupId, generation, leader: this.#leader, memberIds };
    this.#context.emit?.({ kind: "groupGenerationFormed", ...formed });
  }

  #becomeEmpty(): void {
    this.#state = "empty";
    this.#phaseDeadlineUs = NEVER_US;
    this.#protocolName = null;
    this.emptySinceMs = wallClockMs(this.#context.clock);
    // This write is not awaited. If it is lost, the next coordinator lets the sessions expire.
    this.#store(NOTHING_ASSIGNED);
    const { groupId, generation } = this;
    this.#context.emit?.({ kind: "groupEmptied", groupId, generation });
  }

  #assigned(assignments: Assignments): void {
    this.#assigning = null;
    this.#state = "stable";
    for (const member of this.#members) {
      member.assignment = assignedTo(member, assignments);
      const { syncing } = member;
      if (syncing === null) continue;
      member.syncing = null;
      this.#touch(member);
      this.#respondToSync(syncing, member);
    }
    const { groupId, generation } = this;
    this.#context.emit?.({ kind: "groupAssigned", groupId, generation });
  }

  #assignmentFailed(errorCode: ErrorCode): void {
    for (const member of this.#members) this.#rejectSync(member, errorCode);
    this.#rebalance("assignmentNotStored", this.#leader ?? "");
  }

  /** Writes the group's record with new assignments, or with the current ones if null. */
  #store(assignments: Assignments | null): Stored {
    return this.#context.store(this, {
      protocolType: this.#protocolType ?? "",
      generation: this.#generation,
      protocolName: this.#protocolName,
      leader: this.#leader,
      stateTimestampMs: wallClockMs(this.#context.clock),
      members: this.#members.values(this.#protocolName ?? "", assignments),
    });
  }

  // Members and responses.

  #findOfGeneration(
    request: HeartbeatRequest | SyncGroupRequest | OffsetCommitRequest,
  ): Member | ErrorCode {
    const member = this.#members.find(request.memberId, request.groupInstanceId);
    if (typeof member === "number" || request.generationId === this.#generation) return member;
    return ErrorCode.ILLEGAL_GENERATION;
  }

  #touch(member: Member): void {
    member.sessionDeadlineUs = this.#context.clock.nowUs + member.sessionTimeoutMs * 1000;
  }

  #remove(member: Member): void {
    this.#rejectAll(member, ErrorCode.UNKNOWN_MEMBER_ID);
    this.#members.remove(member);
    if (member.memberId !== this.#leader) return;
    this.#leader = this.#members.findBy(() => true)?.memberId ?? null;
  }

  #respondToJoin(
    origin: Origin,
    memberId: string,
    leader: string | null,
    skipAssignment: boolean,
  ): void {
    const { generation: generationId, protocolType, protocolName } = this;
    this.#context.respond(origin, {
      api: "joinGroup",
      errorCode: ErrorCode.NONE,
      generationId,
      protocolType,
      protocolName,
      leader: leader ?? "",
      skipAssignment,
      memberId,
      members: memberId === leader ? this.#members.metadataFor(protocolName ?? "") : [],
    });
  }

  #respondToSync(origin: Origin, { assignment }: Member): void {
    const { protocolType, protocolName } = this;
    const assigned = { protocolType, protocolName, assignment };
    this.#context.respond(origin, { api: "syncGroup", errorCode: ErrorCode.NONE, ...assigned });
  }

  #rejectJoin(origin: Origin, memberId: string, errorCode: ErrorCode): void {
    this.#context.respond(origin, joinGroupError(memberId, errorCode));
  }

  #rejectSync(member: Member, errorCode: ErrorCode): void {
    if (member.syncing !== null) this.#context.respond(member.syncing, syncGroupError(errorCode));
    member.syncing = null;
  }

  #rejectAll(member: Member, errorCode: ErrorCode): void {
    if (member.joining !== null) this.#rejectJoin(member.joining, member.memberId, errorCode);
    member.joining = null;
    member.rejoin = null;
    this.#rejectSync(member, errorCode);
  }
}
