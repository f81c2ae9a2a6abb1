import type { LogCellView, LogRowView } from "@chronik/core/view";
import { termAt } from "../board/logColumns.ts";
import { committedIn, entryAt, focusOf, highestCommit, lostEntries, shows } from "./facts.ts";
import type { LogInput } from "./facts.ts";
import { jointOf } from "./voterSets.ts";

/** One index, or a collapsed range of them. */
export interface Column {
  readonly first: number;
  readonly last: number;
  /** Context is pale and narrow. */
  readonly isContext: boolean;
}

/** A cell in a row. It covers only part of a collapsed column if the log or a snapshot ends there. */
export interface Piece {
  readonly first: number;
  readonly last: number;
  readonly look: "solid" | "unsynced" | "pale" | "empty";
  /** The term of the last entry; 0 if it is unknown. */
  readonly term: number;
  /** The same for the first entry. */
  readonly firstTerm: number;
  /** The last entry, if the view has it. */
  readonly entry?: LogCellView | undefined;
}

/** The number of entries in full color if the spec selects none. */
const DEFAULT_COUNT = 6;
const LAB_COUNT_MIN = 5;

/** Collapses the logs to at most `countMax` full columns, with context on either side. */
export function columnsOf(input: LogInput, countMax: number): Column[] {
  const { world, spec } = input;
  const focus = focusOf(input).index;
  const ends = Object.values(world.logs).map((log) =>
    Math.max(log.lastIndex, lostEntries(input, log).at(-1)?.index ?? 0),
  );
  const end = Math.max(focus, ...ends);
  if (input.isLab) {
    const logs = Object.values(world.logs);
    // nextIndex gets a column if there is room, which a joint configuration needs for its voters.
    const nexts = jointOf(world) ? [] : logs.map(({ progress }) => progress?.next ?? 0);
    return foldedColumns(
      logs,
      Math.max(end, Math.min(countMax, Math.max(LAB_COUNT_MIN, ...nexts))),
      countMax,
    );
  }
  const wanted = spec.from ?? spec.entry?.index ?? end - DEFAULT_COUNT + 1;
  const to =
    spec.to !== undefined && spec.to >= world.log.firstIndex
      ? Math.max(spec.to, spec.entry?.index ?? 0)
      : end;
  // Keep the entry in question, and otherwise the end of the log.
  const from = Math.max(
    1,
    world.log.firstIndex,
    Math.min(focus, to, Math.max(wanted, to - countMax + 1)),
  );
  const last = Math.max(from, Math.min(to, from + countMax - 1));
  const full = Array.from({ length: last - from + 1 }, (_, at) => ({
    first: from + at,
    last: from + at,
    isContext: false,
  }));
  // A short log ends at the edge of a column, so that the heading gives its length.
  const split = Math.min(from - 2, ...ends.filter((index) => index > 0));
  // So does the commit index, whose line would otherwise strike through a heading and the cells below it.
  const commits = shows(input, "commit")
    ? [highestCommit(world), ...Object.values(world.logs).map((log) => committedIn(world, log))]
    : [];
  const edges = [split, ...commits];
  return [...context(1, from - 1, edges), ...full, ...context(last + 1, end, edges)];
}

/** A range needs a wider column than an index. */
const FOLDED_SHARE = 0.8;

/** Columns for the whole log. The first index at which two logs conflict always starts one, even beyond `countMax`. */
function foldedColumns(logs: readonly LogRowView[], end: number, countMax: number): Column[] {
  const conflicts = logs.flatMap((log, at) => [
    ...log.stranded.slice(0, 1),
    ...logs.slice(0, at).flatMap((other) => firstConflict(log, other) ?? []),
  ]);
  const ends = new Set([0, end, ...conflicts.map((index) => index - 1)]);
  const count = end <= countMax ? end : Math.floor(countMax * FOLDED_SHARE);
  const wanted = [
    end - 1,
    ...logs.map(({ snapshotIndex }) => snapshotIndex),
    ...logs.map(({ lastIndex }) => lastIndex),
    ...logs.map(({ commit }) => commit),
    ...conflicts,
    ...Array.from({ length: count }, (_, at) => end - at),
  ];
  for (const index of wanted) if (ends.size <= count && index < end) ends.add(index);
  const sorted = [...ends].sort((a, b) => a - b);
  return sorted.slice(1).map((last, at) => ({ first: sorted[at]! + 1, last, isContext: false }));
}

function firstConflict(log: LogRowView, other: LogRowView): number | undefined {
  const early = (log.earlyTerms ?? []).map((_, at) => at + 1);
  return [...early, ...log.cells.map(({ index }) => index)].find((index) => {
    const [own, theirs] = [termAt(log, index), termAt(other, index)];
    return own > 0 && theirs > 0 && own !== theirs;
  });
}

/** Collapses a range into columns, with a break after each of the `edges` inside it. */
function context(first: number, last: number, edges: readonly number[]): Column[] {
  if (first > last) return [];
  const end = Math.min(last, ...edges.filter((edge) => edge >= first));
  return [{ first, last: end, isContext: true }, ...context(end + 1, last, edges)];
}

export function piecesOf(log: LogRowView, columns: readonly Column[]): Piece[] {
  return columns.flatMap((column): Piece[] => {
    const first = Math.max(column.first, log.snapshotIndex + 1);
    const last = Math.min(column.last, log.lastIndex);
    if (first > last) return [];
    const entry = entryAt(log, last);
    // Terms never decrease, so an entry before the view's window is from the next known term or earlier.
    const bound = log.cells.find(({ index }) => index > last)?.term ?? log.lastTerm ?? 0;
    const term = termAt(log, last) || (bound === 1 ? 1 : 0);
    const firstTerm = term === 1 ? 1 : termAt(log, first);
    const look = column.isContext ? "pale" : entry?.state === "memory" ? "unsynced" : "solid";
    return [{ first, last, look, term, firstTerm, entry }];
  });
}
