import type { Socket } from "node:net";
import type { NodeId } from "../../base/ids.ts";
import { messageOf } from "../../member/call.ts";
import type { Failure } from "../../member/call.ts";
import { NOTICES } from "../../member/packet.ts";
import type { Packet } from "../../member/packet.ts";
import { SNAPSHOT_BYTES_MAX } from "../../member/replicatedState.ts";
import type { Roster } from "../../member/roster.ts";
import { decodeMessage, encodeMessage } from "../../raft/index.ts";
import type { MessageDecodeError } from "../../raft/index.ts";
import { isAddress } from "../broker/net/address.ts";
import type { Outage } from "../broker/net/link.ts";
import { Links } from "../broker/net/links.ts";
import { jsonPeerFrame, peerFrame } from "../broker/net/peerFrame.ts";
import { rateLimitedLog } from "../broker/net/rateLimitedLog.ts";
import { acknowledge } from "../broker/net/signsOfLife.ts";
import type { Acquaintances } from "./acquaintances.ts";
import { mistakeBehind, NO_RESPONSE } from "./connections.ts";
import type { Connections, Hello, Reader, Welcome } from "./connections.ts";
import { isIdentity, lostDisk, relationOf, VERSION } from "./identity.ts";
import type { Identity } from "./identity.ts";
import type { JoinResponse } from "./joining.ts";
import { snapshotReader, SnapshotSender } from "./snapshotStream.ts";

/** The node that a transport serves. */
export interface TransportHost {
  /** See `silenceLimitMs`. */
  readonly silenceLimitMs: number;
  roster(): Roster;
  receive(from: NodeId, packet: Packet): void;
  disconnected(from: NodeId): void;
  snapshotSent(to: NodeId, outcome: "finished" | "failed"): void;
  /** Resolves with the ID of the member at this address, once it is one. */
  admit(address: string): Promise<NodeId>;
  fail(error: unknown): void;
}

/** A node that is killed also closes a connection without a response, but not this many in a row. */
const FAILURES_BEFORE_WARNING = 3;

/** Carries packets between the members, on one connection for each direction. */
export class Transport {
  readonly #connections: Connections;
  readonly #acquaintances: Acquaintances;
  readonly #host: TransportHost;
  readonly #links: Links<Packet>;
  readonly #snapshots: SnapshotSender;
  /** The incoming connection that has delivered each peer's latest packet. */
  readonly #incoming = new Map<NodeId, Socket>();
  readonly #warn = rateLimitedLog((text) => process.emitWarning(text));
  /** Why the latest handshakes with a member failed, and how many did. */
  readonly #problems = new Map<number, { readonly text: string; readonly count: number }>();

  constructor(connections: Connections, acquaintances: Acquaintances, host: TransportHost) {
    this.#connections = connections;
    this.#acquaintances = acquaintances;
    this.#host = host;
    this.#links = new Links({
      silenceLimitMs: host.silenceLimitMs,
      addressOf: (peer) => host.roster().get(peer as NodeId)?.address,
      connect: (peer, address, accepted) =>
        this.#connect(peer, address, {}, (acknowledges) => (accepted(acknowledges), null)),
      encode: (packet) => [peerFrame(encodePacket(packet))],
      lost: (outage) => this.#describe(outage).forEach((text) => process.emitWarning(text)),
    });
    this.#snapshots = new SnapshotSender(host.silenceLimitMs, {
      connect: (to, snapshotBytes, accepted) => {
        const address = this.addressOf(to);
        return address === undefined
          ? null
          : this.#connect(to, address, { snapshotBytes }, accepted);
      },
      sent: (to, outcome) => host.snapshotSent(to, outcome),
    });
    connections.serve((hello, socket) => this.#accept(Object(hello) as Partial<Hello>, socket));
  }

  /** Also knows a member that this node's roster does not have yet, once that member has connected. */
  addressOf(id: NodeId): string | undefined {
    return this.#links.addressOf(id);
  }

  /** The mistakes in the configuration and the outages that keep this node from its peers. */
  get problems(): readonly string[] {
    const mistakes = this.#peers.flatMap(({ id }) => this.#problems.get(id)?.text ?? []);
    return [...mistakes, ...this.#links.outages().flatMap((outage) => this.#describe(outage))];
  }

  send(to: NodeId, packet: Packet): void {
    if (typeof packet === "string" || packet.snapshot === null) this.#links.send(to, packet);
    else this.#snapshots.send(packet, packet.snapshot);
  }

  flush(): Promise<void> {
    return this.#links.flush();
  }

  /** Followers send each other nothing, but each must know the others' directories to notice a lost one. */
  connectAll(): void {
    for (const { id } of this.#peers) this.#links.open(id);
  }

  /** Meets the members that are up, and `contact`, so that a wrong directory fails the start. */
  async greet(contact: string | undefined, timeoutMs: number): Promise<void> {
    const acquaintances = this.#acquaintances;
    const addresses = new Set([...this.#peers.map(({ address }) => address), contact ?? []].flat());
    const greetings = [...addresses].map(async (address) => {
      const other = await this.#connections
        .request(address, this.#hello, timeoutMs)
        .catch(() => null);
      if (!isIdentity(other)) return;
      if (address === contact && relationOf(acquaintances.identity, other) === "foreign")
        throw acquaintances.misplaced([address], acquaintances.otherCluster(other));
      this.#meet(other);
    });
    await Promise.all(greetings);
  }

  async close(): Promise<void> {
    this.#links.close();
    await this.#connections.close();
  }

  get #peers(): Roster["seats"] {
    return this.#host.roster().seats.filter(({ id }) => id !== this.#acquaintances.identity.id);
  }

  get #hello(): Hello {
    const { identity } = this.#acquaintances;
    return { version: VERSION, address: identity.address, identity };
  }

  #connect(
    peer: number,
    address: string,
    content: Pick<Hello, "snapshotBytes">,
    accepted: (acknowledges: boolean) => Reader | null,
  ): Socket {
    const hello = { ...this.#hello, ...content, to: peer, acknowledge: true };
    let hasResponded = false;
    const socket = this.#connections.dial(address, hello, (response) => {
      hasResponded = true;
      const problem = this.#problemWith(response, address);
      if (problem === null) this.#problems.delete(peer);
      else this.#noteProblem(peer, address, problem);
      // A removed member's address may belong to a new one.
      const { id, acknowledges } = Object(response) as Partial<Welcome>;
      if (problem === null && id === peer) return accepted(acknowledges === true);
      socket.destroy();
      return null;
    });
    return socket.on("close", () => {
      if (hasResponded) return;
      const mistake = mistakeBehind(socket);
      if (mistake === null) this.#problems.delete(peer);
      else this.#noteProblem(peer, address, mistake);
    });
  }

  /** Returns why the response is not that of a peer with this address, or null. */
  #problemWith(response: unknown, address: string): string | null {
    if (!isIdentity(response)) return Object(response).failure?.message ?? NO_RESPONSE;
    const isElsewhere = response.address !== address;
    return (
      this.#meet(response) ?? (isElsewhere ? `${response.address} responds in its place` : null)
    );
  }

  #noteProblem(peer: number, address: string, reason: string): void {
    const text = cannotConnect(address, reason);
    const count = (this.#problems.get(peer)?.count ?? 0) + 1;
    this.#problems.set(peer, { text, count });
    if (count === FAILURES_BEFORE_WARNING) process.emitWarning(text);
  }

  /** A mistake has its own, more specific text, and a removed member is not missed. */
  #describe({ peer, address, reason }: Outage): string[] {
    const isMissed = !this.#problems.has(peer) && this.#peers.some(({ id }) => id === peer);
    return isMissed ? [cannotConnect(address, reason)] : [];
  }

  #accept(hello: Partial<Hello>, socket: Socket): Reader | null {
    const { version, address, identity, snapshotBytes } = hello;
    const respond = (response: JoinResponse): null => (socket.end(jsonPeerFrame(response)), null);
    const refuse = (message: string): null => respond({ failure: { code: "FAILED", message } });
    if (version !== VERSION)
      return refuse(`it has protocol version ${VERSION}. Run the same release on all nodes.`);
    if (typeof address !== "string" || !isAddress(address)) return refuse("it needs an address.");
    if (!this.#connections.isFrom(address, socket))
      return refuse(`it requires a certificate that is valid for the host of ${address}.`);
    if (identity === undefined) {
      void this.#admit(address).then(respond);
      return null;
    }
    if (!isIdentity(identity) || identity.address !== address)
      return refuse("it needs an identity.");
    const acknowledges = hello.acknowledge === true;
    const welcome: Welcome = { ...this.#acquaintances.identity, acknowledges };
    // The response comes first, because the other node may be the one that must stop.
    socket.write(jsonPeerFrame(welcome));
    if (this.#meet(identity) !== null || this.#isMisdirected(identity, hello.to))
      return (socket.end(), null);
    if (acknowledges) acknowledge(socket, this.#host.silenceLimitMs);
    if (snapshotBytes === undefined) return this.#packetReader(identity, socket);
    const isSize = snapshotBytes >>> 0 === snapshotBytes && snapshotBytes <= SNAPSHOT_BYTES_MAX;
    if (!isSize) return (socket.end(), null);
    return snapshotReader(socket, snapshotBytes, (it) => this.#deliver(identity, it, socket));
  }

  #packetReader(from: Identity, socket: Socket): Reader {
    const { id } = from;
    this.#links.peerConnected(id);
    socket.setTimeout(0).on("close", () => {
      if (this.#incoming.get(id) !== socket) return;
      this.#incoming.delete(id);
      this.#host.disconnected(id);
    });
    return (payload) => {
      // A ping is empty.
      if (payload.length === 0) return;
      const packet = decodePacket(payload);
      if (typeof packet === "object" && "error" in packet) return void socket.destroy();
      if (this.#incoming.get(id) !== socket) {
        // The earlier connection has ended for the sender, even if it never closes here.
        this.#host.disconnected(id);
        this.#incoming.set(id, socket);
      }
      this.#deliver(from, packet, socket);
    };
  }

  #deliver(from: Identity, packet: Packet, socket: Socket): void {
    if (typeof packet === "object" && this.#isMisdirected(from, packet.to)) socket.destroy();
    else this.#host.receive(from.id, packet);
  }

  /** Warns if a peer means another node. That is no mistake if this node has a removed member's address. */
  #isMisdirected(from: Identity, to: number | undefined): boolean {
    const { id, address } = this.#acquaintances.identity;
    if (to === undefined || to === id) return false;
    const meant = this.#host.roster().get(to as NodeId)?.address ?? address;
    const text = `The member ${from.address} reached ${address} in place of ${meant}. Check its option "endpoints" and the DNS records.`;
    if (meant !== address) this.#warn(text, text);
    return true;
  }

  async #admit(address: string): Promise<JoinResponse> {
    try {
      const id = await this.#host.admit(address);
      if (this.#acquaintances.hasMet(id))
        throw lostDisk(`${address} is already a member, with another directory.`, address);
      return { id, founders: this.#acquaintances.identity.founders };
    } catch (error) {
      const { code, message } = error as Failure;
      return { failure: { code, message } };
    }
  }

  /** Returns why the other node is no peer, or null. */
  #meet(other: Identity): string | null {
    try {
      const problem = this.#acquaintances.meet(other);
      if (problem === null) this.#links.announced(other.id, other.address);
      return problem;
    } catch (error) {
      this.#host.fail(error);
      return messageOf(error);
    }
  }
}

const cannotConnect = (address: string, reason: string): string =>
  `Cannot connect to the member ${address}: ${messageOf(reason)}.`;

/** A notice is one byte, its position in `NOTICES`. */
const encodePacket = (packet: Packet): Uint8Array =>
  typeof packet === "string" ? Uint8Array.of(NOTICES.indexOf(packet)) : encodeMessage(packet);

const decodePacket = (payload: Uint8Array): Packet | MessageDecodeError =>
  (payload.length === 1 && NOTICES[payload[0]!]) || decodeMessage(payload);
