import type { NodeId } from "../../base/ids.ts";
import type { RequestOf, Response, ResponseOf } from "../../wire/index.ts";
import type { BrokerContext } from "../context.ts";
import type { Origin } from "../outbox.ts";
import { requestTimeoutUs } from "../timeouts.ts";

type CalledApi = "addPartitionsToTxn" | "writeTxnMarkers";

interface Call {
  readonly api: CalledApi;
  readonly to: NodeId;
  /** The result of `#sessionOf` when the request was sent. */
  readonly session: number | null;
  readonly deadlineUs: number;
  readonly done: (response: Response | null) => void;
}

/**
 * Sends requests to other brokers or to this one. Callbacks run only in `run`, so that no component is entered
 * while it is in the middle of a step.
 */
export class BrokerCalls {
  readonly #context: BrokerContext;
  readonly #handle: (origin: Origin, request: RequestOf<CalledApi>) => void;
  /** By correlation id. Requests to this broker have negative ids. */
  readonly #calls = new Map<number, Call>();
  #lastLocalId = 0;
  #steps: (() => void)[] = [];

  constructor(
    context: BrokerContext,
    handle: (origin: Origin, request: RequestOf<CalledApi>) => void,
  ) {
    this.#context = context;
    this.#handle = handle;
  }

  get isDue(): boolean {
    return this.#steps.length > 0;
  }

  /** `done` runs once, with null after a timeout or once the other broker has been fenced or has restarted. */
  call<Api extends CalledApi>(
    to: NodeId,
    request: RequestOf<CalledApi> & { readonly api: Api },
    done: (response: ResponseOf<Api> | null) => void,
  ): void {
    const { clock, config, out } = this.#context;
    const id = to === config.id ? --this.#lastLocalId : out.sendRequest(to, request);
    const deadlineUs = clock.nowUs + requestTimeoutUs(config);
    const session = this.#sessionOf(to);
    this.#calls.set(id, { api: request.api, to, session, deadlineUs, done: done as Call["done"] });
    if (to !== config.id) return;
    const origin: Origin = { kind: "local", respond: (response) => this.responded(id, response) };
    this.defer(() => this.#handle(origin, request));
  }

  responded(id: number, response: Response | null): void {
    const call = this.#calls.get(id);
    if (call === undefined || (response !== null && response.api !== call.api)) return;
    this.#calls.delete(id);
    this.defer(() => call.done(response));
  }

  defer(step: () => void): void {
    this.#steps.push(step);
  }

  tick(): void {
    const { nowUs } = this.#context.clock;
    for (const [id, { to, session, deadlineUs }] of this.#calls) {
      if (nowUs >= deadlineUs || session !== this.#sessionOf(to)) this.responded(id, null);
    }
  }

  /** A change stands in for the closed connection that would tell Kafka not to wait for the timeout. */
  #sessionOf(broker: NodeId): number | null {
    const known = this.#context.state.metadata.nodes.get(broker);
    return known === undefined || known.isFenced ? null : known.brokerEpoch;
  }

  /** Returns false if there was nothing to do. */
  run(): boolean {
    if (!this.isDue) return false;
    const steps = this.#steps;
    this.#steps = [];
    for (const step of steps) step();
    return true;
  }
}
