import { assert } from "../../../base/assert.ts";
import {
  API_VERSIONS,
  decodeResponse,
  encodeRequest,
  ErrorCode,
  errorName,
  isRetriable,
} from "../../../wire/index.ts";
import type { ClientApi, ClientRequest, RequestOf, ResponseOf } from "../../../wire/index.ts";
import { OWN_CLIENT_ID } from "../context.ts";
import type { ClusterContext } from "../context.ts";
import type { InProcessConnection } from "../inProcessConnection.ts";
import { nowMs } from "../realTimers.ts";
import { Failure, NotYet } from "./call.ts";
import type { Call } from "./call.ts";
import type { Route } from "./routes.ts";

const BACKOFF_MAX_MS = 50;
/** How long a broker may work on a request. It then responds with an error, and the request is retried. */
export const REQUEST_TIMEOUT_MS = 5_000;

export interface Result {
  readonly errorCode: ErrorCode;
  readonly errorMessage?: string | null;
}

/** A broker responded with an error. */
export class Rejected extends Failure {
  readonly errorCode: ErrorCode;

  constructor(subject: string, node: number, { errorCode, errorMessage }: Result) {
    super(
      `n${node} rejected ${subject} with ${errorName(errorCode)}. ${errorMessage ?? ""}`.trim(),
    );
    this.errorCode = errorCode;
  }
}

/** A request got no response, so it may have taken effect. */
export class NoResponse extends Failure {}

export interface Exchange<A extends ClientApi> {
  readonly route: Route;
  readonly request: RequestOf<A>;
  /** Default: the newest. */
  readonly apiVersion?: number;
  /** Names the request in errors, such as "the records for orders-0". */
  readonly subject: string;
  /** The parts of the response that must all be free of errors. */
  readonly results: (response: ResponseOf<A>) => readonly Result[];
  /** An error that means that an earlier attempt has succeeded. */
  readonly doneOnRetry?: ErrorCode;
  /** Default: after a lost response or a retriable error. */
  readonly mayRetry?: (error: Rejected | NoResponse) => boolean;
}

/** The cluster's own Kafka client. Its requests are actions of the run, so they replay. */
export class Client {
  readonly #context: ClusterContext;
  /** Each connection carries one request at a time, so a stuck request holds up no other. */
  readonly #idle = new Map<number, InProcessConnection[]>();
  #correlationId = 0;

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  /** Sends the request, and retries it through leader changes until the call times out. */
  async request<A extends ClientApi>(call: Call, exchange: Exchange<A>): Promise<ResponseOf<A>> {
    const { route, subject, results, doneOnRetry, mayRetry = isTransient } = exchange;
    for (let attempt = 0; ; attempt++) {
      const { id: node } = await call.until(route);
      const response = await this.#attempt(call, node, exchange);
      let error: Rejected | NoResponse;
      if (response instanceof NoResponse) {
        error = response;
      } else {
        const failed = results(response).find(
          ({ errorCode }) =>
            errorCode !== ErrorCode.NONE && (attempt === 0 || errorCode !== doneOnRetry),
        );
        if (failed === undefined) {
          call.madeProgress();
          return response;
        }
        error = new Rejected(subject, node, failed);
      }
      if (!mayRetry(error)) throw error;
      const retryAtMs = nowMs() + Math.min(2 ** attempt, BACKOFF_MAX_MS);
      await call.until(() => {
        if (nowMs() < retryAtMs || call.remainingMs <= 0) throw new NotYet(error.message);
      });
    }
  }

  /** Sends a request that has no response, and resolves once the broker has read it. */
  async sendOneWay(call: Call, route: Route, request: ClientRequest): Promise<void> {
    const { id: node } = await call.until(route);
    const names = { clientSoftwareName: OWN_CLIENT_ID, clientSoftwareVersion: "1" };
    const next = {
      route,
      request: { api: "apiVersions", ...names },
      subject: "the records",
    } as const;
    const response = await this.#attempt(call, node, next, request);
    if (response instanceof NoResponse) throw response;
  }

  /** Gives up on the broker as soon as the route leads to another. */
  async #attempt<A extends ClientApi>(
    call: Call,
    node: number,
    exchange: Pick<Exchange<A>, "route" | "request" | "subject" | "apiVersion">,
    before?: ClientRequest,
  ): Promise<ResponseOf<A> | NoResponse> {
    const { route, request, subject, apiVersion = newestVersion(request.api) } = exchange;
    const silence = `n${node} did not respond to ${subject}.`;
    let connection: InProcessConnection;
    try {
      connection = this.#connect(node);
      if (before !== undefined) connection.send(this.#encode(before));
    } catch (error) {
      return noResponse(silence, error);
    }
    let isOver = false;
    const abandoned = call.until((world) => {
      if (!isOver && route(world).id === node) throw new NotYet(silence);
      return new NoResponse(silence);
    });
    const responded = connection
      .request(this.#encode(request, apiVersion))
      .catch((error: unknown) => noResponse(silence, error));
    let frame: Uint8Array | NoResponse | undefined;
    try {
      frame = await Promise.race([responded, abandoned]);
    } finally {
      isOver = true;
      if (frame === undefined || frame instanceof NoResponse) connection.close();
      else this.#idle.get(node)!.push(connection);
    }
    if (frame instanceof NoResponse) return frame;
    const decoded = decodeResponse<A>(frame, request.api, apiVersion);
    assert(decoded.ok, "a broker's response must be well-formed");
    return decoded.response;
  }

  #connect(node: number): InProcessConnection {
    const idle = (this.#idle.get(node) ?? []).filter(({ isOpen }) => isOpen);
    this.#idle.set(node, idle);
    return idle.pop() ?? this.#context.gateway.connect(node, OWN_CLIENT_ID);
  }

  #encode(request: ClientRequest, apiVersion = newestVersion(request.api)): Uint8Array {
    const header = { correlationId: ++this.#correlationId, clientId: OWN_CLIENT_ID };
    return encodeRequest(request, { ...header, apiVersion });
  }
}

export function isRejectedWith(error: unknown, errorCode: ErrorCode): boolean {
  return error instanceof Rejected && error.errorCode === errorCode;
}

function isTransient(error: Rejected | NoResponse): boolean {
  return !(error instanceof Rejected) || isRetriable(error.errorCode);
}

function noResponse(silence: string, cause: unknown): NoResponse {
  return new NoResponse(`${silence} ${cause instanceof Error ? cause.message : String(cause)}`);
}

function newestVersion(name: ClientApi): number {
  return API_VERSIONS.find(({ api }) => api === name)!.maxVersion;
}
