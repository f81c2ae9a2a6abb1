/** Takes values apart in the way that the codec copies them. */
import { stepOf } from "../replicate/codec.ts";

export const isObject = (value: unknown): value is object =>
  typeof value === "object" && value !== null;

const BUILT_IN = /^(Array|Map|Set|Date|RegExp|Error|ArrayBuffer|Number|String|Boolean|BigInt)$/;

const NOTHING: object = Object.create(null);

/** Not by `instanceof`, because a test runner may give the test its own built-in classes. */
export function kindOf(value: object): string {
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  return BUILT_IN.test(tag) || ArrayBuffer.isView(value) ? tag : "Object";
}

/** Null unless the value is a buffer or a view. */
export function bytesOf(value: unknown): Uint8Array | null {
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  const isBuffer = isObject(value) && kindOf(value) === "ArrayBuffer";
  return isBuffer ? new Uint8Array(value as ArrayBuffer) : null;
}

/** The data of an object besides its parts, such as its primitive value. */
export function contentOf(value: object): unknown {
  const kind = kindOf(value);
  // Without a prototype, a key such as "constructor" finds nothing, so the same commands have other effects.
  if (kind === "Object") return "isPrototypeOf" in (Object.getPrototypeOf(value) ?? NOTHING);
  if (kind === "Error") return (value as Error).message;
  if (kind === "RegExp") return `${value as RegExp}`;
  return /^(Date|Number|String|Boolean|BigInt)$/.test(kind) ? value.valueOf() : undefined;
}

/** The parts that have a name, by their step in a path. An error's stack is left out, because it differs by node. */
export function namedPartsOf(value: object): Map<string, unknown> {
  const kind = kindOf(value);
  const parts = new Map<string, unknown>();
  if (kind === "Map") {
    for (const [key, item] of value as Map<unknown, unknown>)
      if (!isObject(key)) parts.set(`.get(${literalOf(key)})`, item);
  } else if (kind === "Error") {
    for (const key of ["name", "cause", ...Object.getOwnPropertyNames(value)])
      if (key !== "message" && key !== "stack") parts.set(stepOf(key), Reflect.get(value, key));
  } else if (kind === "RegExp") parts.set(".lastIndex", (value as RegExp).lastIndex);
  else if (kind === "Object" || kind === "Array")
    for (const [key, item] of Object.entries(value)) parts.set(stepOf(key), item);
  return parts;
}

/** The items of a set, or the entries of a map whose keys are objects. */
export function unnamedPartsOf(value: object): unknown[] {
  const kind = kindOf(value);
  if (kind === "Set") return [...(value as Set<unknown>)];
  if (kind !== "Map") return [];
  const entries = [...(value as Map<unknown, unknown>)];
  return entries.flatMap(([key, item]) => (isObject(key) ? [{ key, item }] : []));
}

/** All objects that a value contains, including itself. */
export function objectsIn(value: unknown): Set<object> {
  const found = new Set(isObject(value) ? [value] : []);
  for (const object of found)
    for (const part of [...namedPartsOf(object).values(), ...unnamedPartsOf(object)])
      if (isObject(part)) found.add(part);
  return found;
}

function literalOf(key: unknown): string {
  if (typeof key === "string") return JSON.stringify(key);
  return typeof key === "bigint" ? `${key}n` : String(key);
}
