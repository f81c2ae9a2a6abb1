import { int32At } from "../../../base/bytes.ts";
import { cached } from "../../../base/maps.ts";
import type { BrokerInput, BrokerOutput } from "../../../broker/index.ts";
import { apiOfKey } from "../../../wire/index.ts";
import { nowUs } from "../clock.ts";
import { counter, gauge, Histogram } from "./exposition.ts";
import type { Metric } from "./exposition.ts";

/** Bucket bounds in seconds. A consumer's long poll takes 0.5 s. */
const BOUNDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Byte offsets of the API key and the correlation id in a frame. */
const API_KEY_AT = 4;
const REQUEST_CORRELATION_AT = 8;
const RESPONSE_CORRELATION_AT = 4;
const HEADER_BYTES = 12;

/**
 * Beyond this many pending requests the oldest are dropped, because a produce with acks=0 gets no response.
 */
const PENDING_MAX = 1_000;

interface Pending {
  readonly apiKey: number;
  readonly correlationId: number;
  readonly receivedAtUs: number;
}

/** Measures client requests by reading only their frame headers. */
export class RequestMeter {
  readonly #histograms = new Map<number, Histogram>();
  /** Pending requests by connection, oldest first. */
  readonly #pending = new Map<number, Pending[]>();
  #receivedBytes = 0;
  #sentBytes = 0;
  #disconnectCount = 0;

  stepped(input: BrokerInput | null, outputs: readonly BrokerOutput[], atUs: number): void {
    if (input?.kind === "clientFrame") this.#received(input.connection, input.frame, atUs);
    else if (input?.kind === "clientDisconnected") this.#pending.delete(input.connection);
    for (const output of outputs) {
      if (output.kind === "reply")
        this.#responded(output.connection, output.parts ?? [output.frame]);
      if (output.kind !== "disconnect") continue;
      this.#disconnectCount++;
      this.#pending.delete(output.connection);
    }
  }

  metrics(): readonly Metric[] {
    return [
      {
        name: "chronik_request_duration_seconds",
        type: "histogram",
        help: "Time from receiving a client request to sending its response, by request type.",
        samples: Array.from(this.#histograms, ([apiKey, histogram]) =>
          histogram.samples({ request: apiLabel(apiKey) }),
        ).flat(),
      },
      gauge("chronik_connections", "Open client connections.", this.#pending.size),
      counter("chronik_received_bytes_total", "Bytes received from clients.", this.#receivedBytes),
      counter("chronik_sent_bytes_total", "Bytes sent to clients.", this.#sentBytes),
      counter(
        "chronik_client_disconnects_total",
        "Connections that the broker closed because of a client error.",
        this.#disconnectCount,
      ),
    ];
  }

  #received(connection: number, frame: Uint8Array, receivedAtUs: number): void {
    this.#receivedBytes += frame.length;
    if (frame.length < HEADER_BYTES) return;
    const apiKey = (frame[API_KEY_AT]! << 8) | frame[API_KEY_AT + 1]!;
    const correlationId = int32At(frame, REQUEST_CORRELATION_AT);
    const pending = this.#pending.get(connection);
    const request = { apiKey, correlationId, receivedAtUs };
    if (pending === undefined) this.#pending.set(connection, [request]);
    else if (pending.push(request) > PENDING_MAX) pending.splice(0, PENDING_MAX / 2);
  }

  #responded(connection: number, parts: readonly Uint8Array[]): void {
    for (const { length } of parts) this.#sentBytes += length;
    const pending = this.#pending.get(connection);
    if (pending === undefined) return;
    const correlationId = int32At(parts[0]!, RESPONSE_CORRELATION_AT);
    // Any earlier requests get no response: they are produce requests with acks=0.
    const at = pending.findIndex((request) => request.correlationId === correlationId);
    const request = pending.splice(0, at + 1).at(-1);
    if (request === undefined) return;
    const histogram = cached(this.#histograms, request.apiKey, () => new Histogram(BOUNDS));
    histogram.observe((nowUs() - request.receivedAtUs) / 1_000_000);
  }
}

/** The name used in Kafka's metrics: "ListOffsets". */
function apiLabel(apiKey: number): string {
  const name = apiOfKey(apiKey) ?? "unknown";
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
}
