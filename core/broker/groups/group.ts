import { copyBytes } from "../../base/bytes.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import { joinGroupError, syncGroupError } from "../../wire/errorResponse.ts";
import type {
  HeartbeatRequest,
  LeaveGroupRequest,
  RecordInput,
  Response,
  SyncGroupRequest,
} from "../../wire/index.ts";
import { wallClockMs } from "../clock.ts";
import type { Clock } from "../clock.ts";
import { UNSAVED } from "../coordinator/shardState.ts";
import type { Origin } from "../outbox.ts";
import type { CompilePattern } from "../patterns.ts";
import type { ConsumerTimingConfig } from "./consumerTiming.ts";
import type { GroupEvent, RebalanceReason } from "./groupEvent.ts";
import { assignedTo, GroupMembers } from "./groupMembers.ts";
import type { Assignments, Member } from "./groupMembers.ts";
import { joinGroupResponse, syncGroupResponse } from "./groupResponses.ts";
import type { GroupTimeouts } from "./groupTimeouts.ts";
import type { CommittedOffset, GroupState, GroupView, MemberView } from "./groupView.ts";
import { encodeOffsetsRecord } from "./offsetsRecord.ts";
import type { GroupValue } from "./offsetsRecord.ts";
import type { OffsetsTopic } from "./offsetsTopic.ts";
import { OffsetStore } from "./offsetStore.ts";
import { CONSUMER_PROTOCOL, subscribedTopicsOf } from "./subscriptions.ts";

/** The coordinator services that a group uses. */
export interface GroupContext {
  readonly clock: Clock;
  readonly topic: OffsetsTopic;
  readonly initialRebalanceDelayUs: number;
  readonly timeouts: GroupTimeouts & ConsumerTimingConfig;
  readonly compilePattern: CompilePattern;
  readonly patternBudget: StepBudget;
  /** Null if events are disabled. */
  readonly emit: ((event: GroupEvent) => void) | null;
  respond(origin: Origin, response: Response): void;
  nextMemberId(name: string): string;
  /**
   * Writes the group's record, and calls `complete` once it is replicated or has failed. Returns false if nothing
   * was appended.
   */
  store(group: Group, value: GroupValue, complete: (errorCode: ErrorCode) => void): boolean;
}

/** The steps that the coordinator may still spend on matching patterns in this tick. */
export interface StepBudget {
  steps: number;
}

/** The member that a request claims to come from. */
export type Sender = Pick<HeartbeatRequest, "generationId" | "memberId" | "groupInstanceId">;

const NEVER_US = Number.POSITIVE_INFINITY;

/**
 * A consumer group using Kafka's classic protocol. JoinGroup (see `groupJoin.ts`) completes when all members
 * have joined or the rebalance times out. SyncGroup completes when the leader's assignment is replicated, so no
 * partition is assigned to two members in one generation, even if the coordinator changes.
 */
export class Group implements GroupView {
  declare readonly type?: never;
  readonly groupId: string;
  readonly context: GroupContext;
  readonly roster = new GroupMembers();
  readonly offsetStore: OffsetStore;
  /** The wall-clock time at which the last member left; -1 if the group never had one. */
  emptySinceMs = -1;
  #state: GroupState = "empty";
  #generation = 0;
  #protocolType: string | null = null;
  #protocolName: string | null = null;
  /** The topics of the subscriptions in this generation's record; null if they are unknown. */
  #subscribedTopics: ReadonlySet<string> | null = null;
  #phaseDeadlineUs = NEVER_US;
  /** The delay of the first rebalance, which lets more members join. */
  #initialDelay: { hasNewcomer: boolean; readonly untilUs: number } | null = null;
  /** This generation's assignment, held here until it is replicated. */
  #assigning: Assignments | null = null;
  /** The log has rejected the record which says that the last member has left. */
  #isEmptyUnsaved = false;

  /** Creates a new group, or loads it from its record. Loaded members get a full session timeout. */
  constructor(
    groupId: string,
    context: GroupContext,
    value: GroupValue | null = null,
    offsetStore: OffsetStore = new OffsetStore(),
  ) {
    this.groupId = groupId;
    this.context = context;
    this.offsetStore = offsetStore;
    if (value === null) return;
    this.emptySinceMs = value.stateTimestampMs;
    this.#generation = value.generation;
    this.#protocolType = value.protocolType || null;
    this.roster.load(value, context.clock.nowUs);
    if (value.members.length > 0) this.#state = "stable";
    this.#useProtocol(value.protocolName);
    if (value.members.length > 0 && value.leader === null) this.rebalance("memberLeft", "");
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
    return this.roster.leader;
  }

  get phaseDeadlineUs(): number {
    return this.#phaseDeadlineUs;
  }

  get members(): ReadonlyMap<string, MemberView> {
    return this.roster.byId;
  }

  get offsets(): ReadonlyMap<PartitionKey, CommittedOffset> {
    return this.offsetStore.committed;
  }

  /** Whether the group has no members, and none is about to join. */
  get isUnused(): boolean {
    return this.#state === "empty" && this.roster.pending.size === 0;
  }

  /** Consumers whose subscriptions are unknown may be reading any topic. */
  isSubscribedTo(topic: string): boolean {
    return this.#subscribedTopics?.has(topic) ?? this.#protocolType === CONSUMER_PROTOCOL;
  }

  /** A group has no record before its first generation, unless it has replaced a consumer group. */
  get hasRecord(): boolean {
    return this.#generation > 0 || this.emptySinceMs >= 0;
  }

  /** See `ShardState`. A rebalance is stored only with its result. */
  get durableState(): object | typeof UNSAVED | null {
    const { state, generation, protocolType, protocolName, leader } = this;
    if (state === "empty" ? this.#isEmptyUnsaved : state !== "stable") return UNSAVED;
    if (!this.hasRecord) return null;
    const members = this.roster.values(protocolName ?? "", null);
    return {
      state,
      generation,
      protocolType,
      protocolName,
      leader,
      members: new Map(members.map((member) => [member.memberId, member])),
      subscribedTopics: this.#subscribedTopics,
      emptySinceMs: state === "empty" ? this.emptySinceMs : null,
    };
  }

  // Requests.

  sync(origin: Origin, request: SyncGroupRequest): void {
    const { context, roster } = this;
    const reject = (errorCode: ErrorCode): void =>
      context.respond(origin, syncGroupError(errorCode));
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
    if (roster.every(({ hasSynced }) => hasSynced)) this.#phaseDeadlineUs = NEVER_US;
    if (this.#state === "stable") return context.respond(origin, syncGroupResponse(this, member));
    // The member is retrying, possibly after closing the connection of its earlier request.
    this.#completeSync(member, ErrorCode.REBALANCE_IN_PROGRESS);
    member.syncing = origin;
    if (member.memberId === roster.leader && this.#assigning === null) this.#assign(request);
  }

  heartbeat(request: HeartbeatRequest): ErrorCode {
    const member = this.#findOfGeneration(request);
    if (typeof member === "number") return member;
    this.renewSession(member);
    const isPreparing = this.#state === "preparingRebalance";
    return isPreparing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  /** Removes all these members before the rebalance, so that none of them is part of its generation. */
  leave(members: LeaveGroupRequest["members"]): ErrorCode[] {
    const { roster } = this;
    const left: string[] = [];
    const errorCodes = members.map(({ memberId, groupInstanceId }) => {
      if (roster.pending.delete(memberId)) {
        left.push(memberId);
        return ErrorCode.NONE;
      }
      // An administrator may identify a static member by its instance id alone.
      const known = memberId === "" ? roster.findByInstance(groupInstanceId) : undefined;
      const member = known ?? roster.find(memberId, groupInstanceId);
      if (typeof member === "number") return member;
      this.#remove(member);
      left.push(member.memberId);
      return ErrorCode.NONE;
    });
    if (left[0] !== undefined && this.#state !== "empty") this.rebalance("memberLeft", left[0]);
    return errorCodes;
  }

  /** Checks whether offsets may be committed. A member's own commit counts as a heartbeat. */
  checkCommit(request: Sender, isTransactional: boolean): ErrorCode {
    // A consumer that assigns partitions to itself may commit to a group without members.
    if (request.generationId < 0 && this.#state === "empty") return ErrorCode.NONE;
    if (isTransactional && isAnonymous(request)) return ErrorCode.NONE;
    const member = this.#findOfGeneration(request);
    if (typeof member === "number") return member;
    if (isTransactional) return ErrorCode.NONE;
    if (this.#state === "completingRebalance") return ErrorCode.REBALANCE_IN_PROGRESS;
    this.renewSession(member);
    return ErrorCode.NONE;
  }

  // Timeouts and injected faults.

  tick(): void {
    const { nowUs } = this.context.clock;
    for (const [memberId, deadlineUs] of this.roster.pending) {
      if (nowUs < deadlineUs) continue;
      this.roster.pending.delete(memberId);
      this.#completeJoinIfAllHaveJoined();
    }
    for (const member of this.roster) {
      const isWaiting = member.joining !== null || member.syncing !== null;
      if (nowUs < member.sessionDeadlineUs || (isWaiting && !member.isNew)) continue;
      this.expire(member.memberId);
    }
    if (nowUs >= this.#phaseDeadlineUs) this.#endPhase();
    if (this.#isEmptyUnsaved && this.#state === "empty") this.#storeEmpty();
  }

  /** Removes a member whose session has ended. */
  expire(memberId: string): void {
    const member = this.roster.byId.get(memberId);
    if (member === undefined) return;
    this.#remove(member);
    this.rebalance("sessionEnded", memberId);
  }

  /** Brings the end of a member's session forward. */
  ageSession(memberId: string, byUs: number): void {
    const member = this.roster.byId.get(memberId);
    if (member === undefined) return;
    member.sessionDeadlineUs -= byUs;
    this.tick();
  }

  /** Makes all members rejoin, which they find out with their next heartbeat. */
  requestRebalance(): void {
    if (this.#state !== "empty") this.rebalance("requested", "");
  }

  /** Fails all pending requests, because the group has moved to another coordinator or protocol. */
  unload(errorCode: ErrorCode): void {
    this.#assigning = null;
    for (const member of this.roster) this.rejectPending(member, errorCode);
  }

  /** The records that delete the group. */
  tombstones(): RecordInput[] {
    return [encodeOffsetsRecord({ kind: "group", groupId: this.groupId, value: null })];
  }

  // Rebalancing.

  /** Adds a member whose JoinGroup is pending. */
  add(member: Member, protocolType: string): void {
    this.#protocolType = protocolType;
    if (this.#initialDelay !== null) this.#initialDelay.hasNewcomer = true;
    this.roster.add(member);
    this.rebalance("memberJoined", member.memberId);
  }

  /** Requires all members to rejoin. Each request stays pending until the others have joined. */
  rebalance(reason: RebalanceReason, memberId: string): void {
    if (this.#state !== "preparingRebalance") this.#beginRebalance(reason, memberId);
    this.#completeJoinIfAllHaveJoined();
  }

  #beginRebalance(reason: RebalanceReason, memberId: string): void {
    const { clock, initialRebalanceDelayUs, emit } = this.context;
    const { groupId, generation } = this;
    emit?.({ kind: "groupRebalanceBegan", groupId, generation, reason, memberId });
    if (this.#state === "completingRebalance") {
      this.#completeSyncs(new Map(), ErrorCode.REBALANCE_IN_PROGRESS);
    }
    const untilUs = clock.nowUs + this.roster.rebalanceTimeoutUs;
    this.#phaseDeadlineUs = untilUs;
    if (this.#state === "empty") {
      this.#initialDelay = { hasNewcomer: false, untilUs };
      this.#phaseDeadlineUs = clock.nowUs + initialRebalanceDelayUs;
    }
    this.#state = "preparingRebalance";
  }

  #completeJoinIfAllHaveJoined(): void {
    if (this.#state !== "preparingRebalance" || this.#initialDelay !== null) return;
    if (this.roster.pending.size > 0) return;
    if (this.roster.every(({ joining }) => joining !== null)) this.#completeJoin();
  }

  #endPhase(): void {
    if (this.#state !== "preparingRebalance") {
      const late = [...this.roster].filter(({ hasSynced }) => !hasSynced);
      for (const member of late) this.#remove(member);
      return this.rebalance("assignmentNotFetched", late[0]?.memberId ?? "");
    }
    const delay = this.#initialDelay;
    const { nowUs } = this.context.clock;
    if (delay?.hasNewcomer !== true || nowUs >= delay.untilUs) return this.#completeJoin();
    // More members have joined, so extend the delay, but not beyond the rebalance timeout.
    delay.hasNewcomer = false;
    this.#phaseDeadlineUs = Math.min(nowUs + this.context.initialRebalanceDelayUs, delay.untilUs);
  }

  /** Removes the dynamic members that have not joined, and forms the next generation from the others. */
  #completeJoin(): void {
    const { context, roster } = this;
    this.#initialDelay = null;
    for (const member of roster) {
      if (member.joining === null && member.groupInstanceId === null) this.#remove(member);
    }
    this.#phaseDeadlineUs = context.clock.nowUs + roster.rebalanceTimeoutUs;
    const leader = roster.electJoinedLeader();
    // All members are static and none has joined, so wait until their sessions expire.
    if (leader === null && roster.size > 0) return;
    this.#generation++;
    if (leader === null) return this.#becomeEmpty();
    this.#useProtocol(roster.selectProtocol());
    this.#state = "completingRebalance";
    for (const member of roster) {
      const { joining, memberId } = member;
      member.joining = null;
      member.isNew = false;
      member.hasSynced = false;
      this.renewSession(member);
      if (joining !== null) context.respond(joining, joinGroupResponse(this, roster, memberId));
    }
    const { groupId, generation } = this;
    const memberIds = [...roster.byId.keys()];
    context.emit?.({ kind: "groupGenerationFormed", groupId, generation, leader, memberIds });
  }

  #useProtocol(name: string | null): void {
    const isConsumer = this.#protocolType === CONSUMER_PROTOCOL;
    this.#protocolName = name;
    this.#subscribedTopics = isConsumer
      ? subscribedTopicsOf(this.roster.metadataFor(name ?? ""))
      : null;
  }

  #becomeEmpty(): void {
    this.#state = "empty";
    this.#phaseDeadlineUs = NEVER_US;
    this.#useProtocol(null);
    this.emptySinceMs = wallClockMs(this.context.clock);
    this.#storeEmpty();
    const { groupId, generation } = this;
    this.context.emit?.({ kind: "groupEmptied", groupId, generation });
  }

  /** This write is not awaited. If it is lost, the next coordinator lets the sessions expire. */
  #storeEmpty(): void {
    this.#isEmptyUnsaved = !this.store(null, () => {});
  }

  // Assigning.

  #assign(request: SyncGroupRequest): void {
    const assignments = new Map<string, Uint8Array>();
    for (const one of request.assignments) assignments.set(one.memberId, copyBytes(one.assignment));
    this.#assigning = assignments;
    this.store(assignments, (errorCode) => {
      if (this.#assigning !== assignments) return;
      if (errorCode !== ErrorCode.NONE) {
        this.#completeSyncs(new Map(), errorCode);
        return this.rebalance("assignmentNotStored", this.leader ?? "");
      }
      this.#state = "stable";
      this.#completeSyncs(assignments, errorCode);
      const { groupId, generation } = this;
      this.context.emit?.({ kind: "groupAssigned", groupId, generation });
    });
  }

  #completeSyncs(assignments: Assignments, errorCode: ErrorCode): void {
    this.#assigning = null;
    for (const member of this.roster) {
      member.assignment = assignedTo(member, assignments);
      this.#completeSync(member, errorCode);
    }
  }

  #completeSync(member: Member, errorCode: ErrorCode): void {
    const { syncing } = member;
    if (syncing === null) return;
    member.syncing = null;
    this.renewSession(member);
    const isAssigned = errorCode === ErrorCode.NONE;
    const response = isAssigned ? syncGroupResponse(this, member) : syncGroupError(errorCode);
    this.context.respond(syncing, response);
  }

  /** Writes the group's record with new assignments, or with the current ones if null. */
  store(assignments: Assignments | null, complete: (errorCode: ErrorCode) => void): boolean {
    // A static member may have restarted with another subscription.
    this.#useProtocol(this.#protocolName);
    const value = {
      protocolType: this.#protocolType ?? "",
      generation: this.#generation,
      protocolName: this.#protocolName,
      leader: this.leader,
      stateTimestampMs:
        this.#state === "empty" ? this.emptySinceMs : wallClockMs(this.context.clock),
      members: this.roster.values(this.#protocolName ?? "", assignments),
    };
    return this.context.store(this, value, complete);
  }

  // Members.

  renewSession(member: Member): void {
    member.sessionDeadlineUs = this.context.clock.nowUs + member.sessionTimeoutMs * 1000;
  }

  /** Fails a member's pending JoinGroup and SyncGroup. */
  rejectPending(member: Member, errorCode: ErrorCode): void {
    const { joining } = member;
    const memberId = errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? "" : member.memberId;
    member.joining = null;
    if (joining !== null) this.context.respond(joining, joinGroupError(memberId, errorCode));
    this.#completeSync(member, errorCode);
  }

  #remove(member: Member): void {
    this.rejectPending(member, ErrorCode.UNKNOWN_MEMBER_ID);
    this.roster.remove(member);
  }

  #findOfGeneration(request: Sender): Member | ErrorCode {
    const member = this.roster.find(request.memberId, request.groupInstanceId);
    if (typeof member === "number" || request.generationId === this.#generation) return member;
    return ErrorCode.ILLEGAL_GENERATION;
  }
}

/** A producer from before KIP-447 does not name the member whose offsets it commits. */
export function isAnonymous({ generationId, memberId, groupInstanceId }: Sender): boolean {
  return generationId < 0 && memberId === "" && groupInstanceId === null;
}
