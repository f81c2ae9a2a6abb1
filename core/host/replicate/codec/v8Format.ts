/**
 * Reads the values that were stored up to cluster version 2, in version 15 of V8's format. The reader of
 * `node:v8` changes: Node.js 22 cannot read an error with a cause that Node.js 20 wrote.
 */
import { Buffer } from "node:buffer";
import {
  bigintOf,
  binaryOf,
  bytesOf,
  ERROR_FIELDS,
  errorOf,
  ERRORS,
  setErrorField,
  setField,
  VIEWS,
} from "./kinds.ts";

/** No CBOR value starts with this byte. */
const HEADER = 0xff;
/** Each flag's bit is its position. */
const FLAGS = "gimyusldv";
/** In the order of `ERRORS`. A plain error has no tag. */
const ERROR_TAGS = " ERFSTU";

export const isV8Format = (bytes: Uint8Array): boolean => bytes[0] === HEADER;

export const readV8Format = (bytes: Uint8Array): unknown => new Reader(bytes).value();

const HOLE = Symbol("hole");

/** It also reads the values that earlier releases accepted and this one rejects, if this Node.js has their types. */
class Reader {
  readonly #bytes: Buffer;
  readonly #objects: unknown[] = [];
  /** After the header and the version. */
  #at = 2;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  value(): unknown {
    const tag = this.#tag();
    switch (tag) {
      case "-":
        return HOLE;
      case "_":
        return undefined;
      case "0":
        return null;
      case "T":
      case "F":
        return tag === "T";
      case "I": {
        const zigzag = this.#varint();
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
      case "U":
        return this.#varint();
      case "N":
        return this.#double();
      case "Z":
        return this.#bigint();
      case '"':
        return this.#string("latin1");
      case "c":
        return this.#string("utf16le");
      case "^":
        return this.#objects[this.#varint()];
      case "o":
        return this.#fields(this.#keep({}), "{");
      case "A":
      case "a":
        return this.#array(tag === "A");
      case ";": {
        const map = this.#keep(new Map());
        while (!this.#ends(":")) map.set(this.value(), this.value());
        return map;
      }
      case "'": {
        const set = this.#keep(new Set());
        while (!this.#ends(",")) set.add(this.value());
        return set;
      }
      case "r":
        return this.#error();
      default:
        return this.#keep(this.#leaf(tag));
    }
  }

  /** An object that contains no other. */
  #leaf(tag: string): unknown {
    switch (tag) {
      case "D":
        return new Date(this.#double());
      case "y":
      case "x":
        return Object(tag === "y");
      case "n":
        return Object(this.#double());
      case "z":
        return Object(this.#bigint());
      case "s":
        return Object(this.value());
      case "R": {
        const [source, bits] = [this.value() as string, this.#varint()];
        return new RegExp(
          source,
          FLAGS.replace(/./g, (flag, at: number) => (bits & (1 << at) ? flag : "")),
        );
      }
      case "B":
        return binaryOf("ArrayBuffer", this.#take(this.#varint()));
      case "~": {
        const [sizeBytes, maxByteLength] = [this.#varint(), this.#varint()];
        const buffer = Reflect.construct(ArrayBuffer, [sizeBytes, { maxByteLength }]);
        bytesOf(buffer).set(this.#take(sizeBytes));
        return buffer;
      }
      case "\\":
        return binaryOf(VIEWS[this.#varint()] ?? "Float16Array", this.#take(this.#varint()));
      default:
        throw new TypeError(`The tag ${tag.charCodeAt(0)} at byte ${this.#at - 1} is unknown`);
    }
  }

  #array(hasElements: boolean): unknown[] {
    const array = this.#keep<unknown[]>([]);
    const length = this.#varint();
    for (let at = 0; at < (hasElements ? length : 0); at++) {
      const item = this.value();
      if (item !== HOLE) array[at] = item;
    }
    array.length = length;
    this.#fields(array, hasElements ? "$" : "@");
    this.#varint();
    return array;
  }

  #fields(object: object, end: string): object {
    while (!this.#ends(end)) setField(object, this.value() as string, this.value());
    return object;
  }

  /** The order of the fields depends on the version of Node.js that wrote them. */
  #error(): Error {
    let tag = this.#tag();
    const name = ERRORS[ERROR_TAGS.indexOf(tag)];
    const error = this.#keep(errorOf(name ?? "Error"));
    for (tag = name === undefined ? tag : this.#tag(); tag !== "."; tag = this.#tag()) {
      const key = ERROR_FIELDS.find((field) => field[0] === tag);
      if (key === undefined) throw new TypeError(`An error has the unknown field ${tag}`);
      setErrorField(error, key, this.value());
    }
    return error;
  }

  #bigint(): bigint {
    const bits = this.#varint();
    const magnitude = bigintOf(Buffer.from(this.#take(bits >>> 1)).reverse());
    return bits & 1 ? -magnitude : magnitude;
  }

  #keep<Target>(object: Target): Target {
    this.#objects.push(object);
    return object;
  }

  /** Skips the end of a collection and the count after it, if that is next. */
  #ends(end: string): boolean {
    const from = this.#at;
    if (this.#tag() === end) return (this.#varint(), true);
    this.#at = from;
    return false;
  }

  /** V8 aligns wide strings with zeros. */
  #tag(): string {
    while (this.#bytes[this.#at] === 0) this.#at++;
    return String.fromCharCode(this.#bytes[this.#claim(1)]!);
  }

  #varint(): number {
    for (let number = 0, weight = 1; ; weight *= 128) {
      const byte = this.#bytes[this.#claim(1)]!;
      number += (byte & 127) * weight;
      if (byte < 128) return number;
    }
  }

  #double(): number {
    return this.#bytes.readDoubleLE(this.#claim(8));
  }

  #string(encoding: BufferEncoding): string {
    return this.#bytes.toString(encoding, this.#claim(this.#varint()), this.#at);
  }

  #take(sizeBytes: number): Buffer {
    return this.#bytes.subarray(this.#claim(sizeBytes), this.#at);
  }

  #claim(sizeBytes: number): number {
    if ((this.#at += sizeBytes) > this.#bytes.length) throw new RangeError("The value is cut off");
    return this.#at - sizeBytes;
  }
}
