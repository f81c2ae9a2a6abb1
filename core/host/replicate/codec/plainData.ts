/** Decides which values a copy preserves. The rules are the same on every version of Node.js. */
import { inspect, isDeepStrictEqual, types } from "node:util";
import { groupBy } from "../../../base/maps.ts";
import { DICTIONARY_CLUSTER_VERSION } from "../../../replicate/cluster.ts";
import { stepOf, VersionTooLow } from "../../../replicate/codec.ts";
import type { Role } from "../../../replicate/codec.ts";
import { INSTANCE_WITH_METHODS, isFakedDate, kindOf, WITHOUT_PROTOTYPE } from "./classes.ts";
import { ERROR_FIELDS, extraKeysOf, isDense, isNodeMark } from "./kinds.ts";
import type { Fields, Kind } from "./kinds.ts";
import { syntaxProblemOf } from "./patterns.ts";

/**
 * Returns the objects that occur more than once. Getters and proxies are rejected, so a writer then sees the same data.
 *
 * @throws TypeError with the path of the first part that a copy would change.
 * @throws VersionTooLow if only the cluster's version keeps the value from being stored.
 */
export function checkPlainData(
  value: unknown,
  role: Role,
  clusterVersion: number,
): ReadonlySet<object> {
  const check = new Check(role, clusterVersion, null);
  check.visit(value, 0);
  const overlapping = overlapIn(check.binaries);
  // Keeping the path of every view would cost more than this second visit.
  if (overlapping !== null) new Check(role, clusterVersion, overlapping).visit(value, 0);
  if (check.tooNew !== null) throw new VersionTooLow(check.tooNew, DICTIONARY_CLUSTER_VERSION);
  return check.shared ?? NONE;
}

const NONE: ReadonlySet<object> = new Set();
/** A longer path is shortened in the middle. */
const STEPS_SHOWN = 16;

class Check {
  shared: Set<object> | null = null;
  /** The first part that needs a higher cluster version. */
  tooNew: string | null = null;
  readonly binaries: object[] = [];
  readonly #role: Role;
  readonly #clusterVersion: number;
  readonly #overlapping: object | null;
  readonly #seen = new Set<object>();
  /** By depth: the object that is being visited, and the key or position of its current part. */
  readonly #parents: object[] = [];
  readonly #keys: (string | number)[] = [];

  constructor(role: Role, clusterVersion: number, overlapping: object | null) {
    this.#role = role;
    this.#clusterVersion = clusterVersion;
    this.#overlapping = overlapping;
  }

  /** An object that occurs again adds no depth. */
  visit(value: unknown, depth: number): void {
    if (typeof value === "function" || typeof value === "symbol")
      this.#reject(depth, `is a ${typeof value}`);
    if (typeof value !== "object" || value === null) return;
    const seen = this.#seen;
    if (seen.size === seen.add(value).size) return this.#revisit(value, depth);
    const kind = types.isProxy(value) ? "is a proxy" : kindOf(value);
    if (typeof kind === "string") this.#reject(depth, kind);
    const { depthMax } = this.#role;
    if (depth >= depthMax && !ArrayBuffer.isView(value))
      this.#reject(depth, `is nested more than ${depthMax} levels deep`);
    if (!HAS_KIND[kind.family](value, kind.name))
      this.#reject(depth, `only inherits from ${kind.name}`);
    this.#parents[depth] = value;
    if (kind === WITHOUT_PROTOTYPE) this.#dictionary(value, depth);
    if (Array.isArray(value) && isDense(value)) this.#elements(value, depth);
    else if (kind.family === "Object" || kind.family === "Array") this.#fields(value, kind, depth);
    else if (kind.family === "binary") this.#binary(value, depth);
    else if (kind.family === "error") this.#error(value as Fields, kind, depth);
    else this.#builtIn(value, kind, depth);
  }

  #revisit(object: object, depth: number): void {
    (this.shared ??= new Set()).add(object);
    // Node.js 20 cannot read it in the format of cluster version 2.
    if (types.isNativeError(object) && this.#parents.slice(0, depth).includes(object))
      this.#needVersion4(depth, "is an error that contains itself");
  }

  #dictionary(object: object, depth: number): void {
    if (HIDE_CONTENT.some((is) => is(object)))
      this.#reject(depth, "is a built-in object without its prototype");
    this.#needVersion4(depth, "has no prototype");
  }

  #elements(array: readonly unknown[], depth: number): void {
    this.#expectNone(Object.getOwnPropertySymbols(array), depth);
    for (let at = 0; at < array.length; at++) {
      this.#keys[depth] = at;
      this.visit(array[at], depth + 1);
    }
  }

  #fields(object: object, kind: Kind, depth: number): void {
    const keys = Object.getOwnPropertyNames(object);
    if (kind === INSTANCE_WITH_METHODS && keys.length === 0)
      this.#reject(depth, "has methods, but no public field");
    this.#expectNone(Object.getOwnPropertySymbols(object), depth);
    for (const key of keys) {
      if (key === "length" && kind.family === "Array") continue;
      const property = Object.getOwnPropertyDescriptor(object, key)!;
      this.#keys[depth] = key;
      if (!("value" in property)) this.#reject(depth + 1, "is a getter");
      if (!property.enumerable) this.#reject(depth + 1, "is not enumerable");
      this.visit(property.value, depth + 1);
    }
  }

  #binary(binary: object, depth: number): void {
    const buffer = bufferOf(binary) as ArrayBuffer & { readonly resizable?: boolean };
    if (buffer.resizable === true) this.#reject(depth, "has a resizable buffer");
    if (buffer.byteLength === 0 && isDetached(buffer)) this.#reject(depth, "has a detached buffer");
    if (binary === this.#overlapping)
      this.#reject(depth, "shares its bytes with another view or buffer in the value");
    // Listing the keys of a typed array would create a string for each element.
    if (!types.isTypedArray(binary)) this.#expectNone(Reflect.ownKeys(binary), depth);
    else if (!isDeepStrictEqual(binary, binary.subarray()))
      this.#reject(depth, "has a property besides its elements");
    this.binaries.push(binary);
  }

  #builtIn(object: object, { family }: Kind, depth: number): void {
    this.#expectNone(
      Reflect.ownKeys(object).filter((key) => !isInherent(object, family, key)),
      depth,
    );
    let position = 0;
    const next = (part: unknown): void => {
      this.#keys[depth] = position++;
      this.visit(part, depth + 1);
    };
    if (family === "Set") (object as Set<unknown>).forEach(next);
    else if (family === "Map")
      (object as Map<unknown, unknown>).forEach((item, key) => (next(key), next(item)));
    else if (family === "RegExp") this.#pattern(object as RegExp, depth);
  }

  #pattern(pattern: RegExp, depth: number): void {
    const lastIndex: unknown = pattern.lastIndex;
    if (typeof lastIndex !== "number") this.#reject(depth, "has a lastIndex that is not a number");
    if (lastIndex !== 0) this.#needVersion4(depth, "has a lastIndex other than 0");
    const problem = syntaxProblemOf(pattern);
    if (problem !== null) this.#reject(depth, `has syntax that Node.js 20 lacks (${problem})`);
  }

  #error(error: Fields, kind: Kind, depth: number): void {
    const symbols = Object.getOwnPropertySymbols(error);
    this.#expectNone(
      symbols.filter((key) => !isNodeMark(key)),
      depth,
    );
    const extraKeys = extraKeysOf(error, kind);
    if (kind.name === "AggregateError") this.#needVersion4(depth, "is an AggregateError");
    if (extraKeys.length > 0) this.#needVersion4(depth, `has the field ${extraKeys[0]}`);
    for (const key of [...ERROR_FIELDS, ...extraKeys]) {
      this.#keys[depth] = key;
      // Node.js has getters for the fields of some system errors, and from version 22 on for the stack.
      const isBuiltIn = key === "stack" || symbols.length > 0;
      if (!isBuiltIn && Object.getOwnPropertyDescriptor(error, key)?.get !== undefined)
        this.#reject(depth + 1, "is a getter");
      const value = error[key];
      if (key !== "message" && key !== "stack") this.visit(value, depth + 1);
      else if (typeof value !== "string" && (key === "message" || value !== undefined))
        this.#reject(depth + 1, "is not a string");
    }
  }

  #expectNone(keys: readonly (string | symbol)[], depth: number): void {
    if (keys.length > 0) this.#reject(depth, `has the extra property ${String(keys[0])}`);
  }

  #needVersion4(depth: number, reason: string): void {
    if (this.#clusterVersion < DICTIONARY_CLUSTER_VERSION)
      this.tooNew ??= `${this.#pathTo(depth)} ${reason}`;
  }

  #reject(depth: number, problem: string): never {
    throw new TypeError(`${this.#pathTo(depth)} ${problem}`);
  }

  #pathTo(depth: number): string {
    const steps = this.#keys.slice(0, depth).map((key, at) => stepIn(this.#parents[at]!, key));
    if (depth > STEPS_SHOWN) steps.splice(STEPS_SHOWN / 2, depth - STEPS_SHOWN, "…");
    return (this.#role.name + steps.join("")).replace(/^\./, "");
  }
}

/** The built-in objects with content that no property shows. */
const HIDE_CONTENT: readonly ((object: object) => boolean)[] = [
  types.isMap,
  types.isSet,
  types.isWeakMap,
  types.isWeakSet,
  types.isDate,
  types.isPromise,
  types.isAnyArrayBuffer,
  types.isBoxedPrimitive,
];

/** Any object can be given the prototype of a built-in class. */
const HAS_KIND: Record<Kind["family"], (object: object, name: string) => boolean> = {
  Object: (object) => !Array.isArray(object) && !ArrayBuffer.isView(object),
  Array: Array.isArray,
  Map: types.isMap,
  Set: types.isSet,
  Date: types.isDate,
  RegExp: types.isRegExp,
  binary(object, name) {
    if (name === "ArrayBuffer") return types.isArrayBuffer(object);
    if (name === "DataView") return types.isDataView(object);
    return Reflect.get(object, Symbol.toStringTag) === (name === "Buffer" ? "Uint8Array" : name);
  },
  error: types.isNativeError,
  box: types.isBoxedPrimitive,
};

/** Whether every object of this family may have the property. */
function isInherent(object: object, family: Kind["family"], key: string | symbol): boolean {
  if (typeof key === "symbol") return false;
  if (family === "RegExp") return key === "lastIndex";
  if (family === "Date") return key === "constructor" && isFakedDate(object);
  return types.isStringObject(object) && Object.hasOwn(Object(object.valueOf()), key);
}

/** The keys and values of a map take turns. */
function stepIn(parent: object, key: string | number): string {
  if (typeof key === "string" || Array.isArray(parent)) return stepOf(`${key}`);
  if (!types.isMap(parent)) return `.values()[${key}]`;
  const at = Math.floor(key / 2);
  if (key % 2 === 0) return `.keys()[${at}]`;
  const mapKey: unknown = [...parent.keys()][at];
  if (Object(mapKey) === mapKey) return `.values()[${at}]`;
  return `.get(${typeof mapKey === "string" ? JSON.stringify(mapKey) : inspect(mapKey)})`;
}

const bufferOf = (binary: object): object => (ArrayBuffer.isView(binary) ? binary.buffer : binary);

function isDetached(buffer: ArrayBuffer): boolean {
  try {
    return new Uint8Array(buffer).length > 0;
  } catch {
    return true;
  }
}

/** Views that only lie in one buffer are fine, because Node.js puts unrelated small ones into a pool. */
function overlapIn(binaries: readonly object[]): object | null {
  if (binaries.length < 2) return null;
  const views: readonly Partial<ArrayBufferView>[] = binaries;
  const filled = views.filter(({ byteLength }) => byteLength !== 0);
  for (const group of groupBy(filled, bufferOf).values()) {
    let end = 0;
    for (const binary of group.sort((a, b) => (a.byteOffset ?? 0) - (b.byteOffset ?? 0))) {
      const { byteOffset = 0, byteLength = 0 } = binary;
      if (byteOffset < end) return binary;
      end = byteOffset + byteLength;
    }
  }
  return null;
}
