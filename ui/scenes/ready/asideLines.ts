import type { LogRowView, NodeView, VoteView, WorldView } from "@chronik/core/view";
import type { Tone } from "../marks/paint.ts";

/** The contents of a node's disk while it was down. */
export interface Recovered {
  readonly lastIndex: number;
  readonly vote: VoteView | null;
}

/** An event that explains the Ready, but is not part of it. */
export interface AsideLine {
  readonly title: string;
  readonly detail: string;
  readonly tone: Tone;
}

/** Null unless the node was down when the step opened, and is running now. */
export function recoveredSince(
  before: WorldView | null,
  { name, process }: NodeView,
): Recovered | null {
  if (process !== "running" || before?.nodes[name]?.process !== "crashed") return null;
  return {
    lastIndex: before.logs[name]?.persistedIndex ?? 0,
    vote: before.readies[name]?.durableVote ?? null,
  };
}

export function asideLines(
  node: NodeView,
  log: LogRowView,
  recovered: Recovered | null,
): readonly AsideLine[] {
  const crash = { title: "Crash", detail: "wiped memory, but not the disk", tone: "bad" } as const;
  if (node.process === "crashed") return [crash];
  if (recovered !== null) {
    const { lastIndex, vote } = recovered;
    const voted = vote?.votedFor == null ? "" : ` and the vote for ${vote.votedFor}`;
    const detail = `read entries 1–${lastIndex}${voted} from disk`;
    return [crash, { title: "Restart", detail, tone: "ok" }];
  }
  if (node.role !== "leader" || node.commit <= log.persistedIndex) return [];
  const detail = `It is on a majority of disks, though not yet on ${node.name}’s`;
  return [{ title: `Entry ${node.commit} is committed`, detail, tone: "ok" }];
}
