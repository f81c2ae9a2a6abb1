import { READY_STAGE_TITLES } from "@chronik/core/view";
import type { NodeView, ReadyItemView, ReadyStage, ReadyView, VoteView } from "@chronik/core/view";
import { conditionText } from "../marks/condition.ts";
import { COMMIT_CHIP, entryChips, messageChips, voteChip } from "./chips.ts";
import type { Chip } from "./chips.ts";

export const PART_NAMES = [
  "messages",
  "entries",
  "hardState",
  "persistedMessages",
  "committedEntries",
] as const;

export type PartName = (typeof PART_NAMES)[number];

/** "staged" has left the Ready and waits at the barrier. "lost" was discarded by a crash. */
export type Progress = "pending" | "staged" | "done" | "lost";

export interface Part {
  readonly chips: readonly Chip[];
  readonly progress: Progress;
}

export interface Step {
  readonly stage: ReadyStage;
  readonly state: "todo" | "here" | "done" | "crashed";
  readonly isHeld: boolean;
}

export type Fsync = "needless" | "pending" | "running" | "done" | "interrupted";

/** The contents of the Ready scene, independent of its size. */
export interface ReadyPicture {
  /** Describes the node. Alternatives are listed from the longest to the shortest, here and below. */
  readonly role: readonly string[];
  readonly status: readonly string[];
  readonly heading: string;
  /** Whether the process is down, and has lost everything in memory. */
  readonly isWiped: boolean;
  readonly steps: readonly Step[];
  readonly parts: Readonly<Record<PartName, Part>>;
  readonly fsync: Fsync;
  readonly waiting: readonly Chip[];
  /** Whether raft-rs would panic in `advance`: a node that is not the leader has new messages. */
  readonly wouldPanic: boolean;
}

export type LeaderName = "leader" | "controller";

export function roleName({ role }: NodeView, leader: LeaderName): string {
  if (role === "leader") return leader;
  return role === "preCandidate" ? "pre-candidate" : role;
}

/** `leader` is the name for the Raft leader, which is the controller wherever partitions have leaders too. */
export function readyPicture(
  node: NodeView,
  ready: ReadyView,
  lastIndex: number,
  leader: LeaderName,
): ReadyPicture {
  const isInterrupted = ready.interrupted !== null;
  const { stages } = ready.interrupted ?? ready;
  const fsync = fsyncOf(ready);
  const stage = (name: ReadyStage) => stages.find((each) => each.name === name);
  const items = (name: ReadyStage): readonly ReadyItemView[] => stage(name)?.items ?? [];
  const progressOf = (isDone: boolean, isStaged = false): Progress => {
    if (isDone) return "done";
    if (isInterrupted) return "lost";
    return isStaged ? "staged" : "pending";
  };
  const isPast = (name: ReadyStage): boolean => stage(name)?.state === "done";
  const entries = items("persist").filter(({ kind }) => kind !== "hardState");
  const vote = items("persist").find(({ kind }) => kind === "hardState")?.vote;
  const areEntriesOnDisk = isInterrupted ? entries.every((one) => one.durable) : isPast("persist");
  const isVoteOnDisk = isSameVote(vote, ready.durableVote);
  const isOnlyCommitNew = isVoteOnDisk && !isInterrupted && !isPast("persist");
  const isSyncing = fsync === "running";
  const unwritten = Array.from({ length: ready.waitingEntries }, (_, at) => ({
    index: lastIndex - ready.waitingEntries + 1 + at,
    term: node.term,
  }));
  return {
    role: roleOf(node, leader),
    status: nodeStatus(node, ready),
    heading: headingOf(node, ready),
    isWiped: node.process === "crashed",
    steps: stages.map(({ name, state, isHeld }) => ({
      stage: name,
      state:
        state === "here" ? (isInterrupted ? "crashed" : "here") : isPast(name) ? "done" : "todo",
      isHeld,
    })),
    parts: {
      messages: { chips: messageChips(items("send")), progress: progressOf(isPast("send")) },
      entries: {
        chips: entryChips(entries, senderOf(items("sendAfter"))),
        progress: progressOf(areEntriesOnDisk, isSyncing),
      },
      hardState: {
        chips: vote === undefined ? [] : [isOnlyCommitNew ? COMMIT_CHIP : voteChip(vote)],
        progress: progressOf(isVoteOnDisk && !isOnlyCommitNew, isSyncing),
      },
      persistedMessages: {
        chips: messageChips(items("sendAfter")),
        progress: progressOf(isPast("sendAfter"), isSyncing || isPast("persist")),
      },
      // A crash does not lose committed entries: the node applies them again.
      committedEntries: {
        chips: entryChips(items("apply")),
        progress: isPast("apply") ? "done" : "pending",
      },
    },
    fsync,
    waiting: [
      ...entryChips(unwritten, senderOf(ready.waitingMessages)),
      ...messageChips(ready.waitingMessages.filter(({ flight }) => flight?.kind !== "heartbeat")),
    ],
    wouldPanic: node.role !== "leader" && ready.waitingMessages.length > 0,
  };
}

/** Whether the Ready denies a vote. */
export const isDenial = ({ parts }: ReadyPicture): boolean =>
  parts.persistedMessages.chips.some(({ key }) => key.startsWith("message:vote:true"));

/** A node acknowledges entries to the leader that sent them. */
const senderOf = (messages: readonly ReadyItemView[]): string | undefined =>
  messages.findLast(({ flight }) => flight?.kind === "append" && flight.answer)?.flight?.to;

const isSameVote = (one: VoteView | undefined, other: VoteView | null): boolean =>
  one?.term === other?.term && one?.votedFor === other?.votedFor;

function fsyncOf(ready: ReadyView): Fsync {
  const { stages, gate } = ready.interrupted ?? ready;
  const persist = stages.find(({ name }) => name === "persist");
  if (gate === null) return "needless";
  if (persist?.state === "done") return "done";
  if (ready.interrupted !== null) return gate.state === "writing" ? "interrupted" : "pending";
  // The write may be queued behind another one, in which case the gate has not started.
  const isWritten = gate.state === "writing" || (persist?.state === "here" && !persist.isHeld);
  return isWritten ? "running" : "pending";
}

function roleOf(node: NodeView, leader: LeaderName): readonly string[] {
  if (node.process !== "running") return [];
  if (node.membership === "standalone") return ["which runs without Raft", "standalone"];
  const role = roleName(node, leader);
  const phrase = `${node.role === "leader" ? "the" : "a"} ${role}`;
  return [`${phrase} in term ${node.term}`, `${role}, term ${node.term}`, role];
}

/** Whether the node is a leader without a fault, whose status is its commit index. */
export const isLeading = (node: NodeView): boolean =>
  node.role === "leader" && conditionText(node) === null && !node.isolated;

function nodeStatus(node: NodeView, { stages }: ReadyView): readonly string[] {
  const condition = conditionText(node) ?? (node.isolated ? "isolated" : null);
  if (condition !== null) return [condition];
  const held = stages.find(({ isHeld, state }) => isHeld && state === "here");
  const hold = held === undefined ? [] : [`held before ${READY_STAGE_TITLES[held.name]}`];
  if (!isLeading(node)) return held === undefined ? [] : [...hold, "held"];
  const commit = `commit index ${node.commit}`;
  return [[commit, ...hold].join(", "), commit, `commit ${node.commit}`];
}

function headingOf(node: NodeView, { interrupted, open, number, stages }: ReadyView): string {
  if (interrupted !== null) return "discarded by the crash";
  if (node.process === "crashed") return "none, because the crash wiped Raft’s memory";
  if (open && stages.at(-1)?.state === "here") return "handled, but still open until advance()";
  if (open) return "one batch of work from Raft";
  return number === 0 ? "none is open" : "finished";
}
