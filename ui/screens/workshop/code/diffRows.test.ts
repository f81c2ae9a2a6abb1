import { expect, test } from "vitest";
import { diffLines, fold } from "./diffRows.ts";
import type { DiffRow } from "./diffRows.ts";

/** Changed words are in brackets, and keywords in capitals. */
function print(row: DiffRow): string {
  if (row.kind === "folded") return `${row.count} folded`;
  const spans = row.spans.map(({ text, className, isChanged }) => {
    const word = className === "keyword" ? text.toUpperCase() : text;
    return isChanged ? `[${word}]` : word;
  });
  return `${row.number ?? ""} ${row.kind}: ${spans.join("").trim()}`;
}

const method = (...lines: string[]): string => ["#write(): void {", ...lines, "}"].join("\n  ");

test("marks the changed words, even if a line is split", () => {
  const before = method("const wait = ready.mustSync ? last : 0;", "return wait;");
  const after = method("const wait =", "  count > 0 ? last : 0;", "return wait;");
  expect(diffLines(before, after, 10).map(print)).toEqual([
    "10 same: #write(): void {",
    "11 removed: CONST wait = [ready.mustSync] ? last : 0;",
    " added: CONST wait =",
    " added: [count > 0] ? last : 0;",
    "12 same: RETURN wait;",
    "13 same: }",
  ]);
});

test("folds distant lines, but neither the signature nor a single line", () => {
  const calls = "abcdefghi".split("").map((name) => `${name}();`);
  const rows = fold(diffLines(method(...calls), method(...calls.toSpliced(5, 1)), 1), 3);
  expect(rows.map(print)).toEqual([
    "1 same: #write(): void {",
    "2 folded",
    "4 same: c();",
    "5 same: d();",
    "6 same: e();",
    "7 removed: f();",
    "8 same: g();",
    "9 same: h();",
    "10 same: i();",
    "11 same: }",
  ]);
});
