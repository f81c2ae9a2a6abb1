/** The kinds of objects that `replicate()` stores. Their names are stored too. */
import { Buffer } from "node:buffer";

/** In the order of their numbers in the format of cluster version 2. */
export const VIEWS = [
  "Int8Array",
  "Uint8Array",
  "Uint8ClampedArray",
  "Int16Array",
  "Uint16Array",
  "Int32Array",
  "Uint32Array",
  "Float32Array",
  "Float64Array",
  "DataView",
  "Buffer",
  "BigInt64Array",
  "BigUint64Array",
] as const;

export const ERRORS = [
  "Error",
  "EvalError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
  "TypeError",
  "URIError",
] as const;

/** The name of the kind whose objects have no prototype. */
export const DICTIONARY = "Dictionary";

const BOXES = ["Boolean", "Number", "BigInt", "String"] as const;
const OTHERS = ["Object", "Array", "Map", "Set", "Date", "RegExp"] as const;

/** A built-in class, and the family of classes that are stored in the same way. */
export interface Kind {
  readonly name: string;
  readonly family: (typeof OTHERS)[number] | "binary" | "error" | "box";
}

export const KINDS: ReadonlyMap<string, Kind> = new Map(
  [
    ...OTHERS.map((name): Kind => ({ name, family: name })),
    ...[...VIEWS, "ArrayBuffer"].map((name): Kind => ({ name, family: "binary" })),
    ...[...ERRORS, "AggregateError"].map((name): Kind => ({ name, family: "error" })),
    { name: DICTIONARY, family: "Object" } as const,
    ...BOXES.map((name): Kind => ({ name, family: "box" })),
  ].map((kind) => [kind.name, kind]),
);

export type Fields = Record<string, unknown>;

/** The fields that an error may have in every format. */
export const ERROR_FIELDS: readonly string[] = ["message", "stack", "cause"];

/** The keys of all other fields of an error, which include a name that it inherits from a subclass. */
export function extraKeysOf(error: object, { name }: Kind): string[] {
  const keys = Object.getOwnPropertyNames(error).filter((key) => !ERROR_FIELDS.includes(key));
  return keys.includes("name") || (error as Error).name === name ? keys : [...keys, "name"];
}

/** Node.js marks its own errors with a private symbol, which is no data. */
export const isNodeMark = (key: string | symbol): boolean =>
  typeof key === "symbol" && key.description === "kIsNodeError";

/** Without copying. */
export function bytesOf(binary: object): Uint8Array {
  if (binary instanceof Uint8Array) return binary;
  return ArrayBuffer.isView(binary)
    ? new Uint8Array(binary.buffer, binary.byteOffset, binary.byteLength)
    : new Uint8Array(binary as ArrayBuffer);
}

/** The copy has a buffer of its own, because `buffer` and `byteOffset` would otherwise differ between the nodes. */
export function binaryOf(name: string, bytes: Uint8Array): object {
  const own = Buffer.allocUnsafeSlow(bytes.length);
  own.set(bytes);
  if (name === "Buffer") return own;
  return name === "ArrayBuffer" ? own.buffer : construct(name, own.buffer);
}

/** An error without any field. */
export function errorOf(name: string): Error {
  const error = name === "AggregateError" ? construct(name, []) : construct(name);
  Reflect.deleteProperty(error, "errors");
  return Object.assign(error as Error, { stack: undefined });
}

export function setErrorField(error: Error, key: string, value: unknown): void {
  if (key === "stack") error.stack = value as string;
  else Object.defineProperty(error, key, { value, writable: true, configurable: true });
}

export function setField(object: object, key: string, value: unknown): void {
  if (key !== "__proto__") return void ((object as Fields)[key] = value);
  const attributes = { writable: true, enumerable: true, configurable: true };
  Object.defineProperty(object, key, { value, ...attributes });
}

/** Unlike a property's descriptor, this allocates nothing. */
const { __lookupGetter__: getterOf } = Object.prototype as {
  __lookupGetter__: (this: object, key: number) => unknown;
};

/** Whether an array has no holes, getters or other properties. Listing its keys would create a string for each element. */
export function isDense(array: readonly unknown[]): boolean {
  for (let at = 0; at < array.length; at++)
    if (!(at in array) || getterOf.call(array, at) !== undefined) return false;
  return Object.values(array).length === array.length;
}

/** Big endian, without the sign. */
export function magnitudeOf(value: bigint): Buffer {
  const digits = value === 0n ? "" : (value < 0n ? -value : value).toString(16);
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, "hex");
}

export const bigintOf = (magnitude: Buffer): bigint => BigInt(`0x0${magnitude.toString("hex")}`);

function construct(name: string, ...args: readonly unknown[]): object {
  const type: unknown = Reflect.get(globalThis, name);
  if (typeof type !== "function") throw new TypeError(`This version of Node.js has no ${name}`);
  return Reflect.construct(type, args) as object;
}
