import { encodeBase64, utf8Encode } from "../../base/index.ts";
import { OFFSETS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import {
  decodeResponse,
  encodeRecordBatch,
  encodeRequest,
  NO_TOPIC_ID,
  offset,
} from "../../wire/index.ts";
import type { ClientApi, ClientRequest, RequestOf, ResponseOf } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import type { SocketAnswer } from "../../clients/clientSide.ts";
import { encodeAssignment, encodeSubscription } from "../../clients/consumerProtocol.ts";
import { createWorld } from "../../world/world.ts";
import { mostUpToDateBroker } from "../../machines/node/mostUpToDateBroker.ts";
import type { FaultSpec } from "../../clients/requests/faultSpec.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { World } from "../../world/world.ts";
import { reportOf } from "../report.ts";
import type { RunReport } from "../runReport.ts";

const VERSIONS = {
  produce: 7,
  fetch: 11,
  listOffsets: 3,
  metadata: 6,
  joinGroup: 3,
  syncGroup: 2,
  leaveGroup: 2,
  offsetCommit: 5,
  deleteTopics: 3,
} satisfies Partial<Record<ClientApi, number>>;

/** A cluster with the topics "orders" and "invoices", whose external clients a test drives request by request. */
export class ScriptedRun {
  readonly world: World;
  readonly #answers = new Map<number, SocketAnswer>();
  /** By connection name and node. */
  readonly #sockets = new Map<string, number>();
  #count = 0;

  constructor(options: Partial<RunOptions> = {}) {
    const advertisedAddresses = ["127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094"];
    const all = { ...DEFAULT_RUN_OPTIONS, groupInitialRebalanceDelayMs: 0, ...options };
    this.world = createWorld(
      { seed: 1, options: { ...all, advertisedAddresses }, actions: [] },
      { onSocketAnswer: (answer) => this.#answers.set(answer.socket, answer) },
    );
    this.createTopics(OFFSETS_TOPIC, "orders", "invoices");
  }

  createTopics(...topics: readonly string[]): void {
    const sizes = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 2 };
    for (const topic of topics) this.act({ kind: "createTopic", topic, ...sizes });
    while (topics.some((topic) => this.leaderOf(topic) === 0)) this.wait(100);
    this.wait(500);
  }

  act(action: ActionBody): void {
    const result = this.world.act(action);
    if (!result.ok) throw new Error(result.message);
  }

  inject(fault: FaultSpec): void {
    this.act({ kind: "injectFault", ...fault });
  }

  wait(ms: number): void {
    this.world.runUntil(this.world.nowUs + ms * 1_000);
  }

  report(): RunReport {
    return reportOf(this.world.run, this.world.nowUs);
  }

  leaderOf(topic: string): number {
    const { partitions } = mostUpToDateBroker(this.world.processes)?.metadata ?? {};
    return partitions?.get(partitionKey(topic, 0))?.leader ?? 0;
  }

  /** Each client has its own connections, even if it shares its ID. */
  client(clientId: string): ScriptedClient {
    return new ScriptedClient(this, clientId, ++this.#count);
  }

  /** Returns null if the connection closes instead. */
  request<Api extends keyof typeof VERSIONS>(
    { clientId, connection, node }: { clientId: string; connection: string; node: number },
    request: RequestOf<Api> & { readonly api: Api },
  ): ResponseOf<Api> | null {
    let socket = this.#sockets.get(`${connection} ${node}`);
    if (socket === undefined) {
      socket = ++this.#count;
      this.#sockets.set(`${connection} ${node}`, socket);
      this.act({ kind: "connect", socket, node, clientId });
    }
    const api = (request as ClientRequest).api as Api;
    const apiVersion = isProduceById(request) ? 13 : VERSIONS[api];
    const header = { apiVersion, correlationId: ++this.#count, clientId };
    this.act({ kind: "send", socket, frame: encodeBase64(encodeRequest(request, header)) });
    this.#answers.delete(socket);
    while (!this.#answers.has(socket)) this.world.stepTimestamp();
    const answer = this.#answers.get(socket)!;
    this.wait(1);
    if (answer.kind === "closed") {
      this.#sockets.delete(`${connection} ${node}`);
      return null;
    }
    const decoded = decodeResponse(answer.frame, api, apiVersion);
    if (!decoded.ok) throw new Error(`Cannot decode the ${api} response.`);
    return decoded.response;
  }
}

function isProduceById(request: ClientRequest): boolean {
  return request.api === "produce" && request.partitions[0]?.topicId !== undefined;
}

const ORDERS = { topic: "orders", partition: 0 } as const;

/** A producer, and a consumer of "orders". */
class ScriptedClient {
  readonly #run: ScriptedRun;
  readonly #clientId: string;
  readonly #number: number;
  #member = { groupId: "", memberId: "", generationId: -1, groupInstanceId: null };

  constructor(run: ScriptedRun, clientId: string, number: number) {
    this.#run = run;
    this.#clientId = clientId;
    this.#number = number;
  }

  /** Sends one request for each value. */
  send(topic: string, ...values: readonly string[]): void {
    this.sendTo({ topic }, values);
  }

  /** With a `topicId`, the requests have only that id. */
  sendTo(target: { topic: string; topicId?: string }, values: readonly string[]): void {
    for (const value of values) {
      const batch = { baseOffset: 0, leaderEpoch: 0, firstTimestampMs: 0 };
      const records = encodeRecordBatch({
        ...batch,
        records: [{ key: null, value: utf8Encode(value) }],
      });
      const partitions = [{ ...target, partition: 0, records }];
      const settings = { transactionalId: null, acks: -1, timeoutMs: 9_000 };
      this.request(target.topic, { api: "produce", ...settings, partitions });
    }
  }

  /** Joins or rejoins as the group's only member. */
  join(groupId: string, sessionTimeoutMs = 30_000): this {
    const { memberId, generationId } = this.request(OFFSETS_TOPIC, {
      api: "joinGroup",
      ...this.#member,
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: 30_000,
      protocolType: "consumer",
      protocols: [{ name: "range", metadata: encodeSubscription({ topics: ["orders"] }) }],
      reason: null,
    })!;
    if (memberId === "") return this;
    this.#member = { groupId, memberId, generationId, groupInstanceId: null };
    this.request(OFFSETS_TOPIC, {
      api: "syncGroup",
      ...this.#member,
      protocolType: null,
      protocolName: null,
      assignments: [{ memberId, assignment: encodeAssignment(new Map([["orders", [0]]])) }],
    });
    return this;
  }

  leave(): void {
    const { groupId, memberId } = this.#member;
    const members = [{ memberId, groupInstanceId: null, reason: null }];
    this.request(OFFSETS_TOPIC, { api: "leaveGroup", groupId, members });
  }

  fetch(from: number): void {
    const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 } as const;
    const wanted = { ...ORDERS, topicId: NO_TOPIC_ID, fetchOffset: offset(from), maxBytes: 1e6 };
    this.request("orders", {
      api: "fetch",
      replicaId: -1,
      replicaEpoch: -1,
      maxWaitMs: 10,
      minBytes: 1,
      maxBytes: 1e6,
      partitions: [{ ...wanted, ...epochs }],
    });
  }

  fetchFromLatest(): void {
    const partitions = [{ ...ORDERS, currentLeaderEpoch: -1, timestampMs: -1 }] as const;
    const listed = this.request("orders", {
      api: "listOffsets",
      replicaId: -1,
      partitions,
    });
    this.fetch(listed!.partitions[0]!.offset);
  }

  commit(committedOffset: number): void {
    const partitions = [{ ...ORDERS, committedOffset, committedLeaderEpoch: -1, metadata: null }];
    this.request(OFFSETS_TOPIC, {
      api: "offsetCommit",
      ...this.#member,
      partitions,
    });
  }

  /** Sends a request to the leader of `topic`. As in real clients, each API has its own connection. */
  request<Api extends keyof typeof VERSIONS>(
    topic: string,
    request: RequestOf<Api> & { readonly api: Api },
  ) {
    const node = this.#run.leaderOf(topic) || 1;
    const connection = `${this.#number} ${(request as ClientRequest).api}`;
    return this.#run.request<Api>({ clientId: this.#clientId, connection, node }, request);
  }
}
