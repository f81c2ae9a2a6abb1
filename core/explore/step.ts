import type { ActionBody } from "../actions/actions.ts";
import type { MessageActionKind, PlainAction } from "./faults/actor.ts";
import type { Call, NodeOf, SimWorld } from "./faults/simWorld.ts";
import { matchingFlights, messageType } from "../machines/network/messageSelector.ts";
import type { MessageSelector } from "../machines/network/messageSelector.ts";
import type { Flight } from "../machines/network/network.ts";
import type { World } from "../world/world.ts";

/**
 * A step waits for something, and then takes one action. Unlike a timed action, it keeps its meaning when
 * earlier steps are removed.
 */
export interface Step {
  readonly wait: Wait;
  readonly action: StepAction | null;
}

export type Wait =
  | { readonly kind: "time"; readonly us: number }
  /** Until no node's state has changed for a while. */
  | { readonly kind: "calm"; readonly patience: Patience }
  /** Until one of the profile's triggers, or a message of this type, fires on the node, or until all is calm. */
  | {
      readonly kind: "trigger";
      readonly trigger: string;
      readonly node: number;
      readonly patience: Patience;
    }
  /** Until the cluster owes no more progress (`World.isSettled`). */
  | { readonly kind: "settled" };

/** Reads a number from a node. The trigger fires when that number rises. */
export type Trigger<W extends SimWorld = World> = (process: NodeOf<W>, world: W) => number;

/** The slowest cause of change that a wait allows for. */
export type Patience = "roundTrip" | "heartbeat" | "election";

export const NOW: Wait = { kind: "time", us: 0 };

/** An action, with any message named by a selector, because message numbers shift. */
export type StepAction = PlainAction | Call | MessageStepAction;

export interface MessageStepAction {
  readonly kind: MessageActionKind;
  readonly message: MessageSelector;
  /** Only for `delayMessage`. */
  readonly byUs?: number;
}

/** Describes an action on a message that is in flight. */
export function onMessage(
  kind: MessageActionKind,
  flight: Flight,
  world: SimWorld,
): MessageStepAction {
  const name = {
    type: messageType(flight),
    from: flight.from.name,
    to: flight.to.name,
    isHeld: kind === "releaseMessage",
  };
  const position = matchingFlights(name, world.flights()).indexOf(flight);
  return { kind, message: { ...name, position } };
}

/** Returns null if no message matches. */
export function resolveAction(action: StepAction, world: SimWorld): ActionBody | Call | null {
  if (!("message" in action)) return action;
  const flights = matchingFlights(action.message, world.flights());
  const flight = flights[action.message.position ?? 0] ?? flights.at(-1);
  return flight === undefined ? null : ({ ...action, message: flight.id } as ActionBody);
}
