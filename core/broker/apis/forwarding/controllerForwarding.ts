import { NO_NODE } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { ClientRequest, Response } from "../../../wire/index.ts";
import { connectionOf } from "../../outbox.ts";
import type { Origin } from "../../outbox.ts";
import { roundTripTimeoutUs } from "../../timeouts.ts";
import { isForController } from "./forwardedRequest.ts";
import type { ForwardedRequest } from "./forwardedRequest.ts";
import { withSeenTopics } from "./seenTopics.ts";
import type { BrokerContext } from "../../context.ts";

/** The timeout of requests that have none. Fixed because a timeout withdraws no proposal, so a retry continues. */
export const DEFAULT_TIMEOUT_MS = 10_000;

interface Forwarded {
  readonly origin: Origin;
  readonly request: ForwardedRequest;
  readonly controller: NodeId;
  readonly deadlineUs: number;
}

/**
 * Forwards controller-only requests (KIP-590), which some admin clients send to any broker. If the controller
 * changes or does not respond, this broker handles the request itself, and rejects it unless it has become
 * the controller.
 */
export class ControllerForwarding {
  readonly #context: BrokerContext;
  readonly #forwarded = new Map<number, Forwarded>();

  constructor(context: BrokerContext) {
    this.#context = context;
  }

  /** Returns false if this broker must handle the request. */
  forward(origin: Origin, request: ClientRequest): boolean {
    const { config, clock, metadataLog, out, state } = this.#context;
    const { leader: controller } = metadataLog;
    if (!isForController(request) || controller === NO_NODE || controller === config.id)
      return false;
    // The error for a disabled deletion depends on the request's version, which is not forwarded.
    if (request.api === "deleteTopics" && config.deleteTopicEnable === false) return false;
    const timeoutMs = "timeoutMs" in request ? request.timeoutMs : DEFAULT_TIMEOUT_MS;
    const deadlineUs = clock.nowUs + timeoutMs * 1_000 + roundTripTimeoutUs(config);
    const named =
      "topics" in request
        ? request.topics
        : "partitions" in request
          ? (request.partitions ?? [])
          : [];
    const sent =
      request.api === "createTopics" ? request : withSeenTopics(state.metadata, request, named);
    const correlationId = out.sendRequest(controller, sent);
    this.#forwarded.set(correlationId, { origin, request: sent, controller, deadlineUs });
    return true;
  }

  handleResponse(correlationId: number, response: Response): void {
    const forwarded = this.#forwarded.get(correlationId);
    if (forwarded === undefined) return;
    this.#forwarded.delete(correlationId);
    this.#context.out.respond(forwarded.origin, response);
  }

  /** Passes requests to `handle` if they have timed out or the controller has changed. */
  takeLost(handle: (origin: Origin, request: ClientRequest) => void): void {
    const { clock, metadataLog } = this.#context;
    for (const [correlationId, { origin, request, controller, deadlineUs }] of this.#forwarded) {
      if (controller === metadataLog.leader && clock.nowUs < deadlineUs) continue;
      this.#forwarded.delete(correlationId);
      handle(origin, request);
    }
  }

  disconnected(connection: number): void {
    for (const [correlationId, { origin }] of this.#forwarded) {
      if (connectionOf(origin) === connection) this.#forwarded.delete(correlationId);
    }
  }
}
