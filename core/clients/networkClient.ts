import { assert } from "../base/assert.ts";
import type { NodeId } from "../base/ids.ts";
import { utf8Encode } from "../base/utf8.ts";
import {
  decodeResponse,
  encodeRecordBatch,
  encodeRequest,
  ErrorCode,
  peekCorrelationId,
} from "../wire/index.ts";
import type {
  AdminCommand,
  AdminRequest,
  AdminResponse,
  ApiVersionsRequest,
  ClientApi,
  ClientRequest,
  ClientResponse,
  RequestOf,
} from "../wire/index.ts";
import { hasResponse } from "../machines/network/network.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { ClientHost } from "./clientSide.ts";
import type { Reply, RequestFacts, RequestFrames, RequestOutcome, Unanswered } from "./history.ts";
import { summarizeAdminReply, summarizeReply } from "./historyLog.ts";
import type { HistoryLog } from "./historyLog.ts";
import { chooseVersions, firstVersion } from "./versions.ts";
import type { MaxVersions, Versions } from "./versions.ts";

/** Requests a new producer ID. */
export const INIT_PRODUCER_ID: RequestOf<"initProducerId"> = {
  api: "initProducerId",
  transactionalId: null,
  transactionTimeoutMs: 60_000,
  producerId: -1,
  producerEpoch: -1,
};

/** The records that one request carries for a partition. Only an idempotent producer sets the optional fields. */
interface OutgoingBatch {
  readonly partition: number;
  readonly records: readonly { readonly key: string | null; readonly value: string }[];
  readonly timestampMs: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
}

export function produceRequest(
  { topic, acks }: { readonly topic: string; readonly acks: 0 | 1 | -1 },
  batches: readonly OutgoingBatch[],
  { produceTimeoutMs: timeoutMs }: RunOptions,
): RequestOf<"produce"> {
  const partitions = batches.map((batch) => {
    const {
      partition,
      timestampMs,
      producerId = -1,
      producerEpoch = -1,
      baseSequence = -1,
    } = batch;
    const records = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: -1,
      firstTimestampMs: timestampMs,
      producerId,
      producerEpoch,
      baseSequence,
      records: batch.records.map(({ key, value }) => ({
        key: key === null ? null : utf8Encode(key),
        value: utf8Encode(value),
      })),
    });
    return { topic, partition, records };
  });
  return { api: "produce", transactionalId: null, acks, timeoutMs, partitions };
}

/** The constructor arguments that all kinds of simulated client share. */
export type ClientParts = [
  options: RunOptions,
  host: ClientHost,
  history: HistoryLog,
  network: NetworkClient,
];

/** The operation that a request belongs to, for the history. */
export interface Attempt {
  readonly operation: number;
  readonly attempt: number;
}

/** Marks requests that are too frequent to record in the history. */
export const UNRECORDED = null;
const NO_OPERATION: Attempt = { operation: 0, attempt: 1 };

/**
 * Sends one client's requests over one connection per broker, and records them in the history (Kafka:
 * NetworkClient). Group requests and transactional requests each use a separate connection, so that a
 * long-polling fetch cannot delay them.
 */
export class NetworkClient {
  readonly client: number;
  /** Applies to connections that are opened later. */
  maxVersions: MaxVersions = {};
  /** Set by a consumer that also produces, whose produce requests must not wait behind its fetches. */
  producesApart = false;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #main = new Map<NodeId, Connection>();
  readonly #coordinating = new Map<NodeId, Connection>();
  readonly #transacting = new Map<NodeId, Connection>();
  readonly #byId = new Map<number, Connection>();
  #isClosed = false;

  constructor(client: number, options: RunOptions, host: ClientHost, history: HistoryLog) {
    this.client = client;
    this.#options = options;
    this.#host = host;
    this.#history = history;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The ID that the next recorded request gets. */
  get nextRequestId(): number {
    return this.#history.nextRequestId;
  }

  /** Calls `onReply` exactly once, unless `closeAll` is called first. Sends nothing after `closeAll`. */
  send(
    node: NodeId,
    request: ClientRequest,
    facts: RequestFacts | typeof UNRECORDED,
    onReply: (reply: Reply<ClientResponse>) => void,
    part: Attempt = NO_OPERATION,
    timeoutUs?: number,
  ): void {
    if (this.#isClosed) return;
    const id = facts === UNRECORDED ? 0 : this.#recordSent(node, facts, part);
    this.#connection(node, this.#connectionsFor(request)).send(
      request,
      (reply) => {
        if (facts !== UNRECORDED) this.#recordEnded(id, summarizeReply(reply, facts));
        if (!this.#isClosed) onReply(reply);
      },
      timeoutUs,
      (frames) => {
        if (frames.api === "produce" && frames.answer === null)
          this.#history.onProduceFrame?.(frames.request, id);
        // Producers and consumers send too many frames to keep them all.
        if (part.operation !== 0) this.#history.noteFrames(id, frames);
      },
    );
  }

  sendAdmin(
    node: NodeId,
    command: AdminCommand,
    part: Attempt,
    onReply: (reply: Reply<AdminResponse>) => void,
  ): void {
    const id = this.#recordSent(node, { kind: "admin", command }, part);
    const timeoutMs = this.#options.produceTimeoutMs;
    const request = { api: "admin", command, timeoutMs } as const;
    this.#connection(node, this.#main).sendAdmin(request, (reply) => {
      this.#recordEnded(id, summarizeAdminReply(reply));
      onReply(reply);
    });
  }

  receive(connection: number, frame: Uint8Array): void {
    this.#byId.get(connection)?.receive(frame);
  }

  receiveAdmin(connection: number, correlationId: number, response: AdminResponse): void {
    this.#byId.get(connection)?.receiveAdmin(correlationId, response);
  }

  /** Handles a connection that was closed or refused. */
  ended(connection: number, reason: Unanswered): void {
    this.#byId.get(connection)?.ended(reason);
  }

  /** Closes all connections when the client stops. */
  closeAll(): void {
    this.#isClosed = true;
    for (const connection of this.#byId.values()) connection.close();
  }

  #connectionsFor(request: ClientRequest): Map<NodeId, Connection> {
    if ("transactionalId" in request && request.transactionalId !== null) return this.#transacting;
    if (request.api === "produce" && this.producesApart) return this.#transacting;
    return isForCoordinator(request) ? this.#coordinating : this.#main;
  }

  #connection(node: NodeId, connections: Map<NodeId, Connection>): Connection {
    let connection = connections.get(node);
    if (connection === undefined) {
      const { classicClients: isClassic, clientRequestTimeoutUs: timeoutUs } = this.#options;
      const settings = { isClassic, timeoutUs, maxVersions: this.maxVersions };
      connection = new Connection(this.client, node, this.#host, settings, (ended) => {
        connections.delete(ended.node);
        this.#byId.delete(ended.id);
      });
      connections.set(node, connection);
      this.#byId.set(connection.id, connection);
    }
    return connection;
  }

  #recordSent(node: NodeId, facts: RequestFacts, { operation, attempt }: Attempt): number {
    const { nowUs } = this.#host;
    const id = this.#history.sendRequest(this.client, operation, attempt, node, facts, nowUs);
    this.#host.report({ kind: "requestSent", request: id });
    return id;
  }

  #recordEnded(id: number, outcome: RequestOutcome): void {
    this.#history.endRequest(id, outcome, this.#host.nowUs);
    this.#host.report({ kind: "requestEnded", request: id });
  }
}

function isForCoordinator({ api }: ClientRequest): boolean {
  switch (api) {
    case "joinGroup":
    case "syncGroup":
    case "heartbeat":
    case "consumerGroupHeartbeat":
    case "leaveGroup":
    case "offsetCommit":
    case "offsetFetch":
      return true;
    default:
      return false;
  }
}

/** A request that has been sent and awaits its response. */
interface InFlight extends Omit<Queued, "request"> {
  readonly api: ClientApi;
  readonly apiVersion: number;
  readonly frame: Uint8Array;
}

/** A request that waits for the handshake. */
interface Queued {
  readonly request: ClientRequest;
  readonly correlationId: number;
  readonly onReply: (reply: Reply<ClientResponse>) => void;
  readonly onFrames: OnFrames;
}

/** Called when a request's frame is sent, and again when its response arrives. */
type OnFrames = (frames: RequestFrames) => void;
const IGNORE_FRAMES: OnFrames = () => {};

const HANDSHAKE: ApiVersionsRequest = {
  api: "apiVersions",
  clientSoftwareName: "chronik-sim",
  clientSoftwareVersion: "1",
};

/**
 * A client's connection to a broker. Requests are queued until the ApiVersions handshake has negotiated their
 * versions, and responses arrive in request order. As in Kafka's clients, a request timeout closes the
 * connection and fails all requests in flight.
 */
class Connection {
  readonly id: number;
  readonly node: NodeId;
  readonly client: number;
  readonly #host: ClientHost;
  readonly #isClassic: boolean;
  readonly #maxVersions: MaxVersions | undefined;
  readonly #timeoutUs: number;
  readonly #onEnd: (connection: Connection) => void;
  /** Null until the ApiVersions response arrives. */
  #versions: Versions | null = null;
  #hasSentHandshake = false;
  #isOpen = true;
  #correlationId = 0;
  #queued: Queued[] = [];
  #inFlight: InFlight[] = [];
  readonly #adminInFlight = new Map<number, (reply: Reply<AdminResponse>) => void>();

  constructor(
    client: number,
    node: NodeId,
    host: ClientHost,
    settings: {
      readonly isClassic: boolean;
      readonly timeoutUs: number;
      readonly maxVersions?: MaxVersions;
    },
    onEnd: (connection: Connection) => void,
  ) {
    this.id = host.connect(node);
    this.node = node;
    this.client = client;
    this.#host = host;
    this.#isClassic = settings.isClassic;
    this.#maxVersions = settings.maxVersions;
    this.#timeoutUs = settings.timeoutUs;
    this.#onEnd = onEnd;
  }

  /** Calls `onReply` exactly once. `timeoutUs` defaults to the connection's timeout. */
  send(
    request: ClientRequest,
    onReply: (reply: Reply<ClientResponse>) => void,
    timeoutUs: number = this.#timeoutUs,
    onFrames: OnFrames = IGNORE_FRAMES,
  ): void {
    const correlationId = ++this.#correlationId;
    this.#queued.push({ request, correlationId, onReply, onFrames });
    this.#startTimeout(correlationId, timeoutUs);
    if (this.#versions !== null) this.#sendQueued();
    else if (!this.#hasSentHandshake) this.#sendHandshake(firstVersion(this.#isClassic));
  }

  sendAdmin(request: AdminRequest, onReply: (reply: Reply<AdminResponse>) => void): void {
    const correlationId = ++this.#correlationId;
    this.#adminInFlight.set(correlationId, onReply);
    this.#startTimeout(correlationId, this.#timeoutUs);
    const { client, id: connection } = this;
    this.#host.send({ kind: "adminRequest", client, connection, correlationId, request });
  }

  receive(frame: Uint8Array): void {
    const waiting = this.#inFlight.shift();
    assert(waiting !== undefined, "a response must have a matching request");
    const { api, apiVersion, correlationId, frame: request, onReply, onFrames } = waiting;
    assert(peekCorrelationId(frame) === correlationId, "responses must arrive in request order");
    const decoded = decodeResponse(frame, api, apiVersion);
    assert(decoded.ok, `the response to ${api} v${apiVersion} must be decodable`);
    onFrames({ api, apiVersion, request, answer: frame });
    onReply({ kind: "answered", response: decoded.response });
  }

  receiveAdmin(correlationId: number, response: AdminResponse): void {
    const onReply = this.#adminInFlight.get(correlationId);
    if (onReply === undefined) return;
    this.#adminInFlight.delete(correlationId);
    onReply({ kind: "answered", response });
  }

  /** Closes the connection from the client side, failing all pending requests. */
  close(): void {
    if (!this.#isOpen) return;
    this.#sendClose();
    this.ended("closed");
  }

  /** Fails all pending requests with `reason`. The request in `first` fails with its own reason instead. */
  ended(
    reason: Unanswered,
    first: { readonly id: number; readonly reason: Unanswered } | null = null,
  ): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#onEnd(this);
    const all = [...this.#inFlight, ...this.#queued];
    this.#inFlight = [];
    this.#queued = [];
    const admins = [...this.#adminInFlight];
    this.#adminInFlight.clear();
    const why = (correlationId: number): Reply<never> => ({
      kind: "unanswered",
      reason: correlationId === first?.id ? first.reason : reason,
    });
    for (const { correlationId, onReply } of all) onReply(why(correlationId));
    for (const [correlationId, onReply] of admins) onReply(why(correlationId));
  }

  #sendClose(): void {
    const { client, id: connection } = this;
    this.#host.send({ kind: "connectionClosed", client, connection });
  }

  #sendHandshake(apiVersion: number): void {
    this.#hasSentHandshake = true;
    const correlationId = ++this.#correlationId;
    this.#startTimeout(correlationId, this.#timeoutUs);
    this.#sendFrame(HANDSHAKE, apiVersion, correlationId, IGNORE_FRAMES, (reply) => {
      if (reply.kind !== "answered" || reply.response.api !== "apiVersions") return;
      // KIP-511: a broker that does not support this version responds with version 0.
      const { errorCode } = reply.response;
      if (errorCode === ErrorCode.UNSUPPORTED_VERSION && apiVersion > 0)
        return this.#sendHandshake(0);
      if (errorCode !== ErrorCode.NONE) return this.close();
      this.#versions = chooseVersions(reply.response, this.#isClassic, this.#maxVersions);
      this.#sendQueued();
    });
  }

  #sendQueued(): void {
    const queued = this.#queued;
    this.#queued = [];
    for (const { request, correlationId, onReply, onFrames } of queued) {
      const apiVersion = this.#versions?.get(request.api);
      if (apiVersion === undefined) {
        onReply({ kind: "unanswered", reason: "closed" });
        continue;
      }
      this.#sendFrame(request, apiVersion, correlationId, onFrames, onReply);
    }
  }

  #sendFrame(
    request: ClientRequest,
    apiVersion: number,
    correlationId: number,
    onFrames: OnFrames,
    onReply: (reply: Reply<ClientResponse>) => void,
  ): void {
    const { api } = request;
    const clientId = `c${this.client}`;
    const frame = encodeRequest(request, { apiVersion, correlationId, clientId });
    const expectsResponse = hasResponse(request);
    if (expectsResponse) {
      this.#inFlight.push({ correlationId, api, apiVersion, frame, onReply, onFrames });
    }
    onFrames({ api, apiVersion, request: frame, answer: null });
    this.#host.send({
      kind: "clientFrame",
      client: this.client,
      connection: this.id,
      frame,
      request,
      api,
      apiVersion,
      correlationId,
    });
    if (!expectsResponse) onReply({ kind: "sent" });
  }

  #startTimeout(correlationId: number, timeoutUs: number): void {
    this.#host.startTimer(timeoutUs, () => {
      if (!this.#isOpen || !this.#isPending(correlationId)) return false;
      this.#sendClose();
      this.ended("closed", { id: correlationId, reason: "timedOut" });
      return true;
    });
  }

  #isPending(correlationId: number): boolean {
    const has = (one: { readonly correlationId: number }): boolean =>
      one.correlationId === correlationId;
    return (
      this.#inFlight.some(has) || this.#queued.some(has) || this.#adminInFlight.has(correlationId)
    );
  }
}
