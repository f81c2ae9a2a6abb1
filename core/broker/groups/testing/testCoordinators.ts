import { leaderEpoch, NO_NODE, nodeId, offset } from "../../../base/ids.ts";
import type { LeaderEpoch, NodeId, Offset } from "../../../base/ids.ts";
import { utf8Encode } from "../../../base/utf8.ts";
import { ErrorCode, readBatchHeader } from "../../../wire/index.ts";
import type {
  JoinGroupRequest,
  RequestOf,
  Response,
  SyncGroupRequest,
} from "../../../wire/index.ts";
import { encodeMarker } from "../../../wire/recordBatch.ts";
import {
  consumerGroupDescribeResponse,
  consumerGroupHeartbeat,
} from "../../apis/consumerGroups.ts";
import { deleteGroups } from "../../apis/deleteGroups.ts";
import { describeGroups } from "../../apis/describeGroups.ts";
import { findCoordinatorResponse } from "../../apis/findCoordinator.ts";
import {
  heartbeatResponse,
  joinGroup,
  leaveGroupResponse,
  syncGroup,
} from "../../apis/groupMembership.ts";
import { listGroupsResponse } from "../../apis/listGroups.ts";
import { offsetCommit } from "../../apis/offsetCommit.ts";
import { offsetDelete } from "../../apis/offsetDelete.ts";
import { offsetFetch } from "../../apis/offsetFetch.ts";
import { txnOffsetCommit } from "../../apis/transactions/txnOffsetCommit.ts";
import type { Appended, LedLog } from "../../coordinator/coordinatorTopic.ts";
import { connectionOf } from "../../outbox.ts";
import type { ClientOrigin, Origin } from "../../outbox.ts";
import { compilePattern } from "../../patterns.ts";
import { GroupCoordinator } from "../groupCoordinator.ts";
import type { GroupEvent } from "../groupEvent.ts";
import type { OffsetsTopic } from "../offsetsTopic.ts";

type AnyGroupRequest = RequestOf<
  | `${"join" | "sync" | "leave"}Group`
  | `${"delete" | "describe" | "list"}Groups`
  | `offset${"Commit" | "Delete" | "Fetch"}`
  | "findCoordinator"
  | `consumerGroup${"Describe" | "Heartbeat"}`
  | "heartbeat"
  | "txnOffsetCommit"
>;

export interface TestRequest<Answer = Response> {
  readonly node: number;
  readonly request: AnyGroupRequest;
  response: Answer | null;
}
export type AnswerOf<Request extends AnyGroupRequest> = Extract<Response, { api: Request["api"] }>;

interface Written {
  readonly lastOffset: Offset;
  readonly batch: Uint8Array;
}

/** A broker with its replica of the offsets topic's only partition. */
class TestBroker {
  readonly id: NodeId;
  coordinator!: GroupCoordinator;
  log: Written[] = [];
  highWatermark = 0;
  /** The epoch in which the broker believes it is the leader, or null. */
  ledEpoch: LeaderEpoch | null = null;
  isComplete = true;
  /** Injected errors for appends and for replicated writes. */
  appendError: ErrorCode = ErrorCode.NONE;
  outcomeError: ErrorCode = ErrorCode.NONE;

  constructor(id: number) {
    this.id = nodeId(id);
  }

  get endOffset(): number {
    return (this.log.at(-1)?.lastOffset ?? -1) + 1;
  }
}

/**
 * Group coordinators on an offsets topic whose replication the test controls. When leadership moves, only
 * replicated records survive, and the old leader may not know that it was replaced.
 */
export class TestCoordinators {
  readonly clock = { nowUs: 1_000_000, wallOffsetUs: 0 };
  readonly events: GroupEvent[] = [];
  partitionCount: number | null = 1;
  /** The cluster has all partitions except those of these topics. */
  readonly missingTopics = new Set<string>();
  /** The id shared by all topics. */
  topicId = "0123456789abcdef0123456789abcdef";
  /** Stands in for the transaction coordinator. */
  verify = (done: (errorCode: ErrorCode) => void): void => done(ErrorCode.NONE);
  /** If set, the cluster has these topics instead. */
  topics: OffsetsTopic["topics"] | null = null;
  groupConfigs: Record<string, string> = {};
  creationsAsked = 0;
  leader = 1;
  isOffline = false;
  readonly #brokers: TestBroker[] = [];
  readonly #open = new Map<number, TestRequest>();
  #lastConnection = 0;

  constructor(count = 3, random: (n: number) => number = () => 7, initialRebalanceDelayMs = 3_000) {
    for (let id = 1; id <= count; id++) {
      const broker = new TestBroker(id);
      broker.coordinator = new GroupCoordinator({
        compilePattern,
        clock: this.clock,
        topic: this.#topicAt(broker),
        random,
        initialRebalanceDelayMs,
        timeouts: {},
        respond: (origin, response) => this.#answered(connectionOf(origin), response),
        emit: (event) => this.events.push(event),
      });
      this.#brokers.push(broker);
    }
    this.broker(1).ledEpoch = leaderEpoch(0);
  }

  broker(id: number): TestBroker {
    return this.#brokers[id - 1]!;
  }

  get led(): TestBroker {
    return this.broker(this.leader);
  }

  get waiting(): number {
    return this.#open.size;
  }

  /** Sends a request to a broker, by default the leader, on a connection of its own. */
  ask<Request extends AnyGroupRequest>(
    request: Request,
    { node = this.leader, clientId = "c", apiVersion = 9 } = {},
  ): TestRequest<AnswerOf<Request>> {
    const connection = ++this.#lastConnection;
    const asked: TestRequest = { node, request, response: null };
    this.#open.set(connection, asked);
    const origin = { kind: "client", connection, clientId, apiVersion } as const;
    const { coordinator } = this.broker(node);
    this.#dispatch(coordinator, origin, request);
    coordinator.completePending();
    return asked as TestRequest<AnswerOf<Request>>;
  }

  /** Copies the leader's log to all brokers. */
  replicate(): void {
    const { log, highWatermark, endOffset } = this.led;
    if (highWatermark === endOffset) return;
    for (const broker of this.#brokers) {
      if (broker.ledEpoch !== null && broker !== this.led) continue;
      broker.log = [...log];
      broker.highWatermark = endOffset;
    }
    this.led.coordinator.completePending();
  }

  /** Advances the time in ticks of 100 ms, and replicates all records meanwhile. */
  run(ms: number, isReplicated = true): void {
    for (let left = ms; left > 0; left -= 100) {
      this.clock.nowUs += Math.min(left, 100) * 1000;
      for (const { coordinator } of this.#brokers) coordinator.tick();
      if (isReplicated) this.replicate();
    }
  }

  /** Makes another broker the leader, with `extra` of the records that were not replicated. */
  move(to: number, extra = 0, isKnown = true): void {
    const from = this.led;
    const epoch = Math.max(...this.#brokers.map(({ ledEpoch }) => ledEpoch ?? 0)) + 1;
    const next = this.broker(to);
    next.log = from.log.filter(({ lastOffset }) => lastOffset < from.highWatermark + extra);
    next.highWatermark = next.endOffset;
    if (isKnown) from.ledEpoch = null;
    next.ledEpoch = leaderEpoch(epoch);
    this.leader = to;
  }

  /** Appends the marker that ends a producer's transaction to the leader's log. */
  endTransaction(producerId: number, isCommit: boolean): void {
    const marker = { producerId, producerEpoch: 0, isCommit, coordinatorEpoch: 0, timestampMs: 0 };
    const appended = appendTo(this.led, encodeMarker(marker));
    if (appended.ok) this.led.coordinator.markerAppended(0, marker, appended);
  }

  /** Tells the old leader that it has been replaced. */
  demote(id: number): void {
    if (id !== this.leader) this.broker(id).ledEpoch = null;
  }

  #dispatch(groups: GroupCoordinator, origin: ClientOrigin, request: AnyGroupRequest): void {
    const respond = (to: Origin, response: Response): void =>
      this.#answered(connectionOf(to), response);
    const context = { groups, out: { respond } };
    switch (request.api) {
      case "consumerGroupDescribe":
        return respond(origin, consumerGroupDescribeResponse(context, request));
      case "consumerGroupHeartbeat":
        return consumerGroupHeartbeat(context, origin, request);
      case "deleteGroups":
        return deleteGroups(context, origin, request);
      case "describeGroups":
        return describeGroups(context, origin, request);
      case "listGroups":
        return respond(origin, listGroupsResponse(context, request));
      case "offsetDelete":
        return offsetDelete(context, origin, request);
      case "findCoordinator":
        return respond(origin, findCoordinatorResponse(context, request, origin));
      case "heartbeat":
        return respond(origin, heartbeatResponse(context, request));
      case "joinGroup":
        return joinGroup(context, origin, request);
      case "leaveGroup":
        return respond(origin, leaveGroupResponse(context, request));
      case "offsetCommit":
        return offsetCommit(context, origin, request);
      case "offsetFetch":
        return offsetFetch(context, origin, request);
      case "txnOffsetCommit":
        return txnOffsetCommit(context, origin, request);
      case "syncGroup":
        return syncGroup(context, origin, request);
    }
  }

  #answered(connection: number | null, response: Response): void {
    const asked = this.#open.get(connection ?? 0);
    if (asked === undefined) throw new Error(`duplicate response: ${JSON.stringify(response)}`);
    this.#open.delete(connection ?? 0);
    asked.response = response;
  }

  #topicAt(broker: TestBroker): OffsetsTopic {
    const count = (): number | null => this.partitionCount;
    const topics = (): OffsetsTopic["topics"] => this.topics ?? new Map();
    return {
      get partitionCount() {
        return count();
      },
      groupHash: "absolute",
      get topics() {
        return topics();
      },
      topicIdOf: (topic) => {
        if (this.topics !== null) return this.topics.get(topic)?.topicId ?? null;
        return this.missingTopics.has(topic) ? null : this.topicId;
      },
      topicNameOf: (id) => [...topics()].find(([, { topicId }]) => topicId === id)?.[0] ?? null,
      configsOf: () => this.groupConfigs,
      verify: (_partition, _transaction, done) => this.verify(done),
      batchBytesMax: 1_048_588,
      writeTimeoutUs: 5_000_000,
      requestCreation: () => this.creationsAsked++,
      leaderOf: () => {
        const { id, ledEpoch } = this.led;
        const leader = this.isOffline ? NO_NODE : id;
        return { leader, leaderEpoch: ledEpoch!, host: `n${id}`, port: 9092 };
      },
      read: (): LedLog | null => {
        const { ledEpoch, isComplete, log } = broker;
        if (ledEpoch === null) return null;
        return {
          leaderEpoch: ledEpoch,
          isComplete,
          get batches() {
            return log.map(({ batch }) => batch);
          },
        };
      },
      append: (_partition, batch): Appended => appendTo(broker, batch),
      resultOf: (_partition, epoch, lastOffset) => {
        if (broker.ledEpoch !== epoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        return lastOffset < broker.highWatermark ? broker.outcomeError : null;
      },
    };
  }
}

function appendTo(broker: TestBroker, batch: Uint8Array): Appended {
  const { endOffset, ledEpoch, appendError: errorCode } = broker;
  if (errorCode !== ErrorCode.NONE) return { ok: false, errorCode };
  const lastOffset = offset(endOffset + readBatchHeader(batch)!.recordCount - 1);
  broker.log.push({ lastOffset, batch });
  return { ok: true, leaderEpoch: ledEpoch!, lastOffset };
}

// Builders for a consumer's requests.

export function join(memberId = "", changed: Partial<JoinGroupRequest> = {}): JoinGroupRequest {
  return {
    api: "joinGroup",
    groupId: "g",
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 60_000,
    memberId,
    groupInstanceId: null,
    protocolType: "consumer",
    protocols: [{ name: "range", metadata: utf8Encode("orders") }],
    reason: null,
    ...changed,
  };
}

export function sync(
  generationId: number,
  memberId: string,
  assignments: Readonly<Record<string, string>> = {},
  groupInstanceId: string | null = null,
): SyncGroupRequest {
  return {
    api: "syncGroup",
    groupId: "g",
    generationId,
    memberId,
    groupInstanceId,
    protocolType: "consumer",
    protocolName: "range",
    assignments: Object.entries(assignments).map(([memberId, assigned]) => {
      return { memberId, assignment: utf8Encode(assigned) };
    }),
  };
}
