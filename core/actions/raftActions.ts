import { capitalize } from "../base/richText.ts";
import { oneOf } from "../base/field.ts";
import { nodeId } from "../base/ids.ts";
import { say } from "../base/richText.ts";
import { READ_MODES } from "../broker/consensus/metadataRead.ts";
import type { ReadMode } from "../broker/consensus/metadataRead.ts";
import { label } from "./action.ts";
import type { ActionTable } from "./action.ts";
import { node, onOff, raftGroup } from "./fields.ts";
import { mustRunGroup, mustStep, mustVote, nodeActions, processOf } from "./nodeActions.ts";
import type { NodeAction } from "./nodeActions.ts";

/** Actions on Raft's reads, elections and membership. */

/** Reads the topic list from a node's replica of the metadata. */
export interface ReadMetadataAction {
  readonly kind: "readMetadata";
  readonly node: number;
  readonly mode: ReadMode;
}

const READ_WORDS: Readonly<Record<ReadMode, string>> = {
  local: "locally",
  readIndex: "with ReadIndex",
  lease: "with a lease",
};

const readMetadata: ActionTable<ReadMetadataAction> = {
  fields: { node, mode: oneOf(READ_MODES) },
  words: ["node", "mode"],
  isTraced: true,
  check: ({ node }, world) => mustVote(node, world) ?? mustStep(node, world, "read"),
  take: ({ node, mode }, world) =>
    world.step(processOf(node, world), { kind: "readMetadata", mode }),
  describe: ({ mode }, { name }) => ({
    did: say`read the topics on ${name} ${READ_WORDS[mode]}`,
    effect: say`${name} started a read`,
  }),
  command: ({ mode }, node) => ({
    name: `Read topics on ${node} ${READ_WORDS[mode]}`,
    short: READ_WORDS[mode],
  }),
};

/** Reads the last record from a node's replica of a partition. */
export interface ReadRecordAction extends Omit<ReadMetadataAction, "kind"> {
  readonly kind: "readRecord";
  /** A partition in "raft" mode, such as "orders-0". */
  readonly raftGroup: string;
}

const readRecord: ActionTable<ReadRecordAction> = {
  fields: { ...readMetadata.fields, raftGroup },
  words: ["node", "mode"],
  isTraced: true,
  check: (action, world) => mustRunGroup(action, world, "read"),
  take: ({ kind, node, mode, raftGroup }, world) =>
    world.step(processOf(node, world), { kind, mode, raftGroup }),
  describe: ({ mode }, { name }) => ({
    did: say`read the last record on ${name} ${READ_WORDS[mode]}`,
    effect: say`${name} started a read`,
  }),
  command: ({ mode }, node) => ({
    name: `Read the last record on ${node} ${READ_WORDS[mode]}`,
    short: READ_WORDS[mode],
  }),
};

/** Switches one of Raft's settings on every node. `notes` describes its effect when on and when off. */
function raftSwitch(
  control: "preVote" | "checkQuorum",
  name: string,
  notes: { readonly on: string; readonly off: string },
): ActionTable<SetPreVoteAction | SetCheckQuorumAction> {
  const state = (on: boolean): "on" | "off" => (on ? "on" : "off");
  return {
    fields: { on: onOff },
    isTraced: true,
    check: ({ on }, world) =>
      mustVote(1, world) ??
      (world.controls[control] === on ? `${capitalize(name)} is already ${state(on)}.` : null),
    take: ({ on }, { controls }) => {
      controls[control] = on;
    },
    describe: ({ on }) => ({ did: `turned ${name} ${state(on)}`, note: notes[state(on)] }),
    command: ({ on }) => ({ name: `Turn ${name} ${state(on)}` }),
  };
}

/** Turns pre-vote on or off for all later elections, on every node. */
export interface SetPreVoteAction {
  readonly kind: "setPreVote";
  readonly on: boolean;
}

const setPreVote: ActionTable<SetPreVoteAction> = raftSwitch("preVote", "pre-vote", {
  on: "A node increments its term only if a majority would vote for it.",
  off: "A node increments its term whenever its election timer expires.",
});

/** Turns CheckQuorum on or off, on every node. */
export interface SetCheckQuorumAction {
  readonly kind: "setCheckQuorum";
  readonly on: boolean;
}

const setCheckQuorum: ActionTable<SetCheckQuorumAction> = raftSwitch("checkQuorum", "CheckQuorum", {
  on: "A leader without a majority steps down, and a node that hears a leader ignores candidates.",
  off: "A leader stays until it sees a higher term, and every node considers every candidate.",
});

/** Like `addNode`, but the node stays a learner until it is promoted. */
const addLearner: ActionTable<{ readonly kind: "addLearner" }> = {
  fields: {},
  check: (_, world) =>
    world.options.controllerCount === undefined
      ? nodeActions.addNode.check!({ kind: "addNode" }, world)
      : "With controllerCount, a new node is an observer and cannot be promoted. Add a node instead.",
  take: (_, world) => {
    world.controls.heldLearners.add(nodeId(world.processes.length + 1));
    world.addNode();
  },
  describe: () => ({
    did: "added a learner",
    effect: "learner added",
    note: "It receives the log, but does not count toward a majority until you promote it.",
  }),
  command: () => ({ name: "Add a learner" }),
};

/** Lets the leader make a learner a voter, which it does once the learner has caught up. */
const promote: ActionTable<NodeAction<"promote">> = {
  fields: { node },
  isTraced: true,
  check: ({ node }, { controls }) =>
    controls.heldLearners.has(nodeId(node))
      ? null
      : `n${node} is not waiting for a promotion. Add a learner first.`,
  take: ({ node }, { controls }) => {
    controls.heldLearners.delete(nodeId(node));
  },
  describe: (_, { name }) => ({
    did: say`promoted ${name}`,
    effect: say`${name} may become a voter`,
    note: "The leader makes it a voter once it has caught up.",
  }),
  command: label("Promote"),
};

export const raftActions = {
  readMetadata,
  readRecord,
  setPreVote,
  setCheckQuorum,
  addLearner,
  promote,
};
