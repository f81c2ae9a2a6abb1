import { equalBytes } from "../base/bytes.ts";
import { groupBy } from "../base/maps.ts";
import { Fingerprints } from "./fingerprints.ts";
import { bytesOf, contentOf, isObject, kindOf, namedPartsOf, unnamedPartsOf } from "./parts.ts";

/** The first place at which two values differ. `undefined` also stands for a missing part. */
export interface Difference {
  /** For example `.jobs[2].owner`, or empty for the values themselves. */
  readonly path: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

interface Tolerance {
  /** Whether the order of this array, text or buffer in `actual` does not matter. */
  readonly mayReorder?: (sequence: unknown) => boolean;
  /** Whether a missing part equals one that is `undefined`, as it does after a trip through JSON. */
  readonly mayOmit?: boolean;
}

/** Compares two values as the codec would copy them. The order of a map, a set or an object's keys does not matter. */
export function differenceOf(
  expected: unknown,
  actual: unknown,
  { mayReorder = () => false, mayOmit = false }: Tolerance = {},
): Difference | null {
  /** A pair that is still being compared counts as equal, which ends a cycle. */
  const verdicts = new Map<object, Map<object, Difference | null>>();
  const fingerprints = [new Fingerprints(true), new Fingerprints(false)];
  const isRequired = (part: unknown): boolean => !mayOmit || part !== undefined;

  function compare(one: unknown, other: unknown): Difference | null {
    if (Object.is(one, other)) return null;
    const whole = { path: "", expected: one, actual: other };
    if (typeof one !== typeof other) return whole;
    // Each machine has its own, and they are no data.
    if (typeof one === "function" || typeof one === "symbol") return null;
    if (typeof one === "string")
      return mayReorder(other) && sorted(one) === sorted(other as string) ? null : whole;
    if (!isObject(one) || !isObject(other) || kindOf(one) !== kindOf(other)) return whole;
    if (!Object.is(contentOf(one), contentOf(other)) || !haveSameBytes(one, other)) return whole;
    const partners = verdicts.get(one) ?? new Map<object, Difference | null>();
    if (partners.has(other)) return partners.get(other)!;
    verdicts.set(one, partners.set(other, null));
    let found = compareNamedParts(one, other);
    if (found === null) {
      if (!isPermutation(partsNotIn(one, other), partsNotIn(other, one))) found = whole;
    } else if (Array.isArray(other) && mayReorder(other) && isPermutation(one as [], other))
      found = null;
    partners.set(other, found);
    return found;
  }

  function compareNamedParts(one: object, other: object): Difference | null {
    const [ours, theirs] = [namedPartsOf(one), namedPartsOf(other)];
    for (const [step, part] of ours) {
      if (!theirs.has(step) && isRequired(part))
        return { path: step, expected: part, actual: undefined };
      const found = compare(part, theirs.get(step));
      if (found !== null) return { ...found, path: step + found.path };
    }
    for (const [step, part] of theirs)
      if (!ours.has(step) && isRequired(part))
        return { path: step, expected: undefined, actual: part };
    return null;
  }

  function haveSameBytes(one: object, other: object): boolean {
    const [ours, theirs] = [bytesOf(one), bytesOf(other)];
    if (ours === null || theirs === null || equalBytes(ours, theirs)) return true;
    return mayReorder(other) && equalBytes(ours.toSorted(), theirs.toSorted());
  }

  /** Pairs the exact copies first, because many items may differ only in their own order. */
  function isPermutation(ours: readonly unknown[], theirs: readonly unknown[]): boolean {
    if (ours.length !== theirs.length) return false;
    for (const prints of fingerprints) {
      if (ours.length === 0) break;
      const groups = groupBy(theirs, (item) => prints.of(item));
      const unpaired: unknown[] = [];
      for (const item of ours) {
        const group = groups.get(prints.of(item)) ?? [];
        let at = group.length - 1;
        while (at >= 0 && compare(item, group[at]) !== null) at--;
        if (at >= 0) group.splice(at, 1);
        else if (prints === fingerprints.at(-1)) return false;
        else unpaired.push(item);
      }
      [ours, theirs] = [unpaired, [...groups.values()].flat()];
    }
    return true;
  }

  return compare(expected, actual);
}

/** The unnamed parts, without the items that another set has too. */
function partsNotIn(value: object, other: object): unknown[] {
  const parts = unnamedPartsOf(value);
  return kindOf(other) === "Set" ? parts.filter((it) => !(other as Set<unknown>).has(it)) : parts;
}

const sorted = (text: string): string => text.split("").sort().join("");
