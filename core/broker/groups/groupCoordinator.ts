import { assert } from "../../base/assert.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import {
  decodeRecordBatch,
  encodeRecordBatch,
  ErrorCode,
  errorResponse,
} from "../../wire/index.ts";
import type {
  FindCoordinatorResponse,
  JoinGroupRequest,
  LeaveGroupRequest,
  OffsetCommitPartition,
  OffsetCommitRequest,
  OffsetDeleteRequest,
  OffsetFetchGroup,
  OffsetFetchGroupResponse,
  Response,
} from "../../wire/index.ts";
import { wallClockMs } from "../clock.ts";
import type { Clock } from "../clock.ts";
import type { Origin } from "../outbox.ts";
import { coordinatorError, nothingCommitted, offsetFetchError } from "./errorResponse.ts";
import type { GroupRequest, OneGroupRequest } from "./errorResponse.ts";
import { Group } from "./group.ts";
import type { GroupClient, GroupContext, Stored } from "./group.ts";
import type { GroupEvent } from "./groupEvent.ts";
import { allowedSessionTimeoutMs } from "./groupTimeouts.ts";
import type { GroupTimeouts } from "./groupTimeouts.ts";
import type { CommittedOffset, GroupView } from "./groupView.ts";
import { OffsetExpiry, OFFSETS_RETENTION_MS } from "./offsetExpiry.ts";
import { decodeOffsetsRecord, encodeOffsetsRecord, NAME_CHARS_MAX } from "./offsetsRecord.ts";
import type { GroupValue, OffsetsRecord } from "./offsetsRecord.ts";
import { partitionOfGroup } from "./offsetsTopic.ts";
import type { Appended, LedLog, OffsetsTopic } from "./offsetsTopic.ts";
import { tombstones } from "./shard.ts";
import type { OpenCommit, OpenWrite, Shard } from "./shard.ts";

interface GroupCoordinatorParts {
  readonly clock: Clock;
  readonly topic: OffsetsTopic;
  /** Returns a uniformly random integer in [0, n). */
  readonly random: (n: number) => number;
  /** How long a new group waits for more members (group.initial.rebalance.delay.ms). */
  readonly initialRebalanceDelayMs: number;
  readonly timeouts: GroupTimeouts;
  readonly respond: (origin: Origin, response: Response) => void;
  /** Null if events are disabled. */
  readonly emit: ((event: GroupEvent) => void) | null;
}

/** The time limit for a write (offsets.commit.timeout.ms). */
const WRITE_TIMEOUT_US = 5_000_000;
/** The maximum length of a committed offset's metadata (offset.metadata.max.bytes). */
const OFFSET_METADATA_CHARS_MAX = 4_096;
const CONSUMER_GROUP_KEY = 0;

/**
 * Coordinates the consumer groups stored in the offsets topic partitions that this broker leads. A new leader
 * loads a partition's groups before serving them. Assignments and committed offsets are acknowledged only
 * once they are replicated.
 */
export class GroupCoordinator {
  readonly #parts: GroupCoordinatorParts;
  readonly #expiry: OffsetExpiry;
  readonly #shards = new Map<number, Shard>();
  #memberCount = 0;
  /** The topics as of the last check for stale offsets; null forces another check. */
  #topics: object | null = null;

  constructor(parts: GroupCoordinatorParts) {
    this.#parts = parts;
    this.#expiry = new OffsetExpiry(parts.clock, parts.topic.retentionMs ?? OFFSETS_RETENTION_MS);
  }

  get topic(): OffsetsTopic {
    return this.#parts.topic;
  }

  /** The groups that this broker coordinates. */
  get groups(): readonly GroupView[] {
    return [...this.#shards.values()].flatMap(({ groups }) => [...groups.values()]);
  }

  /** Returns the group if this broker coordinates it. */
  find(groupId: string): Group | undefined {
    const shard = this.shardOf(groupId);
    return typeof shard === "number" ? undefined : shard.groups.get(groupId);
  }

  handle(origin: Origin, request: GroupRequest, client: GroupClient): void {
    const { api } = request;
    if (api === "findCoordinator") {
      const coordinators = request.keys.map((key) => this.#find(request.keyType, key));
      return this.#parts.respond(origin, { api, coordinators });
    }
    if (api === "offsetFetch") {
      const groups = request.groups.map((group) => this.#fetch(group));
      return this.#parts.respond(origin, { api, groups });
    }
    const shard = this.shardFor(request, client);
    if (typeof shard === "number")
      return this.#parts.respond(origin, errorResponse(request, shard));
    this.#dispatch(origin, request, client, shard);
  }

  /** Handles expired sessions, rebalances and writes. */
  tick(): void {
    const { topic, clock } = this.#parts;
    const areTopicsChanged = this.#topics !== topic.topics;
    this.#topics = topic.topics;
    for (let partition = 0; partition < (topic.partitionCount ?? 0); partition++) {
      const shard = this.shard(partition);
      if (typeof shard === "number") continue;
      if (areTopicsChanged) this.#deleteStaleOffsets(shard);
      for (const write of shard.writes) {
        if (!write.isOverdue && clock.nowUs >= write.deadlineUs) this.#timeOut(write);
      }
      for (const group of shard.groups.values()) {
        group.tick();
        this.#expire(shard, group);
      }
    }
  }

  /** Completes the requests whose records have been replicated. */
  completePending(): void {
    for (const shard of this.#shards.values()) {
      if (shard.writes.length > 0) this.#completePending(shard);
    }
  }

  #dispatch(origin: Origin, request: OneGroupRequest, client: GroupClient, shard: Shard): void {
    const { respond } = this.#parts;
    if (request.api === "offsetCommit") return this.#commit(origin, request, shard);
    const group = shard.groups.get(request.groupId);
    if (request.api === "joinGroup") return this.#join(origin, request, client, shard);
    if (request.api === "leaveGroup") {
      return respond(origin, leaveGroupResponse(group, request, client));
    }
    if (group === undefined)
      return respond(origin, errorResponse(request, ErrorCode.UNKNOWN_MEMBER_ID));
    switch (request.api) {
      case "syncGroup":
        return group.sync(origin, request);
      case "heartbeat":
        return respond(origin, { api: "heartbeat", errorCode: group.heartbeat(request) });
    }
  }

  // Finding the coordinator.

  #find(keyType: number, key: string): FindCoordinatorResponse["coordinators"][number] {
    const { topic } = this.#parts;
    const noCoordinator = { key, nodeId: -1, host: "", port: -1 } as const;
    if (keyType !== CONSUMER_GROUP_KEY) {
      // This is the only error that no client retries.
      const errorCode = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      return {
        ...noCoordinator,
        errorCode,
        errorMessage: "This broker does not support transactions.",
      };
    }
    const partition = this.#partitionOf(key);
    if (partition === null) topic.requestCreation();
    const known = partition === null ? null : topic.leaderOf(partition);
    if (known === null || known.leader === NO_NODE) {
      return {
        ...noCoordinator,
        errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
        errorMessage: null,
      };
    }
    const { leader: nodeId, host, port } = known;
    return { key, nodeId, host, port, errorCode: ErrorCode.NONE, errorMessage: null };
  }

  /** Returns the shard that holds the request's group, or an error code. */
  shardFor(request: OneGroupRequest | OffsetDeleteRequest, client: GroupClient): Shard | ErrorCode {
    const isNamed = request.groupId !== "" || request.api === "offsetCommit";
    if (!isNamed || !areNamesShort(request, client)) return ErrorCode.INVALID_GROUP_ID;
    return this.shardOf(request.groupId);
  }

  shardOf(groupId: string): Shard | ErrorCode {
    const partition = this.#partitionOf(groupId);
    return partition === null ? ErrorCode.COORDINATOR_NOT_AVAILABLE : this.shard(partition);
  }

  #partitionOf(groupId: string): number | null {
    const { partitionCount, groupHash } = this.#parts.topic;
    return partitionCount === null ? null : partitionOfGroup(groupId, partitionCount, groupHash);
  }

  /**
   * Returns a partition's groups. They are loaded when this broker becomes its leader, and dropped when it
   * loses the leadership.
   */
  shard(partition: number): Shard | ErrorCode {
    const log = this.#parts.topic.read(partition);
    const known = this.#shards.get(partition);
    if (known !== undefined) {
      if (known.leaderEpoch === log?.leaderEpoch) return known;
      this.#unload(known);
    }
    if (log === null) return ErrorCode.NOT_COORDINATOR;
    if (!log.isComplete) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return this.#load(partition, log);
  }

  #load(partition: number, { leaderEpoch, batches }: LedLog): Shard {
    const shard: Shard = { partition, leaderEpoch, groups: new Map(), writes: [] };
    const values = new Map<string, GroupValue>();
    const offsets = new Map<string, Map<string, CommittedOffset>>();
    for (const batch of batches) {
      const decoded = decodeRecordBatch(batch);
      for (const { key, value } of decoded.ok ? decoded.batch.records : []) {
        const record = decodeOffsetsRecord(key, value);
        if (record?.kind === "group") replace(values, record.groupId, record.value);
        if (record?.kind === "offset") replayOffset(offsets, record);
      }
    }
    const context = this.#contextOf(shard);
    for (const [groupId, value] of values)
      shard.groups.set(groupId, new Group(groupId, context, value));
    for (const [groupId, committed] of offsets) {
      if (committed.size === 0) continue;
      const group = shard.groups.get(groupId) ?? new Group(groupId, context);
      shard.groups.set(groupId, group);
      for (const [key, offset] of committed) {
        // Records from earlier releases have no topic id, so assume that they belong to the current topic.
        const topicId =
          offset.topicId ?? this.#parts.topic.topicIdOf(offset.topic, offset.partition);
        group.offsets.set(key, { ...offset, topicId });
      }
    }
    this.#shards.set(partition, shard);
    this.#topics = null;
    const groupCount = shard.groups.size;
    this.#parts.emit?.({ kind: "groupsLoaded", partition, leaderEpoch, groupCount });
    return shard;
  }

  #unload(shard: Shard): void {
    const { partition, groups, writes } = shard;
    this.#shards.delete(partition);
    for (const { commit, deletion, isOverdue } of writes) {
      if (isOverdue) continue;
      if (commit !== null) this.#respondToCommit(commit, ErrorCode.NOT_COORDINATOR);
      deletion?.complete(ErrorCode.NOT_COORDINATOR);
    }
    for (const group of groups.values()) group.unload();
    this.#parts.emit?.({ kind: "groupsUnloaded", partition });
  }

  #contextOf(shard: Shard): GroupContext {
    const { clock, initialRebalanceDelayMs, respond, emit } = this.#parts;
    return {
      clock,
      initialRebalanceDelayUs: initialRebalanceDelayMs * 1000,
      emit,
      respond,
      nextMemberId: (name) => this.#nextMemberId(name),
      store: (group, value) => this.#store(shard, group, value),
    };
  }

  /** Member ids are random, because successive coordinators must never issue the same id. */
  #nextMemberId(name: string): string {
    const words = [0, 1].map(() =>
      this.#parts
        .random(2 ** 30)
        .toString(16)
        .padStart(8, "0"),
    );
    return `${name}-${words.join("")}-${++this.#memberCount}`;
  }

  // Members.

  #join(origin: Origin, request: JoinGroupRequest, client: GroupClient, shard: Shard): void {
    const { groupId, memberId } = request;
    const { timeouts } = this.#parts;
    const sessionTimeoutMs = timeouts.groupForcedSessionTimeoutMs ?? request.sessionTimeoutMs;
    const isKnown = shard.groups.has(groupId);
    const reject = (errorCode: ErrorCode): void =>
      this.#parts.respond(origin, errorResponse(request, errorCode));
    if (sessionTimeoutMs !== allowedSessionTimeoutMs(sessionTimeoutMs, timeouts)) {
      return reject(ErrorCode.INVALID_SESSION_TIMEOUT);
    }
    if (!isKnown && memberId !== "") return reject(ErrorCode.UNKNOWN_MEMBER_ID);
    // The first version of the request has no rebalance timeout.
    const rebalanceTimeoutMs =
      timeouts.groupForcedRebalanceTimeoutMs ??
      (request.rebalanceTimeoutMs < 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs);
    const requested = { ...request, sessionTimeoutMs, rebalanceTimeoutMs };
    this.#groupIn(shard, groupId).join(origin, requested, client);
  }

  #groupIn(shard: Shard, groupId: string): Group {
    const known = shard.groups.get(groupId);
    if (known !== undefined) return known;
    const group = new Group(groupId, this.#contextOf(shard));
    shard.groups.set(groupId, group);
    return group;
  }

  /** Deletes the expired offsets of an empty group, and the group itself once none is left. */
  #expire(shard: Shard, group: Group): void {
    if (!group.isEmpty || shard.writes.some((write) => write.group === group)) return;
    const { groupId, generation, offsets } = group;
    const nowMs = this.#nowMs;
    const groupTombstone = { kind: "group", groupId, value: null } as const;
    if (offsets.size === 0) {
      const isStored = generation > 0;
      if (isStored && nowMs < this.#expiry.ofGroup(group)) return;
      if (!isStored || this.append(shard, [groupTombstone]).ok) shard.groups.delete(groupId);
      return;
    }
    if (nowMs < group.nextExpiryMs) return;
    const expired: CommittedOffset[] = [];
    let nextExpiryMs = Number.POSITIVE_INFINITY;
    for (const offset of offsets.values()) {
      const expiryMs = this.#expiry.ofOffset(group, offset);
      if (nowMs >= expiryMs) expired.push(offset);
      else nextExpiryMs = Math.min(nextExpiryMs, expiryMs);
    }
    const isAll = expired.length === offsets.size;
    const records = [...tombstones(groupId, expired), ...(isAll ? [groupTombstone] : [])];
    if (records.length > 0 && !this.append(shard, records).ok) return;
    group.nextExpiryMs = nextExpiryMs;
    for (const { topic, partition } of expired) offsets.delete(partitionKey(topic, partition));
    if (isAll) shard.groups.delete(groupId);
  }

  // Offsets.

  /** Whether the offset belongs to a deleted topic, even if its name has been reused. */
  #isStale({ topic, partition, topicId }: CommittedOffset): boolean {
    return this.#parts.topic.topicIdOf(topic, partition) !== topicId;
  }

  #deleteStaleOffsets(shard: Shard): void {
    for (const { groupId, offsets } of shard.groups.values()) {
      const stale = [...offsets].filter(([, offset]) => this.#isStale(offset));
      if (stale.length === 0) continue;
      const records = tombstones(
        groupId,
        stale.map(([, offset]) => offset),
      );
      // If the tombstones cannot be written now, retry on the next tick.
      if (!this.append(shard, records).ok) this.#topics = null;
      else for (const [key] of stale) offsets.delete(key);
    }
  }

  #commit(origin: Origin, request: OffsetCommitRequest, shard: Shard): void {
    const { groupId, generationId } = request;
    const rejection = shard.groups.get(groupId)?.checkCommit(request);
    const isMember = rejection === undefined && generationId >= 0;
    const errorCode = isMember ? ErrorCode.ILLEGAL_GENERATION : (rejection ?? ErrorCode.NONE);
    const errorCodes = request.partitions.map((requested) => this.#errorOf(requested));
    const offsets = errorCode === ErrorCode.NONE ? this.#offsetsOf(request, errorCodes) : [];
    const commit = { origin, request, errorCodes, offsets };
    if (offsets.length === 0) return this.#respondToCommit(commit, errorCode);
    const appended = this.append(
      shard,
      offsets.map((value) => {
        return { kind: "offset", groupId, topic: value.topic, partition: value.partition, value };
      }),
    );
    if (!appended.ok) return this.#respondToCommit(commit, coordinatorError(appended.errorCode));
    this.waitFor(shard, appended.lastOffset, this.#groupIn(shard, groupId), { commit });
  }

  /** The error for one partition of a commit, or NONE. */
  #errorOf(requested: OffsetCommitPartition): ErrorCode {
    const { topic, partition } = requested;
    if (this.#parts.topic.topicIdOf(topic, partition) === null) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return isMetadataShort(requested) ? ErrorCode.NONE : ErrorCode.OFFSET_METADATA_TOO_LARGE;
  }

  #offsetsOf(
    { partitions, retentionTimeMs = -1 }: OffsetCommitRequest,
    errorCodes: readonly ErrorCode[],
  ): CommittedOffset[] {
    const commitTimestampMs = this.#nowMs;
    const retention = retentionTimeMs > 0 && { retentionMs: retentionTimeMs };
    const isTaken = (_: OffsetCommitPartition, at: number): boolean =>
      errorCodes[at] === ErrorCode.NONE;
    return partitions.filter(isTaken).map(({ metadata, ...committed }) => {
      const topicId = this.#parts.topic.topicIdOf(committed.topic, committed.partition);
      return { ...committed, metadata: metadata ?? "", commitTimestampMs, topicId, ...retention };
    });
  }

  /** As in Kafka, an unknown partition gets its own error even if the group rejects the whole request. */
  #respondToCommit(
    { origin, request, errorCodes, offsets }: OpenCommit,
    errorCode: ErrorCode,
  ): void {
    const partitions = request.partitions.map(({ topic, partition }, at) => {
      const rejection = errorCodes[at] ?? ErrorCode.NONE;
      const isFirst =
        errorCode === ErrorCode.NONE || rejection === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return { topic, partition, errorCode: isFirst ? rejection : errorCode };
    });
    this.#parts.respond(origin, { api: "offsetCommit", partitions });
    this.#parts.emit?.({ kind: "offsetsCommitted", groupId: request.groupId, offsets, errorCode });
  }

  #fetch(requested: OffsetFetchGroup): OffsetFetchGroupResponse {
    const { groupId } = requested;
    const shard = this.shardOf(groupId);
    if (typeof shard === "number") return offsetFetchError(requested, shard);
    const errorCode = ErrorCode.NONE;
    const offsets = shard.groups.get(groupId)?.offsets ?? new Map<string, CommittedOffset>();
    const partitions = (requested.partitions ?? [...offsets.values()]).map(
      ({ topic, partition }) => {
        const known = offsets.get(partitionKey(topic, partition));
        if (known === undefined || this.#isStale(known)) return nothingCommitted(topic, partition);
        const { committedOffset, committedLeaderEpoch, metadata } = known;
        return { topic, partition, committedOffset, committedLeaderEpoch, metadata, errorCode };
      },
    );
    return { groupId, errorCode, partitions };
  }

  // Writing.

  get #nowMs(): number {
    return wallClockMs(this.#parts.clock);
  }

  append(shard: Shard, records: readonly OffsetsRecord[]): Appended {
    const batch = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: shard.leaderEpoch,
      firstTimestampMs: this.#nowMs,
      records: records.map(encodeOffsetsRecord),
    });
    const appended = this.#parts.topic.append(shard.partition, batch);
    const isSameEpoch = !appended.ok || appended.leaderEpoch === shard.leaderEpoch;
    assert(isSameEpoch, "the groups must have been loaded in the current epoch");
    return appended;
  }

  #store(shard: Shard, group: Group, value: GroupValue): Stored {
    const { groupId } = group;
    const appended = this.append(shard, [{ kind: "group", groupId, value }]);
    if (!appended.ok) return { ok: false, errorCode: coordinatorError(appended.errorCode) };
    this.waitFor(shard, appended.lastOffset, group);
    return appended;
  }

  waitFor(
    shard: Shard,
    lastOffset: Offset,
    group: Group,
    { commit = null, deletion = null }: Partial<Pick<OpenWrite, "commit" | "deletion">> = {},
  ): void {
    const deadlineUs = this.#parts.clock.nowUs + WRITE_TIMEOUT_US;
    shard.writes.push({ lastOffset, group, commit, deletion, deadlineUs, isOverdue: false });
  }

  #completePending(shard: Shard): void {
    const { topic } = this.#parts;
    const { partition, leaderEpoch, writes } = shard;
    if (topic.read(partition)?.leaderEpoch !== leaderEpoch) return this.#unload(shard);
    for (let [first] = writes; first !== undefined; [first] = writes) {
      const result = topic.resultOf(partition, leaderEpoch, first.lastOffset);
      if (result === null) return;
      writes.shift();
      this.#writeCompleted(first, result);
    }
  }

  /**
   * Handles the result of a write. With NOT_ENOUGH_REPLICAS_AFTER_APPEND the records are in the log, but
   * cannot be acknowledged.
   */
  #writeCompleted(write: OpenWrite, result: ErrorCode): void {
    const { group, lastOffset, commit, deletion, isOverdue } = write;
    const errorCode = coordinatorError(result);
    const isInLog =
      result === ErrorCode.NONE || result === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    if (deletion !== null) {
      for (const key of isInLog ? deletion.keys : []) group.offsets.delete(key);
      if (!isOverdue) deletion.complete(errorCode);
      return;
    }
    if (commit === null) return group.written(lastOffset, errorCode);
    for (const offset of isInLog ? commit.offsets : []) {
      group.offsets.set(partitionKey(offset.topic, offset.partition), offset);
    }
    group.nextExpiryMs = -1;
    if (!isOverdue) this.#respondToCommit(commit, errorCode);
  }

  #timeOut(write: OpenWrite): void {
    write.isOverdue = true;
    const { group, commit, deletion, lastOffset } = write;
    if (deletion !== null) deletion.complete(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else if (commit !== null) this.#respondToCommit(commit, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else group.written(lastOffset, ErrorCode.REBALANCE_IN_PROGRESS);
  }
}

/** Before version 3 the request has a single member, whose error becomes the top-level error. */
function leaveGroupResponse(
  group: Group | undefined,
  { members }: LeaveGroupRequest,
  client: GroupClient,
): Response {
  const results = members.map((member) => {
    const { memberId, groupInstanceId } = member;
    return {
      memberId,
      groupInstanceId,
      errorCode: group?.leave(member) ?? ErrorCode.UNKNOWN_MEMBER_ID,
    };
  });
  const errorCode = client.apiVersion < 3 ? results[0]?.errorCode : ErrorCode.NONE;
  return { api: "leaveGroup", errorCode: errorCode ?? ErrorCode.NONE, members: results };
}

function replace<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

function replayOffset(
  offsets: Map<string, Map<string, CommittedOffset>>,
  { groupId, topic, partition, value }: Extract<OffsetsRecord, { kind: "offset" }>,
): void {
  const known = offsets.get(groupId) ?? new Map<string, CommittedOffset>();
  replace(known, partitionKey(topic, partition), value && { ...value, topic, partition });
  offsets.set(groupId, known);
}

function isMetadataShort({ metadata }: OffsetCommitPartition): boolean {
  return (metadata?.length ?? 0) <= OFFSET_METADATA_CHARS_MAX;
}

/** Whether the names in a request fit into the group's record. */
function areNamesShort(
  request: OneGroupRequest | OffsetDeleteRequest,
  { clientId }: GroupClient,
): boolean {
  const names = [request.groupId, clientId];
  if (request.api === "joinGroup") {
    names.push(request.protocolType, request.groupInstanceId ?? "");
    for (const { name } of request.protocols) names.push(name);
  }
  return names.every(({ length }) => length < NAME_CHARS_MAX);
}
