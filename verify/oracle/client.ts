import { decodeResponse, encodeRequest } from "./protocol/codec.ts";
import type { Resolve, Struct } from "./protocol/codec.ts";
import type { Link, Target } from "./targets/target.ts";

/** How long to wait for a response or a condition. It exceeds the timeouts in requests. */
export const PATIENCE_MS = 40_000;

const POLL_MS_MIN = 5;
const POLL_MS_MAX = 250;

export type Reply = Struct | "connection closed" | "no response" | "unreadable response";

export interface Request {
  readonly api: string;
  readonly version: number;
  readonly body: Struct;
  readonly on?: string;
  readonly clientId?: string | null;
}

/** Waits for the reply to a request that was sent. It may be called again after "no response". */
export type Pending = (timeoutMs: number) => Promise<Reply>;

interface Connection {
  readonly on: string;
  readonly broker: number;
  readonly link: Link;
  /** The responses that have been read, by correlation id. */
  readonly frames: Map<number, Uint8Array>;
}

/** The connections of one case. */
export class Client {
  readonly #target: Target;
  readonly #resolve: Resolve;
  readonly #connections = new Set<Connection>();
  #correlationId = 0;

  constructor(target: Target, resolve: Resolve = (value) => value) {
    this.#target = target;
    this.#resolve = resolve;
  }

  send(broker: number, { api, version, body, on = "", clientId = "oracle" }: Request): Pending {
    const correlationId = ++this.#correlationId;
    const frame = encodeRequest({ api, version, correlationId, clientId }, body, this.#resolve);
    const connection = this.#connectionTo(broker, on);
    const { link, frames } = connection;
    link.send(frame);
    return async (timeoutMs) => {
      while (!frames.has(correlationId)) {
        const received = await link.receive(timeoutMs);
        if (received === "connection closed") this.#connections.delete(connection);
        if (typeof received === "string") return received;
        frames.set(new DataView(received.buffer, received.byteOffset).getInt32(4), received);
      }
      return decodeResponse(frames.get(correlationId)!, api, version) ?? "unreadable response";
    };
  }

  /** Repeats `attempt` until its response satisfies `isDone` or the time is up. Returns the last reply. */
  async poll(
    attempt: () => Promise<Reply>,
    isDone: (response: Struct) => boolean,
    timeoutMs: number = PATIENCE_MS,
  ): Promise<{ readonly reply: Reply; readonly isMet: boolean }> {
    const endMs = this.#target.nowMs() + timeoutMs;
    for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, POLL_MS_MAX)) {
      const reply = await attempt();
      const isMet = typeof reply !== "string" && isDone(reply);
      if (isMet || this.#target.nowMs() >= endMs) return { reply, isMet };
      await this.#target.sleep(pauseMs);
    }
  }

  /** Sends one of the suite's own requests until its response satisfies `isDone`. @throws Error */
  async ask(
    broker: number,
    api: string,
    version: number,
    body: Struct,
    isDone: (response: Struct) => boolean = () => true,
  ): Promise<Struct> {
    // The case's own connections may be blocked by a pending request.
    const attempt = () => this.send(broker, { api, version, body, on: " suite" })(PATIENCE_MS);
    const { reply, isMet } = await this.poll(attempt, isDone);
    if (isMet) return reply as Struct;
    throw new Error(`Timed out waiting for ${api} on broker ${broker}: ${JSON.stringify(reply)}`);
  }

  /** Closes all connections, or those that `matches` selects. */
  close(matches: (connection: Pick<Connection, "on" | "broker">) => boolean = () => true): void {
    for (const connection of this.#connections) {
      if (!matches(connection)) continue;
      connection.link.close();
      this.#connections.delete(connection);
    }
  }

  #connectionTo(broker: number, on: string): Connection {
    for (const open of this.#connections) if (open.broker === broker && open.on === on) return open;
    const connection = { on, broker, link: this.#target.connect(broker), frames: new Map() };
    this.#connections.add(connection);
    return connection;
  }
}
