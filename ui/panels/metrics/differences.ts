import type { EventView, NodeView, PartitionView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import { nodeSet } from "../../scenes/board/labels.ts";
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
export const PARTITION_COLUMNS = ["leader", "ISR", "HW", "LEO"] as const;

/** One row for each node in either branch. */
export function comparedNodes(mine: ComparedWorld, theirs: ComparedWorld): readonly ComparedRow[] {
  return mergeNames(mine.nodeNames, theirs.nodeNames).map((name) =>
    compareRow(name, nodeWords(mine, name), nodeWords(theirs, name)),
  );
}

/** One row for each partition that differs between the branches. */
export function comparedPartitions(
  mine: ComparedWorld,
  theirs: ComparedWorld,
): readonly ComparedRow[] {
  return mergeNames(mine.partitionNames, theirs.partitionNames)
    .map((name) =>
      compareRow(
        name,
        partitionWords(mine.partitions[name]),
        partitionWords(theirs.partitions[name]),
      ),
    )
    .filter(({ cells }) => cells.some(isDifferent));
}

export function isDifferent({ mine, theirs }: ComparedCell): boolean {
  return mine !== theirs;
}

/** The union of both lists, starting with the current branch's names. */
function mergeNames(mine: readonly string[], theirs: readonly string[]): readonly string[] {
  return [...new Set([...mine, ...theirs])];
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

function partitionWords(partition: PartitionView | undefined): readonly string[] {
  if (partition === undefined) return PARTITION_COLUMNS.map(() => NONE);
  const { leader, isr, highWatermark, replicaLogs } = partition;
  const end = replicaLogs.find(({ node }) => node === leader)?.logEndOffset ?? null;
  return [leader ?? NONE, nodeSet(isr), String(highWatermark), end === null ? "?" : String(end)];
}

/** The first events at which two branches differ. A side is null if it has no such event. */
export interface FirstDifference {
  readonly mine: EventView | null;
  readonly theirs: EventView | null;
}

/**
 * Both branches keep only their newest events. Returns null if the events are equal, or if either list does
 * not reach back to the fork.
 */
export function firstDifference(
  mine: readonly EventView[],
  theirs: readonly EventView[],
  forkedAtUs: number,
): FirstDifference | null {
  const after = (events: readonly EventView[]): readonly EventView[] => {
    const at = events.findIndex(({ atUs }) => atUs >= forkedAtUs);
    return at === -1 ? [] : events.slice(at);
  };
  if (!reaches(mine, forkedAtUs) || !reaches(theirs, forkedAtUs)) return null;
  const [ours, others] = [after(mine), after(theirs)];
  for (let at = 0; at < Math.max(ours.length, others.length); at++) {
    const [one, other] = [ours[at] ?? null, others[at] ?? null];
    if (one === null || other === null || !sameEvent(one, other))
      return { mine: one, theirs: other };
  }
  return null;
}

/** Whether the list reaches back to `atUs`. */
function reaches(events: readonly EventView[], atUs: number): boolean {
  const first = events[0];
  return first === undefined || first.id === 1 || first.atUs < atUs;
}

function sameEvent(a: EventView, b: EventView): boolean {
  return a.atUs === b.atUs && plainText(a.what) === plainText(b.what);
}
