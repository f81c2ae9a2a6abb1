import type { RunMarkView } from "../model/run.ts";
import type { Tone } from "../model/text.ts";

/** Builds a mark of the time bar, with a label such as "n1, n2 isolated". */
export function runMark(
  atUs: number,
  tone: Tone,
  subjects: readonly string[],
  predicate: string,
  kind: RunMarkView["kind"] = "other",
): RunMarkView {
  const label = subjects.length === 0 ? predicate : `${subjects.join(", ")} ${predicate}`;
  return { atUs, kind, subjects, predicate, label, tone };
}
