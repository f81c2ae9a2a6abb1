import type { Socket } from "node:net";
import { isAddress } from "./address.ts";

/** The minimum interval between connection attempts. */
const RETRY_MS = 100;
/** Messages are dropped while a peer's send buffer exceeds this size. The protocol retransmits them. */
const WAITING_BYTES_MAX = 64 * 1_024 * 1_024;
/** The maximum number of messages queued during the handshake. */
const WAITING_MAX = 100;
/** The handshake timeout, after which the connection is retried. */
const HANDSHAKE_TIMEOUT_MS = 5_000;

interface Link<Message> {
  readonly socket: Socket;
  readonly address: string;
  readonly startedAtMs: number;
  /** Messages to send once the handshake succeeds; null afterwards. */
  waiting: Message[] | null;
}

/** The handshake and the encoding that the links carry. */
export interface LinkProtocol<Message> {
  /** Undefined if unknown. */
  addressOf(peer: number): string | undefined;
  /** Connects to a peer, and calls `accepted` once the handshake has succeeded. */
  connect(peer: number, address: string, accepted: () => void): Socket;
  encode(message: Message): readonly Uint8Array[];
}

/** One outgoing connection to each peer, which is opened again on demand. */
export class Links<Message> {
  readonly #protocol: LinkProtocol<Message>;
  /** The addresses that peers have announced, which may not be reachable from here. */
  readonly #announced = new Map<number, string>();
  readonly #links = new Map<number, Link<Message>>();
  #isClosed = false;

  constructor(protocol: LinkProtocol<Message>) {
    this.#protocol = protocol;
  }

  /** Drops the message if the peer is unreachable. */
  send(to: number, message: Message): void {
    const link = this.#linkTo(to);
    if (link === null) return;
    const { waiting, socket } = link;
    if (waiting === null) {
      if (socket.writableLength <= WAITING_BYTES_MAX) this.#write(socket, message);
    } else if (waiting.length < WAITING_MAX) {
      waiting.push(message);
    }
  }

  /** Resolves once the operating system has the messages that were sent on established connections. */
  async flush(): Promise<void> {
    const open = [...this.#links.values()].filter(({ waiting }) => waiting === null);
    await Promise.all(open.map(({ socket }) => new Promise((done) => socket.write("", done))));
  }

  /** Connects without a message to send. */
  open(peer: number): void {
    this.#linkTo(peer);
  }

  /** Records the address from a peer's handshake. */
  announced(peer: number, address: string): void {
    if (isAddress(address)) this.#announced.set(peer, address);
  }

  /** Reuses the last address if it worked; otherwise tries the other known one. */
  addressOf(peer: number): string | undefined {
    const listed = this.#protocol.addressOf(peer);
    const announced = this.#announced.get(peer);
    const last = this.#links.get(peer);
    if (listed === undefined) return announced;
    if (last === undefined || announced === undefined) return listed;
    const wasConnected = last.waiting === null;
    return wasConnected === (last.address === listed) ? listed : announced;
  }

  close(): void {
    this.#isClosed = true;
    for (const { socket } of this.#links.values()) {
      socket.uncork();
      socket.destroy();
    }
  }

  #linkTo(peer: number): Link<Message> | null {
    const known = this.#links.get(peer);
    if (known !== undefined && !known.socket.destroyed) return known;
    const nowMs = performance.now();
    const isTooSoon = known !== undefined && nowMs < known.startedAtMs + RETRY_MS;
    const address = this.addressOf(peer);
    if (isTooSoon || this.#isClosed || address === undefined) return null;
    const socket = this.#protocol.connect(peer, address, () => {
      socket.setTimeout(0);
      for (const message of link.waiting ?? []) this.#write(socket, message);
      link.waiting = null;
    });
    socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
    const link: Link<Message> = { socket, address, startedAtMs: nowMs, waiting: [] };
    this.#links.set(peer, link);
    return link;
  }

  /** The messages that one batch of inputs causes share a system call, and wake the peer only once. */
  #write(socket: Socket, message: Message): void {
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    for (const part of this.#protocol.encode(message)) socket.write(part);
  }
}
