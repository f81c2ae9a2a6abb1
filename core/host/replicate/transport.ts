import type { Socket } from "node:net";
import type { NodeId } from "../../base/ids.ts";
import { messageOf } from "../../replicate/call.ts";
import { isMessage } from "../../replicate/packet.ts";
import type { Packet } from "../../replicate/packet.ts";
import type { Roster } from "../../replicate/roster.ts";
import { SNAPSHOT_BYTES_MAX } from "../../replicate/snapshotFormat.ts";
import { isAddress } from "../net/address.ts";
import type { Outage } from "../net/link.ts";
import { Links } from "../net/links.ts";
import { jsonPeerFrame, peerFrame } from "../net/peerFrame.ts";
import { acknowledge } from "../net/signsOfLife.ts";
import type { PeerAdmission } from "./peerAdmission.ts";
import { mistakeBehind, NO_RESPONSE } from "./connections.ts";
import type { Connections, Reader } from "./connections.ts";
import { relationOf } from "./identity.ts";
import type { Identity } from "./identity.ts";
import { admit } from "./joining.ts";
import {
  decodePacket,
  encodePacket,
  failureIn,
  isIntroduction,
  refusal,
  releaseProblem,
} from "./protocol.ts";
import type { Admission, Hello, Introduction, Refusal, Synced } from "./protocol.ts";
import { snapshotReader, SnapshotSender } from "./snapshotStream.ts";

/** The node that a transport serves. */
export interface TransportHost {
  /** See `silenceLimitMs`. */
  readonly silenceLimitMs: number;
  roster(): Roster;
  receive(from: NodeId, packet: Packet): void;
  connected(from: NodeId, clusterVersion: number): void;
  disconnected(from: NodeId): void;
  snapshotSent(to: NodeId, outcome: "finished" | "failed"): void;
  /** Resolves with the ID of the member at this address, once it is one. */
  readonly admit: (address: string, signal: AbortSignal) => Promise<NodeId>;
  fail(error: unknown): void;
}

/** A node that is killed also closes a connection without a response, but not this many in a row. */
const FAILURES_BEFORE_WARNING = 3;
const STILL_STARTING = "it is still starting, and may be waiting for other members";

/** Carries packets between the members, on one connection for each direction. */
export class Transport {
  readonly #connections: Connections;
  readonly #admission: PeerAdmission;
  readonly #host: TransportHost;
  readonly #links: Links<Packet | Synced>;
  readonly #snapshots: SnapshotSender;
  /** The incoming connection that has delivered each peer's latest packet. */
  readonly #incoming = new Map<NodeId, Socket>();
  /** The peer at the other end of each open connection. */
  readonly #met = new Map<Socket, Introduction>();
  /** Why the latest handshakes with a member failed, and how many did. */
  readonly #problems = new Map<number, { readonly text: string; readonly count: number }>();
  /** The last sync that each peer was told of. */
  readonly #told = new Map<number, number>();
  /** The peers that have responded, but had not finished their start. */
  readonly #starting = new Set<number>();

  constructor(connections: Connections, admission: PeerAdmission, host: TransportHost) {
    this.#connections = connections;
    this.#admission = admission;
    this.#host = host;
    this.#links = new Links({
      silenceLimitMs: host.silenceLimitMs,
      addressOf: (peer) => host.roster().get(peer as NodeId)?.address,
      connect: (peer, address, accepted) =>
        this.#connect(peer, address, {}, () => (accepted(), null)),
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
    connections.serve((hello, socket) => this.#accept(Object(hello) as Hello, socket));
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
    if (this.#admission.isStarting) return;
    this.#announceSync(to);
    if (!isMessage(packet) || packet.snapshot === null) this.#links.send(to, packet);
    else this.#snapshots.send(packet, packet.snapshot);
  }

  flush(): Promise<void> {
    return this.#links.flush();
  }

  /** Followers send each other no packets, but each must know the others' directories to notice a lost or outdated one. */
  connectAll(): void {
    if (!this.#admission.isSeated) return;
    for (const { id } of this.#peers) {
      this.#links.open(id);
      if (!this.#admission.isStarting) this.#announceSync(id);
    }
  }

  /** Checks the open connections again, after this node has learned its cluster's ID or a new version. */
  review(): void {
    for (const [socket, other] of this.#met) if (this.#meet(other) !== null) socket.destroy();
  }

  /** Meets the members that are up, and `contact`, so that a wrong directory fails the start. */
  async greet(contact: string | undefined, timeoutMs: number): Promise<void> {
    const admission = this.#admission;
    const members = admission.isSeated ? this.#peers.map(({ address }) => address) : [];
    const greetings = [...new Set([...members, contact ?? []].flat())].map(async (address) => {
      const other = await this.#connections
        .request(address, admission.introduction, timeoutMs)
        .catch(() => null);
      if (!isIntroduction(other) || releaseProblem(other) !== null) return;
      const own = admission.identity;
      // The member through which this node has joined may have left its address to another cluster.
      const mustBePeer = address === contact && contact !== own.contact;
      if (mustBePeer && relationOf(own, other.identity) === "foreign")
        throw admission.misplaced([address], other.identity);
      this.#meet(other);
    });
    await Promise.all(greetings);
  }

  async close(): Promise<void> {
    this.#links.close();
    await this.#connections.close();
  }

  get #peers(): Roster["seats"] {
    return this.#host.roster().seats.filter(({ id }) => id !== this.#admission.identity.id);
  }

  /** Precedes every packet, so that a peer that receives a vote or an acknowledgment also knows of its write. */
  #announceSync(to: number): void {
    const { synced } = this.#admission;
    if ((this.#told.get(to) ?? synced) >= synced) return;
    this.#told.set(to, synced);
    this.#links.send(to, { synced });
  }

  #connect(
    peer: number,
    address: string,
    content: Pick<Hello, "snapshotBytes">,
    accepted: () => Reader | null,
  ): Socket {
    const hello = { ...this.#admission.introduction, ...content, to: peer };
    let hasResponded = false;
    const socket = this.#connections.dial(address, hello, (response) => {
      hasResponded = true;
      const problem = this.#problemWith(response, address);
      if (problem === null) this.#problems.delete(peer);
      else this.#noteProblem(peer, address, problem);
      const other = response as Introduction;
      // A removed member's address may belong to a new one.
      if (problem !== null || other.identity.id !== peer) return (socket.destroy(), null);
      if (hello.isStarting || other.isStarting) {
        this.#starting.add(peer);
        return (socket.destroy(), null);
      }
      this.#starting.delete(peer);
      this.#remember(socket, other);
      // Even an empty log is announced, because a peer notes a node's version at its first packet.
      this.#told.set(peer, -1);
      const reader = accepted();
      this.#announceSync(peer);
      return reader;
    });
    return socket.on("close", () => {
      if (hasResponded) return;
      this.#starting.delete(peer);
      const mistake = mistakeBehind(socket);
      if (mistake === null) this.#problems.delete(peer);
      else this.#noteProblem(peer, address, mistake);
    });
  }

  /** Returns why the response is not that of a peer with this address, or null. */
  #problemWith(response: unknown, address: string): string | null {
    if (!isIntroduction(response)) return failureIn(response)?.message ?? NO_RESPONSE;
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
    if (!isMissed) return [];
    if (!this.#starting.has(peer)) return [cannotConnect(address, reason)];
    return this.#admission.isStarting ? [] : [cannotConnect(address, STILL_STARTING)];
  }

  #accept(hello: Hello, socket: Socket): Reader | null {
    const { address, snapshotBytes } = hello;
    const admission = this.#admission;
    const respond = (response: Admission | Refusal): null => (
      socket.end(jsonPeerFrame(response)),
      null
    );
    const refuse = (message: string): null => respond(refusal("FAILED", message));
    const mismatch = releaseProblem(hello);
    if (mismatch !== null) return respond(refusal("INCOMPATIBLE_RELEASE", mismatch));
    if (typeof address !== "string" || !isAddress(address)) return refuse("it needs an address.");
    if (!this.#connections.isFrom(address, socket))
      return refuse(`it requires a certificate that is valid for the host of ${address}.`);
    if (hello.identity === undefined) {
      // A node that has given up must not be added later.
      const controller = new AbortController();
      socket.on("close", () => controller.abort());
      const add = (): Promise<NodeId> => this.#host.admit(address, controller.signal);
      void admit(address, hello, admission, add).then(respond);
      return null;
    }
    if (!isIntroduction(hello)) return refuse("it needs an identity.");
    const { identity, to } = hello as Hello & Introduction;
    // The response comes first, because the other node may be the one that must stop.
    socket.write(jsonPeerFrame(admission.introduction));
    const problem = this.#meet(hello);
    const warning = `Rejected a connection from ${address}: ${messageOf(problem)}.`;
    // A member's problem is reported when this node connects to it.
    const isStranger = !this.#peers.some((peer) => peer.address === address);
    if (problem !== null && isStranger) this.#connections.warn(warning, warning);
    const isStarting = hello.isStarting || admission.isStarting;
    if (problem !== null || this.#isMisdirected(identity, to) || isStarting)
      return (socket.end(), null);
    this.#remember(socket, hello);
    acknowledge(socket, this.#host.silenceLimitMs);
    if (snapshotBytes === undefined) return this.#packetReader(hello, socket);
    const isSize = snapshotBytes >>> 0 === snapshotBytes && snapshotBytes <= SNAPSHOT_BYTES_MAX;
    if (!isSize) return (socket.end(), null);
    return snapshotReader(socket, snapshotBytes, (it) => this.#deliver(identity, it, socket));
  }

  #packetReader({ identity: from, clusterVersion, marks }: Introduction, socket: Socket): Reader {
    const { id } = from;
    const mark = marks.find(({ node }) => node === id);
    socket.setTimeout(0).on("close", () => {
      if (this.#incoming.get(id) !== socket) return;
      this.#incoming.delete(id);
      this.#host.disconnected(id);
    });
    return (payload) => {
      const packet = decodePacket(payload);
      if (packet === null) return;
      if (typeof packet === "object" && "error" in packet) return void socket.destroy();
      if (this.#incoming.get(id) !== socket) {
        // The earlier connection has ended for the sender, even if it never closes here.
        this.#host.disconnected(id);
        this.#incoming.set(id, socket);
        this.#host.connected(id, clusterVersion);
      }
      if (typeof packet === "object" && "synced" in packet) {
        if (mark === undefined || !Number.isSafeInteger(packet.synced)) socket.destroy();
        else this.#admission.peerSynced(mark, packet.synced);
        return;
      }
      this.#deliver(from, packet, socket);
    };
  }

  #deliver(from: Identity, packet: Packet, socket: Socket): void {
    if (isMessage(packet) && this.#isMisdirected(from, packet.to)) socket.destroy();
    else this.#host.receive(from.id, packet);
  }

  /** Warns if a peer means another node. That is no mistake if this node has a removed member's address. */
  #isMisdirected(from: Identity, to: number | undefined): boolean {
    const { id, address } = this.#admission.identity;
    if (to === undefined || to === id) return false;
    const meant = this.#host.roster().get(to as NodeId)?.address ?? address;
    const text = `The member ${from.address} reached ${address} in place of ${meant}. Check its option "endpoints" and the DNS records.`;
    if (meant !== address) this.#connections.warn(text, text);
    return true;
  }

  #remember(socket: Socket, other: Introduction): void {
    this.#met.set(socket, other);
    socket.on("close", () => this.#met.delete(socket));
  }

  /** Returns why the other node is no peer, or null. */
  #meet(other: Introduction): string | null {
    try {
      const problem = this.#admission.meet(other);
      if (problem === null && !other.isStarting)
        this.#links.announced(other.identity.id, other.address);
      return problem;
    } catch (error) {
      this.#host.fail(error);
      return messageOf(error);
    }
  }
}

const cannotConnect = (address: string, reason: string): string =>
  `Cannot connect to the member ${address}: ${messageOf(reason)}.`;
