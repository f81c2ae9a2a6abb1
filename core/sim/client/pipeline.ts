import { assert } from "../../base/assert.ts";
import { apiVersions } from "../../wire/apis/apiVersions.ts";
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  ErrorCode,
  peekCorrelationId,
  unsupportedVersionResponse,
} from "../../wire/index.ts";
import type { ClientApi, ClientRequest, ClientResponse } from "../../wire/index.ts";
import { hasResponse } from "../network/network.ts";
import type { ClientFrame } from "../network/network.ts";
import type { ClientConnection } from "../requests/exchange.ts";
import type { Intercepted, RequestPayload } from "../requests/interceptor.ts";
import type { Hit } from "../requests/requestFaults.ts";
import type { ClientWorld } from "./clientSide.ts";
import { tracedApiVersions } from "./tracedFrame.ts";

export type PipelineWorld = Pick<
  ClientWorld,
  "toClient" | "acknowledged" | "responded" | "serving" | "interceptor"
>;

/** The APIs whose responses the checkers see. */
const CHECKED_APIS: ReadonlySet<ClientApi> = new Set([
  "produce",
  "fetch",
  "initProducerId",
  "consumerGroupHeartbeat",
  "offsetCommit",
  "txnOffsetCommit",
  "offsetFetch",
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
 * The requests in progress on one connection. Responses leave in request order, whether they come from the
 * broker or from a fault, and nothing passes a dropped message, as with TCP.
 */
export class Pipeline {
  readonly #connection: ClientConnection;
  readonly #world: PipelineWorld;
  readonly #sever: () => void;
  readonly #pending: Pending[] = [];
  /** The request that is to blame if the broker closes the connection: one that gets no response. */
  #suspect: Intercepted | null = null;
  /** The hit that has dropped a request. */
  #lostTo: Hit | null = null;
  /** Whether a dropped message blocks all later responses. */
  #isSilent = false;
  #isClosed = false;

  /** `sever` breaks the connection. */
  constructor(connection: ClientConnection, world: PipelineWorld, sever: () => void) {
    this.#connection = connection;
    this.#world = world;
    this.#sever = sever;
  }

  /** Returns the frame that the broker handles, or null if a fault keeps the request from it. */
  accept(payload: RequestPayload): Uint8Array | null {
    const { interceptor } = this.#world;
    const intercepted = interceptor?.arrived(this.#connection, payload, this.#lostTo) ?? null;
    if (this.#lostTo !== null) return this.#end(intercepted, "requestDropped");
    if (payload.kind === "unreadableFrame") {
      this.#suspectOf(intercepted);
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
    if (this.#isClosed) return this.#end(intercepted, "disconnected");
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
    this.#world.serving?.(this.#connection.node, served, true, this.#connection.client);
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
      this.#suspectOf(intercepted);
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

  #suspectOf(intercepted: Intercepted | null): void {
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
    this.#world.serving?.(this.#connection.node, served, false);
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
    const { node } = this.#connection;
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
      if (!this.#isClosed) this.#flush();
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
      if (intercepted === null || response === null || this.#isClosed) continue;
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
    this.#world.toClient(this.#connection.node, client, sent);
  }

  /** Called when the connection ends. `reason` is given if the broker closed it. */
  close(reason?: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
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
