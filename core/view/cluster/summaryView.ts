import { nodeName } from "../narration/richText.ts";
import type { SummaryView } from "../model/world.ts";
import type { MemberProcess } from "./followedGroup.ts";

/** The part of `EventContext` that knows the network's faults. */
interface Reach {
  effectiveLeader(): number | null;
  isConnected(node: number, peer: number): boolean;
}

/**
 * Returns the running leader in the highest term of any running node, or null. With `context`, the terms of
 * nodes that are cut off from a leader with a majority do not count.
 */
export function leaderOf(
  processes: readonly MemberProcess[],
  context?: Reach,
): MemberProcess | null {
  const working = context?.effectiveLeader() ?? null;
  const running = processes.filter(
    ({ state, node }) =>
      state === "running" && (working === null || context?.isConnected(working, node)),
  );
  const term = Math.max(0, ...running.map(({ broker }) => broker?.raft?.term ?? 0));
  return (
    running.find(({ broker }) => broker?.raft?.role === "leader" && broker.raft.term === term) ??
    null
  );
}

/** For a node that is down, returns the index that a restart would apply. */
export function appliedIndexOf({ broker, remains }: MemberProcess): number {
  return (broker ?? remains)?.appliedIndex ?? 0;
}

/**
 * Summarizes the running nodes or, if all are down, what a restart would recover. The commit index never
 * decreases, even if every node that knew it is down.
 */
export function summaryView(
  processes: readonly MemberProcess[],
  committedIndex: number,
  context?: Reach,
): SummaryView {
  const running = processes.filter(({ state }) => state === "running");
  const counted = running.length > 0 ? running : processes;
  const rafts = counted.flatMap(({ broker, remains }) => (broker ?? remains)?.raft ?? []);
  // A standalone node is its own leader, and its commit index equals its applied index.
  const alone = processes.filter(({ isStandalone }) => isStandalone);
  const applied = alone.map(appliedIndexOf);
  const leader =
    leaderOf(processes, context) ?? alone.find(({ state }) => state === "running") ?? null;
  const lastIndex = Math.max(committedIndex, ...applied, ...rafts.map((raft) => raft.lastIndex));
  return {
    term: leader?.broker?.raft?.term ?? Math.max(0, ...rafts.map((raft) => raft.term)),
    leader: leader === null ? null : nodeName(leader.node),
    commit: Math.max(committedIndex, ...applied, ...rafts.map((raft) => raft.commit)),
    lastIndex: leader?.broker?.raft?.lastIndex ?? lastIndex,
  };
}
