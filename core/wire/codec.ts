import { hexWord } from "../base/hex.ts";
import { assert } from "../base/assert.ts";
import { equalBytes, NO_BYTES } from "../base/bytes.ts";
import type { ByteWriter } from "../base/bytes.ts";
import { utf8Decode, utf8Encode } from "../base/utf8.ts";
import { readUnsignedVarint, writeUnsignedVarint } from "../base/varint.ts";
import type { FrameReader } from "./frameReader.ts";
import { readInt64, writeInt64 } from "./int64.ts";
import { NO_TOPIC_ID } from "./schema.ts";
import type { Layout, Table, Type, Value, Values } from "./schema.ts";

/**
 * Reads and writes one field in one version. Version checks happen when the codec is built, so reading a
 * field takes a single call.
 */
interface Codec {
  /** The minimum encoded size, used to reject an impossible count before allocating anything. */
  readonly bytesMin: number;
  /** The result is meaningless once the reader has failed. */
  read(reader: FrameReader, parent?: Values): Value;
  /** `parent` is the enclosing value, in which a grouped field keeps its `emptyTopics`. */
  write(writer: ByteWriter, value: Value, parent?: Values): void;
}

export interface Version {
  readonly version: number;
  /** Compact lengths and tagged fields (KIP-482). */
  readonly isFlexible: boolean;
  /** Rounds an int64 beyond 2^53, which clients may send. Default: it is malformed. */
  readonly roundsInt64?: boolean;
}

/** A field at a fixed position. `name` is null if the field is absent from values. */
export interface Placed {
  readonly name: string | null;
  readonly path: string;
  readonly codec: Codec;
  readonly defaultValue: Value;
}

/** A tagged field, or a tagged group of flattened fields. */
interface Tagged {
  readonly tag: number;
  readonly path: string;
  readIn(reader: FrameReader, target: Values): void;
  isAbsent(source: Values): boolean;
  writeFrom(writer: ByteWriter, source: Values): void;
}

type Grouped = Extract<Type, { readonly kind: "grouped" }>;

/** The operations on a struct that access its fields by name. */
export interface FieldAccess {
  /** Returns a copy of the defaults. */
  create(): Values;
  read(reader: FrameReader, target: Values): void;
  write(writer: ByteWriter, source: Values): void;
}

type AccessOf = (fields: readonly Placed[], defaults: Values) => FieldAccess;

export const interpretFields: AccessOf = (fields, defaults) => ({
  create: () => ({ ...defaults }),
  read(reader, target) {
    for (const { name, path, codec } of fields) {
      const start = reader.position;
      const value = codec.read(reader, target);
      if (reader.failed) return reader.locate(start, path);
      if (name !== null) target[name] = value;
    }
  },
  write(writer, source) {
    for (const { name, codec, defaultValue } of fields) {
      const value = name === null ? undefined : source[name];
      codec.write(writer, value === undefined ? defaultValue : value, source);
    }
  },
});

let accessOf = interpretFields;

/** Lets a host supply a faster implementation, with the same results, for codecs that have not been used yet. */
export function setFieldAccess(faster: AccessOf): void {
  accessOf = faster;
}

/** The fields of a struct or a message, in one version. */
export class StructCodec implements Codec {
  readonly bytesMin: number;
  readonly #placed: readonly Placed[];
  readonly #tagged: readonly Tagged[];
  readonly #hasTags: boolean;
  #access: FieldAccess | undefined;
  /** Includes the fields of all versions, so that values have the same shape in every version. */
  readonly defaults: Values;

  /**
   * `hasTags` is false for fields that are inlined in another struct, which have no tagged fields of their
   * own. `constants` are added to every decoded value.
   */
  constructor(
    table: Table,
    version: Version,
    hasTags: boolean = version.isFlexible,
    constants: Values = {},
  ) {
    const placed: Placed[] = [];
    const tagged: Tagged[] = [];
    this.defaults = { ...constants };
    addFields(table, version, true, placed, tagged, this.defaults);
    this.#placed = placed;
    this.#tagged = tagged;
    this.#hasTags = hasTags;
    this.bytesMin = placed.reduce((sum, { codec }) => sum + codec.bytesMin, hasTags ? 1 : 0);
  }

  get #fields(): FieldAccess {
    return (this.#access ??= accessOf(this.#placed, this.defaults));
  }

  read(reader: FrameReader): Values {
    const value = this.#fields.create();
    this.readIn(reader, value);
    return value;
  }

  readIn(reader: FrameReader, target: Values): void {
    this.#fields.read(reader, target);
    if (this.#hasTags && !reader.failed) readTags(reader, this.#tagged, target);
  }

  write(writer: ByteWriter, source: Values): void {
    this.#fields.write(writer, source);
    if (this.#hasTags) writeTags(writer, this.#tagged, source);
  }

  /** Whether all fields have their default values, so that they need not be written. */
  isDefault(source: Values): boolean {
    return this.#placed.every(
      ({ name, defaultValue }) => name === null || source[name] === defaultValue,
    );
  }

  /** Whether two values are equal in all fields of this version. */
  agrees(a: Values, b: Values): boolean {
    return this.#placed.every(({ name }) => name === null || a[name] === b[name]);
  }
}

function addFields(
  table: Table,
  at: Version,
  isCarried: boolean,
  placed: Placed[],
  tagged: Tagged[],
  defaults: Values,
): void {
  for (const [key, field] of Object.entries(table)) {
    const { type, since, until, tag, defaultValue } = field;
    const isHere = isCarried && since <= at.version && at.version <= until;
    const isIgnored = key.startsWith("_");
    const path = `.${isIgnored ? key.slice(1) : key}`;
    const name = isIgnored ? null : key;
    if (name !== null) defaults[name] = defaultValue;
    if (typeof type === "object" && type.kind === "flat") {
      addFields(type.fields, at, isHere && tag === null, placed, tagged, defaults);
      if (isHere && tag !== null)
        tagged.push(flatTagged(tag, path, new StructCodec(type.fields, at)));
    } else if (isHere) {
      const codec = codecOf(field, at);
      if (tag === null) placed.push({ name, path, codec, defaultValue });
      else tagged.push(taggedField(tag, { name, path, codec, defaultValue }));
    }
  }
}

function flatTagged(tag: number, path: string, fields: StructCodec): Tagged {
  return {
    tag,
    path,
    readIn: (reader, target) => fields.readIn(reader, target),
    isAbsent: (source) => fields.isDefault(source),
    writeFrom: (writer, source) => fields.write(writer, source),
  };
}

function taggedField(tag: number, { name, path, codec, defaultValue }: Placed): Tagged {
  return {
    tag,
    path,
    readIn: (reader, target) => {
      const value = codec.read(reader);
      if (name !== null) target[name] = value;
    },
    isAbsent: (source) => {
      const value = name === null ? null : (source[name] ?? null);
      return (
        value === null || value === defaultValue || (Array.isArray(value) && value.length === 0)
      );
    },
    writeFrom: (writer, source) => {
      if (name !== null) codec.write(writer, source[name]!);
    },
  };
}

/** Unknown tags are skipped, since they may come from a later version (KIP-482). */
function readTags(reader: FrameReader, known: readonly Tagged[], target: Values): void {
  const start = reader.position;
  let count = readUnsignedVarint(reader);
  for (; count > 0 && !reader.failed; count--) {
    const tag = readUnsignedVarint(reader);
    const sizeBytes = readUnsignedVarint(reader);
    const field = known.find((field) => field.tag === tag);
    if (field === undefined) {
      reader.skip(sizeBytes);
    } else {
      const fieldStart = reader.position;
      field.readIn(reader, target);
      if (!reader.failed && reader.position !== fieldStart + sizeBytes) {
        reader.reject(
          `the tagged field has ${reader.position - fieldStart} bytes, but declares ${sizeBytes}`,
        );
      }
      if (reader.failed) reader.locate(fieldStart, field.path);
    }
  }
  if (reader.failed) reader.locate(start, ".tags");
}

function writeTags(writer: ByteWriter, known: readonly Tagged[], source: Values): void {
  if (known.length === 0) {
    writer.u8(0);
    return;
  }
  const present = known.filter((field) => !field.isAbsent(source));
  writeUnsignedVarint(writer, present.length);
  for (const field of present) {
    const body = writer.fresh();
    field.writeFrom(body, source);
    const parts = body.parts();
    writeUnsignedVarint(writer, field.tag);
    writeUnsignedVarint(
      writer,
      parts.reduce((sum, { length }) => sum + length, 0),
    );
    for (const part of parts) writer.borrow(part);
  }
}

/** Builds the codec of one field in one version. */
function codecOf(field: Layout, at: Version): Codec {
  const { type, defaultValue } = field;
  const isNullable = field.nullableSince <= at.version;
  switch (type) {
    case "bool":
      return BOOL;
    case "int8":
      return INT8;
    case "int16":
      return INT16;
    case "uint16":
      return UINT16;
    case "int32":
      return INT32;
    case "int64":
      return at.roundsInt64 ? ROUNDED_INT64 : INT64;
    case "uuid":
      return UUID;
    case "string":
      return stringCodec(at.isFlexible, isNullable, defaultValue);
    case "bytes":
      return bytesCodec(at.isFlexible, isNullable, defaultValue);
  }
  switch (type.kind) {
    case "flat":
      return new StructCodec(type.fields, at, false);
    case "struct":
      return isNullable
        ? nullableStructCodec(new StructCodec(type.fields, at))
        : new StructCodec(type.fields, at);
    case "list":
      return at.version < type.countedSince
        ? onlyItemCodec(partOf(type.item, at))
        : listCodec(codecOf(type.item, at), at.isFlexible, isNullable, defaultValue);
    case "grouped":
      return new GroupedCodec(type, at, isNullable, defaultValue);
  }
}

/**
 * The codec of an item whose fields are inlined in the enclosing struct, without tagged fields of their own.
 */
function partOf(item: Layout, at: Version): Codec {
  const { type } = item;
  if (typeof type === "string" || type.kind !== "struct") return codecOf(item, at);
  return new StructCodec(type.fields, at, false);
}

const BOOL: Codec = {
  bytesMin: 1,
  read: (reader) => reader.u8() !== 0,
  write: (writer, value: boolean) => writer.u8(value ? 1 : 0),
};
const INT8: Codec = {
  bytesMin: 1,
  read: (reader) => reader.i8(),
  write: (writer, value: number) => writer.i8(value),
};
const INT16: Codec = {
  bytesMin: 2,
  read: (reader) => reader.i16(),
  write: (writer, value: number) => writer.i16(value),
};
const UINT16: Codec = {
  bytesMin: 2,
  read: (reader) => reader.u16(),
  write: (writer, value: number) => writer.u16(value),
};
const INT32: Codec = {
  bytesMin: 4,
  read: (reader) => reader.i32(),
  write: (writer, value: number) => writer.i32(value),
};
const INT64: Codec = {
  bytesMin: 8,
  read: (reader) => {
    const left = reader.remaining;
    const value = reader.i64();
    if (reader.failed && left >= 8) reader.reject("the number is outside the safe integer range");
    return value;
  },
  write: (writer, value: number) => writer.i64(value),
};
const ROUNDED_INT64: Codec = { bytesMin: 8, read: readInt64, write: writeInt64 };
/** The last id in both forms, because converting it is slow and most messages repeat it. */
let lastId = { text: NO_TOPIC_ID, words: [0, 0, 0, 0] };
const UUID: Codec = {
  bytesMin: 16,
  read: (reader) => {
    const words = [reader.u32(), reader.u32(), reader.u32(), reader.u32()];
    if (words.every((word) => word === 0)) return NO_TOPIC_ID;
    if (words.some((word, at) => word !== lastId.words[at])) {
      lastId = { text: words.map(hexWord).join(""), words };
    }
    return lastId.text;
  },
  write: (writer, text: string) => {
    if (text.length !== 32) assert(false, `${text} is not 32 hex digits`);
    const words =
      text === lastId.text
        ? lastId.words
        : [0, 8, 16, 24].map((at) => Number.parseInt(text.slice(at, at + 8), 16));
    for (const word of words) writer.u32(word);
  },
};

/** A length or count of -1 means null. The compact form is unsigned, and stores the value plus one. */
function readLength(reader: FrameReader, isCompact: boolean): number {
  return isCompact ? readUnsignedVarint(reader) - 1 : reader.i32();
}

function writeLength(writer: ByteWriter, isCompact: boolean, length: number): void {
  if (isCompact) writeUnsignedVarint(writer, length + 1);
  else writer.i32(length);
}

/** A length of -1 means null, and any lower length is malformed. */
function nullOr(
  reader: FrameReader,
  length: number,
  isNullable: boolean,
  defaultValue: Value,
): Value {
  if (length < -1) reader.reject(`invalid length ${length}`);
  else if (!isNullable && !reader.failed) reader.reject("the field is not nullable");
  return defaultValue;
}

function stringCodec(isCompact: boolean, isNullable: boolean, defaultValue: Value): Codec {
  return {
    bytesMin: isCompact ? 1 : 2,
    read: (reader) => {
      const length = isCompact ? readUnsignedVarint(reader) - 1 : reader.i16();
      if (length < 0) return nullOr(reader, length, isNullable, defaultValue);
      if (length === 0) return isNullable ? "" : defaultValue;
      const encoded = reader.bytes(length);
      const text = utf8Decode(encoded);
      // Invalid UTF-8 would re-encode to different bytes, possibly too many for a protocol string.
      if (text.includes("\ufffd") && !equalBytes(utf8Encode(text), encoded)) {
        reader.reject("the string is not valid UTF-8");
      }
      return text;
    },
    write: (writer, value: string | null) => {
      const encoded = value === null ? NO_BYTES : utf8Encode(value);
      const length = value === null && isNullable ? -1 : encoded.length;
      if (isCompact) writeUnsignedVarint(writer, length + 1);
      else writer.i16(length);
      writer.bytes(encoded);
    },
  };
}

/** Decodes to a view of the frame, not a copy. */
function bytesCodec(isCompact: boolean, isNullable: boolean, defaultValue: Value): Codec {
  return {
    bytesMin: isCompact ? 1 : 4,
    read: (reader) => {
      const length = readLength(reader, isCompact);
      if (length < 0) return nullOr(reader, length, isNullable, defaultValue);
      return length === 0 ? NO_BYTES : reader.bytes(length);
    },
    write: (writer, value: Uint8Array | null) => {
      writeLength(writer, isCompact, value === null ? (isNullable ? -1 : 0) : value.length);
      if (value !== null) writer.borrow(value);
    },
  };
}

function listCodec(
  item: Codec,
  isCompact: boolean,
  isNullable: boolean,
  defaultValue: Value,
): Codec {
  return {
    bytesMin: isCompact ? 1 : 4,
    read: (reader) => {
      const count = readCount(reader, isCompact, item.bytesMin);
      if (count < 0) return nullOr(reader, count, isNullable, defaultValue);
      if (count === 0 && !isNullable) return defaultValue;
      const items: Value[] = [];
      if (item === INT32) {
        // A fast path, since broker lists make up most of a Metadata response. `readCount` has checked the
        // size.
        for (let left = count; left > 0; left--) items.push(reader.i32());
        return items;
      }
      for (let at = 0; at < count; at++) {
        const start = reader.position;
        items.push(item.read(reader));
        if (reader.failed) {
          reader.locate(start, `[${at}]`);
          break;
        }
      }
      return items;
    },
    write: (writer, value: readonly Value[] | null) => {
      writeLength(writer, isCompact, value === null ? (isNullable ? -1 : 0) : value.length);
      if (value !== null) for (const one of value) item.write(writer, one);
    },
  };
}

/** A marker byte precedes the struct, and is negative for null. */
function nullableStructCodec(struct: StructCodec): Codec {
  return {
    bytesMin: 1,
    read: (reader) => (reader.i8() < 0 ? null : struct.read(reader)),
    write: (writer, value: Values | null) => {
      writer.i8(value === null ? -1 : 1);
      if (value !== null) struct.write(writer, value);
    },
  };
}

/** A list that older versions encode as a single item without a count. */
function onlyItemCodec(item: Codec): Codec {
  return {
    bytesMin: item.bytesMin,
    read: (reader) => [item.read(reader)],
    write: (writer, value: readonly Value[]) => {
      assert(value.length === 1, `this version requires exactly one item, got ${value.length}`);
      item.write(writer, value[0]!);
    },
  };
}

/** Rejects a count whose items cannot fit in the remaining bytes, before anything is allocated. */
function readCount(reader: FrameReader, isCompact: boolean, itemBytesMin: number): number {
  const count = readLength(reader, isCompact);
  if (count * itemBytesMin > reader.remaining) {
    reader.reject(`${count} items do not fit in the remaining ${reader.remaining} bytes`);
    return 0;
  }
  return count;
}

class GroupedCodec implements Codec {
  readonly bytesMin: number;
  readonly #keys: StructCodec;
  readonly #items: StructCodec;
  readonly #defaults: Values;
  #item: FieldAccess | undefined;
  readonly #isCompact: boolean;
  readonly #isNullable: boolean;
  readonly #defaultValue: Value;

  constructor(type: Grouped, at: Version, isNullable: boolean, defaultValue: Value) {
    const { isFlexible } = at;
    this.bytesMin = isFlexible ? 1 : 4;
    this.#keys = new StructCodec(type.keys, at, false);
    this.#items = new StructCodec(type.items, at, isFlexible && !type.isBare);
    this.#defaults = { ...this.#keys.defaults, ...this.#items.defaults };
    this.#isCompact = isFlexible;
    this.#isNullable = isNullable;
    this.#defaultValue = defaultValue;
  }

  read(reader: FrameReader, parent: Values = {}): Value {
    const groupBytesMin = this.#keys.bytesMin + (this.#isCompact ? 2 : 4);
    const groupCount = readCount(reader, this.#isCompact, groupBytesMin);
    if (groupCount < 0) return nullOr(reader, groupCount, this.#isNullable, this.#defaultValue);
    const items: Values[] = [];
    for (let at = 0; at < groupCount; at++) {
      const start = reader.position;
      const countBefore = items.length;
      const keys = this.#keys.read(reader);
      this.#readItems(reader, keys, items);
      if (reader.failed) {
        reader.locate(start, `[${at}]`);
        break;
      }
      if (items.length === countBefore) {
        ((parent["emptyTopics"] ??= []) as Values[]).push({ ...keys, index: at });
      }
    }
    return items;
  }

  #readItems(reader: FrameReader, keys: Values, items: Values[]): void {
    const start = reader.position;
    const count = readCount(reader, this.#isCompact, this.#items.bytesMin);
    if (count < 0) nullOr(reader, count, false, null);
    if (reader.failed) reader.locate(start, "[]");
    this.#item ??= accessOf([], this.#defaults);
    for (let at = 0; at < count; at++) {
      const itemStart = reader.position;
      // Several times faster than spreading both objects.
      const item = Object.assign(this.#item.create(), keys);
      this.#items.readIn(reader, item);
      if (reader.failed) {
        reader.locate(itemStart, `[${at}]`);
        return;
      }
      items.push(item);
    }
    if (this.#isCompact && !reader.failed) readTags(reader, NO_TAGS, keys);
  }

  write(writer: ByteWriter, value: readonly Values[] | null, parent?: Values): void {
    if (value === null) {
      writeLength(writer, this.#isCompact, this.#isNullable ? -1 : 0);
      return;
    }
    const empty = (parent?.["emptyTopics"] ?? NO_GROUPS) as readonly Values[];
    const groupCount = this.#groupCount(value) + empty.length;
    writeLength(writer, this.#isCompact, groupCount);
    for (let index = 0, start = 0, nextEmpty = 0; index < groupCount; index++) {
      const isEmpty =
        nextEmpty < empty.length &&
        (start === value.length || (empty[nextEmpty]!["index"] as number) <= index);
      const keys = isEmpty ? empty[nextEmpty++]! : value[start]!;
      const end = isEmpty ? start : this.#endOfGroup(value, start);
      this.#keys.write(writer, keys);
      writeLength(writer, this.#isCompact, end - start);
      for (let at = start; at < end; at++) this.#items.write(writer, value[at]!);
      if (this.#isCompact) writeTags(writer, NO_TAGS, keys);
      start = end;
    }
  }

  #groupCount(value: readonly Values[]): number {
    let count = 0;
    for (let at = 0; at < value.length; at = this.#endOfGroup(value, at)) count++;
    return count;
  }

  #endOfGroup(value: readonly Values[], start: number): number {
    const first = value[start]!;
    let end = start + 1;
    while (end < value.length && this.#keys.agrees(first, value[end]!)) end++;
    return end;
  }
}

const NO_GROUPS: readonly Values[] = [];
const NO_TAGS: readonly Tagged[] = [];
