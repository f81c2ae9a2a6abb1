import type { LogCellView, LogRowView } from "@chronik/core/view";
import { breaksOf, termAt } from "../board/logColumns.ts";
import { committedIn, entryAt, focusOf, highestCommit, lostEntries, shows } from "./facts.ts";
import type { LogInput } from "./facts.ts";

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
  /** Whether earlier entries of the range may be from earlier terms. */
  readonly isMixed: boolean;
  /** The last entry, if the view has it. */
  readonly entry?: LogCellView | undefined;
}

/** The number of entries in full color if the spec selects none. */
const DEFAULT_COUNT = 6;

/** Collapses the logs to at most `countMax` full columns, with context on either side. */
export function columnsOf(input: LogInput, countMax: number): Column[] {
  const { world, spec } = input;
  const focus = focusOf(input).index;
  const ends = Object.values(world.logs).map((log) =>
    Math.max(log.lastIndex, lostEntries(input, log).at(-1)?.index ?? 0),
  );
  const end = Math.max(focus, ...ends);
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
  // In the Lab, every log has its own commit line.
  const edges = [split, ...(input.isLab ? Object.values(world.logs).flatMap(breaksOf) : commits)];
  return [...context(1, from - 1, edges), ...full, ...context(last + 1, end, edges)];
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
    const term = termAt(log, last) || bound;
    const isMixed = term > 1 && termAt(log, first) !== term;
    const look = column.isContext ? "pale" : entry?.state === "memory" ? "unsynced" : "solid";
    return [{ first, last, look, term, isMixed, entry }];
  });
}
