import { encodeBase64 } from "@chronik/core/base";
import { formatAdminCommand } from "@chronik/core/broker/admin";
import type {
  ActionBody,
  ActionWorld,
  ClientSide,
  ClientWorld,
  NodeId,
  Payload,
  WorldEvent,
} from "@chronik/core/sim";
import { createClients, HistoryLog, refusalOf, takeAction } from "@chronik/core/sim/clients";
import type { ProcessSource } from "@chronik/core/view";
import { sendToProxy } from "./brokerProxy.ts";
import type { ProxyEndpoint } from "./brokerProxy.ts";

/** The cluster state that the page's clients need. */
export interface BrokerClientsHost extends Pick<ActionWorld, "options" | "topics"> {
  readonly processes: readonly Pick<ProcessSource, "state" | "isStandalone">[];
  /** The current Unix time, according to the brokers' clocks. */
  readonly presentUs: number;
  /** The Unix time at which the page started watching. Displayed times are relative to it. */
  readonly beginsAtUs: number;
  requestChanged(event: Extract<WorldEvent["event"], { readonly request: number }>): void;
}

type Sent = Extract<Payload, { readonly kind: "clientFrame" | "adminRequest" }>;

/**
 * Records carry Unix timestamps, which retention relies on, but the history uses the page's relative time.
 */
class PageHistory extends HistoryLog {
  readonly #host: Pick<BrokerClientsHost, "beginsAtUs">;

  constructor(host: Pick<BrokerClientsHost, "beginsAtUs">) {
    super(false);
    this.#host = host;
  }

  override sendRequest(...[client, operation, attempt, node, facts, nowUs]: SendRequest): number {
    const atUs = nowUs - this.#host.beginsAtUs;
    return super.sendRequest(client, operation, attempt, node, facts, atUs);
  }

  override endRequest(...[id, outcome, nowUs]: Parameters<HistoryLog["endRequest"]>): void {
    super.endRequest(id, outcome, nowUs - this.#host.beginsAtUs);
  }
}

type SendRequest = Parameters<HistoryLog["sendRequest"]>;

/** A restarted broker closes its connections, so incarnations need not be distinguished. */
const INCARNATION = 1;

/**
 * Connects the simulator's clients to real brokers. A browser cannot open TCP connections, so requests go
 * through the page's server.
 */
export class BrokerClients {
  readonly history: HistoryLog;
  readonly #host: BrokerClientsHost;
  readonly #address: ProxyEndpoint;
  readonly #clients: ClientSide;
  /** The last request on each connection; the next one waits for its response. */
  readonly #last = new Map<number, Promise<void>>();

  constructor(host: BrokerClientsHost, address: ProxyEndpoint) {
    this.#host = host;
    this.#address = address;
    this.history = new PageHistory(host);
    this.#clients = createClients(this.#world());
  }

  get probes(): ClientSide["probes"] {
    return this.#clients.probes;
  }

  /** Performs a client action. Returns the reason if it is rejected, otherwise null. */
  act(action: ActionBody): string | null {
    const { options, processes, topics } = this.#host;
    // Client actions use only these members.
    const world = { options, processes, topics, clients: this.#clients } as unknown as ActionWorld;
    const refusal = refusalOf(action, world);
    if (refusal === null) takeAction(action, world);
    return refusal;
  }

  #world(): ClientWorld {
    const host = this.#host;
    return {
      get nowUs() {
        return host.presentUs;
      },
      options: host.options,
      history: this.history,
      toBroker: (_, node, payload) => this.#send(node, payload),
      toClient: (_node, _client, payload) => this.#clients.receive(payload),
      startTimer: (_, afterUs, wake) => void setTimeout(wake, afterUs / 1_000),
      acknowledged: () => {},
      report: (event) => {
        if ("request" in event) host.requestChanged(event);
      },
      wipeAndJoin: () => false,
    };
  }

  #send(node: NodeId, payload: Parameters<ClientWorld["toBroker"]>[2]): void {
    if (payload.kind !== "clientFrame" && payload.kind !== "adminRequest") {
      this.#clients.accept(payload, INCARNATION);
      this.#last.delete(payload.connection);
      return;
    }
    // Admin commands are not queued: some are slow, and their responses may arrive in any order.
    if (payload.kind === "adminRequest") return void this.#request(node, payload);
    const before = this.#last.get(payload.connection) ?? Promise.resolve();
    this.#last.set(
      payload.connection,
      before.then(() => this.#request(node, payload)),
    );
  }

  async #request(node: NodeId, payload: Sent): Promise<void> {
    // The client may have closed the connection meanwhile.
    if (this.#clients.accept(payload, INCARNATION) === null) return;
    const { connection } = payload;
    const request =
      payload.kind === "clientFrame"
        ? { node, frame: encodeBase64(payload.frame) }
        : { node, command: formatAdminCommand(payload.request.command) };
    const response = await sendToProxy(this.#address, request);
    if (response?.ok !== true) {
      this.#clients.refused(payload, 0);
      // Let the connection close before its next request is sent.
      return await new Promise((resolve) => void setTimeout(resolve));
    }
    // A produce request with acks=0 has no response.
    if (response.status === 204) return;
    if (payload.kind === "clientFrame") {
      const frame = new Uint8Array(await response.arrayBuffer());
      this.#clients.handleOutput(node, { kind: "reply", connection, frame });
    } else {
      const { correlationId } = payload;
      const answer = await response.json();
      const reply = { kind: "adminReply", connection, correlationId, response: answer } as const;
      this.#clients.handleOutput(node, reply);
    }
  }
}
