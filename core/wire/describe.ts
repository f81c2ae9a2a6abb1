/**
 * Lists the fields of a Kafka frame with their byte positions, for tools that display frames.
 *
 * @module
 */

import { hexOf } from "../base/hex.ts";
import { utf8Decode } from "../base/utf8.ts";
import { readUnsignedVarint } from "../base/varint.ts";
import { APIS } from "./apis.ts";
import type { ClientApi } from "./apis.ts";
import { ErrorCode } from "./errorCode.ts";
import { PROTOCOL } from "./frame.ts";
import { FrameReader } from "./frameReader.ts";
import type { Malformed } from "./frameReader.ts";
import { REQUEST_HEADER, RESPONSE_HEADER } from "./protocol.ts";
import { int32 } from "./schema.ts";
import type { Layout, Table, Type } from "./schema.ts";

/** One field of a frame with its byte range, for display. Includes the fields that decoding skips. */
export interface FieldDescribed {
  /** The name in the schema, or `[2]` for an array item. */
  readonly name: string;
  /** For example "int32", "compact string" or "array". */
  readonly type: string;
  /** A short rendering of the value. */
  readonly value: string;
  /** The field's position in the frame, including its length or count prefix. */
  readonly offset: number;
  readonly sizeBytes: number;
  readonly children: readonly FieldDescribed[];
}

/** The fields of a frame, up to the first one that is malformed. */
export interface FrameDescribed {
  /** The fields that could be decoded, in wire order. */
  readonly fields: readonly FieldDescribed[];
  /** The error that stopped decoding, or null. */
  readonly malformed: Malformed | null;
}

/**
 * Lists the fields of a complete frame, including its size prefix. For an unknown API or version, lists only
 * the header.
 */
export function describeRequest(frame: Uint8Array): FrameDescribed {
  const walker = new FrameWalker(frame);
  walker.fields(SIZE);
  const header = walker.fields(REQUEST_HEADER);
  const apiKey = Number(header[0]?.value);
  const version = Number(header[1]?.value);
  const api = PROTOCOL.apiOfKey(apiKey);
  if (api === null || !PROTOCOL.hasVersion(api, version)) return walker.described();
  return walker.message(api, "request", version, PROTOCOL.isFlexible(api, version));
}

/** Lists the fields of a complete frame. `api` and `version` come from the matching request. */
export function describeResponse(
  frame: Uint8Array,
  api: ClientApi,
  version: number,
): FrameDescribed {
  const walker = new FrameWalker(frame);
  walker.fields(SIZE);
  walker.fields(RESPONSE_HEADER);
  return walker.message(api, "response", version, PROTOCOL.hasResponseTags(api, version));
}

const SIZE: Table = { size: int32 };

/** A decoded field without its name and position. */
interface Part {
  readonly type: string;
  readonly value: string;
  readonly children: readonly FieldDescribed[];
}

/** Describes a frame field by field, up to the first error. */
class FrameWalker {
  readonly #reader: FrameReader;
  readonly #fields: FieldDescribed[] = [];
  #version = 0;
  #isFlexible = false;

  constructor(frame: Uint8Array) {
    this.#reader = new FrameReader(frame);
  }

  /** Describes the fields that precede the message body. */
  fields(table: Table): readonly FieldDescribed[] {
    const fields = this.#table(table, false);
    this.#fields.push(...fields);
    return fields;
  }

  message(
    api: ClientApi,
    direction: "request" | "response",
    version: number,
    hasHeaderTags: boolean,
  ): FrameDescribed {
    if (hasHeaderTags) this.#fields.push(...this.#table({}, true));
    this.#version = version;
    this.#isFlexible = PROTOCOL.isFlexible(api, version);
    this.#fields.push(...this.#table(APIS[api][direction].fields, this.#isFlexible));
    return this.described();
  }

  described(): FrameDescribed {
    const reader = this.#reader;
    const start = reader.position;
    const restBytes = reader.remaining;
    if (restBytes > 0) {
      reader.skip(restBytes);
      const part = { type: "bytes", value: `${restBytes} unused bytes`, children: [] };
      this.#fields.push(this.#field("rest", start, part));
    }
    return { fields: this.#fields, malformed: reader.failed ? reader.malformed() : null };
  }

  #field(name: string, offset: number, part: Part): FieldDescribed {
    return { name, ...part, offset, sizeBytes: this.#reader.position - offset };
  }

  /**
   * Reads one field and adds it to `into`. A truncated field is added with the children that could be read.
   */
  #add(into: FieldDescribed[], name: string, path: string, read: () => Part): void {
    const reader = this.#reader;
    if (reader.failed) return;
    const start = reader.position;
    const part = read();
    if (reader.failed) reader.locate(start, path);
    if (!reader.failed || part.children.length > 0) into.push(this.#field(name, start, part));
  }

  #table(table: Table, hasTags: boolean): FieldDescribed[] {
    const fields: FieldDescribed[] = [];
    this.#addTable(fields, table);
    if (hasTags) this.#add(fields, "tags", ".tags", () => this.#tags(table));
    return fields;
  }

  #addTable(into: FieldDescribed[], table: Table): void {
    for (const [key, layout] of this.#carried(table)) {
      if (layout.tag !== null) continue;
      const { type } = layout;
      if (typeof type === "object" && type.kind === "flat") this.#addTable(into, type.fields);
      else
        this.#add(into, fieldName(key), `.${fieldName(key)}`, () =>
          this.#part(fieldName(key), layout),
        );
    }
  }

  #carried(table: Table): [string, Layout][] {
    return Object.entries(table).filter(
      ([, { since, until }]) => since <= this.#version && this.#version <= until,
    );
  }

  #tags(table: Table): Part {
    const reader = this.#reader;
    const children: FieldDescribed[] = [];
    const count = readUnsignedVarint(reader);
    for (let at = 0; at < count && !reader.failed; at++) {
      const start = reader.position;
      const tag = readUnsignedVarint(reader);
      const sizeBytes = readUnsignedVarint(reader);
      const known = this.#carried(table).find(([, layout]) => layout.tag === tag);
      const name = known === undefined ? "unknown" : fieldName(known[0]);
      this.#add(children, `${name} (tag ${tag})`, `.${name}`, () => {
        if (known !== undefined) return this.#part(name, known[1]);
        reader.skip(sizeBytes);
        return leaf("tagged field", `${sizeBytes} bytes`);
      });
      if (reader.failed) reader.locate(start, `[${at}]`);
    }
    return { type: "tagged fields", value: `${count}`, children };
  }

  #part(name: string, layout: Layout): Part {
    const { type } = layout;
    if (typeof type === "string") return this.#leaf(name, type);
    switch (type.kind) {
      case "flat":
        return { type: "struct", value: "", children: this.#table(type.fields, false) };
      case "struct":
        if (layout.nullableSince <= this.#version && this.#reader.i8() < 0)
          return leaf("struct", "null");
        return { type: "struct", value: "", children: this.#table(type.fields, this.#isFlexible) };
      case "list":
        if (this.#version < type.countedSince) return this.#onlyItem(name, type.item);
        return this.#array((children, at) =>
          this.#add(children, `[${at}]`, `[${at}]`, () => this.#part(name, type.item)),
        );
      case "grouped":
        return this.#array((children, at) =>
          this.#add(children, `[${at}]`, `[${at}]`, () => this.#group(type)),
        );
    }
  }

  /** An item without a count, whose fields are inlined in the enclosing struct. */
  #onlyItem(name: string, item: Layout): Part {
    const { type } = item;
    if (typeof type === "string" || type.kind !== "struct") return this.#part(name, item);
    return { type: "struct", value: "", children: this.#table(type.fields, false) };
  }

  #group(type: Extract<Type, { kind: "grouped" }>): Part {
    const children = this.#table(type.keys, false);
    const hasTags = this.#isFlexible && !type.isBare;
    this.#add(children, "partitions", "", () =>
      this.#array((into, at) =>
        this.#add(into, `[${at}]`, `[${at}]`, () => ({
          type: "struct",
          value: "",
          children: this.#table(type.items, hasTags),
        })),
      ),
    );
    if (this.#isFlexible) this.#add(children, "tags", ".tags", () => this.#tags({}));
    return { type: "struct", value: "", children };
  }

  #array(addItem: (into: FieldDescribed[], at: number) => void): Part {
    const reader = this.#reader;
    const count = this.#length(false);
    if (count < 0) return leaf(this.#compact("array"), "null");
    const children: FieldDescribed[] = [];
    for (let at = 0; at < count && !reader.failed; at++) addItem(children, at);
    return { type: this.#compact("array"), value: `${count}`, children };
  }

  #leaf(name: string, type: Extract<Type, string>): Part {
    const reader = this.#reader;
    switch (type) {
      case "bool":
        return leaf(type, `${reader.u8() !== 0}`);
      case "int8":
        return leaf(type, `${reader.i8()}`);
      case "int16":
        return leaf(type, int16Text(name, reader.i16()));
      case "uint16":
        return leaf(type, `${reader.u16()}`);
      case "int32":
        return leaf(type, `${reader.i32()}`);
      case "int64":
        return leaf(type, `${(BigInt(reader.i32()) << 32n) + BigInt(reader.u32())}`);
      case "uuid":
        return leaf(type, hexOf(reader.bytes(16)));
      case "string":
      case "bytes": {
        const length = this.#length(type === "string");
        if (length < 0) return leaf(this.#compact(type), "null");
        const bytes = reader.bytes(length);
        const text = type === "string" ? JSON.stringify(utf8Decode(bytes)) : `${length} bytes`;
        return leaf(this.#compact(type), text);
      }
    }
  }

  #length(isString: boolean): number {
    if (this.#isFlexible) return readUnsignedVarint(this.#reader) - 1;
    return isString ? this.#reader.i16() : this.#reader.i32();
  }

  #compact(type: string): string {
    return this.#isFlexible ? `compact ${type}` : type;
  }
}

function leaf(type: string, value: string): Part {
  return { type, value, children: [] };
}

function fieldName(key: string): string {
  return key.startsWith("_") ? key.slice(1) : key;
}

/** Adds the name to a known error code. */
function int16Text(name: string, value: number): string {
  if (!name.endsWith("rrorCode") || value === 0) return `${value}`;
  const known = Object.entries(ErrorCode).find(([, code]) => code === value);
  return known === undefined ? `${value}` : `${value} ${known[0]}`;
}
