import { assert } from "../base/assert.ts";
import type { NodeId } from "../base/ids.ts";
import type { BrokerInput } from "../broker/index.ts";
import { apiVersions } from "../wire/apis/apiVersions.ts";
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  ErrorCode,
  peekCorrelationId,
  unsupportedVersionResponse,
} from "../wire/index.ts";
import type { ClientApi, ClientRequest, ClientResponse } from "../wire/index.ts";
import { hasResponse } from "../machines/network/network.ts";
import type { ClientFrame, ClientPayload } from "../machines/network/network.ts";
import type { ClientConnection } from "./requests/exchange.ts";
import type { Intercepted, RequestPayload } from "./requests/interceptor.ts";
import type { Hit } from "./requests/requestFaults.ts";
import { CLIENTS_MAX } from "../machines/options/runOptions.ts";
import { timed } from "../base/timed.ts";
import type { ClientHost, ClientOutput, ClientWorld, Guests, GuestsWorld } from "./clientSide.ts";
import type { Unanswered } from "./history.ts";
import { NetworkClient } from "./networkClient.ts";
import type { ClientParts } from "./networkClient.ts";

const SEVERED = "An injected fault closed the connection.";

/**
 * The connections between clients and brokers. When the process at either end stops, in-flight messages are
 * lost, and the other end finds out after one network delay.
 */
export class Connections {
  readonly guests: Guests | null;
  readonly #world: ClientWorld;
  readonly #open = new Map<number, BrokerEnd>();
  /** Connections broken by the network, each mapped to the broker incarnation that has yet to notice. */
  readonly #broken = new Map<number, number>();
  /** The current or most recent incarnation of each simulated client. */
  readonly #clientEnds = new Map<number, NetworkClient>();
  #count = 0;

  constructor(world: ClientWorld, createExternalClients: (world: GuestsWorld) => Guests) {
    this.#world = world;
    this.guests =
      world.options.advertisedAddresses === undefined ? null : createExternalClients(this);
  }

  get connections(): readonly ClientConnection[] {
    return [...this.#open.values()];
  }

  /** Starts a new incarnation of a simulated client, and returns the last arguments of its constructor. */
  protected attach(client: number): ClientParts {
    const world = this.#world;
    const { options, history } = world;
    const host = timed<ClientHost>(world, world, {
      connect: (node) => this.connect(client, node),
      send: (payload) => this.send(payload),
      isSilent: (node) => world.isSilent?.(node) ?? false,
      startTimer: (afterUs, wake) => world.startTimer(client, afterUs, wake),
      report: (event) => world.report(event),
      wipeAndJoin: (node, generation) => world.wipeAndJoin(node, generation),
    });
    const network = new NetworkClient(client, options, host, history);
    this.#clientEnds.set(client, network);
    return [options, host, history, network];
  }

  /** Pass the broker's `incarnation` if it has already accepted the connection. */
  connect(
    client: number,
    node: NodeId,
    incarnation: number | null = null,
    clientId = `c${client}`,
    address?: string,
  ): number {
    const id = ++this.#count;
    const sever = (): void => this.disconnect(id);
    const end = new BrokerEnd({ id, client, clientId, node }, address, this.#world, sever);
    end.incarnation = incarnation;
    this.#open.set(id, end);
    return id;
  }

  /** Sends a payload from a client to its broker. */
  send(payload: ClientPayload): void {
    const end = this.#open.get(payload.connection);
    if (end !== undefined) this.#world.toBroker(end.client, end.node, payload);
  }

  /**
   * Converts a payload that has reached a running broker into an input. Returns null if it was meant for an
   * earlier incarnation, or if a fault keeps it from the broker.
   */
  accept(payload: ClientPayload, incarnation: number): BrokerInput | null {
    const { connection } = payload;
    if (payload.kind === "connectionClosed" && this.#broken.has(connection)) {
      const isItsOwn = this.#broken.get(connection) === incarnation;
      this.#broken.delete(connection);
      return isItsOwn ? { kind: "clientDisconnected", connection } : null;
    }
    const end = this.#open.get(connection);
    if (end === undefined || end.isClosed) return null;
    end.incarnation ??= incarnation;
    if (end.incarnation !== incarnation) return null;
    switch (payload.kind) {
      case "clientFrame":
      case "unreadableFrame": {
        const frame = end.accept(payload);
        return frame && { kind: "clientFrame", connection, frame, address: end.address };
      }
      case "adminRequest": {
        const { correlationId, request } = payload;
        return { kind: "adminRequest", connection, correlationId, request };
      }
      default:
        this.#forget(connection);
        return { kind: "clientDisconnected", connection };
    }
  }

  /** Sends a broker's response or disconnect, unless the client has closed the connection. */
  handleOutput(node: NodeId, output: ClientOutput): void {
    const end = this.#open.get(output.connection);
    if (end === undefined) return;
    switch (output.kind) {
      case "reply":
        return end.reply(output.frame);
      case "adminReply": {
        const { connection, correlationId, response } = output;
        const payload = { client: end.client, connection, correlationId, response };
        return this.#world.toClient(node, end.client, { kind: "adminResponse", ...payload });
      }
      case "disconnect":
        return this.#closeAtBroker(end, output.reason);
    }
  }

  /** Delivers a broker's payload to its client. */
  receive(payload: ClientPayload): void {
    const { client, connection } = payload;
    if (payload.kind === "connectionClosed") {
      return this.#closeAtClient(client, connection, "closed", payload.reason);
    }
    if (client > CLIENTS_MAX && payload.kind === "serverFrame") {
      return this.guests?.receive(connection, payload.frame);
    }
    const end = this.#clientEnds.get(client);
    assert(end !== undefined, "a client with a connection must have sent requests");
    if (payload.kind === "serverFrame") return end.receive(connection, payload.frame);
    assert(payload.kind === "adminResponse", "unexpected payload from a broker");
    end.receiveAdmin(connection, payload.correlationId, payload.response);
  }

  refused({ kind, client, connection }: ClientPayload, backUs: number): void {
    if (kind === "connectionClosed") return this.#forget(connection);
    this.#world.startTimer(client, backUs, () => {
      this.#closeAtClient(client, connection, "refused");
      return true;
    });
  }

  /** Breaks a connection as an injected fault, unless it is already closed. */
  disconnect(connection: number): void {
    if (this.#open.get(connection)?.isClosed === false) this.connectionBroke(connection, SEVERED);
  }

  /** Breaks a connection in the network. Later frames are ignored, and each end finds out after one delay. */
  connectionBroke(connection: number, reason?: string): void {
    const end = this.#open.get(connection);
    if (end === undefined) return;
    end.close();
    this.#notifyClient(end, reason);
    const { client, node, incarnation } = end;
    if (incarnation === null) return;
    this.#broken.set(connection, incarnation);
    this.#world.toBroker(client, node, { kind: "connectionClosed", client, connection });
  }

  brokerEnded(node: NodeId, incarnation: number): void {
    for (const end of this.#open.values()) {
      if (end.node === node && end.incarnation === incarnation) this.#closeAtBroker(end);
    }
  }

  #closeAtBroker(end: BrokerEnd, reason?: string): void {
    if (end.isClosed) return;
    end.close(reason);
    this.#notifyClient(end, reason);
  }

  #closeAtClient(client: number, connection: number, how: Unanswered, reason?: string): void {
    this.#forget(connection);
    if (client > CLIENTS_MAX) this.guests?.ended(connection, reason);
    else this.#clientEnds.get(client)?.ended(connection, how);
  }

  /** Removes a connection once the client knows that it was closed or refused. */
  #forget(connection: number): void {
    this.#open.get(connection)?.close();
    this.#open.delete(connection);
  }

  #notifyClient({ node, client, id: connection }: BrokerEnd, reason?: string): void {
    const closed = { kind: "connectionClosed", client, connection } as const;
    this.#world.toClient(node, client, reason === undefined ? closed : { ...closed, reason });
  }
}

/** The APIs whose responses the checkers see. */
const CHECKED_APIS: ReadonlySet<ClientApi> = new Set([
  "produce",
  "fetch",
  "initProducerId",
  "consumerGroupHeartbeat",
  "offsetCommit",
  "txnOffsetCommit",
  "offsetFetch",
  "offsetDelete",
  "deleteGroups",
]);

/** A request whose response has not been sent yet. */
interface Pending {
  readonly payload: ClientFrame;
  readonly intercepted: Intercepted | null;
  /** The request as the broker received it. Null if the broker owes no response. */
  served: ClientRequest | null;
  /** The response. Null if there is none yet, or if the request was dropped. */
  frame: Uint8Array | null;
  response: ClientResponse | null;
  isDelayed: boolean;
}

/**
 * The broker's end of one connection. Responses leave in request order, whether they come from the broker or
 * from a fault, and nothing passes a dropped message, as with TCP.
 */
class BrokerEnd implements ClientConnection {
  readonly id: number;
  readonly client: number;
  readonly clientId: string;
  readonly node: NodeId;
  /** The IP address of an external client. */
  readonly address: string | undefined;
  /** The incarnation of the broker that accepted the connection. Null until the first frame arrives. */
  incarnation: number | null = null;
  /** Later frames are ignored. */
  isClosed = false;
  readonly #world: ClientWorld;
  readonly #sever: () => void;
  readonly #pending: Pending[] = [];
  /** The request that is to blame if the broker closes the connection: one that gets no response. */
  #suspect: Intercepted | null = null;
  /** The hit that has dropped a request. */
  #lostTo: Hit | null = null;
  /** Whether a dropped message blocks all later responses. */
  #isSilent = false;

  /** `sever` breaks the connection. */
  constructor(
    ends: ClientConnection,
    address: string | undefined,
    world: ClientWorld,
    sever: () => void,
  ) {
    this.id = ends.id;
    this.client = ends.client;
    this.clientId = ends.clientId;
    this.node = ends.node;
    this.address = address;
    this.#world = world;
    this.#sever = sever;
  }

  /** Returns the frame that the broker handles, or null if a fault keeps the request from it. */
  accept(payload: RequestPayload): Uint8Array | null {
    const { interceptor } = this.#world;
    const intercepted = interceptor?.arrived(this, payload, this.#lostTo) ?? null;
    if (this.#lostTo !== null) return this.#end(intercepted, "requestDropped");
    if (payload.kind === "unreadableFrame") {
      this.#blame(intercepted);
      return payload.frame;
    }
    const hit = intercepted?.hit ?? null;
    if (hit !== null) return this.#acceptHit(payload, intercepted!, hit);
    this.#serve(payload, payload.request, intercepted);
    return payload.frame;
  }

  #acceptHit(payload: ClientFrame, intercepted: Intercepted, hit: Hit): Uint8Array | null {
    const { effect } = hit.fault.spec;
    if (effect === "disconnect") this.#sever();
    if (this.isClosed) return this.#end(intercepted, "disconnected");
    if (effect === "dropRequest") {
      this.#lostTo = hit;
      this.#end(intercepted, "requestDropped");
      return this.#enqueue(payload, intercepted, null);
    }
    const { failure } = hit;
    if (failure === null) {
      this.#serve(payload, payload.request, intercepted);
      return payload.frame;
    }
    if (failure.rest === null) this.#enqueue(payload, intercepted, failure.response);
    else {
      this.#serve(payload, failure.rest, intercepted);
      // A producer with acks=0 learns of an error only from a closed connection.
      if (!hasResponse(payload.request)) this.#enqueue(payload, intercepted, null);
    }
    return failure.rest && encodeRequest(failure.rest, decodeRequest(payload.frame).header!);
  }

  #serve(payload: ClientFrame, served: ClientRequest, intercepted: Intercepted | null): void {
    this.#world.serving?.(this.node, served, true, this.client);
    if (hasResponse(served)) {
      this.#pending.push({
        payload,
        intercepted,
        served,
        frame: null,
        response: null,
        isDelayed: false,
      });
    } else {
      this.#end(intercepted, "noResponse");
      this.#blame(intercepted);
    }
  }

  /** Queues a fault's response or, without one, the end of the connection. */
  #enqueue(payload: ClientFrame, intercepted: Intercepted, response: ClientResponse | null): null {
    const isSent = response !== null && hasResponse(payload.request);
    const frame = isSent ? encode(payload, response) : null;
    const { error } = intercepted.hit!.fault.spec;
    if (!isSent && error !== undefined) {
      const reason = `${error}, injected by fault ${intercepted.exchange.fault}.`;
      this.#world.interceptor?.ended(intercepted, "disconnected", null, reason);
    }
    this.#pending.push({ payload, intercepted, served: null, frame, response, isDelayed: false });
    this.#flush();
    return null;
  }

  #blame(intercepted: Intercepted | null): void {
    // The broker never gets past a frame that it cannot decode.
    if (this.#suspect?.exchange.request !== null) this.#suspect = intercepted;
    else this.#end(intercepted, "disconnected");
  }

  /** Handles the broker's response to the oldest request that it has not responded to. */
  reply(frame: Uint8Array): void {
    const pending = this.#pending.find(({ served }) => served !== null);
    assert(pending !== undefined, "a response must have a matching request");
    const { payload, intercepted } = pending;
    const served = pending.served!;
    const { api, apiVersion, correlationId } = payload;
    assert(peekCorrelationId(frame) === correlationId, "responses must arrive in request order");
    this.#world.serving?.(this.node, served, false);
    pending.served = null;
    pending.frame = frame;
    const isChecked = CHECKED_APIS.has(api);
    const decoded = isChecked || intercepted ? decodeResponse(frame, api, apiVersion) : null;
    if (decoded?.ok) {
      pending.response = decoded.response;
      if (isChecked) this.#check(served, decoded.response);
    }
    if (intercepted?.hit) this.#applyToResponse(pending, intercepted.hit);
    this.#flush();
  }

  #check(request: ClientRequest, response: ClientResponse): void {
    const { node } = this;
    if (request.api === "produce" && response.api === "produce" && request.acks === -1)
      this.#world.acknowledged(node, request, response);
    else this.#world.responded?.(node, request, response);
  }

  #applyToResponse(pending: Pending, { fault, failure, afterDelay, responded }: Hit): void {
    responded?.();
    if (failure?.rest && pending.response !== null) {
      pending.response = failure.complete(pending.response);
      pending.frame = encode(pending.payload, pending.response);
    }
    if (fault.spec.effect !== "delay") return;
    pending.isDelayed = true;
    afterDelay(() => {
      pending.isDelayed = false;
      if (!this.isClosed) this.#flush();
    });
  }

  /** Sends the responses that no longer wait for anything. */
  #flush(): void {
    while (this.#pending[0]?.served === null && !this.#pending[0].isDelayed) {
      const { payload, intercepted, frame, response } = this.#pending.shift()!;
      const hit = intercepted?.hit;
      if (hit && !this.#isSilent && (frame === null || hit.fault.spec.effect === "dropResponse")) {
        this.#isSilent = true;
        hit.afterDelay(this.#sever);
      }
      if (frame === null) continue;
      if (!this.#isSilent) this.#send(payload, frame);
      if (intercepted === null || response === null || this.isClosed) continue;
      if (this.#isSilent) this.#world.interceptor?.ended(intercepted, "responseDropped", response);
      else this.#world.interceptor?.responded(intercepted, response);
    }
  }

  #send(request: ClientFrame, frame: Uint8Array): void {
    const { client, connection, api, apiVersion, correlationId } = request;
    const kind = "serverFrame";
    const payload = { kind, client, connection, frame, api, apiVersion, correlationId } as const;
    const sent =
      api === "apiVersions" ? { ...payload, traced: tracedApiVersions(frame, request) } : payload;
    this.#world.toClient(this.node, client, sent);
  }

  /** Called when the connection ends. `reason` is given if the broker closed it. */
  close(reason?: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    const open = this.#pending.flatMap(({ intercepted }) =>
      intercepted?.exchange.outcome === "pending" ? [intercepted] : [],
    );
    const suspect = this.#suspect;
    const culprit = reason === undefined ? undefined : (suspect ?? open[0]);
    if (suspect !== null && (suspect === culprit || suspect.exchange.outcome === "pending")) {
      open.push(suspect);
    }
    for (const one of open) {
      this.#world.interceptor?.ended(one, "disconnected", null, one === culprit ? reason : null);
    }
  }

  #end(
    intercepted: Intercepted | null,
    outcome: "noResponse" | "requestDropped" | "disconnected",
  ): null {
    if (intercepted !== null) this.#world.interceptor?.ended(intercepted, outcome);
    return null;
  }
}

function encode({ frame, apiVersion }: ClientFrame, response: ClientResponse): Uint8Array {
  const header = { ...decodeRequest(frame).header!, apiVersion };
  const isDowngrade =
    response.api === "apiVersions" && response.errorCode === ErrorCode.UNSUPPORTED_VERSION;
  return isDowngrade
    ? unsupportedVersionResponse(header, apiVersions.maxVersion)
    : encodeResponse(header, response);
}

/** The number of APIs that brokers advertised in the oldest release whose traces must still match. */
const TRACED_API_COUNT = 15;

/**
 * Reduces an ApiVersions response to its first entries for the trace, so that supporting more APIs does not
 * change trace hashes.
 */
function tracedApiVersions(frame: Uint8Array, { api, apiVersion }: ClientFrame): Uint8Array {
  const decoded = decodeResponse(frame, "apiVersions", apiVersion);
  if (!decoded.ok) return frame;
  const { correlationId, response } = decoded;
  const header = { apiKey: apiVersions.key, api, apiVersion, correlationId, clientId: null };
  const apiKeys = response.apiKeys.slice(0, TRACED_API_COUNT);
  return encodeResponse(header, { ...response, apiKeys });
}
