import { integer, optional, text } from "../base/field.ts";
import { nodeId } from "../base/ids.ts";
import { say } from "../base/richText.ts";
import { WALL_CLOCK_MAX_MS } from "../machines/options/runOptions.ts";
import type { ActionTable, ActionWorld } from "./action.ts";
import { node } from "./fields.ts";
import { mustRun, processOf } from "./nodeActions.ts";
import { reportActions } from "./reportActions.ts";
import { retireTopic } from "./retireTopic.ts";
import { timeActions } from "./timeActions.ts";

/**
 * Actions of external clients: real programs whose sockets are connected to simulated brokers. Their frames
 * are recorded in the run, so it can be replayed without them.
 */

/** The maximum length of a string in the Kafka protocol. */
const CLIENT_ID_LENGTH_MAX = 32_767;
const socket = integer(1, 2 ** 40);
/** Padded Base64 has a length that is a multiple of four, and the unused bits of its last digit are zero. */
const isBase64 = (frame: string): boolean =>
  frame.length % 4 === 0 && /^[A-Za-z0-9+/]*(?:[AQgw]==|[AEIMQUYcgkosw048]=)?$/.test(frame);

/**
 * Opens a connection that a broker has accepted, so the broker serves it even before it has caught up with a
 * controller. Socket numbers are never reused.
 */
export interface ConnectAction {
  readonly kind: "connect";
  readonly socket: number;
  readonly node: number;
  /** The `client.id` of the external client. */
  readonly clientId: string;
  /** The client's IP address, which brokers show for group members. */
  readonly address?: string;
}

const connect: ActionTable<ConnectAction> = {
  fields: {
    socket,
    node,
    clientId: text((name) => name.length <= CLIENT_ID_LENGTH_MAX, "a client id"),
    address: optional(text((address) => /^[\da-f.:]{2,45}$/i.test(address), "an IP address")),
  },
  words: ["socket", "node"],
  isTraced: true,
  check: ({ socket, node }, world) => {
    const { guests } = world.clients;
    if (guests === null) return "External clients require the run option advertisedAddresses.";
    if (guests.isOpen(socket)) return `Socket ${socket} is already open.`;
    return mustRun(node, world, "connect to");
  },
  take: ({ socket, node, clientId, address }, world) =>
    world.clients.guests?.open(socket, clientId, processOf(node, world), address),
  describe: ({ clientId }, { name }) => ({
    actor: clientId || "A client",
    did: say`connected to ${name}`,
  }),
};

/** An external client sends a request on a connection that it has opened. */
export interface SendAction {
  readonly kind: "send";
  readonly socket: number;
  /** One complete frame in Base64, including its size prefix. */
  readonly frame: string;
}

const send: ActionTable<SendAction> = {
  fields: { socket, frame: text(isBase64, "a frame in Base64") },
  check: mustBeOpen,
  take: ({ socket, frame }, { clients }) => clients.guests?.send(socket, frame),
  describe: () => ({}),
};

/** An external client closes its connection. */
export interface CloseAction {
  readonly kind: "close";
  readonly socket: number;
}

const close: ActionTable<CloseAction> = {
  fields: { socket },
  check: mustBeOpen,
  take: ({ socket }, { clients }) => clients.guests?.close(socket),
  describe: () => ({}),
};

function mustBeOpen(
  { socket }: { readonly socket: number },
  { clients }: ActionWorld,
): string | null {
  return clients.guests?.isOpen(socket) ? null : `Socket ${socket} is not open.`;
}

/**
 * Syncs the run's wall clock with the external clients' clock, because simulated time falls behind real time
 * whenever the world is idle. A node whose wall clock was moved keeps its offset.
 */
export interface SyncWallClockAction {
  readonly kind: "syncWallClock";
  /** Milliseconds since the Unix epoch. */
  readonly toMs: number;
}

const syncWallClock: ActionTable<SyncWallClockAction> = {
  fields: { toMs: integer(0, WALL_CLOCK_MAX_MS) },
  isTraced: true,
  take: ({ toMs }, world) => world.setWallClock(toMs),
  describe: () => ({}),
};

/** Sets the address that the next broker to be added advertises to clients. */
export interface AdvertiseAction {
  readonly kind: "advertise";
  /** Such as "127.0.0.1:9095". */
  readonly address: string;
}

const advertise: ActionTable<AdvertiseAction> = {
  fields: { address: text((address) => /^[\w.-]{1,253}:\d{1,5}$/.test(address), "host:port") },
  isTraced: true,
  take: ({ address }, { controls, processes }) => {
    const next = nodeId(processes.length + 1);
    controls.addedAddresses = new Map(controls.addedAddresses).set(next, address);
  },
  describe: () => ({}),
};

export const externalClientActions = {
  connect,
  send,
  close,
  syncWallClock,
  retireTopic,
  advertise,
  ...reportActions,
  ...timeActions,
};
