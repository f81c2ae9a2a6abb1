import type { Socket } from "node:net";
import { encodePeerMessageParts } from "../../../broker/index.ts";
import type { PeerMessage } from "../../../broker/index.ts";
import { hostAndPort } from "../../net/address.ts";
import { ageProblem, CHECK_ADDRESS, releaseIn } from "./handshake.ts";
import type { ClusterDescription, Handshake } from "./handshake.ts";
import { wasClosedByPeer } from "../../net/link.ts";
import type { Outage } from "../../net/link.ts";
import { Links } from "../../net/links.ts";
import { connectToBroker } from "./peerConnection.ts";
import type { PeerReleases } from "./peerReleases.ts";
import type { Credentials } from "../../net/security/security.ts";

/** The broker that owns the links. It is queried for each new connection, because the values can change. */
export interface LinksHost {
  handshake(): Handshake;
  credentials(): Credentials;
  /** Undefined if unknown. */
  addressOf(peer: number): string | undefined;
  /** Returns true if this broker has adopted the peer's cluster, so that a rejection no longer applies. */
  described(peer: number, cluster: ClusterDescription): boolean;
  readonly releases: PeerReleases;
  /** See `silenceLimitMs`. */
  readonly silenceLimitMs: number;
  /** Logs that a peer has become unreachable. */
  unreachable(text: string): void;
}

/** Outgoing connections to the other brokers. Incoming ones are handled by `Listener`. */
export class PeerLinks extends Links<PeerMessage> {
  readonly #host: LinksHost;

  constructor(host: LinksHost) {
    super({
      silenceLimitMs: host.silenceLimitMs,
      addressOf: (peer) => host.addressOf(peer),
      connect: (peer, address, accepted) => this.#connect(peer, address, accepted),
      encode: encodePeerMessageParts,
      lost: (outage) => this.#describe(outage).forEach((text) => host.unreachable(text)),
    });
    this.#host = host;
  }

  /** The peers that do not respond, as complete sentences. */
  unreachable(): string[] {
    return this.outages().flatMap((outage) => this.#describe(outage));
  }

  /** A rejection has its own, more specific text. */
  #describe({ peer, address, reason }: Outage): string[] {
    const isRejected = this.#host.releases.rejectionOf(peer, "outbound") !== null;
    return isRejected ? [] : [`n${peer} at ${address} is unreachable: ${reason}.`];
  }

  #connect(peer: number, address: string, accepted: () => void): Socket {
    const host = this.#host;
    const handshake: Handshake = { ...host.handshake(), to: peer };
    let isAdopted = false;
    const socket = connectToBroker(hostAndPort(address), handshake, host.credentials(), {
      described: (cluster) => (isAdopted = host.described(peer, cluster)),
      accepted: (response) => {
        const other = releaseIn(response);
        const rejection = ageProblem(peer, other);
        host.releases.met(peer, "outbound", other.release, rejection);
        if (rejection === null) accepted();
        else socket.destroy();
      },
      rejected: (reason) => {
        if (isAdopted || isUnresolved(socket.errored) || wasClosedByPeer(socket)) return;
        host.releases.rejected(peer, "outbound", `n${peer} rejected this broker. ${reason}`);
      },
      misdirected: (responder) => {
        const reason = `${address}, the address of n${peer}, leads to n${responder}. ${CHECK_ADDRESS}`;
        host.releases.rejected(peer, "outbound", reason);
      },
      frame: () => {},
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (!isUnresolved(error)) return;
      const reason = `Cannot resolve ${address}, the address of n${peer} (${error.code}).`;
      host.releases.rejected(peer, "outbound", reason);
    });
    return socket;
  }
}

const isUnresolved = (error: NodeJS.ErrnoException | null): boolean =>
  error?.syscall === "getaddrinfo";
