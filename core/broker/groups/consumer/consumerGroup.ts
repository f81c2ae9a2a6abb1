import { assert, required } from "../../../base/assert.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { utf8Encode } from "../../../base/utf8.ts";
import { partitionKey } from "../../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { RecordInput } from "../../../wire/index.ts";
import type { ShardLog } from "../../coordinator/shardLog.ts";
import { UNSAVED } from "../../coordinator/shardState.ts";
import { consumerTimingOf } from "../consumerTiming.ts";
import { Group } from "../group.ts";
import type { GroupContext } from "../group.ts";
import type { EpochReason } from "../groupEvent.ts";
import type { CommittedOffset, GroupState, GroupView, MemberView } from "../groupView.ts";
import { encodeOffsetsRecord } from "../offsetsRecord.ts";
import type { OffsetStore } from "../offsetStore.ts";
import { CONSUMER_PROTOCOL } from "../subscriptions.ts";
import { ASSIGNORS, DEFAULT_ASSIGNOR } from "./assignors.ts";
import type { Topics } from "./assignors.ts";
import { classicValueOf } from "./downgrade.ts";
import { GroupRecords } from "./groupRecords.ts";
import { areEqual, isReconciled, NEVER_US, newMember, nextAssignment } from "./member.ts";
import { ownedBy, partitionId, revokeOthers, sortedNames, toIds, toTopics } from "./member.ts";
import type { ConsumerMember, CurrentAssignment, MemberMetadata, PartitionId } from "./member.ts";
import { PatternMatches } from "./patternMatches.ts";
import { fromStored, toStored } from "./records.ts";
import type { StoredGroup } from "./records.ts";
import { memberView, namedPartitions } from "./views.ts";

/** The shard that a group belongs to. */
export interface GroupHost {
  readonly log: ShardLog;
  readonly context: GroupContext;
  readonly nowMs: number;
  readonly groups: Map<string, Group | ConsumerGroup>;
}

/** The states of KIP-848. "Assigning": the target is out of date. "Reconciling": members are moving to it. */
type ConsumerGroupState = "Empty" | "Assigning" | "Reconciling" | "Stable";

const GROUP_STATES: Readonly<Record<ConsumerGroupState, GroupState>> = {
  Empty: "empty",
  Assigning: "completingRebalance",
  Reconciling: "completingRebalance",
  Stable: "stable",
};

/** No topics have this hash, so the next heartbeat starts a rebalance. */
const OUTDATED_HASH = -1;

/**
 * A group that uses the consumer protocol (KIP-848). It has three kinds of epoch, each of which follows the
 * one before:
 *
 * 1. The group epoch rises when the members, their subscriptions or the subscribed topics change.
 * 2. The assignment epoch catches up at the next heartbeat, which computes a new target assignment.
 * 3. Each member's epoch catches up once the member has revoked the partitions that it must give up.
 *
 * A change takes effect in memory immediately, but no response reveals it before its records are replicated.
 */
export class ConsumerGroup implements GroupView {
  readonly type = "consumer";
  readonly protocolType: string = CONSUMER_PROTOCOL;
  readonly leader = null;
  readonly phaseDeadlineUs: number = NEVER_US;
  readonly groupId: string;
  readonly shard: GroupHost;
  readonly offsetStore: OffsetStore;
  readonly records: GroupRecords;
  /** The wall-clock time of the last target assignment, which for an empty group is when it became empty. */
  emptySinceMs = -1;
  #groupEpoch = 1;
  #assignmentEpoch = 1;
  readonly #roster = new Map<string, ConsumerMember>();
  readonly #byInstance = new Map<string, ConsumerMember>();
  readonly #owners = new Map<PartitionId, ConsumerMember>();
  readonly #patterns = new Map<string, PatternMatches>();
  #subscribedTopics: ReadonlySet<string> = new Set();
  #topicsHash = 0;
  /** The topics as of the last comparison with `#topicsHash`. */
  #topics: Topics | null = null;

  constructor(groupId: string, shard: GroupHost, offsetStore: OffsetStore) {
    this.groupId = groupId;
    this.shard = shard;
    this.offsetStore = offsetStore;
    this.records = new GroupRecords(groupId, shard.log);
  }

  /** Starts a group that has no records yet, with the members of the classic group that it replaces. */
  create(epoch: number, members: readonly ConsumerMember[]): void {
    for (const member of members) {
      this.#add(member);
      this.renewSession(member);
    }
    this.#updateSubscribedTopics();
    this.#groupEpoch = epoch;
    // A classic group may be rebalancing, or its leader may not have noticed new partitions yet.
    this.#topicsHash = this.#isFullyAssigned() ? this.#hashTopics() : OUTDATED_HASH;
    this.records.put("group", "", { epoch, topicsHash: this.#topicsHash });
    this.#finishAssignment();
  }

  /** Restores the group from its records. Its members get full timeouts. */
  load(stored: StoredGroup): void {
    const group = stored.group.get("");
    const target = stored.targetEpoch.get("");
    this.#groupEpoch = group?.epoch ?? 1;
    this.#topicsHash = group?.topicsHash ?? 0;
    this.#assignmentEpoch = target?.epoch ?? 1;
    this.emptySinceMs = target?.timestampMs ?? -1;
    for (const [text, { names }] of stored.pattern) {
      this.#patterns.set(text, new PatternMatches(text, this.shard.context.compilePattern, names));
    }
    for (const [memberId, metadata] of stored.member) {
      const member = { ...newMember(memberId), metadata };
      const current = stored.current.get(memberId);
      if (current !== undefined) member.current = fromStored(current);
      member.target = toIds(stored.target.get(memberId)?.topics ?? []);
      // An unclean election can leave records from different times. The member rejoins, and the group rebalances.
      if (ownedBy(member).some((one) => this.#owners.has(one))) {
        this.records.deleteMember(memberId);
        this.#topicsHash = OUTDATED_HASH;
        continue;
      }
      this.#index(member);
      this.renewSession(member);
      this.#timeRevocation(member);
    }
    this.#updateSubscribedTopics();
  }

  get generation(): number {
    return this.#groupEpoch;
  }

  get assignmentEpoch(): number {
    return this.#assignmentEpoch;
  }

  get roster(): ReadonlyMap<string, ConsumerMember> {
    return this.#roster;
  }

  get stateName(): ConsumerGroupState {
    if (this.isUnused) return "Empty";
    if (this.#assignmentEpoch < this.#groupEpoch) return "Assigning";
    return this.#all().every((one) => isReconciled(one, this.#groupEpoch))
      ? "Stable"
      : "Reconciling";
  }

  get state(): GroupState {
    return GROUP_STATES[this.stateName];
  }

  get isUnused(): boolean {
    return this.#roster.size === 0;
  }

  /** The assignor that the most members prefer. */
  get protocolName(): string {
    const members = this.#all();
    const votesFor = (name: string): number =>
      members.filter(({ metadata }) => metadata.assignor === name).length;
    return [...ASSIGNORS.keys()].reduce(
      (best, name) => (votesFor(name) > votesFor(best) ? name : best),
      DEFAULT_ASSIGNOR,
    );
  }

  get members(): ReadonlyMap<string, MemberView> {
    const { topic } = this.shard.context;
    const views = this.#all().map((one) =>
      memberView(topic, one, this.#sessionTimeoutMsOf(one), this.#topicsOf(one)),
    );
    return new Map(views.map((view) => [view.memberId, view]));
  }

  get offsets(): ReadonlyMap<PartitionKey, CommittedOffset> {
    return this.offsetStore.committed;
  }

  /** See `ShardState`. Changes stay unsaved only while the log rejects writes. */
  get durableState(): object | typeof UNSAVED {
    if (!this.records.isSaved) return UNSAVED;
    return {
      groupEpoch: this.#groupEpoch,
      assignmentEpoch: this.#assignmentEpoch,
      emptySinceMs: this.emptySinceMs,
      topicsHash: this.#topicsHash,
      subscribedTopics: this.#subscribedTopics,
      patterns: mapValues(this.#patterns, ({ names }) => names),
      members: mapValues(this.#roster, ({ metadata, target, current }) => {
        return { ...metadata, ...current, target: new Set(target) };
      }),
      instances: mapValues(this.#byInstance, ({ memberId }) => memberId),
      owners: mapValues(this.#owners, ({ memberId }) => memberId),
    };
  }

  isSubscribedTo(topic: string): boolean {
    return this.#subscribedTopics.has(topic);
  }

  hasPattern(text: string): boolean {
    return this.#patterns.has(text);
  }

  ownerOf(partition: PartitionId): ConsumerMember | undefined {
    return this.#owners.get(partition);
  }

  #topicsOf({ metadata: { topicNames, pattern } }: ConsumerMember): readonly string[] {
    const matching = this.#patterns.get(pattern)?.names;
    if (matching === undefined) return topicNames;
    return topicNames.length === 0 ? matching : sortedNames([...topicNames, ...matching]);
  }

  findByInstance(instanceId: string | null): ConsumerMember | undefined {
    return instanceId === null ? undefined : this.#byInstance.get(instanceId);
  }

  /** A static member is identified by its instance id, and its previous member id is fenced. */
  find(memberId: string, instanceId: string | null): ConsumerMember | ErrorCode {
    const member =
      instanceId === null ? this.#roster.get(memberId) : this.#byInstance.get(instanceId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return member.memberId === memberId ? member : ErrorCode.FENCED_INSTANCE_ID;
  }

  // The group epoch.

  /** Returns the member, which is added if it is new. */
  open(memberId: string): ConsumerMember {
    const known = this.#roster.get(memberId);
    const member = known ?? newMember(memberId);
    if (known === undefined) this.#add(member);
    return member;
  }

  /** Adds a member with its assignments, which no other member may own. */
  #add(member: ConsumerMember): void {
    const { memberId, metadata, target, current } = member;
    this.#index(member);
    this.records.put("member", memberId, metadata);
    this.records.put("target", memberId, { topics: toTopics(target) });
    this.records.put("current", memberId, toStored(current));
  }

  /** A static member's new incarnation inherits its partitions, so the group need not rebalance. */
  replace(previous: ConsumerMember, memberId: string): ConsumerMember {
    this.#delete(previous);
    const member = { ...previous, memberId, rebalanceDeadlineUs: NEVER_US };
    member.current = { ...previous.current, epoch: 0, previousEpoch: 0 };
    this.#add(member);
    return member;
  }

  /**
   * Stores a member's new metadata, brings the group epoch and the target assignment up to date, and moves the
   * member toward its target, given the partitions that it reports as its own.
   */
  update(
    member: ConsumerMember,
    metadata: MemberMetadata,
    reported: readonly PartitionId[] | null,
  ): void {
    const { memberId, metadata: before } = member;
    const assignor = metadata.assignor === before.assignor ? null : this.protocolName;
    const isNew = member.current.previousEpoch < 0;
    if (metadata !== before) {
      if (before.instanceId !== null) this.#byInstance.delete(before.instanceId);
      if (metadata.instanceId !== null) this.#byInstance.set(metadata.instanceId, member);
      member.metadata = metadata;
      this.records.put("member", memberId, metadata);
    }
    const isResubscribed =
      !areEqual(metadata.topicNames, before.topicNames) || metadata.pattern !== before.pattern;
    const isChanged = isResubscribed || (assignor !== null && assignor !== this.protocolName);
    // The member may have replaced the last one that used the consumer protocol.
    const mayDowngrade = metadata.classic !== null;
    if (mayDowngrade && (isChanged || this.#isTargetOutdated()) && this.#downgrade(true)) return;
    if (isChanged) this.#bumpEpoch(isNew ? "memberJoined" : "subscriptionChanged", memberId);
    else this.#checkTopics();
    if (this.#assignmentEpoch < this.#groupEpoch) this.#assign();
    this.#reconcile(member, reported, isResubscribed);
    if (mayDowngrade) this.#downgrade(this.state !== "stable");
  }

  #isTargetOutdated(): boolean {
    return this.#assignmentEpoch < this.#groupEpoch || this.#hashTopics() !== this.#topicsHash;
  }

  /** Removes members, whose partitions are free from then on. */
  remove(members: readonly ConsumerMember[], reason: EpochReason): void {
    const [first] = members;
    if (first === undefined) return;
    for (const member of members) this.#delete(member);
    if (this.#downgrade(true)) return;
    this.#bumpEpoch(reason, first.memberId);
    if (!this.isUnused) return;
    this.#finishAssignment();
    const { groupId, generation } = this;
    this.shard.context.emit?.({ kind: "groupEmptied", groupId, generation });
  }

  /** Replaces the group with a classic one if all its members use that protocol. Returns whether it did. */
  #downgrade(mustRebalance: boolean): boolean {
    const { groupId, shard, generation } = this;
    const value = classicValueOf(shard.context, this.#roster, generation, mustRebalance);
    if (value === null) return false;
    const record = encodeOffsetsRecord({ kind: "group", groupId, value });
    if (!this.records.save([...this.tombstones(), record])) return false;
    shard.context.emit?.({ kind: "groupConverted", groupId, to: "classic" });
    shard.groups.set(groupId, new Group(groupId, shard.context, value, this.offsetStore));
    return true;
  }

  /** Raises the group epoch if a subscribed topic has appeared, grown or disappeared. */
  #checkTopics(): void {
    const { topics } = this.shard.context.topic;
    const isMatchChanged = this.#matchPatterns();
    if (!isMatchChanged && topics === this.#topics) return;
    this.#topics = topics;
    if (isMatchChanged || this.#hashTopics() !== this.#topicsHash)
      this.#bumpEpoch("topicsChanged", "");
  }

  #bumpEpoch(reason: EpochReason, memberId: string): void {
    const { groupId } = this;
    this.#updatePatterns();
    this.#matchPatterns();
    this.#updateSubscribedTopics();
    const groupEpoch = ++this.#groupEpoch;
    this.#topics = this.shard.context.topic.topics;
    this.#topicsHash = this.#hashTopics();
    this.records.put("group", "", { epoch: groupEpoch, topicsHash: this.#topicsHash });
    this.shard.context.emit?.({ kind: "groupEpochBumped", groupId, groupEpoch, reason, memberId });
  }

  #updatePatterns(): void {
    const used = new Set(this.#all().map(({ metadata }) => metadata.pattern));
    for (const text of this.#patterns.keys()) {
      if (used.has(text)) continue;
      this.#patterns.delete(text);
      this.records.put("pattern", text, null);
    }
    for (const text of used) {
      if (text === "" || this.#patterns.has(text)) continue;
      this.#patterns.set(text, new PatternMatches(text, this.shard.context.compilePattern));
      this.records.put("pattern", text, { names: [] });
    }
  }

  /** Returns whether any pattern matches other topics than before. */
  #matchPatterns(): boolean {
    const { topic, patternBudget } = this.shard.context;
    let isChanged = false;
    for (const [text, matches] of this.#patterns) {
      if (!matches.update(topic.topics, patternBudget)) continue;
      this.records.put("pattern", text, { names: matches.names });
      isChanged = true;
    }
    return isChanged;
  }

  #updateSubscribedTopics(): void {
    const names = new Set<string>();
    for (const member of this.#roster.values())
      for (const name of this.#topicsOf(member)) names.add(name);
    this.#subscribedTopics = names;
  }

  #hashTopics(): number {
    const { topics } = this.shard.context.topic;
    const existing = [...this.#subscribedTopics].sort().flatMap((name) => topics.get(name) ?? []);
    return crc32c(utf8Encode(existing.map((one) => `${one.topicId}${one.partitionCount}`).join()));
  }

  /** Whether every partition of the subscribed topics belongs to a member that subscribes to its topic. */
  #isFullyAssigned(): boolean {
    const { topics } = this.shard.context.topic;
    return [...this.#subscribedTopics].every((name) => {
      const { topicId = "", partitionCount = 0 } = topics.get(name) ?? {};
      return Array.from({ length: partitionCount }, (_, at) => partitionId(topicId, at)).every(
        (partition) => this.#owners.get(partition)?.metadata.topicNames.includes(name),
      );
    });
  }

  // The assignment epoch.

  #assign(): void {
    const members = this.#all();
    const subscribers = members.map((member) => {
      const { memberId, metadata, target } = member;
      return { memberId, instanceId: metadata.instanceId, topics: this.#topicsOf(member), target };
    });
    const assignor = required(ASSIGNORS.get(this.protocolName), "a group's assignor must exist");
    const targets = assignor(subscribers, this.shard.context.topic.topics);
    for (const [at, member] of members.entries()) {
      const target = required(targets[at], "an assignor must return a target for each member");
      if (areEqual(target, member.target)) continue;
      member.target = target;
      this.records.put("target", member.memberId, { topics: toTopics(target) });
    }
    this.#finishAssignment();
  }

  #finishAssignment(): void {
    this.#assignmentEpoch = this.#groupEpoch;
    this.emptySinceMs = this.shard.nowMs;
    this.records.put("targetEpoch", "", {
      epoch: this.#groupEpoch,
      timestampMs: this.emptySinceMs,
    });
  }

  // Member epochs.

  #reconcile(
    member: ConsumerMember,
    reported: readonly PartitionId[] | null,
    isResubscribed: boolean,
  ): void {
    if (isReconciled(member, this.#assignmentEpoch)) return;
    const isOwnedByOther = (one: PartitionId): boolean =>
      (this.#owners.get(one) ?? member) !== member;
    let next = nextAssignment(member, this.#assignmentEpoch, reported, isOwnedByOther);
    // A member that waits in an earlier epoch must not keep a topic that it no longer subscribes to.
    if (isResubscribed && next.state === "unrevoked") {
      const { topics } = this.shard.context.topic;
      next = revokeOthers(
        next,
        new Set(this.#topicsOf(member).map((name) => topics.get(name)?.topicId)),
      );
    }
    if (next !== member.current) this.setAssignment(member, next);
  }

  setAssignment(member: ConsumerMember, current: CurrentAssignment): void {
    const { groupId, shard } = this;
    const { memberId } = member;
    for (const partition of ownedBy(member)) this.#owners.delete(partition);
    member.current = current;
    this.#claim(member);
    this.#timeRevocation(member);
    this.records.put("current", memberId, toStored(current));
    const keysOf = (ids: Iterable<PartitionId>): PartitionKey[] =>
      namedPartitions(shard.context.topic, ids).map(({ topic, partition }) =>
        partitionKey(topic, partition),
      );
    shard.context.emit?.({
      kind: "memberReconciled",
      groupId,
      memberId,
      memberEpoch: current.epoch,
      assigned: keysOf(current.assigned.keys()),
      revoking: keysOf(current.revoking.keys()),
    });
  }

  // Timeouts and injected faults.

  get timing(): ReturnType<typeof consumerTimingOf> {
    const { timeouts, topic } = this.shard.context;
    return consumerTimingOf(timeouts, topic.configsOf(this.groupId));
  }

  #sessionTimeoutMsOf({ metadata }: ConsumerMember): number {
    const { classic } = metadata;
    return (classic ?? this.timing).sessionTimeoutMs;
  }

  renewSession(member: ConsumerMember): void {
    member.sessionDeadlineUs =
      this.shard.context.clock.nowUs + this.#sessionTimeoutMsOf(member) * 1000;
  }

  /** Starts the member's rebalance timeout, unless it is already running. */
  startRebalanceTimeout(member: ConsumerMember): void {
    const { clock, timeouts } = this.shard.context;
    const timeoutMs = timeouts.groupForcedRebalanceTimeoutMs ?? member.metadata.rebalanceTimeoutMs;
    member.rebalanceDeadlineUs = Math.min(
      member.rebalanceDeadlineUs,
      clock.nowUs + timeoutMs * 1000,
    );
  }

  #timeRevocation(member: ConsumerMember): void {
    member.rebalanceDeadlineUs = NEVER_US;
    if (member.current.revoking.size > 0) this.startRebalanceTimeout(member);
  }

  tick(): void {
    // While the log rejects writes, members cannot confirm anything, so they must not time out.
    if (!this.records.save()) {
      for (const member of this.#roster.values()) {
        this.renewSession(member);
        this.#timeRevocation(member);
      }
      return;
    }
    // This retries a conversion whose write has failed.
    if (this.#downgrade(true)) return;
    const { nowUs } = this.shard.context.clock;
    if ([...this.#patterns.values()].some(({ isSearching }) => isSearching)) this.#checkTopics();
    const late = this.#all().filter(
      (one) => nowUs >= Math.min(one.sessionDeadlineUs, one.rebalanceDeadlineUs),
    );
    const isSilent = nowUs >= (late[0]?.sessionDeadlineUs ?? NEVER_US);
    this.remove(late, isSilent ? "sessionEnded" : "memberFenced");
    this.records.save();
  }

  expire(memberId: string): void {
    const member = this.#roster.get(memberId);
    if (member !== undefined) this.remove([member], "sessionEnded");
    this.records.save();
  }

  ageSession(memberId: string, byUs: number): void {
    const member = this.#roster.get(memberId);
    if (member === undefined) return;
    member.sessionDeadlineUs -= byUs;
    this.tick();
  }

  requestRebalance(): void {
    if (!this.isUnused) this.#bumpEpoch("requested", "");
    this.records.save();
  }

  /** The records that delete the group. */
  tombstones(): RecordInput[] {
    return this.records.tombstones(this.#roster.keys(), this.#patterns.keys());
  }

  #all(): ConsumerMember[] {
    return [...this.#roster.values()];
  }

  #index(member: ConsumerMember): void {
    const { instanceId } = member.metadata;
    this.#roster.set(member.memberId, member);
    if (instanceId !== null) this.#byInstance.set(instanceId, member);
    this.#claim(member);
  }

  #claim(member: ConsumerMember): void {
    for (const partition of ownedBy(member)) {
      assert(!this.#owners.has(partition), "a partition must not have two owners in a group");
      this.#owners.set(partition, member);
    }
  }

  #delete(member: ConsumerMember): void {
    const { memberId, metadata } = member;
    this.#roster.delete(memberId);
    if (metadata.instanceId !== null) this.#byInstance.delete(metadata.instanceId);
    for (const partition of ownedBy(member)) this.#owners.delete(partition);
    this.records.deleteMember(memberId);
  }
}

function mapValues<Value, Result>(
  map: ReadonlyMap<string, Value>,
  transform: (value: Value) => Result,
): ReadonlyMap<string, Result> {
  return new Map(Array.from(map, ([key, value]) => [key, transform(value)]));
}

/** Returns null if the group's records have been deleted. */
export function loadConsumerGroup(
  groupId: string,
  shard: GroupHost,
  offsetStore: OffsetStore,
  stored: StoredGroup,
): ConsumerGroup | null {
  if (stored.group.size === 0) return null;
  const group = new ConsumerGroup(groupId, shard, offsetStore);
  group.load(stored);
  return group;
}
