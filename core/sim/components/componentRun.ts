/** The contract of a component run, and the assertions with which it compares the code with a specification. */
import { assert } from "../../base/assert.ts";
import { equalBytes } from "../../base/bytes.ts";
import type { Chance } from "../chance.ts";
import { show } from "../checkers/coordinatorState.ts";

/** Takes random steps with fresh instances of a component, and may list them in `played`. Throws at the first deviation. */
export type ComponentRun = (chance: Chance, played: string[]) => void;

/** Describes the run's first deviation, or an exception of the component; null if the run passes. */
export function failureOf(run: ComponentRun, chance: Chance): string | null {
  const played: string[] = [];
  try {
    run(chance, played);
    return null;
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    return played.length === 0 ? text : `${text} after these steps: ${played.join(", ")}`;
  }
}

/** For the checks that return a problem as the rest of a sentence about `subject`. */
export function assertNoProblem(subject: string, problem: string | null): void {
  if (problem !== null) assert(false, `${subject} ${problem}`);
}

/** Asserts that `found` has every field of `due`, at any depth. */
export function assertMatches(subject: string, found: unknown, due: unknown): void {
  const wrong = mismatch(found, due);
  if (wrong !== null) assert(false, subject + wrong);
}

function mismatch(found: unknown, due: unknown): string | null {
  if (found === due) return null;
  if (found instanceof Uint8Array && due instanceof Uint8Array && equalBytes(found, due))
    return null;
  const isComparable = found instanceof Object && due instanceof Object;
  if (!isComparable || Reflect.get(found, "length") !== Reflect.get(due, "length"))
    return ` would be ${show(found)} instead of ${show(due)}`;
  for (const key in due) {
    const wrong = mismatch(Reflect.get(found, key), Reflect.get(due, key));
    if (wrong !== null) return `.${key}${wrong}`;
  }
  return null;
}
