import { assert } from "../base/assert.ts";
import { decodeBase64 } from "../base/base64.ts";
import { cached } from "../base/maps.ts";
import { decodeRequest } from "../wire/index.ts";
import type { Guests, GuestsWorld, SocketAnswer } from "./clientSide.ts";
import type { ClientPayload } from "../machines/network/network.ts";
import type { Process } from "../machines/node/process.ts";
import { CLIENTS_MAX } from "../machines/options/runOptions.ts";
import type { GuestProbe } from "./clientProbe.ts";

interface Socket {
  readonly id: number;
  readonly connection: number;
  readonly owner: ExternalClient;
}

interface ExternalClient {
  readonly client: number;
  readonly clientId: string;
  socketCount: number;
  requestCount: number;
  answerCount: number;
}

/** The external clients of a world. Sockets with the same client ID belong to one client. */
export class ExternalClients implements Guests {
  readonly #world: GuestsWorld;
  readonly #onSocketAnswer: (answer: SocketAnswer) => void;
  readonly #decode: typeof decodeBase64;
  readonly #clients = new Map<string, ExternalClient>();
  readonly #sockets = new Map<number, Socket>();
  readonly #byConnection = new Map<number, Socket>();

  constructor(
    world: GuestsWorld,
    onSocketAnswer: (answer: SocketAnswer) => void = () => {},
    decode: typeof decodeBase64 = decodeBase64,
  ) {
    this.#world = world;
    this.#onSocketAnswer = onSocketAnswer;
    this.#decode = decode;
  }

  get probes(): readonly GuestProbe[] {
    return [...this.#clients.values()]
      .filter(({ socketCount }) => socketCount > 0)
      .map((owner) => ({ kind: "guest", ...owner }));
  }

  isOpen(socket: number): boolean {
    return this.#sockets.has(socket);
  }

  open(
    id: number,
    clientId: string,
    by: Pick<Process, "node" | "incarnation">,
    address?: string,
  ): void {
    const owner = this.#findOrAdd(clientId);
    owner.socketCount++;
    const connection = this.#world.connect(
      owner.client,
      by.node,
      by.incarnation,
      clientId,
      address,
    );
    const socket = { id, connection, owner };
    this.#sockets.set(id, socket);
    this.#byConnection.set(connection, socket);
  }

  send(socket: number, frame: string): void {
    const { connection, owner } = this.#socketOf(socket);
    owner.requestCount++;
    this.#world.send(toPayload(owner.client, connection, this.#decode(frame)));
  }

  close(socket: number): void {
    const { connection, owner } = this.#socketOf(socket);
    this.#forget(connection);
    this.#world.send({ kind: "connectionClosed", client: owner.client, connection });
  }

  receive(connection: number, frame: Uint8Array): void {
    const socket = this.#byConnection.get(connection);
    if (socket === undefined) return;
    socket.owner.answerCount++;
    this.#onSocketAnswer({ kind: "frame", socket: socket.id, frame });
  }

  ended(connection: number, reason?: string): void {
    const socket = this.#byConnection.get(connection);
    if (socket === undefined) return;
    this.#forget(connection);
    const closed = { kind: "closed", socket: socket.id } as const;
    this.#onSocketAnswer(
      reason === undefined
        ? { ...closed, reason: "The broker has stopped." }
        : { ...closed, reason, isReported: true },
    );
  }

  #findOrAdd(clientId: string): ExternalClient {
    return cached(this.#clients, clientId, () => {
      // Numbers up to `CLIENTS_MAX` are reserved for simulated clients.
      const client = CLIENTS_MAX + 1 + this.#clients.size;
      return { client, clientId, socketCount: 0, requestCount: 0, answerCount: 0 };
    });
  }

  #socketOf(id: number): Socket {
    const socket = this.#sockets.get(id);
    assert(socket !== undefined, "the socket must be open");
    return socket;
  }

  #forget(connection: number): void {
    const socket = this.#byConnection.get(connection);
    if (socket === undefined) return;
    socket.owner.socketCount--;
    this.#byConnection.delete(connection);
    this.#sockets.delete(socket.id);
  }
}

/** Undecodable frames are still delivered, so that the broker closes the connection and reports why. */
function toPayload(client: number, connection: number, frame: Uint8Array): ClientPayload {
  const decoded = requestIn(frame);
  return decoded === null
    ? { kind: "unreadableFrame", client, connection, frame }
    : { kind: "clientFrame", client, connection, frame, ...decoded };
}

function requestIn(frame: Uint8Array) {
  const decoded = decodeRequest(frame);
  if (decoded.ok) {
    const { request, header } = decoded;
    const { apiVersion, correlationId } = header;
    return { request, api: request.api, apiVersion, correlationId };
  }
  const { header } = decoded;
  if (decoded.kind === "malformed" || header?.api !== "apiVersions") return null;
  // A newer client's ApiVersions request gets a version 0 response (KIP-511).
  const { api, correlationId } = header;
  const request = { api, clientSoftwareName: "", clientSoftwareVersion: "" };
  return { request, api, apiVersion: 0, correlationId };
}
