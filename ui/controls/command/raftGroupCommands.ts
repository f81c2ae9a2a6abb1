import type { FlightView, NodeView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { does, firstReason, forAction } from "./command.ts";
import type { Command } from "./command.ts";
import { toggled } from "./draftCommands.ts";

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
    ...Object.values(world.nodes).map(heartbeatCommand),
    {
      id: "chooseVoters",
      name: "Change the voters to … (for example n1 n4 n5)",
      short: "Change the voters",
      words: "members configuration joint",
      section: "raft",
      disabledReason: null,
      does: [{ kind: "palette", text: "Change the voters to " }],
    },
  ];
}

const heartbeatCommand = ({ id, name, role }: NodeView): Command => ({
  id: `heartbeat:${name}`,
  ...forAction({ kind: "heartbeat", node: id }),
  section: "raft",
  disabledReason: firstReason([role !== "leader", `${name} is not a Raft leader.`]),
});

/** The commands that Manual mode adds to a node's menu. */
export function manualCommands(name: string, state: PageState): readonly Command[] {
  const node = state.world?.nodes[name];
  if (node === undefined || !state.world?.raft.followed?.isManual) return [];
  return [...inboxCommands(name, state), heartbeatCommand(node)];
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

/** The followed group's voters once the change in progress is complete. */
export function chosenVoters({ world, followed }: PageState): readonly string[] {
  const partition = world?.partitions[followed ?? ""];
  return partition?.replicas.filter((name) => !partition.removingReplicas.includes(name)) ?? [];
}

/** Replaces the followed group's voters. */
export function votersCommand(names: readonly string[], state: PageState): Command {
  const { world, followed } = state;
  const sorted = names.toSorted();
  const nodes = sorted.flatMap((name) => world?.nodes[name]?.id ?? []);
  const unknown = sorted.find((name) => world?.nodes[name] === undefined);
  return {
    id: "setVoters",
    ...forAction({ kind: "setVoters", raftGroup: followed ?? "", nodes }, sorted.join(", ")),
    words: "member configuration joint",
    section: "member",
    disabledReason: firstReason(
      [followed === null, "Follow the Raft group of a partition first."],
      [unknown !== undefined, `There is no node ${unknown}.`],
      [nodes.length === 0, "A Raft group needs at least one voter."],
      [sorted.join() === chosenVoters(state).toSorted().join(), "These voters are already chosen."],
    ),
  };
}

/** Adds a node to the followed group's voters, or removes it. */
export function voterCommands(name: string, state: PageState): readonly Command[] {
  if (state.followed === null) return [];
  const voters = chosenVoters(state);
  const label = voters.includes(name)
    ? { name: `Remove ${name} from the voters`, plainName: `Remove ${name}` }
    : { name: `Add ${name} to the voters` };
  return [{ ...votersCommand(toggled(voters, name), state), id: `voter:${name}`, ...label }];
}
