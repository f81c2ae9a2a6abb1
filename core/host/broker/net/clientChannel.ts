import type { Socket } from "node:net";
import { setImmediate } from "node:timers";
import { HAS_SEND_QUEUES } from "./sendQueues.ts";

/** The reasons for not reading from a client. */
type Pause = "broker" | "start" | "unread" | "login" | "turn";

/** Yield to other connections after this many frames, because one chunk can contain thousands. */
const FRAMES_PER_TURN = 16;
/**
 * Responses are written in slices, because TLS copies what it is given, and a socket reports only the end of a
 * write. Small slices cost CPU time, so they serve only where no send queue shows a client's progress.
 */
const SLICE_BYTES = HAS_SEND_QUEUES ? 4_194_304 : 262_144;

interface ChannelOwner {
  take(frame: Uint8Array): void;
  /** Called when the size of the unsent responses changes. */
  holds(unsentBytes: number, hasProgressed: boolean): void;
  /** Called when the unsent responses have dropped to the limit again. */
  caughtUp(): void;
}

/**
 * A client or admin connection. Frames are delivered in order, and only while the channel is not paused. The
 * socket must allow half-open connections: with acks=0, a client may send its last records and close
 * immediately.
 */
export class ClientChannel {
  readonly socket: Socket;
  readonly #owner: ChannelOwner;
  readonly #unreadBytesMax: number;
  readonly #pauses = new Set<Pause>();
  /** Frames received but not yet delivered. */
  #waiting: Uint8Array[] = [];
  /** Responses not yet passed to the socket. */
  readonly #unwritten: Uint8Array[] = [];
  /** Also counts the slice that the socket is writing. */
  #unsentBytes = 0;
  #isDelivering = false;
  #hasEnded = false;

  constructor(socket: Socket, unreadBytesMax: number, owner: ChannelOwner) {
    this.socket = socket;
    this.#unreadBytesMax = unreadBytesMax;
    this.#owner = owner;
  }

  get isBacklogged(): boolean {
    return this.#pauses.has("unread");
  }

  receive(frames: readonly Uint8Array[]): null {
    this.#waiting.push(...frames);
    this.#deliver();
    return null;
  }

  ended(): void {
    this.#hasEnded = true;
    this.#deliver();
  }

  /** Pauses the channel if the client is not reading its responses. */
  send(frame: Uint8Array): void {
    // One fsync can complete hundreds of requests, so batch their responses into one write.
    if (this.#unsentBytes === 0) process.nextTick(() => this.#write(SLICE_BYTES));
    this.#unwritten.push(frame);
    this.#unsentBytes += frame.length;
    this.#owner.holds(this.#unsentBytes, false);
    if (this.#unsentBytes > this.#unreadBytesMax) this.pause("unread");
  }

  /** Passes all responses to the socket, which is about to be ended. */
  flush(): void {
    this.#write(Number.POSITIVE_INFINITY);
  }

  #write(bytesMax: number): void {
    const { socket } = this;
    const parts: Uint8Array[] = [];
    let bytes = 0;
    for (const part of this.#unwritten) {
      if (bytes + part.length > bytesMax) break;
      parts.push(part);
      bytes += part.length;
    }
    this.#unwritten.splice(0, parts.length);
    const [next] = this.#unwritten;
    if (next !== undefined) {
      parts.push(next.subarray(0, bytesMax - bytes));
      this.#unwritten[0] = next.subarray(bytesMax - bytes);
      bytes = bytesMax;
    }
    const last = parts.pop();
    if (last === undefined) return;
    socket.cork();
    for (const part of parts) socket.write(part);
    socket.write(last, (error) => error ?? this.#written(bytes));
    socket.uncork();
  }

  #written(bytes: number): void {
    if (this.socket.destroyed) return;
    this.#unsentBytes -= bytes;
    this.#owner.holds(this.#unsentBytes, true);
    this.#write(SLICE_BYTES);
    if (!this.isBacklogged || this.#unsentBytes > this.#unreadBytesMax) return;
    this.#owner.caughtUp();
    this.resume("unread");
  }

  /** While paused, the operating system buffers the client's data until the TCP window is full. */
  pause(why: Pause): void {
    this.#pauses.add(why);
    this.socket.pause();
  }

  resume(why: Pause): void {
    if (!this.#pauses.delete(why)) return;
    this.#deliver();
    if (this.#pauses.size === 0) this.socket.resume();
  }

  /** Delivering a frame may pause or resume the channel, so this guards against reentry. */
  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    let taken = 0;
    while (this.#pauses.size === 0 && taken < Math.min(this.#waiting.length, FRAMES_PER_TURN)) {
      this.#owner.take(this.#waiting[taken++]!);
    }
    this.#waiting.splice(0, taken);
    this.#isDelivering = false;
    if (taken === FRAMES_PER_TURN && this.#waiting.length > 0) {
      this.pause("turn");
      setImmediate(() => this.resume("turn"));
    }
    if (!this.#hasEnded || this.#waiting.length > 0) return;
    this.flush();
    this.socket.end();
  }
}
