import type { LogRowView } from "@chronik/core/view";

/** The indexes that one column of the board's logs covers. */
export interface LogColumn {
  readonly from: number;
  readonly to: number;
}

/** The newest entries always have a column each. */
const SINGLES = 2;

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

/** Four columns for the whole log. The older two meet where the term changes in `row`, if it does. */
export function collapsedColumns(last: number, row: LogRowView | undefined): readonly LogColumn[] {
  const to = last - SINGLES;
  if (to <= 2) return lastColumns(last, last);
  let from = to;
  while (termAt(row, from) > 0 && termAt(row, from - 1) === termAt(row, to)) from--;
  if (termAt(row, from - 1) === 0) from = to;
  return [{ from: 1, to: from - 1 }, { from, to }, ...lastColumns(last, SINGLES)];
}

/** Where the entry at `index` ends, in columns from the left edge. */
export function edgeOf(columns: readonly LogColumn[], index: number): number {
  const share = ({ from, to }: LogColumn): number => (index - from + 1) / (to - from + 1);
  return columns.reduce((sum, column) => sum + Math.max(0, Math.min(1, share(column))), 0);
}
