import type { NodeView } from "@chronik/core/view";
import type { ComparedWorld, ComparisonState } from "../../page.ts";

/**
 * The state to show for the current branch. The other branch is updated only a few times per second, so
 * between updates both sides show the last compared time.
 */
export function currentBranchWorld(
  world: ComparedWorld,
  comparison: ComparisonState,
): ComparedWorld {
  const { isAtEnd, mine, other } = comparison;
  const isShown = isAtEnd ? world.nowUs >= other.nowUs : world.nowUs === other.nowUs;
  return isShown ? world : mine;
}

/** One row of the comparison, with both branches' values as text. */
export interface ComparedRow {
  readonly name: string;
  readonly cells: readonly ComparedCell[];
}
export interface ComparedCell {
  readonly mine: string;
  readonly theirs: string;
}

export const NODE_COLUMNS = ["role", "term", "commit", "last"] as const;

/** One row for each node that differs between the branches. */
export function comparedNodes(mine: ComparedWorld, theirs: ComparedWorld): readonly ComparedRow[] {
  return [...new Set([...mine.nodeNames, ...theirs.nodeNames])]
    .map((name) => compareRow(name, nodeWords(mine, name), nodeWords(theirs, name)))
    .filter(({ cells }) => cells.some(isDifferent));
}

export function isDifferent({ mine, theirs }: ComparedCell): boolean {
  return mine !== theirs;
}

function compareRow(name: string, mine: readonly string[], theirs: readonly string[]): ComparedRow {
  return { name, cells: mine.map((word, at) => ({ mine: word, theirs: theirs[at] ?? "" })) };
}

const NONE = "none";

function nodeWords(side: ComparedWorld, name: string): readonly string[] {
  const node = side.nodes[name];
  const row = side.logs[name];
  if (node === undefined) return NODE_COLUMNS.map(() => NONE);
  return [roleWord(node), node.term, node.commit, row?.lastIndex ?? 0].map(String);
}

function roleWord({ process, isPaused, role }: NodeView): string {
  if (process === "crashed") return "down";
  if (process === "stopped") return "stopped";
  return isPaused ? "paused" : ROLES[role];
}

const ROLES = {
  follower: "follower",
  preCandidate: "pre-candidate",
  candidate: "candidate",
  leader: "Raft leader",
};
