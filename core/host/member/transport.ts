import type { Socket } from "node:net";
import type { NodeId } from "../../base/ids.ts";
import { messageOf } from "../../member/call.ts";
import type { Failure } from "../../member/call.ts";
import { NOTICES } from "../../member/packet.ts";
import type { Packet } from "../../member/packet.ts";
import { SNAPSHOT_BYTES_MAX } from "../../member/replicatedState.ts";
import type { Roster } from "../../member/roster.ts";
import { decodeMessage, encodeMessage } from "../../raft/index.ts";
import type { Message, MessageDecodeError, Snapshot } from "../../raft/index.ts";
import { isAddress } from "../broker/net/address.ts";
import { Links } from "../broker/net/links.ts";
import { jsonPeerFrame, peerFrame } from "../broker/net/peerFrame.ts";
import type { Acquaintances } from "./acquaintances.ts";
import { IDLE_MS, mistakeBehind, NO_RESPONSE } from "./connections.ts";
import type { Connections, Hello, Reader } from "./connections.ts";
import { isIdentity, lostDisk, relationOf, VERSION } from "./identity.ts";
import type { Identity } from "./identity.ts";
import type { JoinResponse } from "./joining.ts";
import { snapshotReader, writeSnapshot } from "./snapshotStream.ts";

/** The node that a transport serves. */
export interface TransportHost {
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
  /** The connection of the latest snapshot, by recipient. */
  readonly #snapshots = new Map<NodeId, Socket>();
  /** Why the latest handshakes with a member failed, and how many did. */
  readonly #problems = new Map<number, { readonly text: string; readonly count: number }>();

  constructor(connections: Connections, acquaintances: Acquaintances, host: TransportHost) {
    this.#connections = connections;
    this.#acquaintances = acquaintances;
    this.#host = host;
    this.#links = new Links({
      addressOf: (peer) => host.roster().get(peer as NodeId)?.address,
      connect: (peer, address, accepted) =>
        this.#connect(peer, address, this.#hello, () => (accepted(), null)),
      encode: (packet) => [peerFrame(encodePacket(packet))],
    });
    connections.serve((hello, socket) => this.#accept(Object(hello) as Partial<Hello>, socket));
  }

  /** Also knows a member that this node's roster does not have yet, once that member has connected. */
  addressOf(id: NodeId): string | undefined {
    return this.#links.addressOf(id);
  }

  /** The mistakes in the configuration that keep this node from its peers. */
  get problems(): readonly string[] {
    return this.#peers.flatMap(({ id }) => this.#problems.get(id)?.text ?? []);
  }

  send(to: NodeId, packet: Packet): void {
    if (typeof packet === "string" || packet.snapshot === null) this.#links.send(to, packet);
    else this.#sendSnapshot(packet, packet.snapshot);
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

  #connect(peer: number, address: string, hello: Hello, accepted: () => Reader | null): Socket {
    let hasResponded = false;
    const socket = this.#connections.dial(address, hello, (response) => {
      hasResponded = true;
      const problem = this.#problemWith(response, address);
      if (problem === null) this.#problems.delete(peer);
      else this.#noteProblem(peer, address, problem);
      // A removed member's address may belong to a new one.
      if (problem === null && (response as Identity).id === peer) return accepted();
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
    const text = `Cannot connect to the member ${address}: ${messageOf(reason)}.`;
    const count = (this.#problems.get(peer)?.count ?? 0) + 1;
    this.#problems.set(peer, { text, count });
    if (count === FAILURES_BEFORE_WARNING) process.emitWarning(text);
  }

  #sendSnapshot(message: Message, snapshot: Snapshot): void {
    const { to } = message;
    const address = this.addressOf(to);
    if (address === undefined) return this.#host.snapshotSent(to, "failed");
    let outcome: "finished" | "failed" = "failed";
    const hello = { ...this.#hello, snapshotBytes: snapshot.data.length };
    const socket = this.#connect(to, address, hello, () => {
      writeSnapshot(socket, message, snapshot);
      return () => void (outcome = "finished");
    });
    this.#snapshots.get(to)?.destroy();
    this.#snapshots.set(to, socket);
    socket.setTimeout(IDLE_MS, () => socket.destroy());
    socket.on("close", () => {
      if (this.#snapshots.get(to) !== socket) return;
      this.#snapshots.delete(to);
      this.#host.snapshotSent(to, outcome);
    });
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
    // The response comes first, because the other node may be the one that must stop.
    socket.write(jsonPeerFrame(this.#acquaintances.identity));
    if (this.#meet(identity) !== null) return (socket.end(), null);
    const deliver = (packet: Packet): void => this.#host.receive(identity.id, packet);
    if (snapshotBytes !== undefined) {
      const isSize = snapshotBytes >>> 0 === snapshotBytes && snapshotBytes <= SNAPSHOT_BYTES_MAX;
      return isSize ? snapshotReader(socket, snapshotBytes, deliver) : (socket.end(), null);
    }
    socket.setTimeout(0).on("close", () => this.#host.disconnected(identity.id));
    return (payload) => {
      const packet = decodePacket(payload);
      if (typeof packet === "object" && "error" in packet) socket.destroy();
      else deliver(packet);
    };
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

/** A notice is one byte, its position in `NOTICES`. */
const encodePacket = (packet: Packet): Uint8Array =>
  typeof packet === "string" ? Uint8Array.of(NOTICES.indexOf(packet)) : encodeMessage(packet);

const decodePacket = (payload: Uint8Array): Packet | MessageDecodeError =>
  (payload.length === 1 && NOTICES[payload[0]!]) || decodeMessage(payload);
