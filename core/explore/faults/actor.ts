import { encodeBase64 } from "../../base/base64.ts";
import type { NodeId } from "../../base/ids.ts";
import { encodeRequest } from "../../wire/index.ts";
import type { ClientRequest } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { pick } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { NodeOf, SimWorld } from "./simWorld.ts";

/** Takes the actions of one request or fault, at the given node if it needs one. */
export type Move<By extends Actor<SimWorld> = Actor> = (actor: By, at: NodeOf<By["world"]>) => void;

/** A move that works in every kind of world. */
export type AnyMove = Move<Actor<SimWorld>>;

/** An action that names no message. Those go through `Actor.actOn`. */
export type PlainAction = Exclude<ActionBody, { message: unknown }>;

export type MessageActionKind =
  | "dropMessage"
  | "holdMessage"
  | "releaseMessage"
  | "duplicateMessage"
  | "delayMessage";

const CLIENT_ID = "explorer";
const CLIENT_ADDRESS = "127.0.0.1";

/** Makes the random choices of one run. */
export abstract class Actor<W extends SimWorld = World> {
  readonly world: W;
  readonly chance: Chance;

  constructor(world: W, chance: Chance) {
    this.world = world;
    this.chance = chance;
  }

  /** Returns false, and changes nothing, if the action does not apply now. */
  abstract act(action: PlainAction): boolean;

  /** `byUs` is the delay of a `delayMessage`. */
  abstract actOn(kind: MessageActionKind, flight: Flight, byUs?: number): boolean;

  /** Lets time pass, without taking any action. */
  abstract waitUntil(atUs: number): void;

  /** Whether the node considers itself the leader. */
  abstract isLeader(node: NodeOf<W>): boolean;

  /**
   * Sends a request as an external client, and connects first unless the socket is open. Nothing reads the
   * response, because the checkers see both sides of each request.
   */
  send(
    socket: number,
    node: NodeId,
    request: ClientRequest,
    header: { readonly apiVersion: number; readonly correlationId: number },
  ): void {
    const frame = encodeRequest(request, { ...header, clientId: CLIENT_ID });
    this.act({ kind: "connect", socket, node, clientId: CLIENT_ID, address: CLIENT_ADDRESS });
    this.act({ kind: "send", socket, frame: encodeBase64(frame) });
  }

  oneIn(count: number): boolean {
    return this.chance.below(count) === 0;
  }

  pick<const Item>(items: readonly [Item, ...Item[]]): Item;
  pick<Item>(items: readonly Item[]): Item | undefined;
  pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : pick(this.chance, items);
  }

  anyNode(): NodeOf<W> {
    return this.pick(this.world.processes)!;
  }

  /** Up to `count` different nodes, in random order. */
  someNodes(count: number): NodeId[] {
    const nodes = this.world.processes.map(({ node }) => node);
    return Array.from({ length: Math.min(count, nodes.length) }, () =>
      nodes.splice(this.chance.below(nodes.length), 1),
    ).flat();
  }

  /** Any node other than this one, unless it is the only one. */
  otherThan(process: NodeOf<W>): NodeOf<W> {
    return this.pick(this.world.processes.filter((other) => other !== process)) ?? process;
  }

  /** Includes a deposed leader that still believes that it leads. */
  anyLeader(): NodeOf<W> | undefined {
    return this.pick(this.world.processes.filter((node) => this.isLeader(node)));
  }

  oftenTheLeader(): NodeOf<W> {
    return (this.oneIn(3) ? undefined : this.anyLeader()) ?? this.anyNode();
  }
}

/** Whether the node considers itself the leader of the metadata group. */
export function isLeader({ state, broker }: Process): boolean {
  return state === "running" && broker?.raft?.role === "leader";
}
