import { assert } from "./assert.ts";

/**
 * Schemas for plain data. A schema is itself data, so validation, documentation and random test values can
 * all be derived from it.
 */

/** The type of a field. */
export type FieldType =
  /** `prefix` precedes the number in text, such as "n3". */
  | {
      readonly kind: "integer";
      readonly min: number;
      readonly max: number;
      readonly prefix: string;
    }
  /** Allowed values, keyed by their text form. */
  | { readonly kind: "choice"; readonly words: Readonly<Record<string, Choice>> }
  | { readonly kind: "text"; readonly isValid: (text: string) => boolean }
  /** A non-empty list without duplicates, unless `isArray` allows both. */
  | { readonly kind: "list"; readonly item: AnyField; readonly isArray?: boolean }
  /** A record whose `kind` determines its fields. */
  | { readonly kind: "variant"; readonly tables: Readonly<Record<string, RecordTable>> }
  /** A value that has no text form, such as a callback. */
  | { readonly kind: "custom"; readonly accepts: (value: unknown) => boolean };

/** A value that a field with a fixed list of values may have. */
export type Choice = string | number | boolean;

/** A field with values of type `V`. The type parameter exists for the compiler only. */
export interface Field<in out V> {
  readonly type: FieldType;
  /** A description with its article, such as "a topic name". */
  readonly noun: string;
  readonly isNullable: boolean;
  readonly isOptional: boolean;
  /** Returns the error message for an invalid value. If null, the message is "x is not <noun>". */
  readonly rule: ((value: unknown) => string) | null;
  readonly holds?: (value: V) => V;
}

/** A field with values of any type. */
export type AnyField = Omit<Field<never>, "holds">;

/** The fields of a record by name, from which its validation is derived. */
export type FieldTable = Readonly<Record<string, AnyField>>;

/** Describes one kind of record. Subtypes may add properties besides `fields`. */
export interface RecordTable {
  readonly fields: FieldTable;
}

/** The schema of a record of type `R`, without its `kind`. */
export type FieldsOf<R> = {
  readonly [Name in Exclude<keyof R, "kind">]-?: Field<R[Name]>;
};

/** An optional field that has a value when it is omitted. */
export interface FieldWithDefault<V> extends Field<V> {
  readonly defaultValue: V;
}

/** The record that a table of optional fields describes, once its defaults are filled in. */
export type TableValues<Table> = {
  readonly [
    Name in keyof Table as Table[Name] extends { readonly defaultValue: unknown } ? Name : never
  ]: Table[Name] extends Field<infer V> ? V : never;
} & {
  readonly [
    Name in keyof Table as Table[Name] extends { readonly defaultValue: unknown } ? never : Name
  ]?: Table[Name] extends Field<infer V> ? Exclude<V, undefined> : never;
};

export function integer<N extends number = number>(
  min: number,
  max: number,
  prefix = "",
): Field<N> {
  return field({ kind: "integer", min, max, prefix }, `a whole number from ${min} to ${max}`);
}

export function atLeast(min: number): Field<number> {
  return { ...integer(min, Number.MAX_SAFE_INTEGER), noun: `a whole number, ${min} or more` };
}

/** A field that accepts one of the given values, keyed by their text form. */
export function choice<const Words extends Readonly<Record<string, Choice>>>(
  words: Words,
): Field<Words[keyof Words]> {
  const values = Object.values(words).map(String);
  const last = values.pop() ?? "";
  return field({ kind: "choice", words }, `${values.join(", ")} or ${last}`);
}

export function oneOf<const Word extends string>(names: readonly Word[]): Field<Word> {
  const words = Object.fromEntries(names.map((name) => [name, name]));
  return choice(words as Record<Word, Word>) as Field<Word>;
}

export const boolean: Field<boolean> = choice({ true: true, false: false });

export function text(isValid: (text: string) => boolean, noun: string): Field<string> {
  return field({ kind: "text", isValid }, noun);
}

export function list<Item>(item: Field<Item>, noun: string): Field<readonly Item[]> {
  return field({ kind: "list", item }, noun);
}

/** Like `list`, but it may be empty and contain duplicates. */
export function array<Item>(item: Field<Item>, noun: string): Field<readonly Item[]> {
  return field({ kind: "list", item, isArray: true }, noun);
}

/** A field for the values that `accepts` returns true for. `noun` describes them, such as "a function". */
export function custom(accepts: (value: unknown) => boolean, noun: string): Field<unknown> {
  return field({ kind: "custom", accepts }, noun);
}

/** A tagged union. `tables` maps each `kind` to its fields. */
export function variant<R extends { readonly kind: string }>(
  tables: { readonly [Kind in R["kind"]]: RecordTable },
  noun: string,
): Field<R> {
  return field({ kind: "variant", tables }, noun);
}

export function nullable<V>(of: Field<V>): Field<V | null> {
  return { ...of, isNullable: true } as unknown as Field<V | null>;
}

export function optional<V>(of: Field<V>): Field<V | undefined> {
  return { ...of, isOptional: true } as unknown as Field<V | undefined>;
}

export function withDefault<V>(of: Field<V>, defaultValue: NoInfer<V>): FieldWithDefault<V> {
  return { ...of, isOptional: true, defaultValue };
}

export function defaultValues<Table extends FieldTable>(table: Table): TableValues<Table> {
  const entries = Object.entries(table).flatMap(([name, of]) =>
    "defaultValue" in of ? [[name, of.defaultValue] as const] : [],
  );
  return Object.fromEntries(entries) as TableValues<Table>;
}

/** Overrides the error message of an integer field. */
export function withRule(
  of: Field<number>,
  rule: (min: number, max: number, value: unknown) => string,
): Field<number> {
  const { type } = of;
  assert(type.kind === "integer", "withRule requires an integer field");
  return { ...of, rule: (value) => rule(type.min, type.max, value) };
}

function field<V>(type: FieldType, noun: string): Field<V> {
  return { type, noun, isNullable: false, isOptional: false, rule: null };
}

/**
 * Validates a value. Returns an error message that starts with `path` and has no final period, or null if the
 * value is valid.
 */
export function validationError(of: AnyField, value: unknown, path: string): string | null {
  if (value === null && of.isNullable) return null;
  const { type, noun } = of;
  const mismatch = `${path} is not ${noun}`;
  switch (type.kind) {
    case "integer": {
      // A quoted number gets its own message, because its value may be in range.
      if (typeof value === "string" && /^\d+$/.test(value)) {
        return `${path} is a string; write the number without quotes`;
      }
      const isWithin = Number.isInteger(value) && Number(value) >= type.min;
      return isWithin && Number(value) <= type.max ? null : mismatch;
    }
    case "choice":
      return Object.values(type.words).some((each) => each === value) ? null : mismatch;
    case "text":
      return typeof value === "string" && type.isValid(value) ? null : mismatch;
    case "list":
      if (!Array.isArray(value)) return mismatch;
      if (type.isArray) return itemError(type.item, value, path);
      if (value.length === 0) return mismatch;
      if (value.some((item) => validationError(type.item, item, path) !== null)) return mismatch;
      return new Set(value).size === value.length ? null : `${path} contains duplicates`;
    case "variant":
      return variantError(type.tables, value, { name: path, noun });
    case "custom":
      return type.accepts(value) ? null : mismatch;
  }
}

/** An untrusted value may be of any length. */
const SHOWN_LENGTH_MAX = 60;

function itemError(of: AnyField, items: readonly unknown[], path: string): string | null {
  const at = items.findIndex((item) => validationError(of, item, path) !== null);
  if (at < 0) return null;
  const item = items[at];
  const shown = typeof item === "string" ? ` ("${item.slice(0, SHOWN_LENGTH_MAX)}")` : "";
  return validationError(of, item, `${path}.${at}${shown}`);
}

/** Identifies the validated value in error messages. */
interface Place {
  /** A path such as "actions.3"; empty for the top level. */
  readonly name: string;
  readonly noun: string;
}

/** Validates a member of a tagged union. `others` lists fields shared by all members. */
export function variantError(
  tables: Readonly<Record<string, RecordTable>>,
  value: unknown,
  { name: path, noun }: Place,
  others: FieldTable = {},
): string | null {
  if (!isRecord(value)) return `${path === "" ? "the value" : path} is not a valid ${noun}`;
  const prefix = path === "" ? "" : `${path}.`;
  const kind = Object.hasOwn(value, "kind") ? value["kind"] : undefined;
  if (typeof kind !== "string" || !Object.hasOwn(tables, kind)) {
    return `${prefix}kind is not a known kind of ${noun}`;
  }
  const { kind: _, ...fields } = value;
  return recordError({ ...others, ...tables[kind]!.fields }, fields, path, kind);
}

/**
 * Validates untrusted data as a record with exactly the fields of `table`. Returns null if it is valid, or an
 * error message without a final period. `path` locates the record, such as "options", and is empty at the top
 * level. `name` says what the record is, such as "the header".
 */
export function recordError(
  table: FieldTable,
  value: unknown,
  path: string,
  name: string,
): string | null {
  if (!isRecord(value)) return `${path === "" ? name : path} is not an object`;
  const prefix = path === "" ? "" : `${path}.`;
  for (const [key, field] of Object.entries(table)) {
    const isPresent = Object.hasOwn(value, key);
    if (!isPresent && !field.isOptional) return `${prefix}${key} is missing`;
    const error = isPresent ? validationError(field, value[key], `${prefix}${key}`) : null;
    if (error !== null) return error;
  }
  const unknown = Object.keys(value).find((key) => !Object.hasOwn(table, key));
  if (unknown === undefined) return null;
  return `${prefix}${unknown.slice(0, SHOWN_LENGTH_MAX)} is not a field of ${name}; correct or remove it`;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
