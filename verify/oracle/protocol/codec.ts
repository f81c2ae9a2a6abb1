import { ByteReader, ByteWriter } from "../../../core/base/bytes.ts";
import { readUnsignedVarint, writeUnsignedVarint } from "../../../core/base/varint.ts";
import { decodeBatches } from "./batches.ts";
import { errorName, includes, messageNamed } from "./definitions.ts";
import type { Field, Message } from "./definitions.ts";

/** A request or response, with Kafka's field names. */
// oxlint-disable-next-line typescript/no-explicit-any -- The fields depend on the API and its version.
export type Struct = Record<string, any>;

export const NO_UUID = "00000000-0000-0000-0000-000000000000";

/** Converts a value of a case to the plain value of a field. `struct` is the value that contains the field. */
export type Resolve = (value: unknown, field: Field, struct: Struct) => unknown;

interface Format {
  readonly version: number;
  readonly isFlexible: boolean;
}

export interface RequestHeader {
  readonly api: string;
  readonly version: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** Omitted fields get Kafka's defaults, and fields that the version lacks are left out. */
export function encodeRequest(header: RequestHeader, body: Struct, resolve: Resolve): Uint8Array {
  const message = messageNamed(`${header.api}Request`);
  const format = formatOf(message, header.version);
  const writer = new ByteWriter("big");
  writer.i32(0);
  writer.i16(message.apiKey);
  writer.i16(header.version);
  writer.i32(header.correlationId);
  writer.i16(header.clientId === null ? -1 : Buffer.byteLength(header.clientId));
  writer.bytes(Buffer.from(header.clientId ?? ""));
  if (format.isFlexible) writer.u8(0);
  new Encoder(writer, format, resolve).struct(message.fields, body);
  writer.patchU32(0, writer.size - 4);
  return writer.take();
}

/** Encodes a message that travels in a bytes field, after its version. */
export function encodeEmbedded(
  name: string,
  version: number,
  body: Struct,
  resolve: Resolve,
): Uint8Array {
  const message = messageNamed(name);
  const writer = new ByteWriter("big");
  writer.i16(version);
  new Encoder(writer, formatOf(message, version), resolve).struct(message.fields, body);
  return writer.take();
}

/** Error codes become their names. Returns null unless the frame has exactly the fields of the version. */
export function decodeResponse(frame: Uint8Array, api: string, version: number): Struct | null {
  const message = messageNamed(`${api}Response`);
  const reader = new ByteReader(frame, "big", 8);
  // A broker that rejects the version of an ApiVersions request responds with version 0.
  const isFallback =
    api === "ApiVersions" &&
    errorName(new ByteReader(frame, "big", 8).i16()) === "UNSUPPORTED_VERSION";
  const format = formatOf(message, isFallback ? 0 : version);
  const decoder = new Decoder(reader, format);
  if (format.isFlexible && api !== "ApiVersions") decoder.struct([]);
  const response = decoder.struct(message.fields);
  return reader.failed || reader.remaining > 0 ? null : response;
}

/**
 * Decodes a message that starts with its version, such as an OffsetCommitValue. A key starts with its record
 * type instead, which becomes `version`.
 */
export function decodeEmbedded(name: string, bytes: Uint8Array): Struct | null {
  const message = messageNamed(name);
  const reader = new ByteReader(bytes, "big");
  const version = reader.i16();
  const body = new Decoder(reader, formatOf(message, version)).struct(message.fields);
  return reader.failed ? null : { version, ...body };
}

/** An unknown version has the layout of the nearest known one. */
function formatOf({ versions, flexible }: Message, wanted: number): Format {
  const version = Math.max(versions.min, Math.min(versions.max, wanted));
  return { version, isFlexible: includes(flexible, version) };
}

function defaultOf(field: Field, { version }: Format): unknown {
  const { type, defaultText: text } = field;
  if (text === "null" && includes(field.nullable, version)) return null;
  if (field.isArray) return [];
  if (type === "struct") return {};
  if (type === "string") return text === null || text === "null" ? "" : text;
  if (type === "bytes") return new Uint8Array(0);
  if (type === "records") return null;
  if (type === "uuid") return NO_UUID;
  if (type === "bool") return text === "true";
  return narrowed(BigInt(text ?? 0));
}

function narrowed(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

class Encoder {
  readonly #writer: ByteWriter;
  readonly #format: Format;
  readonly #resolve: Resolve;

  constructor(writer: ByteWriter, format: Format, resolve: Resolve) {
    this.#writer = writer;
    this.#format = format;
    this.#resolve = resolve;
  }

  struct(fields: readonly Field[], struct: Struct): void {
    const unknown = Object.keys(struct).find((key) => !fields.some(({ name }) => name === key));
    if (unknown !== undefined) {
      throw new Error(`Unknown field ${unknown}. Use ${fields.map((it) => it.name).join(", ")}.`);
    }
    const present = fields.filter(({ versions }) => includes(versions, this.#format.version));
    const tagged: [number, Uint8Array][] = [];
    for (const field of present) {
      let given = struct[field.name];
      // One body serves the versions that have a topic's name and those that have its id.
      if (given === undefined && field.name === "topicId") {
        const absent = fields.filter((it) => !present.includes(it));
        given = struct[absent.find(({ name }) => /^(name|topic)$/.test(name))?.name ?? ""];
      }
      const value = given === undefined ? undefined : this.#resolve(given, field, struct);
      if (field.tag === null) {
        this.#field(field, value === undefined ? defaultOf(field, this.#format) : value);
      } else if (value !== undefined) {
        const writer = new ByteWriter("big");
        new Encoder(writer, this.#format, this.#resolve).#field(field, value);
        tagged.push([field.tag, writer.take()]);
      }
    }
    if (!this.#format.isFlexible) return;
    writeUnsignedVarint(this.#writer, tagged.length);
    for (const [tag, bytes] of tagged.sort(([a], [b]) => a - b)) {
      writeUnsignedVarint(this.#writer, tag);
      writeUnsignedVarint(this.#writer, bytes.length);
      this.#writer.bytes(bytes);
    }
  }

  #field(field: Field, value: unknown): void {
    if (!field.isArray) {
      if (field.type === "struct" && includes(field.nullable, this.#format.version)) {
        this.#writer.i8(value === null ? -1 : 1);
        if (value === null) return;
      }
      return this.#item(field, value);
    }
    if (value !== null && !Array.isArray(value)) throw new Error(`${field.name} must be an array.`);
    this.#length(value?.length ?? -1, false);
    const itemField = { ...field, isArray: false };
    for (const item of value ?? []) this.#item(field, this.#resolve(item, itemField, {}));
  }

  #item({ name, type, fields }: Field, value: unknown): void {
    const writer = this.#writer;
    if (type === "struct") return this.struct(fields, value as Struct);
    if (type === "bool") return writer.u8(value ? 1 : 0);
    if (type === "uuid") return writer.bytes(Buffer.from(`${value}`.replaceAll("-", ""), "hex"));
    if (type === "string" || type === "bytes" || type === "records") {
      const bytes = typeof value === "string" ? Buffer.from(value) : (value as Uint8Array | null);
      this.#length(bytes?.length ?? -1, type === "string");
      if (bytes !== null) writer.bytes(bytes);
      return;
    }
    if (typeof value !== "number" && typeof value !== "bigint") {
      throw new Error(`${name} must be a number, not ${JSON.stringify(value)}.`);
    }
    if (type === "int8") return writer.i8(Number(value));
    if (type === "int16") return writer.i16(Number(value));
    if (type === "uint16") return writer.u16(Number(value));
    if (type === "int32") return writer.i32(Number(value));
    const bytes = Buffer.alloc(8);
    if (type === "float64") bytes.writeDoubleBE(Number(value));
    else bytes.writeBigInt64BE(BigInt(value));
    writer.bytes(bytes);
  }

  #length(length: number, isString: boolean): void {
    if (this.#format.isFlexible) writeUnsignedVarint(this.#writer, length + 1);
    else if (isString) this.#writer.i16(length);
    else this.#writer.i32(length);
  }
}

class Decoder {
  readonly #reader: ByteReader;
  readonly #format: Format;

  constructor(reader: ByteReader, format: Format) {
    this.#reader = reader;
    this.#format = format;
  }

  struct(fields: readonly Field[]): Struct {
    const reader = this.#reader;
    const present = fields.filter(({ versions }) => includes(versions, this.#format.version));
    const struct: Struct = {};
    for (const field of present) if (field.tag === null) struct[field.name] = this.#field(field);
    const tagCount = this.#format.isFlexible ? readUnsignedVarint(reader) : 0;
    for (let at = 0; at < tagCount && !reader.failed; at++) {
      const tag = readUnsignedVarint(reader);
      const sizeBytes = readUnsignedVarint(reader);
      const field = present.find((it) => it.tag === tag);
      const value = field === undefined ? reader.bytes(sizeBytes) : this.#field(field);
      // A tagged field with its default value means the same as an absent one.
      if (field === undefined || !this.#isDefault(field, value)) {
        struct[field?.name ?? `tag${tag}`] = value;
      }
    }
    return struct;
  }

  #isDefault(field: Field, value: unknown): boolean {
    const expected = defaultOf(field, this.#format);
    if (value === null || expected === null || typeof value !== "object") return value === expected;
    if (field.isArray || field.type !== "struct") return (value as unknown[]).length === 0;
    return field.fields.every(
      (it) => !(it.name in value) || this.#isDefault(it, (value as Struct)[it.name]),
    );
  }

  #field(field: Field): unknown {
    const reader = this.#reader;
    const isNullable = includes(field.nullable, this.#format.version);
    if (field.isArray) {
      const count = this.#length(false, isNullable);
      const items: unknown[] = [];
      while (items.length < count && !reader.failed) items.push(this.#item(field, false));
      return count < 0 ? null : items;
    }
    if (field.type === "struct" && isNullable && reader.i8() < 0) return null;
    return this.#item(field, isNullable);
  }

  #item({ name, type, fields }: Field, isNullable: boolean): unknown {
    const reader = this.#reader;
    if (type === "struct") return this.struct(fields);
    if (type === "bool") return reader.u8() !== 0;
    if (type === "int8") return reader.i8();
    if (type === "int16") return name.endsWith("rrorCode") ? errorName(reader.i16()) : reader.i16();
    if (type === "uint16") return reader.u16();
    if (type === "int32") return reader.i32();
    if (type === "int64") return narrowed(this.#fixed(8).readBigInt64BE());
    if (type === "float64") return this.#fixed(8).readDoubleBE();
    if (type === "uuid") {
      const hex = this.#fixed(16).toString("hex");
      return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    }
    const length = this.#length(type === "string", isNullable);
    if (length < 0) return null;
    const bytes = reader.bytes(length);
    if (type === "records") return decodeBatches(bytes);
    return type === "string" ? Buffer.from(bytes).toString() : bytes;
  }

  #fixed(sizeBytes: number): Buffer {
    return Buffer.concat([this.#reader.bytes(sizeBytes)], sizeBytes);
  }

  #length(isString: boolean, isNullable: boolean): number {
    const reader = this.#reader;
    const fixed = (): number => (isString ? reader.i16() : reader.i32());
    const length = this.#format.isFlexible ? readUnsignedVarint(reader) - 1 : fixed();
    // Kafka's clients reject such a response.
    if (length < 0 && !isNullable) reader.fail();
    return length;
  }
}
