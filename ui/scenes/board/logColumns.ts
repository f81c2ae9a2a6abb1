import type { LogRowView } from "@chronik/core/view";

/** The indexes that one column of the board's logs covers. */
export interface LogColumn {
  readonly from: number;
  readonly to: number;
}

const COLLAPSED_COUNT = 4;

/** The term of an entry, or 0 if the view does not have it. */
export function termAt(row: LogRowView | undefined, index: number): number {
  const cell = row?.cells.find((one) => one.index === index);
  return (
    cell?.term ?? (index === row?.lastIndex ? row.lastTerm : row?.earlyTerms?.[index - 1]) ?? 0
  );
}

/** One column for each of the last `count` indexes. */
export function lastColumns(last: number, count: number): readonly LogColumn[] {
  const first = Math.max(1, last - count + 1);
  return Array.from({ length: last - first + 1 }, (_, at) => ({
    from: first + at,
    to: first + at,
  }));
}

/** The indexes after which a log diverges from the leader's, and after which it is uncommitted. */
const breaksOf = ({ stranded, commit }: LogRowView): readonly number[] => [
  (stranded[0] ?? 1) - 1,
  commit,
];

/** Four columns for the whole log, which meet at the logs' breaks, before the newest entries, or where `guide`'s term changes. */
export function collapsedColumns(
  last: number,
  guide: LogRowView | undefined,
  rows: readonly LogRowView[] = [],
): readonly LogColumn[] {
  if (last <= COLLAPSED_COUNT) return lastColumns(last, last);
  const to = last - 2;
  let from = to;
  while (termAt(guide, from) > 0 && termAt(guide, from - 1) === termAt(guide, to)) from--;
  if (termAt(guide, from - 1) === 0) from = to;
  const wanted = new Set(
    [last, ...rows.flatMap(breaksOf), last - 1, to, from - 1].filter((end) => end > 0),
  );
  const ends = [...wanted].slice(0, COLLAPSED_COUNT).sort((a, b) => a - b);
  return ends.map((end, at) => ({ from: (ends[at - 1] ?? 0) + 1, to: end }));
}

/** Where the entry at `index` ends, in columns from the left edge. */
export function edgeOf(columns: readonly LogColumn[], index: number): number {
  const share = ({ from, to }: LogColumn): number => (index - from + 1) / (to - from + 1);
  return columns.reduce((sum, column) => sum + Math.max(0, Math.min(1, share(column))), 0);
}
