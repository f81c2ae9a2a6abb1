import { formatList } from "@chronik/core/base";
import type { RunMarkView } from "@chronik/core/view";

const PLAIN_PREDICATES: Partial<Record<RunMarkView["kind"], string>> = {
  election: "elected",
  restart: "is back",
};

export function reworded(
  mark: RunMarkView,
  subjects: readonly string[],
  predicate: string,
): RunMarkView {
  return { ...mark, subjects, predicate, label: `${subjects.join(", ")} ${predicate}`.trim() };
}

export const plainMark = (mark: RunMarkView): RunMarkView =>
  reworded(mark, mark.subjects, PLAIN_PREDICATES[mark.kind] ?? mark.predicate);

/** Simplifies the time bar's labels and merges simultaneous power losses. */
export function plainMarks(marks: readonly RunMarkView[]): readonly RunMarkView[] {
  const plain: RunMarkView[] = [];
  for (const mark of marks) {
    const last = plain.at(-1);
    if (last?.atUs === mark.atUs && last.kind === "powerLoss" && mark.kind === "powerLoss") {
      const subjects = [...last.subjects, ...mark.subjects];
      const label = `${formatList(subjects)} ${mark.predicate}`;
      plain[plain.length - 1] = { ...mark, subjects, label };
    } else plain.push(plainMark(mark));
  }
  return plain;
}
