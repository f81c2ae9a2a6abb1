import type { NodeId } from "../../base/ids.ts";
import { CoordinatorType, ErrorCode, isRetriable } from "../../wire/index.ts";
import type {
  ClientRequest,
  ClientResponse,
  JoinGroupResponse,
  RequestOf,
} from "../../wire/index.ts";
import type { GroupApi, Reply, RequestFacts } from "../history.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ConsumerProbe } from "../clientProbe.ts";
import type { ClientHost } from "../clientSide.ts";
import {
  assignRanges,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from "../consumerProtocol.ts";
import type { MetadataCache } from "../metadataCache.ts";
import type { NetworkClient } from "../networkClient.ts";
import { UNRECORDED } from "../networkClient.ts";
import type { ConsumerTuning } from "./tuning.ts";

/** Called by a member when partitions are assigned or revoked (Kafka: ConsumerRebalanceListener). */
export interface MemberListener {
  /** False while the application works on its records. Partitions are assigned and revoked only inside a poll. */
  isPolling(): boolean;
  /** The consumer owns these partitions until `revoked`. */
  assigned(partitions: readonly number[]): void;
  /** The listener commits, stops reading all partitions that are not kept, and then calls `then`. */
  revoked(then: () => void, isKept?: (partition: number) => boolean): void;
  /** The member has ended after an error that Kafka's consumer throws from `poll`. */
  failed(errorCode: ErrorCode): void;
}

/** The parts that a member of either protocol gets from its consumer. */
export interface MemberParts {
  readonly group: string;
  readonly topic: string;
  readonly tuning: Required<ConsumerTuning>;
  readonly options: RunOptions;
  readonly host: ClientHost;
  readonly network: NetworkClient;
  readonly metadata: MetadataCache;
  readonly listener: MemberListener;
}

/** Whether a request would fail again with this error, unless the member handles it. */
export function isFatal(errorCode: ErrorCode): boolean {
  return errorCode !== ErrorCode.NONE && !isRetriable(errorCode);
}

type MemberState = "finding" | "joining" | "stable" | "left" | "over";

/** A consumer's membership in its group, under either protocol. */
export type Member = Pick<GroupMember, keyof GroupMember>;

/**
 * The coordinator responds to JoinGroup only after all members have joined, so that request needs a longer
 * timeout.
 */
const JOIN_MARGIN_US = 5_000_000;
const PROTOCOL_TYPE = "consumer";
const PROTOCOL = "range";
/** Kafka recommends a heartbeat.interval.ms of a third of the session timeout. */
const HEARTBEATS_PER_SESSION = 3;
/** The default of heartbeat.interval.ms. */
const HEARTBEAT_INTERVAL_MAX_US = 3_000_000;

/**
 * A consumer's group membership under the classic protocol: find the coordinator, join, assign partitions if
 * elected leader, sync, and send heartbeats until the next rebalance. Rebalances are eager, so they revoke
 * all partitions first.
 */
export class GroupMember {
  heartbeat: ConsumerProbe["heartbeat"];
  readonly #parts: MemberParts;
  #state: MemberState = "finding";
  /** Set if the member has to join again at its next poll. */
  #isRejoinDue = false;
  #coordinator: NodeId | null = null;
  #memberId = "";
  #generation = -1;
  /** The partition count of each topic when this member, as group leader, computed the assignment. */
  #assignedCounts: ReadonlyMap<string, number> = new Map();
  /** Incremented at every protocol step, so that responses to earlier steps are ignored. */
  #round = 0;

  constructor(parts: MemberParts) {
    this.#parts = parts;
    this.#findCoordinator();
  }

  get state(): MemberState {
    return this.#state;
  }

  get isRebalanceDue(): boolean {
    return this.#isRejoinDue;
  }

  get memberId(): string {
    return this.#memberId;
  }

  get generation(): number {
    return this.#generation;
  }

  /** Null while the coordinator is unknown. */
  get coordinator(): NodeId | null {
    return this.#coordinator;
  }

  /** Sends LeaveGroup if the coordinator is known, unless the member is static. Always calls `then`. */
  leave(then: () => void): void {
    const isMember = this.#memberId !== "" && this.#coordinator !== null;
    this.end();
    if (!isMember || this.#parts.tuning.instanceId !== null) return then();
    const { groupId, memberId } = this.#identity();
    const members = [{ memberId, groupInstanceId: null, reason: null }];
    this.#send(
      { api: "leaveGroup", groupId, members },
      () => then(),
      this.#requestFacts("leaveGroup"),
    );
  }

  /** The application has missed its poll deadline. */
  leaveUntilPoll(): void {
    this.leave(() => {});
    this.#state = "left";
    this.#memberId = "";
    this.#generation = -1;
    this.#isRejoinDue = true;
  }

  /** The application has called `poll` again. */
  polled(): void {
    if (this.#isRejoinDue && this.#state !== "over") this.#rejoin();
  }

  end(): void {
    this.#state = "over";
    this.#round++;
  }

  /** Handles an error in an OffsetCommit or OffsetFetch response, which ends the membership only if it is fenced. */
  handleCoordinatorError(errorCode: ErrorCode): void {
    if (this.#state === "stable") this.#handleError(errorCode, false);
  }

  /** The group leader triggers a rebalance if a topic's partition count has changed since the assignment. */
  metadataRefreshed(): void {
    if (this.#state !== "stable") return;
    const counts = [...this.#assignedCounts];
    const isChanged = counts.some(
      ([topic, count]) => this.#parts.metadata.partitionCount(topic) !== count,
    );
    if (isChanged) this.#rejoin();
  }

  /** Looks up the coordinator again after it has failed to respond. */
  markCoordinatorUnknown(): void {
    if (this.#state !== "stable") return;
    this.#coordinator = null;
    this.#findCoordinator();
  }

  #findCoordinator(): void {
    const round = ++this.#round;
    const request: ClientRequest = {
      api: "findCoordinator",
      keyType: CoordinatorType.GROUP,
      keys: [this.#parts.group],
    };
    const facts = this.#requestFacts("findCoordinator");
    const onReply = (reply: Reply<ClientResponse>): void => {
      if (round !== this.#round) return;
      const found =
        reply.kind === "answered" && reply.response.api === "findCoordinator"
          ? reply.response.coordinators[0]
          : undefined;
      if (found !== undefined && isFatal(found.errorCode)) return this.#fail(found.errorCode);
      if (found === undefined || found.errorCode !== ErrorCode.NONE || found.nodeId <= 0) {
        return this.#retryLater(() => this.#findCoordinator());
      }
      this.#coordinator = found.nodeId === -1 ? null : found.nodeId;
      if (this.#state === "stable") this.#resumeHeartbeats();
      else this.#join();
    };
    this.#parts.network.send(this.#parts.metadata.nextNode(), request, facts, onReply);
  }

  #join(): void {
    this.#state = "joining";
    const round = ++this.#round;
    const { sessionTimeoutMs, maxPollIntervalMs, instanceId } = this.#parts.tuning;
    const metadata = encodeSubscription({ topics: [this.#parts.topic] });
    const request: ClientRequest = {
      api: "joinGroup",
      groupId: this.#parts.group,
      sessionTimeoutMs,
      rebalanceTimeoutMs: maxPollIntervalMs,
      memberId: this.#memberId,
      groupInstanceId: instanceId,
      protocolType: PROTOCOL_TYPE,
      protocols: [{ name: PROTOCOL, metadata }],
      reason: null,
    };
    const onReply = (reply: Reply<ClientResponse>): void => {
      if (round !== this.#round) return;
      if (reply.kind !== "answered" || reply.response.api !== "joinGroup")
        return this.#rediscoverCoordinator();
      this.#joined(reply.response);
    };
    const timeoutUs = maxPollIntervalMs * 1_000 + JOIN_MARGIN_US;
    this.#send(request, onReply, this.#requestFacts("joinGroup"), timeoutUs);
  }

  #joined(response: JoinGroupResponse): void {
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      // KIP-394: the coordinator adds the member only when it joins again with this id.
      this.#memberId = response.memberId;
      return this.#join();
    }
    if (response.errorCode !== ErrorCode.NONE) return this.#handleError(response.errorCode);
    this.#memberId = response.memberId;
    this.#generation = response.generationId;
    this.#assignedCounts = new Map();
    if (response.leader !== response.memberId) return this.#sync([]);
    this.#assign(response.members, response.skipAssignment);
  }

  /** A static leader that returns skips the assignment, but must still watch the partition counts (KIP-814). */
  #assign(members: JoinGroupResponse["members"], isSkipped: boolean): void {
    const round = this.#round;
    const subscribed = members.map(({ memberId, metadata }) => ({
      memberId,
      topics: decodeSubscription(metadata)?.topics ?? [],
    }));
    this.#parts.metadata.want(subscribed.flatMap(({ topics }) => topics));
    // Refresh the metadata first; otherwise newly added partitions would be left unassigned.
    this.#parts.metadata.refresh(this.#parts.topic, (hasResponse) => {
      if (round !== this.#round) return;
      if (!hasResponse) return this.#assign(members, isSkipped);
      this.#assignedCounts = new Map(
        subscribed
          .flatMap(({ topics }) => topics)
          .map((topic) => [topic, this.#parts.metadata.partitionCount(topic)]),
      );
      if (isSkipped) return this.#sync([]);
      const ranges = assignRanges(subscribed, (topic) =>
        this.#parts.metadata.partitionCount(topic),
      );
      const assignments = [...ranges].map(([memberId, assignment]) => ({
        memberId,
        assignment: encodeAssignment(assignment),
      }));
      this.#sync(assignments);
    });
  }

  #sync(assignments: RequestOf<"syncGroup">["assignments"]): void {
    const round = this.#round;
    const protocol = { protocolType: PROTOCOL_TYPE, protocolName: PROTOCOL };
    const request = { api: "syncGroup", ...this.#identity(), ...protocol, assignments } as const;
    const onReply = (reply: Reply<ClientResponse>): void => {
      if (round !== this.#round) return;
      if (reply.kind !== "answered" || reply.response.api !== "syncGroup")
        return this.#rediscoverCoordinator();
      const { errorCode, assignment } = reply.response;
      if (errorCode !== ErrorCode.NONE) return this.#handleError(errorCode);
      this.#state = "stable";
      this.#parts.listener.assigned(decodeAssignment(assignment)?.get(this.#parts.topic) ?? []);
      this.#scheduleHeartbeat();
    };
    const timeoutUs = this.#parts.tuning.maxPollIntervalMs * 1_000 + JOIN_MARGIN_US;
    this.#send(request, onReply, this.#requestFacts("syncGroup"), timeoutUs);
  }

  #scheduleHeartbeat(): void {
    const round = this.#round;
    const shareUs = (this.#parts.tuning.sessionTimeoutMs * 1_000) / HEARTBEATS_PER_SESSION;
    const afterUs = Math.min(Math.floor(shareUs), HEARTBEAT_INTERVAL_MAX_US);
    this.heartbeat = { atUs: this.#parts.host.nowUs + afterUs, afterUs };
    this.#parts.host.startTimer(afterUs, () => {
      if (round !== this.#round) return false;
      const request: ClientRequest = { api: "heartbeat", ...this.#identity() };
      this.#send(request, (reply) => {
        if (round !== this.#round) return;
        if (reply.kind !== "answered" || reply.response.api !== "heartbeat") {
          return this.markCoordinatorUnknown();
        }
        const { errorCode } = reply.response;
        if (errorCode === ErrorCode.NONE) this.#scheduleHeartbeat();
        else this.#handleError(errorCode);
      });
      return true;
    });
  }

  #handleError(errorCode: ErrorCode, isOwnRequest = true): void {
    switch (errorCode) {
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        return this.#rediscoverCoordinator();
      case ErrorCode.REBALANCE_IN_PROGRESS:
        return this.#rejoin();
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#memberId = "";
        this.#generation = -1;
        return this.#rejoin();
      case ErrorCode.ILLEGAL_GENERATION:
        this.#generation = -1;
        return this.#rejoin();
      case ErrorCode.FENCED_INSTANCE_ID:
        return this.#fail(errorCode);
      default:
        // Heartbeats continue through the failures of commits, however often those are retried.
        if (!isOwnRequest) return;
        if (isFatal(errorCode)) return this.#fail(errorCode);
        // The coordinator is loading the group or cannot write, so the request is retried.
        return this.#state === "stable"
          ? this.#resumeHeartbeats()
          : this.#retryLater(() => this.#join());
    }
  }

  #fail(errorCode: ErrorCode): void {
    this.#generation = -1;
    this.end();
    this.#parts.listener.failed(errorCode);
  }

  #resumeHeartbeats(): void {
    this.#round++;
    if (this.#generation >= 0) this.#scheduleHeartbeat();
  }

  #rediscoverCoordinator(): void {
    this.#coordinator = null;
    this.#retryLater(() => this.#findCoordinator());
  }

  /** Revokes the partitions of a stable member and joins again. */
  #rejoin(): void {
    const wasStable = this.#state === "stable" || this.#state === "left";
    this.#isRejoinDue = !this.#parts.listener.isPolling();
    // The heartbeats continue, so the coordinator waits for this member until its rebalance timeout.
    if (this.#isRejoinDue) return this.#resumeHeartbeats();
    this.#state = "joining";
    const round = ++this.#round;
    if (!wasStable) return this.#retryLater(() => this.#join());
    this.#parts.listener.revoked(() => {
      if (round === this.#round) this.#join();
    });
  }

  #retryLater(then: () => void): void {
    const round = ++this.#round;
    this.#parts.host.startTimer(this.#parts.options.clientRetryBackoffUs, () => {
      if (round !== this.#round) return false;
      then();
      return true;
    });
  }

  #identity() {
    const { memberId, generation: generationId } = this;
    const { group: groupId, tuning } = this.#parts;
    return { groupId, generationId, memberId, groupInstanceId: tuning.instanceId };
  }

  #requestFacts(api: GroupApi): RequestFacts {
    return { kind: "group", api, group: this.#parts.group };
  }

  #send(
    request: ClientRequest,
    onReply: (reply: Reply<ClientResponse>) => void,
    facts: RequestFacts | typeof UNRECORDED = UNRECORDED,
    timeoutUs?: number,
  ): void {
    if (this.#coordinator === null) return this.#retryLater(() => this.#findCoordinator());
    this.#parts.network.send(this.#coordinator, request, facts, onReply, undefined, timeoutUs);
  }
}
