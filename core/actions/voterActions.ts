/** Actions on the voters of a partition's Raft group, which client 1 changes by reassigning the partition. */
import { nodeId } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { say } from "../base/richText.ts";
import { targetOf } from "../metadata/clusterMetadata.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import type { ActionTable, ActionWorld } from "./action.ts";
import { nodes, raftGroup } from "./fields.ts";
import { nodeActions, noGroup, raftPartitionOf } from "./nodeActions.ts";

/** Replaces a group's voters. New ones catch up as learners, and a joint configuration then swaps them in. */
export interface SetVotersAction {
  readonly kind: "setVoters";
  /** A partition in "raft" mode, such as "orders-0". */
  readonly raftGroup: string;
  readonly nodes: readonly number[];
}

const setVoters: ActionTable<SetVotersAction> = {
  fields: { raftGroup, nodes },
  words: ["raftGroup", "nodes"],
  check: ({ raftGroup, nodes }, world) => {
    const partition = raftPartitionOf(raftGroup, world);
    if (partition === undefined) return noGroup(raftGroup);
    if (nodes.length === 0) return "A Raft group needs at least one voter.";
    const repeated = nodes.find((node, at) => nodes.indexOf(node) < at);
    if (repeated !== undefined) return `n${repeated} is listed twice. Name each voter once.`;
    const target = targetOf(partition);
    const isSame = target.length === nodes.length && target.every((node) => nodes.includes(node));
    return isSame ? "These voters are already chosen. Add or remove one." : obstacleOf(world);
  },
  take: ({ raftGroup, nodes }, world) => reassign(raftGroup, () => nodes, world),
  describe: (_, { name }) => ({
    did: say`asked to change the voters to ${name}`,
    effect: "change of voters requested",
    note: "The leader makes the change through its log, and new voters first catch up as learners.",
  }),
  command: (_, names) => ({ name: `Change the voters to ${names}` }),
};

/** Like `addNode`, and the new node then joins the group. */
export interface AddVoterAction extends Pick<SetVotersAction, "raftGroup"> {
  readonly kind: "addVoter";
}

const ADD_NODE = { kind: "addNode" } as const;

const addVoter: ActionTable<AddVoterAction> = {
  fields: { raftGroup },
  check: ({ raftGroup }, world) =>
    raftPartitionOf(raftGroup, world)
      ? (nodeActions.addNode.check!(ADD_NODE, world) ?? obstacleOf(world))
      : noGroup(raftGroup),
  take: ({ raftGroup }, world) => {
    const node = world.processes.length + 1;
    const onDone = (): void => reassign(raftGroup, (voters) => [...voters, node], world);
    world.addNode({ onDone, findController: () => controllerOf(world) });
  },
  describe: (_, target) => nodeActions.addNode.describe(ADD_NODE, { ...target, isObserver: false }),
};

/** The request goes through the metadata group. */
function obstacleOf({ processes, clients }: ActionWorld): string | null {
  // A change is derived from the committed voters, so it would undo one that is still on its way.
  if (clients.hasOpenCommand)
    return "An earlier change has not reached the cluster yet. Let time run, and try again.";
  const members = mostUpToDateBroker(processes)?.raft?.status().confState.voters ?? [];
  const active = processes.filter(
    ({ node, state, isPaused }) => members.includes(node) && state === "running" && !isPaused,
  );
  return 2 * active.length > members.length
    ? null
    : "Changing the voters needs a majority of the metadata log's voters to be running. Restart or resume more of them.";
}

function controllerOf({ processes }: ActionWorld): NodeId | null {
  const leaders = processes.flatMap(({ broker }) =>
    broker?.raft?.role === "leader" ? broker.raft : [],
  );
  return leaders.sort((a, b) => b.term - a.term)[0]?.id ?? null;
}

function reassign(
  name: string,
  change: (voters: readonly number[]) => readonly number[],
  world: ActionWorld,
): void {
  const found = raftPartitionOf(name, world);
  if (found === undefined) return;
  const { topic, partition } = found;
  const replicas = change(targetOf(found)).map(nodeId);
  world.clients.invoke({
    kind: "admin",
    command: { kind: "reassign", topic, partition, replicas },
    findController: () => controllerOf(world),
  });
}

export const voterActions = { setVoters, addVoter };
