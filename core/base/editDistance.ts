/** The number of edits that turn one string into the other. Swapping two adjacent letters is one edit. */
export function editDistance(one: string, other: string): number {
  const rows = [Array.from({ length: other.length + 1 }, (_, at) => at)];
  for (let line = 0; line < one.length; line++) {
    const [above, row] = [rows[line]!, [line + 1]];
    for (let at = 0; at < other.length; at++) {
      const replaced = above[at]! + (one[line] === other[at] ? 0 : 1);
      const isSwap = one[line] === other[at - 1] && one[line - 1] === other[at];
      const swapped = isSwap ? rows[line - 1]![at - 1]! + 1 : Infinity;
      row.push(Math.min(replaced, swapped, above[at + 1]! + 1, row[at]! + 1));
    }
    rows.push(row);
  }
  return rows[one.length]![other.length]!;
}
