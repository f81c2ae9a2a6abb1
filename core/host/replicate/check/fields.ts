/** Looks at a machine itself, for the state that neither its results nor its snapshots show. */
import { stepOf } from "../../../replicate/codec.ts";
import { differenceOf } from "../../../replicateCheck/difference.ts";
import type { Difference } from "../../../replicateCheck/difference.ts";
import { objectsIn } from "../../../replicateCheck/parts.ts";
import { hidesData } from "../codec/classes.ts";
import { isTimer } from "./surroundings.ts";

/** The public fields with data. */
export function fieldsOf(machine: object): Map<string, unknown> {
  const properties = Object.entries(Object.getOwnPropertyDescriptors(machine));
  const fields = properties.filter(([, it]) => "value" in it && typeof it.value !== "function");
  return new Map(fields.map(([name, { value }]) => [name, value]));
}

export interface Inspection {
  /** By field. */
  readonly differences: Map<string, Difference>;
  /** A member through which `read` can see state that no public field holds, such as `machine.get`. */
  hidden: string | undefined;
}

/** Compares two machines that have applied the same commands. */
export function inspectFields(one: object, other: object): Inspection {
  const [ours, theirs] = [fieldsOf(one), fieldsOf(other)];
  const reader = readerOf(one);
  const inspection: Inspection = { differences: new Map(), hidden: reader && pathOf(reader) };
  for (const name of new Set([...ours.keys(), ...theirs.keys()])) {
    const [expected, actual] = [ours.get(name), theirs.get(name)];
    if (expected === actual) continue;
    try {
      const found = differenceOf(expected, actual, { mayOmit: true });
      if (found !== null && !isTimer(found.expected) && !isTimer(found.actual))
        inspection.differences.set(name, { ...found, path: pathOf(name) + found.path });
      // An object that all machines share, such as a logger, is not their state.
      const shared = objectsIn(actual);
      if ([...objectsIn(expected)].some((it) => !shared.has(it) && !isTimer(it) && isOpaque(it)))
        inspection.hidden ??= pathOf(name);
    } catch {
      // A field need not be plain data, so it may be too deep, or have a getter that throws.
      inspection.hidden ??= pathOf(name);
    }
  }
  return inspection;
}

export const pathOf = (name: string): string => `machine${stepOf(name)}`;
const isOpaque = (object: object): boolean => hidesData(object) || readerOf(object) !== undefined;

const NOT_READERS = new Set(["apply", "snapshot", "restore", "constructor"]);

/** A method or getter that may show private fields, or the variables of a closure. */
function readerOf(object: object): string | undefined {
  const prototype: unknown = Object.getPrototypeOf(object);
  const isLiteral = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isLiteral && !hidesData(object)) return undefined;
  for (let link = object; Object.getPrototypeOf(link) !== null; link = Object.getPrototypeOf(link))
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(link))) {
      const member: unknown = Reflect.get(property, "get") ?? property.value;
      if (typeof member !== "function" || NOT_READERS.has(name)) continue;
      if (!isLiteral || !/\bthis\b/.test(Function.prototype.toString.call(member))) return name;
    }
  return undefined;
}
