/** Manual mode, in which the user takes the place of a Raft group's timers and network. */
import { boolean, optional } from "../base/field.ts";
import { say } from "../base/richText.ts";
import type { MovingFlight } from "../machines/network/network.ts";
import type { ActionTable, ActionWorld } from "./action.ts";
import { node, onOff, optionalGroup, raftGroup } from "./fields.ts";
import type { MemberAction } from "./nodeActions.ts";
import {
  mustRunGroup,
  noGroup,
  partitionLoopOf,
  processOf,
  raftPartitionOf,
} from "./nodeActions.ts";

/** Stops a group's timers and holds its messages on arrival, or restarts them and releases all its held messages. */
export interface SetManualAction {
  readonly kind: "setManual";
  /** A partition in "raft" mode, such as "orders-0". */
  readonly raftGroup: string;
  readonly on: boolean;
}

const setManual: ActionTable<SetManualAction> = {
  fields: { raftGroup, on: onOff },
  words: ["raftGroup", "on"],
  isTraced: true,
  check: ({ raftGroup, on }, world) => {
    const partition = raftPartitionOf(raftGroup, world);
    if (partition === undefined) return noGroup(raftGroup);
    return world.network.manualGroups.has(partition.group) === on
      ? `Manual mode is already ${on ? "on" : "off"}.`
      : null;
  },
  take: ({ raftGroup, on }, world) => {
    const { group } = raftPartitionOf(raftGroup, world)!;
    if (on) return void world.network.manualGroups.add(group);
    world.network.manualGroups.delete(group);
    for (const { id } of heldMessages({ raftGroup }, world))
      world.networkFaults.release(id, world.nowUs);
  },
  describe: ({ on }) => ({
    did: `turned Manual mode ${on ? "on" : "off"}`,
    note: on
      ? "Timers are stopped, and messages wait until you deliver them."
      : "Timers run again, and all held messages are released.",
  }),
  command: ({ on }) => ({ name: `Turn Manual mode ${on ? "on" : "off"}` }),
};

/** An action on a group's held messages, in the order in which they were held. */
export interface InboxAction<Kind extends string> {
  readonly kind: Kind;
  /** A partition in "raft" mode, such as "orders-0". */
  readonly raftGroup: string;
  /** The receiver. Default: all nodes. */
  readonly node?: number;
}

function inboxAction<Kind extends string>(
  { verb, past, note }: Readonly<Record<"verb" | "past" | "note", string>>,
  take: (flight: MovingFlight, world: ActionWorld) => void,
): ActionTable<InboxAction<Kind>> {
  return {
    fields: { raftGroup, node: optional(node) },
    check: (action, world) => {
      if (raftPartitionOf(action.raftGroup, world) === undefined) return noGroup(action.raftGroup);
      if (heldMessages(action, world).length > 0) return null;
      return action.node === undefined
        ? "All inboxes are empty."
        : `n${action.node}'s inbox is empty.`;
    },
    take: (action, world) => {
      for (const flight of heldMessages(action, world)) take(flight, world);
    },
    describe: ({ node }, { name }) => ({
      did: node === undefined ? `${past} all messages` : say`${past} the messages to ${name}`,
      note,
      isMinor: true,
    }),
    command: ({ node }, name) =>
      node === undefined
        ? { name: `${verb} all` }
        : { name: `${verb} all to ${name}`, short: verb },
  };
}

const deliverRound = inboxAction<"deliverInbox">(
  {
    verb: "Deliver",
    past: "delivered",
    note: "A node handles them in the order in which they arrived.",
  },
  (flight, world) => world.deliver(flight),
);

/** Delivers a group's held messages. */
export interface DeliverInboxAction extends InboxAction<"deliverInbox"> {
  /** Also delivers every message that follows, until the next action. Default false. */
  readonly untilQuiet?: boolean;
}

const deliverInbox: ActionTable<DeliverInboxAction> = {
  ...deliverRound,
  fields: { ...deliverRound.fields, untilQuiet: optional(boolean) },
  check: (action, world) =>
    action.untilQuiet && action.node !== undefined
      ? "untilQuiet delivers to all nodes. Omit node."
      : deliverRound.check!(action, world),
  take: (action, world) => {
    if (action.untilQuiet)
      world.network.flowingGroup = raftPartitionOf(action.raftGroup, world)!.group;
    deliverRound.take(action, world);
  },
  command: (action, name) =>
    action.untilQuiet ? { name: "Deliver until quiet" } : deliverRound.command!(action, name),
};

const dropInbox = inboxAction<"dropInbox">(
  { verb: "Drop", past: "dropped", note: "Their senders are not notified." },
  ({ id }, { networkFaults, nowUs }) => networkFaults.drop(id, nowUs),
);

function heldMessages(
  { raftGroup, node }: Omit<InboxAction<string>, "kind">,
  world: ActionWorld,
): MovingFlight[] {
  const group = raftPartitionOf(raftGroup, world)?.group;
  return [...world.network.inFlight]
    .filter(({ payload }) => payload.kind === "raft" && payload.group === group)
    .filter(({ to, heldAtUs }) => heldAtUs !== null && to.id === (node ?? to.id))
    .sort((one, other) => one.heldAtUs! - other.heldAtUs!);
}

/** Makes a leader send heartbeats, as if its heartbeat timer had expired. */
const heartbeat: ActionTable<MemberAction<"heartbeat">> = {
  fields: { node, raftGroup: optionalGroup },
  check: (action, world) => {
    const member = partitionLoopOf(action, world) ?? processOf(action.node, world).broker;
    return (
      mustRunGroup(action, world, "send") ??
      (member?.raft?.role === "leader"
        ? null
        : `n${action.node} is not a Raft leader, so it sends no heartbeats.`)
    );
  },
  take: ({ node, raftGroup }, world) =>
    world.step(processOf(node, world), { kind: "heartbeat", raftGroup }),
  describe: (_, { name }) => ({
    did: say`sent heartbeats from ${name}`,
    note: "A response makes the leader resend what that follower is missing.",
    isMinor: true,
  }),
  command: (_, name) => ({ name: `Heartbeat from ${name}`, short: "Heartbeat" }),
};

export const manualActions = { setManual, deliverInbox, dropInbox, heartbeat };
