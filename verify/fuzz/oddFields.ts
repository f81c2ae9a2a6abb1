/** Generates and varies the fields of any request from its schema, so that a new API needs no code here. */
import { LONG_MAX } from "../../core/wire/int64.ts";
import { NO_TOPIC_ID } from "../../core/wire/schema.ts";
import type { Layout, Table, Value, Values } from "../../core/wire/schema.ts";
import { LONG_NAME } from "./choices.ts";
import type { Choices } from "./choices.ts";

const SMALL = [-2, -1, 0, 1, 2, 3];
const INT16 = [...SMALL, 0x7ffe, 0x7fff, -0x8000];
const INT32 = [...SMALL, 0x8000, 0x7fff_fffe, 0x7fff_ffff, -0x8000_0000];
const SAFE_MAX = Number.MAX_SAFE_INTEGER;

/** The values of each type that are most likely to break an assumption. */
export const ODD = {
  bool: [false, true],
  int8: [...SMALL, 4, 16, 32, 0x7f, -0x80],
  int16: INT16,
  uint16: [0, 1, 0xffff],
  int32: INT32,
  int64: [...INT32, 2 ** 32, SAFE_MAX, -SAFE_MAX, 2 ** 53, 2 ** 62, LONG_MAX, -LONG_MAX],
  uuid: [NO_TOPIC_ID, "f".repeat(32), "1".padStart(32, "0")],
  string: [
    ..."|\0| |-1|.*|(|a-0|__proto__|constructor|\ufffd|\ufeffa|é漢😀".split("|"),
    LONG_NAME,
    LONG_NAME.slice(37),
    "漢".repeat(10_922),
  ],
  bytes: [[], [0], [0, 0, 0x7f, 0xff, 0xff, 0xff], Array<number>(40).fill(0xff)].map((bytes) =>
    Uint8Array.from(bytes),
  ),
} as const;
/** Only a compact length can describe these. */
const FLEXIBLE_STRINGS = [...ODD.string, `${LONG_NAME}n`, "漢".repeat(30_000)];

export interface FieldOptions {
  readonly version: number;
  readonly isFlexible: boolean;
  /** Values that the broker recognizes, by field name. A list takes its items from them. */
  readonly plausible: { readonly [name: string]: readonly Value[] };
}

export class OddFields {
  readonly #any: Choices;
  readonly #options: FieldOptions;

  constructor(any: Choices, options: FieldOptions) {
    this.#any = any;
    this.#options = options;
  }

  /** Generates all fields of a table. */
  generate(table: Table): Values {
    return Object.fromEntries(
      fieldsOf(table).map(([name, field]) => [name, this.#value(name, field)]),
    );
  }

  /** Returns a copy in which one field, at any depth, has another value. */
  vary(table: Table, values: Values): Values {
    const fields = fieldsOf(table).filter(([, field]) => this.#isCarried(field));
    if (fields.length === 0) return values;
    const [name, field] = this.#any.of(fields);
    return { ...values, [name]: this.#varied(name, field, values[name] ?? field.defaultValue) };
  }

  #varied(name: string, field: Layout, value: Value): Value {
    const any = this.#any;
    const { type } = field;
    if (typeof value === "number" && Math.abs(value) < 0x7f && any.maybe()) {
      return value + any.of(value > 0 ? [-1, 1] : [1]);
    }
    if (typeof type === "string" || value === null || any.oneIn(6)) return this.#value(name, field);
    if (type.kind === "flat" || type.kind === "struct") {
      return this.vary(type.fields, value as Values);
    }
    const items = value as readonly Value[];
    if (items.length === 0) return this.#value(name, field);
    const at = any.chance.below(items.length);
    const item = items[at] ?? null;
    if (this.#isCounted(field) && any.oneIn(4)) return [...items, item];
    const other =
      type.kind === "list"
        ? this.#varied(name, type.item, item)
        : this.vary({ ...type.keys, ...type.items }, item as Values);
    return items.with(at, other);
  }

  #value(name: string, field: Layout): Value {
    const any = this.#any;
    const { type } = field;
    const { version, isFlexible, plausible } = this.#options;
    if (field.nullableSince <= version && any.oneIn(4)) return null;
    if (typeof type === "string") {
      const known = plausible[name] ?? [];
      if (known.length > 0 && !any.oneIn(4)) return any.of(known);
      return any.of<Value>(type === "string" && isFlexible ? FLEXIBLE_STRINGS : ODD[type]);
    }
    switch (type.kind) {
      case "flat":
      case "struct":
        return this.generate(type.fields);
      case "list": {
        const item = (): Value => this.#value(name, type.item);
        return this.#isCounted(field) ? any.some(3, item) : [item()];
      }
      case "grouped":
        return any.some(3, () => this.generate({ ...type.keys, ...type.items }));
    }
  }

  #isCarried({ since, until }: Layout): boolean {
    const { version } = this.#options;
    return since <= version && version <= until;
  }

  #isCounted({ type }: Layout): boolean {
    return (
      typeof type === "string" || type.kind !== "list" || type.countedSince <= this.#options.version
    );
  }
}

/** The fields that appear in a value. */
function fieldsOf(table: Table): [string, Layout][] {
  return Object.entries(table).flatMap(([name, field]): [string, Layout][] => {
    const { type } = field;
    if (typeof type === "object" && type.kind === "flat") return fieldsOf(type.fields);
    return name.startsWith("_") ? [] : [[name, field]];
  });
}
