import { FAMOUS_BUGS } from "./bugs/bugs.ts";
import { EXERCISES } from "./exercises/exercises.ts";
import type { Region, WorkshopTask } from "./task.ts";

/** The exercises followed by the famous bugs. */
export const TASKS: readonly WorkshopTask[] = [...EXERCISES, ...FAMOUS_BUGS];

/** The regions that a task edits, without duplicates. */
export function regionsOf(task: WorkshopTask): readonly Region[] {
  if (task.kind === "exercise") return [task.region];
  if (task.kind === "described") return [];
  const hunks = [task, ...(task.fixes ?? [])].flatMap((variant) => variant.hunks);
  return [...new Set(hunks.map(([region]) => region))];
}
