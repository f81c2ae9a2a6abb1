import type { NodeId } from "../../base/ids.ts";
import { CoordinatorType, ErrorCode } from "../../wire/index.ts";
import type { ClientRequest, ResponseOf } from "../../wire/index.ts";
import type { ConsumerProbe } from "../clientProbe.ts";
import { isFatal } from "./groupMember.ts";
import type { Member, MemberParts } from "./groupMember.ts";
import { UNRECORDED } from "../networkClient.ts";

type Assignment = NonNullable<
  ResponseOf<"consumerGroupHeartbeat">["assignment"]
>["topicPartitions"];

/** The member epochs with a special meaning. */
const JOINING = 0;
const LEAVING = -1;
/** A static member keeps its partitions until its session ends. */
const LEAVING_TEMPORARILY = -2;

/**
 * A consumer's group membership under the protocol of KIP-848. The coordinator sends an assignment in a heartbeat
 * response. The member gives up only the partitions that it loses, and reports what it owns in its next heartbeat.
 */
export class IncrementalMember implements Member {
  readonly memberId: string;
  heartbeat: ConsumerProbe["heartbeat"];
  readonly #parts: MemberParts;
  #coordinator: NodeId | null = null;
  #epoch = JOINING;
  #owned: Assignment = [];
  /** The partitions that the coordinator has acknowledged. As in Kafka's clients, they are sent only if they change. */
  #reported: Assignment | null = null;
  /** The latest assignment, until the member owns it. */
  #target: Assignment | null = null;
  #isRevoking = false;
  #isOver = false;
  /** From a missed poll deadline until the next poll. */
  #hasLeft = false;
  /** After an error, the next heartbeat repeats the subscription, which makes the coordinator repeat the assignment. */
  #isInSync = false;
  #isInFlight = false;
  /** Incremented for every heartbeat, which cancels the timer for the next one. */
  #round = 0;

  constructor(parts: MemberParts) {
    this.memberId = `c${parts.network.client}-${parts.host.nowUs}`;
    this.#parts = parts;
    this.#heartbeat();
  }

  get state(): Member["state"] {
    if (this.#isOver) return "over";
    if (this.#hasLeft) return "left";
    if (this.#epoch !== JOINING) return "stable";
    return this.#coordinator === null ? "finding" : "joining";
  }

  get isRebalanceDue(): boolean {
    return this.#target !== null;
  }

  /** The member epoch, or -1 outside the group. */
  get generation(): number {
    return this.#epoch === JOINING ? -1 : this.#epoch;
  }

  get coordinator(): NodeId | null {
    return this.#coordinator;
  }

  leave(then: () => void): void {
    this.end();
    if (this.#hasLeft) then();
    else this.#sendLeave(then);
  }

  leaveUntilPoll(): void {
    this.#sendLeave(() => {});
    this.#hasLeft = true;
    this.#round++;
    this.#epoch = JOINING;
    this.#target = [];
    this.#isInSync = false;
    this.#isInFlight = false;
  }

  polled(): void {
    this.#hasLeft = false;
    this.#reconcile();
  }

  #sendLeave(then: () => void): void {
    if (this.#coordinator === null) return then();
    const epoch = this.#parts.tuning.instanceId === null ? LEAVING : LEAVING_TEMPORARILY;
    this.#parts.network.send(this.#coordinator, this.#request(epoch), UNRECORDED, () => then());
  }

  end(): void {
    this.#isOver = true;
  }

  /** The response to a heartbeat tells the member what has changed. */
  handleCoordinatorError(): void {
    this.#heartbeat();
  }

  /** The coordinator notices new partitions itself. */
  metadataRefreshed(): void {}

  markCoordinatorUnknown(): void {
    this.#coordinator = null;
    this.#heartbeat();
  }

  #heartbeat(): void {
    const isFenced = this.#epoch === JOINING && (this.#isRevoking || this.#owned.length > 0);
    if (this.#isOver || this.#isInFlight || isFenced) return;
    const round = ++this.#round;
    this.#isInFlight = true;
    const node = this.#coordinator;
    const owned = this.#owned;
    const request: ClientRequest =
      node === null
        ? { api: "findCoordinator", keyType: CoordinatorType.GROUP, keys: [this.#parts.group] }
        : this.#request(this.#epoch);
    this.#parts.network.send(
      node ?? this.#parts.metadata.nextNode(),
      request,
      UNRECORDED,
      (reply) => {
        if (this.#isOver || round !== this.#round) return;
        this.#isInFlight = false;
        const response = reply.kind === "answered" ? reply.response : null;
        if (response?.api === "consumerGroupHeartbeat") return this.#answered(response, owned);
        const found = response?.api === "findCoordinator" ? response.coordinators[0] : undefined;
        if (found !== undefined && isFatal(found.errorCode)) return this.#fail(found.errorCode);
        const nodeId = found?.nodeId ?? -1;
        this.#coordinator = nodeId === -1 ? null : nodeId;
        this.#isInSync = false;
        this.#heartbeatAfter(nodeId === -1 ? this.#parts.options.clientRetryBackoffUs : 1);
      },
    );
  }

  #request(memberEpoch: number): ClientRequest {
    return {
      api: "consumerGroupHeartbeat",
      groupId: this.#parts.group,
      memberId: this.memberId,
      memberEpoch,
      instanceId: this.#parts.tuning.instanceId,
      rackId: null,
      rebalanceTimeoutMs: this.#isInSync ? -1 : this.#parts.tuning.maxPollIntervalMs,
      subscribedTopicNames: this.#isInSync ? null : [this.#parts.topic],
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: this.#isInSync && this.#reported === this.#owned ? null : this.#owned,
    };
  }

  /** `reported` are the partitions that the member owned when it sent the request. */
  #answered(response: ResponseOf<"consumerGroupHeartbeat">, reported: Assignment): void {
    const { errorCode, memberEpoch, assignment, heartbeatIntervalMs } = response;
    this.#isInSync = errorCode === ErrorCode.NONE;
    if (this.#isInSync) {
      this.#epoch = memberEpoch;
      this.#reported = reported;
      this.#target = assignment?.topicPartitions ?? this.#target;
      this.#heartbeatAfter(reported === this.#owned ? heartbeatIntervalMs * 1_000 : 1);
      return this.#reconcile();
    }
    if (errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      // The member must give up all its partitions before it joins again.
      this.#epoch = JOINING;
      this.#target = [];
      if (this.#owned.length > 0 || this.#isRevoking) return this.#reconcile();
    } else if (isFatal(errorCode)) return this.#fail(errorCode);
    else this.#coordinator = null;
    this.#heartbeatAfter(this.#parts.options.clientRetryBackoffUs);
  }

  #fail(errorCode: ErrorCode): void {
    this.#epoch = JOINING;
    this.end();
    this.#parts.listener.failed(errorCode);
  }

  #reconcile(): void {
    const target = this.#target;
    if (target === null || this.#isRevoking || this.#isOver) return;
    if (!this.#parts.listener.isPolling()) return;
    this.#target = null;
    if (JSON.stringify(target) === JSON.stringify(this.#owned)) return;
    const partitions = target.flatMap((topic) => topic.partitions);
    const adopt = (): void => {
      this.#isRevoking = false;
      if (this.#isOver) return;
      this.#owned = target;
      this.#parts.listener.assigned(partitions);
      this.#reconcile();
      this.#heartbeat();
    };
    const isKept = (partition: number): boolean => partitions.includes(partition);
    if (this.#owned.every((topic) => topic.partitions.every(isKept))) return adopt();
    this.#isRevoking = true;
    this.#parts.listener.revoked(adopt, isKept);
  }

  #heartbeatAfter(afterUs: number): void {
    const round = this.#round;
    this.heartbeat = { atUs: this.#parts.host.nowUs + afterUs, afterUs };
    this.#parts.host.startTimer(afterUs, () => {
      if (round !== this.#round || this.#isOver) return false;
      this.#heartbeat();
      return true;
    });
  }
}
