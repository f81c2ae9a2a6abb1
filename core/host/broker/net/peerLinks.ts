import type { Socket } from "node:net";
import { encodePeerMessageParts } from "../../../broker/index.ts";
import type { PeerMessage } from "../../../broker/index.ts";
import { tooOld } from "./handshake.ts";
import type { ClusterDescription, Handshake, Release } from "./handshake.ts";
import { connectToBroker } from "./peerConnection.ts";
import type { PeerReleases } from "./peerReleases.ts";
import type { Credentials } from "../security/security.ts";

/** The minimum interval between connection attempts. */
const RETRY_MS = 100;
/** Messages are dropped while a peer's send buffer exceeds this size. The protocol retransmits them. */
const WAITING_BYTES_MAX = 64 * 1_024 * 1_024;
/** The maximum number of messages queued during the handshake. */
const WAITING_MAX = 100;
/** The handshake timeout, after which the connection is retried. */
const HANDSHAKE_TIMEOUT_MS = 5_000;

interface Link {
  readonly socket: Socket;
  readonly address: string;
  readonly startedAtMs: number;
  /** Messages to send once the handshake succeeds; null afterwards. */
  waiting: PeerMessage[] | null;
  /** Set once the handshake succeeds. */
  release?: Release;
}

/** The broker that owns the links. It is queried for each new connection, because the values can change. */
export interface LinksHost {
  handshake(): Handshake;
  credentials(): Credentials;
  /** Undefined if unknown. */
  addressOf(peer: number): string | undefined;
  /** Returns true if this broker has adopted the peer's cluster, so that a rejection no longer applies. */
  described(peer: number, cluster: ClusterDescription): boolean;
  /** See `HandshakeReceiver.metadataVersion`. */
  metadataVersion(): number;
  readonly releases: PeerReleases;
}

/** Outgoing connections to the other brokers. Incoming ones are handled by `Listener`. */
export class PeerLinks {
  readonly #host: LinksHost;
  /** The addresses that peers have announced, which may not be reachable from here. */
  readonly #announced = new Map<number, string>();
  readonly #links = new Map<number, Link>();
  #isClosed = false;

  constructor(host: LinksHost) {
    this.#host = host;
  }

  /** Drops the message if the peer is unreachable. */
  send(to: number, message: PeerMessage): void {
    const link = this.#linkTo(to);
    if (link === null) return;
    const { waiting, socket } = link;
    if (waiting === null) {
      if (socket.writableLength <= WAITING_BYTES_MAX) writeTogether(socket, message);
    } else if (waiting.length < WAITING_MAX) {
      waiting.push(message);
    }
  }

  /** Records the address from a peer's handshake. */
  announced(peer: number, address: string): void {
    if (isAddress(address)) this.#announced.set(peer, address);
  }

  close(): void {
    this.#isClosed = true;
    for (const { socket } of this.#links.values()) {
      socket.uncork();
      socket.destroy();
    }
  }

  #linkTo(peer: number): Link | null {
    const known = this.#links.get(peer);
    const host = this.#host;
    // The version may have risen since the handshake, and a peer stops at metadata that it cannot read.
    if (known?.release && tooOld(peer, known.release, host.metadataVersion()) !== null) {
      known.socket.destroy();
    }
    if (known !== undefined && !known.socket.destroyed) return known;
    const nowMs = performance.now();
    const isTooSoon = known !== undefined && nowMs < known.startedAtMs + RETRY_MS;
    const address = this.#addressOf(peer, known);
    if (isTooSoon || this.#isClosed || address === undefined) return null;
    let isAdopted = false;
    const socket = connectToBroker(hostAndPort(address), host.handshake(), host.credentials(), {
      described: (cluster) => (isAdopted = host.described(peer, cluster)),
      accepted: (release) => {
        const rejection = tooOld(peer, release, host.metadataVersion());
        host.releases.met(peer, "outbound", release.release, rejection);
        if (rejection !== null) return void socket.destroy();
        socket.setTimeout(0);
        for (const message of link.waiting ?? []) writeTogether(socket, message);
        link.waiting = null;
        link.release = release;
      },
      rejected: (reason) => {
        if (isAdopted || isUnresolved(socket.errored)) return;
        host.releases.rejected(peer, "outbound", `n${peer} rejected this broker. ${reason}`);
      },
      frame: () => {},
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (!isUnresolved(error)) return;
      const reason = `Cannot resolve ${address}, the address of n${peer} (${error.code}).`;
      host.releases.rejected(peer, "outbound", reason);
    });
    socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
    const link: Link = { socket, address, startedAtMs: nowMs, waiting: [] };
    this.#links.set(peer, link);
    return link;
  }

  /** Reuses the last address if it worked; otherwise tries the other known one. */
  #addressOf(peer: number, last: Link | undefined): string | undefined {
    const listed = this.#host.addressOf(peer);
    const announced = this.#announced.get(peer);
    if (listed === undefined) return announced;
    if (last === undefined || announced === undefined) return listed;
    const wasConnected = last.waiting === null;
    return wasConnected === (last.address === listed) ? listed : announced;
  }
}

const isUnresolved = (error: NodeJS.ErrnoException | null): boolean =>
  error?.syscall === "getaddrinfo";

/** The messages that one batch of inputs causes share a system call, and wake the peer only once. */
function writeTogether(socket: Socket, message: PeerMessage): void {
  if (socket.writableCorked === 0) {
    socket.cork();
    process.nextTick(() => socket.uncork());
  }
  for (const part of encodePeerMessageParts(message)) socket.write(part);
}

export function isAddress(address: string): boolean {
  const { host, port } = hostAndPort(address);
  return host !== "" && Number.isInteger(port) && port > 0 && port < 65_536;
}

/** Parses "HOST:PORT" or "[IPV6]:PORT". */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(":");
  const host = address.slice(0, at).replace(/^\[(.*)\]$/, "$1");
  return { host, port: Number(address.slice(at + 1)) };
}
