import { editDistance } from "../../base/editDistance.ts";

/** A sentence that names the known name closest to `name`, or lists them all if none is close. */
export function suggest(name: string, known: readonly string[]): string {
  const typed = name.toLowerCase();
  let best: string | null = null;
  let bestDistance = Infinity;
  for (const candidate of known) {
    const other = candidate.toLowerCase();
    const distance = editDistance(typed, other);
    const isPart =
      Math.min(typed.length, other.length) >= 3 && (typed.includes(other) || other.includes(typed));
    if (distance < bestDistance && (isPart || distance <= Math.ceil(typed.length / 3))) {
      [best, bestDistance] = [candidate, distance];
    }
  }
  if (best !== null) return `Did you mean "${best}"?`;
  return known.length === 0 ? "There are none." : `Expected one of: ${known.join(", ")}.`;
}
