import { EMPTY_METADATA } from "../../metadata/clusterMetadata.ts";
import { apiName, apiNameOfKey, decodeRequest, ErrorCode } from "../../wire/index.ts";
import type { ClientResponse } from "../../wire/index.ts";
import type { ClientPayload } from "../../machines/network/network.ts";
import type { Process } from "../../machines/node/process.ts";
import { UNKNOWN_API } from "./exchange.ts";
import type { ClientConnection, Exchange, ExchangeOutcome } from "./exchange.ts";
import type { Hit, RequestFaults } from "./requestFaults.ts";
import { errorsOf, targetsOf } from "./targets.ts";

export type RequestPayload = Extract<ClientPayload, { kind: "clientFrame" | "unreadableFrame" }>;

/** A request that is observed, or that a fault may have hit. */
export interface Intercepted {
  readonly exchange: { -readonly [Name in keyof Exchange]: Exchange[Name] };
  readonly hit: Hit | null;
}

/** Sits in front of the brokers. Shows requests to the faults and the observers, if there are any. */
export class Interceptor {
  readonly #faults: RequestFaults;
  readonly #processes: readonly Process[];
  readonly #clock: { readonly nowUs: number };
  readonly #listeners: ((exchange: Exchange) => void)[] = [];
  #count = 0;

  constructor(
    faults: RequestFaults,
    processes: readonly Process[],
    clock: { readonly nowUs: number },
  ) {
    this.#faults = faults;
    this.#processes = processes;
    this.#clock = clock;
  }

  observe(listener: (exchange: Exchange) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Called when a request reaches a broker. `lostTo` is the hit that has dropped an earlier request on the
   * connection, and so drops this one too. Returns null if nobody is interested in the request.
   */
  arrived(from: ClientConnection, payload: RequestPayload, lostTo: Hit | null): Intercepted | null {
    this.#count++;
    lostTo?.spread();
    if (this.#listeners.length === 0 && !this.#faults.isAnyActive) return null;
    const exchange = this.#exchangeOf(from, payload);
    const { request } = exchange;
    const hit = lostTo ?? (request && this.#faults.match(exchange, request));
    if (hit !== null) {
      const { id, spec } = hit.fault;
      exchange.fault = id;
      exchange.injectedError = spec.error === undefined ? null : ErrorCode[spec.error];
    }
    this.#publish(exchange);
    return { exchange, hit };
  }

  /** Records a response that has been sent. */
  responded(intercepted: Intercepted, response: ClientResponse): void {
    const { request, metadata } = intercepted.exchange;
    const isOk = errorsOf(request!, response, metadata.topics).length === 0;
    this.ended(intercepted, isOk ? "ok" : "error", response);
  }

  ended(
    { exchange }: Intercepted,
    outcome: ExchangeOutcome,
    response: ClientResponse | null = null,
    reason: string | null = null,
  ): void {
    exchange.outcome = outcome;
    exchange.response = response;
    exchange.reason = reason;
    this.#publish(exchange);
  }

  #publish(exchange: Exchange): void {
    for (const listener of this.#listeners) listener(exchange);
  }

  #exchangeOf(
    { id: connection, client, clientId, node }: ClientConnection,
    payload: RequestPayload,
  ): Intercepted["exchange"] {
    const { broker } = this.#processes[node - 1]!;
    const metadata = broker?.metadata ?? EMPTY_METADATA;
    const { frame } = payload;
    const sent = payload.kind === "clientFrame" ? payload.request : null;
    // Faults and observers must also see the partitions that a fetch session implies.
    const request = sent?.api === "fetch" ? (broker?.expandFetch(sent) ?? sent) : sent;
    // The payload of an ApiVersions request has the version of its response, which may be older.
    const header =
      request === null || request.api === "apiVersions" ? decodeRequest(frame).header : null;
    return {
      id: this.#count,
      atUs: this.#clock.nowUs,
      connection,
      client,
      clientId,
      node,
      api: request ? apiName(request.api) : header ? apiNameOfKey(header) : UNKNOWN_API,
      apiVersion: header?.apiVersion ?? (payload.kind === "clientFrame" ? payload.apiVersion : -1),
      frame,
      request,
      targets: request === null ? [] : targetsOf(request, metadata.topics),
      metadata,
      fault: null,
      injectedError: null,
      outcome: "pending",
      response: null,
      reason: null,
    };
  }
}
