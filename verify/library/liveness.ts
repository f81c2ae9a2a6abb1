import { formatSeconds, nodeName } from "../../core/base/format.ts";
import type { NodeId } from "../../core/base/ids.ts";
import { isEqual } from "../../core/base/isEqual.ts";
import { maxElectionTicksOf } from "../../core/raft/config.ts";
import type { ActionBody } from "../../core/actions/actions.ts";
import type { Rule } from "../../core/invariants/checker.ts";
import { isMember, isVoter } from "../../core/invariants/duties/raftHost.ts";
import { isQuorum } from "../../core/invariants/raft/quorum.ts";
import {
  ENTRIES_APPLIED,
  LEADER_ELECTED,
  NO_NEEDLESS_WORK,
  READS_SERVED,
} from "../../core/invariants/rules.ts";
import type { LibraryCall } from "./calls.ts";
import type { Group, Incarnation } from "./incarnation.ts";
import type { LibraryOptions } from "./options.ts";

/** Progress that the group owes. */
interface PendingGoal {
  readonly rule: Rule;
  readonly text: string;
  readonly nodes: readonly NodeId[];
}

/** In election timeouts: the time for any change of state, and the time for all of them. */
const DEADLINE = { change: 12, all: 90 };
/** An election that faults or calls have caused starts within this many election timeouts. */
const AFTERMATH_TIMEOUTS = 5;

/** Checks that the nodes that are up and connected do all that Raft and their options allow. */
export class Liveness {
  readonly #world: Group;
  readonly #isTimely: boolean;
  /** The election timeouts since the last action, since the last change of state, and without a goal. */
  #sinceAction = 0;
  #sinceChange = 0;
  #sincePendingGoal = 0;
  #state = 0;
  /** Whether the last action was a read that a settled group must serve. */
  #owesRead = false;

  constructor(world: Group) {
    const { electionTicks, tickUs, checkProgress } = world.options;
    this.#world = world;
    this.#isTimely = isTimely(world.options);
    const check = (): void => {
      world.startTimer(electionTicks * tickUs, check);
      this.#check();
    };
    if (checkProgress && this.#isTimely) world.startTimer(electionTicks * tickUs, check);
  }

  acted(action: ActionBody | LibraryCall): void {
    const isRead = action.kind === "call" && action.method === "readIndex";
    this.#owesRead = isRead && this.#sincePendingGoal > 0;
    this.#sinceAction = this.#sinceChange = this.#sincePendingGoal = 0;
  }

  goal(): PendingGoal | null {
    const core = this.#core();
    const [leader] = core
      .filter(({ raft }) => raft.role === "leader")
      .sort((a, b) => b.raft.term - a.raft.term);
    if (leader !== undefined) return this.#leaderPendingGoal(leader, core);
    if (!canElect(core, this.#world)) return null;
    return { rule: LEADER_ELECTED, text: "A connected majority has had no leader", nodes: [] };
  }

  #check(): void {
    const world = this.#world;
    const goal = this.goal();
    const state = stateOf(world);
    this.#sinceChange = state === this.#state ? this.#sinceChange + 1 : 0;
    this.#sinceAction++;
    this.#state = state;
    if (this.#sincePendingGoal > AFTERMATH_TIMEOUTS && this.#sinceChange === 0 && this.#isWhole())
      world.report(NO_NEEDLESS_WORK, "A settled group changed its state without a cause.", {});
    this.#sincePendingGoal = goal === null && this.#isWhole() ? this.#sincePendingGoal + 1 : 0;
    if (goal === null || (this.#sinceChange < DEADLINE.change && this.#sinceAction < DEADLINE.all))
      return;
    const us = this.#sinceAction * world.options.electionTicks * world.options.tickUs;
    const text = `${goal.text}, ${formatSeconds(us)} after the last action.`;
    world.report(goal.rule, text, { nodes: goal.nodes });
  }

  /** Whether every member follows one leader, so that no change may occur without an action. */
  #isWhole(): boolean {
    const { processes, config } = this.#world;
    const core = this.#core();
    const leader = core.find(({ raft }) => raft.role === "leader")?.raft;
    return processes.every(
      ({ node, life }) =>
        !isMember(config, node) ||
        (core.includes(life!) &&
          life!.raft.term === leader?.term &&
          life!.raft.lead === leader.id &&
          life!.raft.applied === leader.lastIndex &&
          life!.flow.snapshotRequests.size === 0),
    );
  }

  /** The members that are up and connected. Empty if they are no quorum, or if a fault may prevent all progress. */
  #core(): Incarnation[] {
    const world = this.#world;
    const { config, faults } = world;
    if (!this.#isTimely || faults.links.length > 0) return [];
    const lateUs = world.nowUs + world.options.latencyMaxUs + world.options.tickUs;
    if (world.flights().some((one) => one.heldAtUs !== null || one.arrivesAtUs > lateUs)) return [];
    const lives = world.processes.flatMap(({ node, life }) =>
      life === null || faults.cuts.some(({ nodes }) => nodes.includes(node)) ? [] : life,
    );
    if (lives.some((life) => life.heldStages.size > 0 || isDisruptive(life, world))) return [];
    const core = lives.filter(({ raft }) => isMember(config, raft.id));
    return isQuorum(config, isIn(core)) ? core : [];
  }

  #leaderPendingGoal(leader: Incarnation, core: readonly Incarnation[]): PendingGoal | null {
    const { raft, settings, member, flow } = leader;
    const { confState } = member;
    // A node that waits for a snapshot acknowledges nothing, and the snapshot may need its acknowledgment.
    const isWaiting = ({ raft: { id }, requests }: Incarnation): boolean =>
      Math.max(requests.requestedSnapshot, flow.snapshotRequests.get(id) ?? 0) > raft.applied;
    // Without these options, a node ignores a leader of an earlier term instead of deposing it.
    const isDeaf = ({ raft: { term }, settings: { preVote, checkQuorum } }: Incarnation): boolean =>
      term > raft.term && !preVote && !checkQuorum;
    const followers = core.filter(
      (each) => isMember(confState, each.raft.id) && !isWaiting(each) && !isDeaf(each),
    );
    const voters = [...confState.voters, ...confState.votersOutgoing];
    const isReached = isIn(followers);
    if (settings.groupCommit ? !voters.every(isReached) : !isQuorum(confState, isReached))
      return null;
    const owes = (rule: Rule, { id }: { id: NodeId }, text: string): PendingGoal => {
      return { rule, text: `${nodeName(id)} ${text}`, nodes: [id] };
    };
    for (const { raft: each, requests } of followers) {
      if (each.term !== raft.term || each.lead !== raft.id)
        return owes(LEADER_ELECTED, each, `does not follow ${nodeName(raft.id)}`);
      if (each.applied !== raft.lastIndex)
        return owes(ENTRIES_APPLIED, each, `has not applied entry ${raft.lastIndex}`);
      if (requests.requestedSnapshot > 0)
        return owes(ENTRIES_APPLIED, each, "has not got the snapshot that it requested");
    }
    if (raft.status().leadTransferee > 0)
      return owes(ENTRIES_APPLIED, raft, "has not ended its leadership transfer");
    const read = this.#world.reads.latest;
    if (this.#owesRead && read?.isServed === false && isReached(read.node))
      return owes(READS_SERVED, { id: read.node }, "has not confirmed its read");
    return null;
  }
}

/** Changes when a node makes progress, but not with heartbeats. */
export function stateOf({ processes }: Group): number {
  let hash = 0;
  for (const { life, synced } of processes) {
    hash = Math.imul(hash, 1_000_003);
    if (life === null) continue;
    const { term, lastIndex, lead, commit, applied } = life.raft;
    hash += 7 * term + 131 * lastIndex + 8_191 * lead + 61 * commit + 3_719 * applied;
    hash += 17 * synced.lastIndex + 257 * synced.term;
  }
  return hash | 0;
}

/** A node that is no longer a voter, but does not know it or still leads. An operator must stop it. */
export function isDisruptive({ raft, member }: Incarnation, { config }: Group): boolean {
  if (raft.role === "leader") return !isVoter(config, raft.id);
  return !isMember(config, raft.id) && isVoter(member.confState, raft.id);
}

/** Elections need random timeouts, and heartbeats that arrive well before them. */
function isTimely(options: LibraryOptions): boolean {
  const { electionTicks, heartbeatTicks, tickUs } = options;
  const roundTripUs = 2 * (options.latencyMaxUs + 4 * options.syncMaxUs);
  const isRandom = maxElectionTicksOf(options) >= electionTicks + 3;
  return isRandom && roundTripUs < (electionTicks - heartbeatTicks - 1) * tickUs;
}

function canElect(core: readonly Incarnation[], { config, options }: Group): boolean {
  const voters = core.filter(({ raft }) => isVoter(config, raft.id));
  const knowing = voters.filter(({ member }) => isEqual(member.confState, config));
  // A voter that does not know the configuration may wait for the votes of removed nodes (etcd#12359).
  const canLearn = options.commitInVotes && config.voters.every(isIn(voters));
  if (knowing.length === 0 || (knowing.length < voters.length && !canLearn)) return false;
  const priorityOf = ({ settings }: Incarnation): number => settings.priority ?? 0;
  const lastTerm = ({ raft }: Incarnation): number => Number(raft.termAt(raft.lastIndex));
  const beats = (a: Incarnation, b: Incarnation): boolean =>
    (lastTerm(a) - lastTerm(b) || a.raft.lastIndex - b.raft.lastIndex) >= 0 &&
    (a.raft.lastIndex > b.raft.lastIndex || priorityOf(a) >= priorityOf(b));
  return voters.some((a) => isQuorum(config, isIn(voters.filter((b) => beats(a, b)))));
}

const isIn =
  (lives: readonly Incarnation[]) =>
  (id: NodeId): boolean =>
    lives.some(({ raft }) => raft.id === id);
