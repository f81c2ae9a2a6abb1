import type { SimNode, SimWorld } from "./faults/simWorld.ts";
import { messageType } from "../machines/network/messageSelector.ts";

/** Is called after each timestamp of a wait, and reports the trigger that has fired, if any. */
type Watch<Node> = () => { readonly trigger: string; readonly process: Node } | null;

/** Fires when the number rises. */
export function watchState<Node>(trigger: string, process: Node, read: () => number): Watch<Node> {
  let value = read();
  return () => {
    const before = value;
    value = read();
    return value > before ? { trigger, process } : null;
  };
}

/** Fires on the node that sends a wanted message, or that a client sends one to. */
export function watchMessages<Node extends SimNode>(
  world: SimWorld,
  processes: readonly Node[],
  isWanted: (type: string) => boolean,
): Watch<Node> {
  let lastId = world.flights().at(-1)?.id ?? 0;
  return () => {
    for (const flight of world.flights()) {
      if (flight.id <= lastId) continue;
      lastId = flight.id;
      const { id } = flight.from.kind === "node" ? flight.from : flight.to;
      const process = processes.find(({ node }) => node === id);
      const trigger = messageType(flight);
      if (process !== undefined && isWanted(trigger)) return { trigger, process };
    }
    return null;
  };
}
