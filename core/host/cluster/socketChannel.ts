import type { Socket } from "node:net";
import { FrameSplitter } from "../../wire/index.ts";
import type { Channel } from "./channel.ts";

/** A client is disconnected when its unread responses exceed this size. */
const UNREAD_BYTES_MAX = 67_108_864;

interface SocketHost {
  /** Passes a request to the broker. Returns why that failed, or null. */
  receive(frame: Uint8Array): string | null;
  /** Called when the cluster disconnects the client. */
  dropped(reason: string): void;
  /** Called once the socket has closed, whichever side closed it. */
  closed(): void;
}

/** A client's TCP connection. */
export class SocketChannel implements Channel {
  readonly #socket: Socket;
  readonly #host: SocketHost;
  readonly #splitter = new FrameSplitter();

  constructor(socket: Socket, host: SocketHost) {
    this.#socket = socket;
    this.#host = host;
    socket.on("data", (chunk: Uint8Array) => this.#receive(chunk));
    socket.on("close", () => host.closed());
  }

  write(frame: Uint8Array): void {
    const socket = this.#socket;
    if (socket.destroyed) return;
    if (socket.writableLength > UNREAD_BYTES_MAX) {
      this.end("The client is not reading its responses.");
      return this.destroy();
    }
    socket.write(frame);
  }

  end(reason: string): void {
    if (this.#socket.destroyed) return;
    this.#host.dropped(reason);
    // Flush pending writes, but stop reading.
    this.#socket.removeAllListeners("data").destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #receive(chunk: Uint8Array): void {
    if (this.#socket.destroyed) return;
    const split = this.#splitter.push(chunk);
    if (!split.ok) return this.end(`Invalid frame at byte ${split.offset}: ${split.message}.`);
    for (const frame of split.frames) {
      const error = this.#host.receive(frame);
      if (error !== null) return this.end(error);
    }
  }
}
