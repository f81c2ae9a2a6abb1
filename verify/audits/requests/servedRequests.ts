import { assert } from "../../../core/base/assert.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../../../core/broker/index.ts";
import { decodeRequest, decodeResponse } from "../../../core/wire/index.ts";
import type { ClientApi, RequestOf, ResponseOf } from "../../../core/wire/index.ts";
import type { NodeProcess } from "../../../core/machines/node/process.ts";
import type { Breach } from "../../../core/invariants/checker.ts";

interface ServedOf<Api extends ClientApi> {
  readonly api: Api;
  readonly apiVersion: number;
  readonly clientId: string;
  readonly request: RequestOf<Api>;
  /** Whether it waited behind an earlier request on its connection, and so began in the middle of a step. */
  readonly isQueued: boolean;
  /** When it began, on the broker's monotonic clock. */
  beganAtUs: number;
}

/** A client's request as a broker received it. The same object appears in every step that concerns it. */
export type Served<Api extends ClientApi = ClientApi> = { [A in Api]: ServedOf<A> }[Api];

/** A request with the broker's response, in which the fields that its version lacks have their defaults. */
export type Answered<Api extends ClientApi = ClientApi> = {
  [A in Api]: ServedOf<A> & { readonly response: ResponseOf<A> };
}[Api];

/** One step of a broker, and what became of its clients' requests. */
export interface ServedStep {
  /** Each incarnation is a new object, so a WeakMap can hold a checker's state for it. */
  readonly broker: Broker;
  readonly input: BrokerInput;
  readonly outputs: readonly BrokerOutput[];
  /** The broker's monotonic clock. */
  readonly nowUs: number;
  /** The machine's wall clock, whose jumps the broker sees only on its next tick. */
  readonly wallClockMs: number;
  /** The requests that have become the oldest on their connections, including those answered in this step. */
  readonly begun: readonly Served[];
  /** In the order of their responses. */
  readonly answered: readonly Answered[];
  /** The requests that have begun and whose connections are still open and wait for them. */
  readonly open: ReadonlySet<Served>;
}

/** Checks the requests of all brokers. A request whose connection closes just leaves `open`, and may still apply. */
export interface RequestChecker {
  /** Called before every step. */
  stepping?(broker: Broker, input: BrokerInput): void;
  /** Called before the step that handles a request, unless the request is queued. */
  arriving?(broker: Broker, served: Served): void;
  /** Called after every step, before its outputs leave the broker. */
  stepped(step: ServedStep): Breach | null;
}

/** The client connections of one broker. */
interface Connections {
  /** The unanswered requests, oldest first. A frame that cannot be decoded is null. */
  readonly queues: Map<number, (Served | null)[]>;
  /** The broker ignores further frames on the connections that it has closed. */
  readonly closed: Set<number>;
  readonly open: Set<Served>;
}

const NONE: readonly never[] = [];

/** Matches the frames that brokers receive with those that they send, and shows the result to checkers. */
export class ServedRequests {
  readonly #checkers: readonly RequestChecker[];
  readonly #found: (breach: Breach | null, atUs: number) => void;
  readonly #connections = new WeakMap<Broker, Connections>();
  /** The input of the step in progress, and the request that it begins. */
  #input: BrokerInput | null = null;
  #arrived: Served | null = null;

  constructor(
    checkers: readonly RequestChecker[],
    found: (breach: Breach | null, atUs: number) => void,
  ) {
    this.#checkers = checkers;
    this.#found = found;
  }

  stepping(process: NodeProcess, input: BrokerInput): void {
    const broker = process.broker!;
    this.#input = input;
    this.#arrived = null;
    for (const checker of this.#checkers) checker.stepping?.(broker, input);
    if (input.kind === "clientDisconnected") {
      const connections = this.#connectionsOf(broker);
      forget(connections, input.connection);
      connections.closed.delete(input.connection);
    }
    if (input.kind !== "clientFrame" || !broker.servesClients) return;
    const { queues, closed } = this.#connectionsOf(broker);
    if (closed.has(input.connection)) return;
    const queue = queues.get(input.connection) ?? [];
    const served = servedOf(input.frame, queue.length > 0);
    if (served?.api === "produce" && served.request.acks === 0) return;
    queue.push(served);
    queues.set(input.connection, queue);
    if (served === null || served.isQueued) return;
    this.#arrived = served;
    for (const checker of this.#checkers) checker.arriving?.(broker, served);
  }

  /** Called with the outputs of the step that `stepping` announced. */
  stepped(process: NodeProcess, outputs: readonly BrokerOutput[], worldUs: number): void {
    const { broker, clock } = process;
    const input = this.#input;
    this.#input = null;
    if (input === null || broker?.stopped !== null || broker.diskProblem !== null) return;
    const connections = this.#connectionsOf(broker);
    const { queues, closed, open } = connections;
    const nowUs = clock.shownUs(worldUs);
    let begun: readonly Served[] = NONE;
    let answered: readonly Answered[] = NONE;
    const begin = (served: Served | null | undefined): void => {
      if (!served) return;
      served.beganAtUs = nowUs;
      open.add(served);
      begun = [...begun, served];
    };
    begin(this.#arrived);
    for (const output of outputs) {
      if (output.kind === "disconnect") {
        forget(connections, output.connection);
        closed.add(output.connection);
      }
      if (output.kind !== "reply") continue;
      const queue = queues.get(output.connection) ?? [];
      const served = queue.shift();
      if (served && open.delete(served)) answered = [...answered, withResponse(served, output)];
      if (queue.length === 0) queues.delete(output.connection);
      else begin(queue[0]);
    }
    const wallClockMs = clock.wallClockMs(worldUs);
    const step = { broker, input, outputs, nowUs, wallClockMs, begun, answered, open };
    for (const checker of this.#checkers) this.#found(checker.stepped(step), worldUs);
  }

  #connectionsOf(broker: Broker): Connections {
    let connections = this.#connections.get(broker);
    if (connections === undefined) {
      connections = { queues: new Map(), closed: new Set(), open: new Set() };
      this.#connections.set(broker, connections);
    }
    return connections;
  }
}

function forget({ queues, open }: Connections, connection: number): void {
  const served = queues.get(connection)?.[0];
  if (served) open.delete(served);
  queues.delete(connection);
}

function servedOf(frame: Uint8Array, isQueued: boolean): Served | null {
  const decoded = decodeRequest(frame);
  if (!decoded.ok) return null;
  const { header, request } = decoded;
  const { apiVersion, clientId } = header;
  const { api } = request;
  return { api, apiVersion, clientId: clientId ?? "", request, isQueued, beganAtUs: 0 } as Served;
}

/** Decodes the response only if a checker reads it, because a fetch response can be large. */
function withResponse(served: Served, reply: { readonly frame: Uint8Array }): Answered {
  let response: unknown;
  const get = (): unknown => {
    if (response !== undefined) return response;
    const decoded = decodeResponse(reply.frame, served.api, served.apiVersion);
    assert(decoded.ok, "a broker's response must be well-formed");
    return (response = decoded.response);
  };
  return Object.defineProperty(served, "response", { get }) as Answered;
}
