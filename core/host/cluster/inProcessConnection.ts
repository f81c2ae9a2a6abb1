import { int32At } from "../../base/bytes.ts";
import type { Channel } from "./channel.ts";

interface ConnectionHost {
  /** @throws Error if the frame cannot be sent. */
  send(frame: Uint8Array): void;
  closed(): void;
}

interface Pending {
  resolve(frame: Uint8Array): void;
  reject(error: Error): void;
}

/** A connection to a broker from within the cluster's own thread. All frames include their size prefix. */
export class InProcessConnection {
  readonly #host: ConnectionHost;
  /** By correlation id. */
  readonly #pending = new Map<number, Pending>();
  /** Why the connection is closed. */
  #failure: Error | null = null;

  /** The gateway's end of the connection. */
  readonly channel: Channel = {
    write: (frame) => {
      const correlationId = int32At(frame, 4);
      this.#pending.get(correlationId)?.resolve(frame);
      this.#pending.delete(correlationId);
    },
    end: (reason) => this.#close(reason),
    destroy: (reason) => this.#close(reason),
  };

  constructor(host: ConnectionHost) {
    this.#host = host;
  }

  get isOpen(): boolean {
    return this.#failure === null;
  }

  /** Resolves to the response. Rejects if the connection closes first. */
  request(frame: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.send(frame);
      this.#pending.set(int32At(frame, 8), { resolve, reject });
    });
  }

  /**
   * Sends a request that gets no response.
   *
   * @throws Error if the connection is closed.
   */
  send(frame: Uint8Array): void {
    if (this.#failure !== null) throw this.#failure;
    this.#host.send(frame);
  }

  close(): void {
    this.#close("The connection was closed.");
  }

  #close(reason: string): void {
    if (this.#failure !== null) return;
    this.#failure = new Error(reason);
    for (const pending of this.#pending.values()) pending.reject(this.#failure);
    this.#pending.clear();
    this.#host.closed();
  }
}
