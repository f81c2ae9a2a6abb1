import { OWN_CLIENT_ID } from "../base/ids.ts";
import type { ClientRequest, Response } from "../wire/index.ts";
import type { WorldEvent } from "./worldEvent.ts";

/** An external client's request, with its response once it has one. */
export interface ExternalRequest {
  readonly clientId: string;
  readonly request: ClientRequest;
  readonly receivedAtUs: number;
  readonly response?: Response;
}

/** Picks out the requests of external clients, and matches their responses. */
export class ExternalRequests {
  readonly clientIds = new Set<string>();
  /** By connection, oldest first. */
  readonly #pending = new Map<number, ExternalRequest[]>();

  /** Returns the request that the event receives or responds to. */
  observe({ event, atUs }: WorldEvent): ExternalRequest | undefined {
    if (event.kind === "actionTaken" && event.action.kind === "connect") {
      if (event.action.clientId !== OWN_CLIENT_ID) this.clientIds.add(event.action.clientId);
    } else if (event.kind === "requestReceived" && this.clientIds.has(event.clientId ?? "")) {
      const one = { clientId: event.clientId ?? "", request: event.request, receivedAtUs: atUs };
      this.#pending.set(event.connection, [...(this.#pending.get(event.connection) ?? []), one]);
      return one;
    } else if (event.kind === "requestAnswered") {
      const queue = this.#pending.get(event.connection);
      const one = queue?.shift();
      if (queue?.length === 0) this.#pending.delete(event.connection);
      return one && { ...one, response: event.response };
    }
    return undefined;
  }
}
