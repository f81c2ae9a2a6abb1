import type { RunMarkView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { plainMarks } from "./plainMarks.ts";

function mark(
  atUs: number,
  subject: string,
  predicate: string,
  kind: RunMarkView["kind"] = "other",
): RunMarkView {
  const label = `${subject} ${predicate}`;
  return { atUs, kind, subjects: [subject], predicate, label, tone: "plain" };
}

test("simplifies labels and merges simultaneous power losses into one mark", () => {
  const marks = [
    mark(1, "n2", "elected controller", "election"),
    mark(2, "n2", "lost power", "powerLoss"),
    mark(3, "n2", "restarted", "restart"),
    mark(4, "n1", "lost power", "powerLoss"),
    mark(4, "n2", "lost power", "powerLoss"),
    mark(4, "n3", "lost power", "powerLoss"),
  ];
  expect(plainMarks(marks).map(({ label }) => label)).toEqual([
    "n2 elected",
    "n2 lost power",
    "n2 is back",
    "n1, n2 and n3 lost power",
  ]);
});
