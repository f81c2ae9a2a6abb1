import { diffArrays } from "diff";
import { highlightClasses, languageForCode } from "./syntax.ts";

export interface DiffSpan {
  readonly text: string;
  readonly className: string;
  /** Whether these words differ from the line that they replace. */
  readonly isChanged: boolean;
}

export interface DiffLine {
  readonly kind: "same" | "removed" | "added";
  /** The line's number in the shipped file; null for an added line. */
  readonly number: number | null;
  readonly spans: readonly DiffSpan[];
}

export type DiffRow = DiffLine | { readonly kind: "folded"; readonly count: number };

/** Compares two versions of a function, line by line and then word by word. */
export function diffLines(before: string, after: string, firstLine: number): readonly DiffLine[] {
  const language = languageForCode(before);
  const old = { classes: highlightClasses(before, language), offset: 0 };
  const fresh = { classes: highlightClasses(after, language), offset: 0 };
  const blocks = diffArrays(before.split("\n"), after.split("\n"));
  let number = firstLine;
  return blocks.flatMap(({ value, added, removed }, at) => {
    const kind = added ? "added" : removed ? "removed" : "same";
    const side = added ? fresh : old;
    const text = value.join("\n");
    const other = blocks[added ? at - 1 : at + 1];
    const isReplaced = added ? other?.removed === true : removed && other?.added === true;
    const changes = isReplaced ? changedCharacters(text, other!.value.join("\n"), added) : [];
    const start = side.offset;
    const lines = value.map((line): DiffLine => {
      const from = side.offset;
      side.offset += line.length + 1;
      const classes = side.classes.slice(from, from + line.length);
      const changed = changes.slice(from - start, from - start + line.length);
      return { kind, number: added ? null : number++, spans: spansOf(line, classes, changed) };
    });
    if (kind === "same") fresh.offset += text.length + 1;
    return lines;
  });
}

/** For each character of `text`, whether it belongs to a word that `other` lacks. Whitespace is ignored. */
function changedCharacters(text: string, other: string, isAdded: boolean): readonly boolean[] {
  const [own, others] = [tokenize(text), tokenize(other)];
  const [before, after] = isAdded ? [others, own] : [own, others];
  const parts = diffArrays(before, after, { comparator: (one, two) => one[0] === two[0] });
  const changed = Array.from({ length: text.length }, () => false);
  for (const { value, added, removed } of parts) {
    const last = value.at(-1)!;
    if (isAdded ? added : removed) changed.fill(true, value[0]!.index, last.index + last[0].length);
  }
  return changed;
}

/** A dotted name, or an operator of several characters, is one word. */
const tokenize = (text: string): RegExpExecArray[] => [...text.matchAll(/[\w$#.]+|[<>=!&|]+|\S/g)];

function spansOf(
  line: string,
  classes: readonly string[],
  changed: readonly boolean[],
): readonly DiffSpan[] {
  const spans: DiffSpan[] = [];
  const firstWord = line.search(/\S/);
  for (const [at, className] of classes.entries()) {
    const isChanged = changed[at] === true && at >= firstWord;
    const last = spans.at(-1);
    const continues = last?.className === className && last.isChanged === isChanged;
    const text = (continues ? spans.pop()!.text : "") + line.charAt(at);
    spans.push({ text, className, isChanged });
  }
  return spans;
}

/** Folds the unchanged lines that are more than `context` lines from any change, except for the signature. */
export function fold(lines: readonly DiffLine[], context: number): readonly DiffRow[] {
  const isKept = (at: number): boolean =>
    at === 0 ||
    lines.slice(Math.max(0, at - context), at + context + 1).some(({ kind }) => kind !== "same");
  const rows: DiffRow[] = [];
  for (let at = 0; at < lines.length;) {
    let end = at;
    while (end < lines.length && !isKept(end)) end++;
    // A fold takes as much room as one line.
    const isFold = end - at > 1;
    rows.push(isFold ? { kind: "folded", count: end - at } : lines[at]!);
    at = isFold ? end : at + 1;
  }
  return rows;
}
