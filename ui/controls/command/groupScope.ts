/** A command acts on the Raft group on screen, or is not offered. */
import type { ActionBody } from "@chronik/core/view";
import type { PageState, ProduceByKey, Selection } from "../../page.ts";
import { leaderOf } from "../../scenes/cluster/group.ts";
import type { Command, Effect } from "./command.ts";

type PageAction = ActionBody | ProduceByKey;

/**
 * The target of an action. "group" reaches whichever group is followed, if only through its machines or network.
 * "kafka" is not offered in the paper's scenarios, and "metadata" is offered only while that group is followed.
 */
type Scope = "group" | "kafka" | "metadata";

/** Rewrites an action for the followed partition. */
type Aim<Action> = (action: Action, raftGroup: string, state: PageState) => PageAction;

const IN_GROUP = [
  "group",
  <Action>(action: Action, raftGroup: string) => ({ ...action, raftGroup }),
] as const;

const SCOPES: {
  readonly [Kind in PageAction["kind"]]: readonly [
    Scope,
    Aim<Extract<PageAction, { kind: Kind }>>?,
  ];
} = {
  timeOut: IN_GROUP,
  heartbeat: IN_GROUP,
  holdStage: IN_GROUP,
  snapshot: IN_GROUP,
  produce: [
    "group",
    (action, raftGroup, state) =>
      `${action.topic}-${action.partition}` === raftGroup ? toLeader(action, state) : action,
  ],
  resend: ["group", (action, _, state) => toLeader(action, state)],
  readMetadata: ["metadata", (action, raftGroup) => ({ ...action, kind: "readRecord", raftGroup })],
  addNode: ["metadata"],
  addLearner: ["metadata"],
  promote: ["metadata"],
  kill: ["group"],
  killProcess: ["group"],
  restart: ["group"],
  powerCut: ["group"],
  powerOn: ["group"],
  pause: ["group"],
  resume: ["group"],
  skewClock: ["group"],
  repair: ["group"],
  diskFault: ["group"],
  limitDisk: ["group"],
  tear: ["group"],
  failSync: ["group"],
  flipBit: ["group"],
  wipeDisk: ["group"],
  backUpDisk: ["group"],
  restoreDisk: ["group"],
  cut: ["group"],
  heal: ["group"],
  setLink: ["group"],
  setNetwork: ["group"],
  dropMessage: ["group"],
  holdMessage: ["group"],
  delayMessage: ["group"],
  releaseMessage: ["group"],
  deliverMessage: ["group"],
  duplicateMessage: ["group"],
  setPreVote: ["group"],
  setCheckQuorum: ["group"],
  setManual: ["group"],
  deliverInbox: ["group"],
  dropInbox: ["group"],
  readRecord: ["group"],
  setVoters: ["group"],
  addVoter: ["group"],
  injectFault: ["group"],
  removeFault: ["group"],
  clearFaults: ["group"],
  disconnect: ["group"],
  removeNode: ["kafka"],
  shutDown: ["kafka"],
  handOver: ["kafka"],
  consume: ["kafka"],
  createTopic: ["kafka"],
  setRetention: ["kafka"],
  deleteTopic: ["kafka"],
  retireTopic: ["kafka"],
  admin: ["kafka"],
  startProducer: ["kafka"],
  startConsumer: ["kafka"],
  stopClient: ["kafka"],
  setLoad: ["kafka"],
  setWork: ["kafka"],
  restartClient: ["kafka"],
  rebalance: ["kafka"],
  resetOffsets: ["kafka"],
  expireMember: ["kafka"],
  ageSession: ["kafka"],
  moveWallClock: ["kafka"],
  syncWallClock: ["kafka"],
  advanceTime: ["kafka"],
  cleanLogs: ["kafka"],
  advertise: ["kafka"],
  startTest: ["kafka"],
  connect: ["kafka"],
  send: ["kafka"],
  close: ["kafka"],
  rejectClient: ["kafka"],
  startTransactionalProducer: ["kafka"],
  startProcessor: ["kafka"],
  beginTransaction: ["kafka"],
  produceInTransaction: ["kafka"],
  sendOffsetsToTransaction: ["kafka"],
  commitTransaction: ["kafka"],
  abortTransaction: ["kafka"],
};

/** In Manual mode, the client's own search for the leader needs timers, and would outlast the step. */
function toLeader<Action extends { readonly node: number | null }>(
  action: Action,
  { world }: PageState,
): Action {
  if (!world?.raft.followed?.isManual) return action;
  return { ...action, node: action.node ?? leaderOf(Object.values(world.nodes))?.id ?? null };
}

/** Aims an action at the followed group, so that no button has to. */
export function aimedAction(action: PageAction, state: PageState): PageAction {
  const aim = SCOPES[action.kind][1] as Aim<PageAction> | undefined;
  return state.followed === null || aim === undefined ? action : aim(action, state.followed, state);
}

const isKafkaScene = (selection: Selection | null): boolean =>
  ["partition", "group", "transaction", "writes", "faults"].includes(selection?.kind ?? "");

/** Whether the screen shows only the Raft of the paper. A link or a key can still open one of Kafka's scenes. */
export const isPlain = ({ world, selection }: PageState): boolean =>
  world?.raft.followed?.isPlain === true && !isKafkaScene(selection);

function scopeOf(effect: Effect): Scope {
  if (effect.kind === "why") return effect.ref.startsWith("partition:") ? "kafka" : "group";
  if (effect.kind !== "intent") return "group";
  const { intent } = effect;
  if (intent.kind === "act") return SCOPES[intent.action.kind][0];
  if (intent.kind === "select") return isKafkaScene(intent.selection) ? "kafka" : "group";
  return ["startClient", "command", "inspect", "follow"].includes(intent.kind) ? "kafka" : "group";
}

/** The commands to list for the group on screen, under the names that they have there. */
export function groupScoped(commands: readonly Command[], state: PageState): readonly Command[] {
  if (state.followed === null) return commands;
  return commands.flatMap((command) => {
    const { plainName, does } = command;
    const scopes = does.map(scopeOf);
    if (scopes.includes("metadata")) return [];
    if (!isPlain(state)) return command;
    if (scopes.includes("kafka") || plainName === null) return [];
    return plainName === undefined ? command : { ...command, name: plainName, short: plainName };
  });
}
