import type { FlightView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { does, firstReason, forAction } from "./command.ts";
import type { Command } from "./command.ts";

/** The partitions whose Raft group the page can follow. A lesson keeps its own, and real brokers report none. */
export function raftPartitions({ world, realBrokers, lesson }: PageState): readonly string[] {
  if (world === null || realBrokers != null || lesson !== null) return [];
  return world.partitionNames.filter((name) => world.partitions[name]?.mode === "raft");
}

/** The followed group's messages to a node: the held ones in the order of delivery, then those on their way. */
export function messagesTo(node: string, { world }: PageState): readonly FlightView[] {
  const dueUs = ({ heldAtUs, arrivesAtUs }: FlightView): number => heldAtUs ?? arrivesAtUs;
  return (world?.flights ?? [])
    .filter(({ to, group, lostAtUs }) => to === node && group !== undefined && lostAtUs === null)
    .filter(({ heldAtUs, arrivesAtUs }) => heldAtUs !== null || arrivesAtUs > world!.nowUs)
    .sort((one, other) => dueUs(one) - dueUs(other));
}

/** Commands that choose a Raft group, and those of Manual mode. */
export function raftGroupCommands(state: PageState): readonly Command[] {
  const { followed: raftGroup, world } = state;
  const partitions = raftPartitions(state);
  const follows = (partitions.length === 0 ? [] : [null, ...partitions]).map(
    (partition): Command => ({
      id: `follow:${partition ?? ""}`,
      name: `Follow Raft group ${partition ?? "metadata"}`,
      words: "board log",
      section: "raft",
      isOn: partition === raftGroup,
      disabledReason: null,
      does: does({ kind: "follow", partition }),
    }),
  );
  if (raftGroup === null || world === null) return follows;
  const on = world.raft.followed?.isManual !== true;
  return [
    ...follows,
    {
      id: "manual",
      ...forAction({ kind: "setManual", raftGroup, on }),
      words: "timers inbox step",
      section: "raft",
      disabledReason: null,
    },
    ...[null, ...world.nodeNames].flatMap((node) => inboxCommands(node, state)),
    ...Object.values(world.nodes).map(({ id, name, role }): Command => ({
      id: `heartbeat:${name}`,
      ...forAction({ kind: "heartbeat", node: id }),
      section: "raft",
      disabledReason: firstReason([role !== "leader", `${name} is not a Raft leader.`]),
    })),
  ];
}

/** Delivers or drops one node's inbox, or with null all of them. */
export function inboxCommands(name: string | null, state: PageState): readonly Command[] {
  const { followed: raftGroup, world } = state;
  if (raftGroup === null || world === null) return [];
  const node = world.nodes[name ?? ""]?.id;
  const messages = (name === null ? world.nodeNames : [name]).flatMap((one) =>
    messagesTo(one, state),
  );
  const isEmpty = messages.every(({ heldAtUs }) => heldAtUs === null);
  const commands = (["deliverInbox", "dropInbox"] as const).map((kind) => ({
    id: `${kind}:${name ?? ""}`,
    ...forAction({ kind, raftGroup, ...(node !== undefined && { node }) }),
  }));
  if (name === null)
    commands.push({
      id: "untilQuiet",
      ...forAction({ kind: "deliverInbox", raftGroup, untilQuiet: true }),
    });
  return commands.map((command) => ({
    ...command,
    words: "inbox messages manual",
    section: "raft",
    disabledReason: firstReason([isEmpty, "No message is waiting."]),
  }));
}
