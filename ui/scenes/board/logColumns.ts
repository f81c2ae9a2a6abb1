import type { EntryGroupView, LogHeadView, LogRowView } from "@chronik/core/view";

/** The indexes that one column of the board's logs covers. */
export interface LogColumn {
  readonly from: number;
  readonly to: number;
}

/** The term of an entry, or 0 if the view does not have it. */
export function termAt(row: LogRowView | undefined, index: number): number {
  const cell = row?.cells.find((one) => one.index === index);
  if (cell !== undefined || row === undefined || index > row.lastIndex) return cell?.term ?? 0;
  if (index === row.lastIndex) return row.lastTerm ?? 0;
  return (
    row.earlyTerms?.[index - 1] ?? row.termStarts?.find((one) => one.index <= index)?.term ?? 0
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

/** The indexes after which a log diverges from the leader's, or is torn. */
const breaksOf = ({ stranded, tornIndex }: LogRowView): readonly number[] => [
  (stranded[0] ?? 1) - 1,
  (tornIndex ?? 1) - 1,
];

/** The weightiest groups first, and among equals the newest. */
export const byWeight = (a: EntryGroupView, b: EntryGroupView): number =>
  b.weight - a.weight || b.indexes.at(-1)! - a.indexes.at(-1)!;

/** The command of each index that the view knows, in one word. */
export function wordsOf({ columns, recent }: LogHeadView): ReadonlyMap<number, string> {
  const words = new Map(columns.map(({ index, word }) => [index, word]));
  for (const { indexes, word } of recent?.groups ?? [])
    for (const index of indexes) words.set(index, word);
  return words;
}

/**
 * At most `count` columns for the whole log. In order of priority, they meet at the logs' breaks, at the last action,
 * around the weightiest entries since, and wherever the command changes.
 */
export function foldedColumns(
  last: number,
  count: number,
  head: LogHeadView,
  rows: readonly LogRowView[],
): readonly LogColumn[] {
  if (last <= count) return lastColumns(last, last);
  const { afterIndex = 0, groups = [], isSetup = true } = head.recent ?? {};
  // Once an action has entries, all earlier ones share a column.
  const floor = isSetup || groups.length === 0 ? 0 : afterIndex;
  const words = wordsOf(head);
  const differs = (end: number): boolean => end > floor && words.get(end) !== words.get(end + 1);
  const wanted = new Set([
    last,
    ...rows.flatMap(breaksOf),
    afterIndex,
    ...groups
      .toSorted(byWeight)
      .flatMap(({ indexes }) => [indexes[0]! - 1, indexes.at(-1)!])
      .filter(differs),
    ...[...words.keys()].sort((a, b) => b - a).filter(differs),
  ]);
  const ends = [...wanted]
    .filter((end) => end > 0 && end <= last)
    .slice(0, count)
    .sort((a, b) => a - b);
  return ends.map((end, at) => ({ from: (ends[at - 1] ?? 0) + 1, to: end }));
}

/** The word for a node's part of a column. Different commands get that of the weightiest, and a plus. */
export function columnWord(
  row: LogRowView,
  { from, to }: LogColumn,
  head: LogHeadView,
  words: ReadonlyMap<number, string>,
): string {
  // Until it is committed, a node's entry may differ from the leader's.
  const wordAt = (index: number): string | undefined =>
    (index > row.commit ? row.cells.find((one) => one.index === index)?.command : undefined) ??
    (row.stranded.includes(index) ? undefined : words.get(index));
  const word = wordAt(to);
  let start = word === undefined ? from : to;
  while (start > from && wordAt(start - 1) === word) start--;
  if (word !== undefined && start === from) return word;
  const { afterIndex = 0, groups = [] } = head.recent ?? {};
  const main = groups
    .toSorted((a, b) => b.weight - a.weight)
    .find((group) =>
      group.indexes.some((index) => index >= from && index <= to && wordAt(index) === group.word),
    );
  if (main !== undefined && from > afterIndex) return `${main.word}+`;
  return from === 1 ? "earlier" : "…";
}

/** Where the entry at `index` ends, in columns from the left edge. */
export function edgeOf(columns: readonly LogColumn[], index: number): number {
  const share = ({ from, to }: LogColumn): number => (index - from + 1) / (to - from + 1);
  return columns.reduce((sum, column) => sum + Math.max(0, Math.min(1, share(column))), 0);
}
