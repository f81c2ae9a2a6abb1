import { NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { ClusterMetadata } from "../../metadata/clusterMetadata.ts";
import { majorityOf } from "../../metadata/majority.ts";
import { message } from "../../raft/index.ts";
import type { ProgressStatus } from "../../raft/index.ts";
import type { QuiescentGroup } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { nodeOfMember } from "../consensus/memberId.ts";
import type { Outbox } from "../outbox.ts";
import { isObsolete } from "./membershipPlan.ts";
import type { PartitionGroup, StoppedTimers } from "./partitionGroup.ts";

interface QuiescenceParts {
  readonly config: BrokerConfig;
  readonly out: Outbox;
  readonly metadata: () => ClusterMetadata;
}

/**
 * Stops the timers of idle Raft groups, and replaces their heartbeats with one request to each broker. A group
 * that resumes first gets the ticks since its last contact, so elections and CheckQuorum are not delayed.
 */
export class Quiescence {
  readonly #parts: QuiescenceParts;
  /** The number of completed ticks. */
  #now = 0;
  /** The tick of each broker's last `groupHeartbeat` response. */
  readonly #respondedAt = new Map<NodeId, number>();

  constructor(parts: QuiescenceParts) {
    this.#parts = parts;
  }

  /** Whether this tick must visit the group, which for a quiescent one is about once per election timeout. */
  isDue({ stoppedTimers }: PartitionGroup): boolean {
    return stoppedTimers === null || this.#now >= stoppedTimers.dueAtTick;
  }

  /** Stops or restarts the timers of a group that is due. Call before they are ticked. */
  update(group: PartitionGroup): void {
    const stopped = group.stoppedTimers;
    if (stopped === null) return this.#quiesceLeader(group);
    stopped.dueAtTick = this.#deadlineAfter(this.#lastContact(stopped));
    if (this.#now >= stopped.dueAtTick) this.resume(group);
  }

  /** Call after the groups have been visited. */
  completeTick(groups: ReadonlyMap<unknown, PartitionGroup>): void {
    if (this.#sendsHeartbeats) this.#sendHeartbeats(groups.values());
    this.#now++;
  }

  /** Restarts the timers if they are stopped, and otherwise keeps them running for another `quiesceTicks`. */
  resume(group: PartitionGroup): void {
    const { stoppedTimers: stopped, loop } = group;
    group.activeAtTick = this.#now;
    if (stopped === null) return;
    group.stoppedTimers = null;
    if (!loop.isManual) loop.resume(this.#now - this.#lastContact(stopped));
  }

  responded(node: NodeId): void {
    this.#respondedAt.set(node, this.#now);
  }

  /** Handles one group of a `groupHeartbeat` request. Returns false if this member needs the leader's own messages. */
  follow(group: PartitionGroup, from: NodeId, { term, commit }: QuiescentGroup): boolean {
    const { raft, loop, stoppedTimers: stopped } = group;
    if (raft.role !== "follower" || raft.term !== term || nodeOfMember(raft.lead) !== from)
      return false;
    const isCurrent = commit !== NO_INDEX && commit === raft.commit;
    if (stopped !== null && isCurrent) {
      stopped.sinceTick = this.#now;
      return true;
    }
    if (isObsolete(this.#parts.metadata(), group.metadata, raft.lead)) return false;
    const mayQuiesce = isCurrent && isSettled(group);
    this.resume(group);
    // This resets the election timer, which later requests then need not do.
    loop.step({ ...message("MsgHeartbeat", raft.id), from: raft.lead, term: raft.term });
    if (mayQuiesce) this.#stopTimers(group, null);
    return mayQuiesce;
  }

  #quiesceLeader(group: PartitionGroup): void {
    const { electionTicks, quiesceTicks = electionTicks } = this.#parts.config;
    const idleTicks = this.#now - group.activeAtTick + 1;
    if (idleTicks < quiesceTicks || !this.#sendsHeartbeats) return;
    if (reasonToRun(group) !== null) return;
    const { id, term, commit, progress } = group.raft.status();
    const others = progress.filter((member) => member.id !== id);
    const listed = others.map((member): [NodeId, QuiescentGroup] => [
      nodeOfMember(member.id),
      { group: group.group, term, commit: isUpToDate(member, commit) ? commit : NO_INDEX },
    ]);
    this.#stopTimers(group, new Map(listed));
  }

  #stopTimers(group: PartitionGroup, followers: StoppedTimers["followers"]): void {
    const dueAtTick = this.#deadlineAfter(this.#now);
    group.stoppedTimers = { sinceTick: this.#now, dueAtTick, followers };
  }

  /** A leader quiesces only in such a tick, so that its followers miss no heartbeat. */
  get #sendsHeartbeats(): boolean {
    return this.#now % this.#parts.config.heartbeatTicks === 0;
  }

  #sendHeartbeats(groups: Iterable<PartitionGroup>): void {
    const lists = new Map<NodeId, QuiescentGroup[]>();
    for (const { stoppedTimers } of groups) {
      stoppedTimers?.followers?.forEach((listed, node) =>
        cached(lists, node, () => []).push(listed),
      );
    }
    for (const [node, list] of lists)
      this.#parts.out.sendRequest(node, { api: "groupHeartbeat", groups: list });
  }

  /** The last tick at which the timers ran, the leader listed the group, or a quorum responded. */
  #lastContact({ sinceTick, followers }: StoppedTimers): number {
    if (followers === null) return sinceTick;
    const ticks = [this.#now];
    for (const node of followers.keys()) ticks.push(this.#respondedAt.get(node) ?? 0);
    const quorum = ticks.sort((a, b) => b - a).slice(0, majorityOf(ticks.length));
    return Math.max(sinceTick, Math.min(...quorum));
  }

  /** The tick that completes an election timeout. */
  #deadlineAfter(tick: number): number {
    return tick + this.#parts.config.electionTicks - 1;
  }
}

type ReasonToRun =
  | "notLeading"
  | "changingMembers"
  | "copying"
  | "unsettled"
  | "noQuorum"
  | "memberBehind"
  | "transferring";

/** Why a member must not quiesce its group, however long it has had no input; null if it may. */
export function reasonToRun(group: PartitionGroup): ReasonToRun | null {
  if (!group.isReadable) return "notLeading";
  if (!group.leadership.areMembersCurrent) return "changingMembers";
  if (group.memberSnapshots.isCopying) return "copying";
  if (!isSettled(group)) return "unsettled";
  const { id, commit, progress, leadTransferee } = group.raft.status();
  // Only active members count, so that one that is down cannot keep the group busy.
  const active = progress.filter((member) => member.id !== id && member.recentActive);
  if (1 + active.length < majorityOf(progress.length)) return "noQuorum";
  if (!active.every((member) => isUpToDate(member, commit))) return "memberBehind";
  return leadTransferee === NO_NODE ? null : "transferring";
}

function isUpToDate({ state, match }: ProgressStatus, commit: Index): boolean {
  return state === "replicate" && match === commit;
}

/** Whether the member has applied its whole log, and has nothing to write or send. */
function isSettled({ raft, loop }: PartitionGroup): boolean {
  const isBusy = loop.openReady !== null || raft.hasReady();
  return raft.applied === raft.lastIndex && !isBusy && !loop.isManual;
}
