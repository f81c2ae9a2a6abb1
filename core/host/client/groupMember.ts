import { CoordinatorType, ErrorCode } from "../../wire/index.ts";
import {
  assignRanges,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from "../../sim/client/consumerProtocol.ts";
import type { JoinGroupResponse } from "../../wire/index.ts";
import { CommandError } from "../terminal/commandError.ts";
import { isTransient, withRetries, brokerError, Retriable } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";

const SESSION_TIMEOUT_MS = 10_000;
const HEARTBEAT_MS = 3_000;
/** The coordinator responds to JoinGroup only after all members have joined. */
const JOIN_TIMEOUT_MS = 60_000;
const PROTOCOL_TYPE = "consumer";
const PROTOCOL = "range";

/** Errors that tell a member to rejoin the group. */
const REJOIN_ERRORS: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
]);

/** A consumer group member that uses the classic rebalance protocol. */
export class GroupMember {
  readonly #cluster: Cluster;
  readonly #groupId: string;
  readonly #topic: string;
  #memberId = "";
  #generationId = -1;
  #coordinator = -1;
  #heartbeats: NodeJS.Timeout | null = null;
  #mustJoin = true;

  constructor(cluster: Cluster, groupId: string, topic: string) {
    this.#cluster = cluster;
    this.#groupId = groupId;
    this.#topic = topic;
  }

  /** Whether the group is rebalancing, in which case the caller must commit and rejoin. */
  get mustJoin(): boolean {
    return this.#mustJoin;
  }

  /** Returns the partitions assigned to this member. */
  async join(): Promise<readonly number[]> {
    this.#stopHeartbeats();
    const assigned = await withRetries(() => this.#joinOnce(), JOIN_TIMEOUT_MS);
    this.#mustJoin = false;
    this.#heartbeats = setInterval(() => void this.#beat(), HEARTBEAT_MS);
    return assigned;
  }

  /** The group's committed offsets; -1 for a partition without one. */
  async committed(partitions: readonly number[]): Promise<ReadonlyMap<number, number>> {
    const of = partitions.map((partition) => ({ topic: this.#topic, partition }));
    return await withRetries(async () => {
      const { groups } = await this.#cluster.send(this.#coordinator, {
        api: "offsetFetch",
        groups: [{ groupId: this.#groupId, partitions: of }],
      });
      const group = groups[0]!;
      this.#expect(group.errorCode);
      for (const { errorCode } of group.partitions) this.#expect(errorCode);
      return new Map(group.partitions.map((one) => [one.partition, one.committedOffset]));
    });
  }

  /** Commits the positions and clears them. After a transient failure they are kept, and the member must rejoin. */
  async commit(positions: Map<number, number>): Promise<void> {
    try {
      for (const errorCode of await this.#sendCommit(positions)) this.#expect(errorCode);
      positions.clear();
    } catch (error) {
      if (!isTransient(error)) throw error;
      this.#mustJoin = true;
    }
  }

  /**
   * The final commit before leaving. No commit follows it, so it is retried, and throws if it still
   * fails.
   */
  async commitLast(positions: Map<number, number>): Promise<void> {
    try {
      await this.commit(positions);
      if (positions.size === 0) return;
      await withRetries(async () => {
        await this.#findCoordinator();
        for (const errorCode of await this.#sendCommit(positions)) {
          if (REJOIN_ERRORS.has(errorCode)) throw new CommandError("The group has rebalanced.");
          this.#expect(errorCode);
        }
      });
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      const failure = `Cannot commit the offsets of group ${this.#groupId}, so it will read the last records again.`;
      throw new CommandError(`${failure} ${error.message}`);
    }
  }

  async leave(): Promise<void> {
    this.#stopHeartbeats();
    if (this.#memberId === "") return;
    const member = { memberId: this.#memberId, groupInstanceId: null, reason: null };
    const request = { api: "leaveGroup", groupId: this.#groupId, members: [member] } as const;
    await this.#cluster.send(this.#coordinator, request);
  }

  get #identity() {
    return {
      groupId: this.#groupId,
      generationId: this.#generationId,
      memberId: this.#memberId,
      groupInstanceId: null,
    };
  }

  async #sendCommit(positions: ReadonlyMap<number, number>): Promise<readonly ErrorCode[]> {
    if (positions.size === 0) return [];
    const partitions = Array.from(positions, ([partition, committedOffset]) => ({
      topic: this.#topic,
      partition,
      committedOffset,
      committedLeaderEpoch: -1,
      metadata: null,
    }));
    const request = { api: "offsetCommit", ...this.#identity, partitions } as const;
    const response = await this.#cluster.send(this.#coordinator, request);
    return response.partitions.map(({ errorCode }) => errorCode);
  }

  async #joinOnce(): Promise<readonly number[]> {
    await this.#findCoordinator();
    const joined = await this.#cluster.send(
      this.#coordinator,
      {
        api: "joinGroup",
        groupId: this.#groupId,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        rebalanceTimeoutMs: JOIN_TIMEOUT_MS,
        memberId: this.#memberId,
        groupInstanceId: null,
        protocolType: PROTOCOL_TYPE,
        protocols: [{ name: PROTOCOL, metadata: encodeSubscription({ topics: [this.#topic] }) }],
        reason: null,
      },
      JOIN_TIMEOUT_MS + SESSION_TIMEOUT_MS,
    );
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      // KIP-394: the coordinator adds the member only when it joins again with this id.
      this.#memberId = joined.memberId;
      return await this.#joinOnce();
    }
    this.#expect(joined.errorCode);
    this.#memberId = joined.memberId;
    this.#generationId = joined.generationId;
    const isLeader = joined.leader === joined.memberId && !joined.skipAssignment;
    const { errorCode, assignment } = await this.#cluster.send(
      this.#coordinator,
      {
        api: "syncGroup",
        ...this.#identity,
        protocolType: PROTOCOL_TYPE,
        protocolName: PROTOCOL,
        assignments: isLeader ? await this.#assign(joined.members) : [],
      },
      JOIN_TIMEOUT_MS,
    );
    this.#expect(errorCode);
    return decodeAssignment(assignment)?.get(this.#topic) ?? [];
  }

  async #assign(members: JoinGroupResponse["members"]) {
    const subscribed = members.map(({ memberId, metadata }) => ({
      memberId,
      topics: decodeSubscription(metadata)?.topics ?? [],
    }));
    const names = new Set(subscribed.flatMap(({ topics }) => topics));
    const { topics } = await this.#cluster.metadata([...names]);
    const counts = new Map(topics.map(({ topic, partitions }) => [topic, partitions.length]));
    return Array.from(
      assignRanges(subscribed, (topic) => counts.get(topic) ?? 0),
      ([memberId, assignment]) => ({ memberId, assignment: encodeAssignment(assignment) }),
    );
  }

  async #findCoordinator(): Promise<void> {
    // Refresh the metadata, because the coordinator's address may have changed.
    await this.#cluster.metadata([]);
    const request = {
      api: "findCoordinator",
      keyType: CoordinatorType.GROUP,
      keys: [this.#groupId],
    } as const;
    const { errorCode, nodeId } = (await this.#cluster.requestAny(request)).coordinators[0]!;
    this.#expect(errorCode);
    this.#coordinator = nodeId;
  }

  async #beat(): Promise<void> {
    try {
      const { errorCode } = await this.#cluster.send(this.#coordinator, {
        api: "heartbeat",
        ...this.#identity,
      });
      if (errorCode !== ErrorCode.NONE) this.#mustJoin = true;
    } catch {
      // The coordinator is down. Rejoining finds the new one.
      this.#mustJoin = true;
    }
  }

  #stopHeartbeats(): void {
    if (this.#heartbeats !== null) clearInterval(this.#heartbeats);
  }

  #expect(errorCode: ErrorCode): void {
    if (errorCode === ErrorCode.NONE) return;
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = "";
    if (REJOIN_ERRORS.has(errorCode)) throw new Retriable("The group is rebalancing");
    throw brokerError(errorCode, `group ${this.#groupId}`);
  }
}
