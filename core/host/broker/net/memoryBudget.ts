import type { Socket } from "node:net";

interface Held {
  readonly bytes: number;
  /** When the connection last made progress. */
  readonly sinceMs: number;
}

/**
 * Limits the memory that all connections together use for one purpose. Over the limit, the connection that
 * has been stalled the longest is closed, which spares clients that are merely sending or reading a lot.
 */
export class MemoryBudget {
  readonly #bytesMax: number;
  readonly #disconnect: (socket: Socket) => void;
  /** Least recently active first. */
  readonly #held = new Map<Socket, Held>();
  #totalBytes = 0;

  constructor(bytesMax: number, disconnect: (socket: Socket) => void) {
    this.#bytesMax = bytesMax;
    this.#disconnect = disconnect;
  }

  get totalBytes(): number {
    return this.#totalBytes;
  }

  get isExceeded(): boolean {
    return this.#totalBytes > this.#bytesMax;
  }

  /** The connections without progress since `atMs`, each with the time of its last progress. */
  idleSince(atMs: number): Map<Socket, number> {
    const idle = [...this.#held].filter(([, { sinceMs }]) => sinceMs <= atMs);
    return new Map(idle.map(([socket, { sinceMs }]) => [socket, sinceMs]));
  }

  /** Records how much a connection holds now, and whether it has made progress since the last call. */
  hold(socket: Socket, bytes: number, hasProgressed = true): void {
    if (hasProgressed) this.release(socket);
    if (bytes === 0 || socket.destroyed) return;
    const known = this.#held.get(socket);
    this.#held.set(socket, { bytes, sinceMs: known?.sinceMs ?? performance.now() });
    this.#totalBytes += bytes - (known?.bytes ?? 0);
  }

  release(socket: Socket): void {
    this.#totalBytes -= this.#held.get(socket)?.bytes ?? 0;
    this.#held.delete(socket);
  }

  /** Closes the longest stalled of the connections that `mayClose` accepts, until the rest is within the limit. */
  enforce(mayClose: (socket: Socket, sinceMs: number) => boolean): void {
    for (const [socket, { sinceMs }] of this.#held) {
      if (!this.isExceeded) return;
      if (!mayClose(socket, sinceMs)) continue;
      this.release(socket);
      this.#disconnect(socket);
    }
  }
}
