import type { NodeId } from "../base/ids.ts";

/** The first validation error. `path` is null if there is none. */
export interface Problem {
  path: string | null;
  message: string;
}

export function parseJson(
  text: string,
): { readonly ok: true; readonly value: unknown } | { readonly ok: false; message: string } {
  try {
    return { ok: true, value: JSON.parse(text) as unknown };
  } catch {
    return { ok: false, message: "is not valid JSON" };
  }
}

/**
 * Reads the fields of a JSON object. An invalid field is recorded in `problem` and read as an empty value.
 * `ifAbsent` supplies the value of fields that older versions lack.
 */
export class Fields {
  readonly #values: Readonly<Record<string, unknown>>;
  readonly #path: string;
  readonly #problem: Problem;
  readonly #readKeys: string[] = [];
  readonly #inners: Fields[] = [];

  constructor(value: unknown, path: string, problem: Problem) {
    this.#path = path;
    this.#problem = problem;
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    this.#values = isObject ? (value as Record<string, unknown>) : {};
    if (!isObject) this.#report(path, "is not an object");
  }

  reject(key: string, message: string): void {
    this.#report(this.#pathOf(key), message);
  }

  /** Rejects every field that has not been read, including those of nested objects. */
  rejectUnknown(): void {
    for (const key of Object.keys(this.#values)) {
      if (!this.#readKeys.includes(key)) this.reject(key, "is an unknown field");
    }
    for (const inner of this.#inners) inner.rejectUnknown();
  }

  has(key: string): boolean {
    return Object.hasOwn(this.#values, key);
  }

  inner(key: string): Fields {
    return this.#inner(this.#get(key), this.#pathOf(key));
  }

  text(key: string, ifAbsent?: string): string {
    const value = this.#get(key, ifAbsent);
    if (typeof value === "string") return value;
    this.reject(key, "is not a string");
    return "";
  }

  /** Reads an optional string field into an object that can be spread. */
  optionalText<Key extends string>(key: Key): { readonly [K in Key]?: string } {
    return this.has(key) ? ({ [key]: this.text(key) } as { readonly [K in Key]: string }) : {};
  }

  optionalNodes<Key extends string>(key: Key): { readonly [K in Key]?: readonly NodeId[] } {
    return this.has(key) ? ({ [key]: this.nodes(key) } as { readonly [K in Key]: NodeId[] }) : {};
  }

  optionalFlag<Key extends string>(key: Key): { readonly [K in Key]?: boolean } {
    return this.has(key) ? ({ [key]: this.flag(key) } as { readonly [K in Key]: boolean }) : {};
  }

  optionalInteger<Key extends string, Value extends number>(
    key: Key,
    brand: (value: number) => Value,
  ): { readonly [K in Key]?: Value } {
    if (!this.has(key)) return {};
    return { [key]: brand(this.integer(key)) } as { readonly [K in Key]: Value };
  }

  /** Reads an object of nullable strings, sorted by key. */
  texts(key: string): Readonly<Record<string, string | null>> {
    const value = this.#get(key);
    const entries =
      typeof value === "object" && value !== null && !Array.isArray(value)
        ? Object.entries(value as Record<string, unknown>)
        : null;
    if (entries?.every(isNamedText) !== true) {
      this.reject(key, "is not an object of strings");
      return {};
    }
    return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Reads one of `words`, falling back to the first if the value is invalid. */
  word<Word extends string>(key: string, words: readonly [Word, ...Word[]], ifAbsent?: Word): Word {
    const text = this.text(key, ifAbsent);
    const known = words.find((word) => word === text);
    if (known === undefined) this.reject(key, `"${text}" is not one of ${words.join(", ")}`);
    return known ?? words[0];
  }

  flag(key: string, ifAbsent?: boolean): boolean {
    const value = this.#get(key, ifAbsent);
    if (typeof value === "boolean") return value;
    this.reject(key, "is not a boolean");
    return false;
  }

  /** Reads an integer of at least `min`. The fallback `ifAbsent` is exempt from this limit. */
  integer(key: string, ifAbsent?: number, min = 0): number {
    const value = this.#get(key, ifAbsent);
    if (isIntegerFrom(min, value)) return value;
    if (ifAbsent !== undefined && value === ifAbsent) return ifAbsent;
    this.reject(key, `is not an integer >= ${min}`);
    return 0;
  }

  node(key: string): NodeId {
    return this.integer(key) as NodeId;
  }

  integers(key: string, ifAbsent?: readonly number[]): number[] {
    const value = this.#get(key, ifAbsent);
    if (isCounts(value)) return value;
    this.reject(key, "is not a list of non-negative integers");
    return [];
  }

  nodes(key: string, ifAbsent?: readonly NodeId[]): NodeId[] {
    const value = this.#get(key, ifAbsent);
    if (isCounts(value)) return value as NodeId[];
    this.reject(key, "is not a list of node IDs");
    return [];
  }

  /** Reads a list of node lists. Returns null if the field is null or missing. */
  nodeLists(key: string): NodeId[][] | null {
    const value = this.#get(key, null);
    if (value === null) return null;
    if (Array.isArray(value) && value.every(isCounts)) return value as NodeId[][];
    this.reject(key, "is neither null nor a list of node ID lists");
    return null;
  }

  /** Reads a list of objects. */
  inners(key: string): Fields[] {
    const value = this.#get(key);
    if (!Array.isArray(value)) {
      this.reject(key, "is not a list");
      return [];
    }
    const path = this.#pathOf(key);
    return value.map((one, at) => this.#inner(one, `${path}[${at}]`));
  }

  #inner(value: unknown, path: string): Fields {
    const inner = new Fields(value, path, this.#problem);
    this.#inners.push(inner);
    return inner;
  }

  #get(key: string, ifAbsent?: unknown): unknown {
    this.#readKeys.push(key);
    return this.has(key) ? this.#values[key] : ifAbsent;
  }

  #pathOf(key: string): string {
    return this.#path === "" ? key : `${this.#path}.${key}`;
  }

  #report(path: string, message: string): void {
    if (this.#problem.path !== null) return;
    this.#problem.path = path;
    this.#problem.message = message;
  }
}

/** Rejects -0, which JSON can express and `Object.is` distinguishes from 0. */
function isIntegerFrom(min: number, value: unknown): value is number {
  if (typeof value !== "number" || Object.is(value, -0)) return false;
  return Number.isSafeInteger(value) && value >= min;
}

function isNamedText(entry: [string, unknown]): entry is [string, string | null] {
  return typeof entry[1] === "string" || entry[1] === null;
}

function isCounts(value: unknown): value is number[] {
  return Array.isArray(value) && value.every((one) => isIntegerFrom(0, one));
}
