import { ByteWriter } from "../base/bytes.ts";
import { varintSize, writeVarint } from "../base/varint.ts";

/** Steps through uncompressed records and checks their structure, without allocating anything per record. */
export class RecordScanner {
  /** The size of the current record, without its length field. */
  sizeBytes = 0;
  timestampDeltaMs = 0;
  offsetDelta = 0;
  hasKey = false;
  hasValue = false;
  headerCount = 0;
  /** The positions of the current record's offset delta, key, value and end. */
  offsetAt = 0;
  keyAt = 0;
  valueAt = 0;
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.at === this.#bytes.length;
  }

  /** Returns false if the next record is missing or malformed. */
  next(): boolean {
    this.sizeBytes = this.#int();
    const end = this.at + this.sizeBytes;
    if (this.sizeBytes <= 0 || end > this.#bytes.length) return false;
    this.at++;
    this.timestampDeltaMs = this.#long();
    this.offsetAt = this.at;
    this.offsetDelta = this.#int();
    this.keyAt = this.at;
    this.hasKey = this.#skipBytes();
    this.valueAt = this.at;
    this.hasValue = this.#skipBytes();
    this.headerCount = this.#int();
    for (let count = 0; count < this.headerCount; count++) {
      if (!this.#skipBytes() || this.at > end) return false;
      this.#skipBytes();
    }
    return this.headerCount >= 0 && this.at === end;
  }

  /** Returns false for null. */
  #skipBytes(): boolean {
    const length = this.#int();
    if (length < -1) this.#fail();
    else if (length > 0) this.at += length;
    return length >= 0;
  }

  #int(): number {
    let value = 0;
    for (let shift = 0; shift < 35 && this.at < this.#bytes.length; shift += 7) {
      const byte = this.#bytes[this.at++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80)
        return shift === 28 && byte > 0x0f ? this.#fail() : (value >>> 1) ^ -(value & 1);
    }
    return this.#fail();
  }

  /** A value of more than eight bytes is returned as Infinity. */
  #long(): number {
    const first = this.#bytes[this.at++] ?? 0;
    if (first < 0x80) return (first >> 1) ^ -(first & 1);
    let half = (first & 0x7f) >> 1;
    for (let count = 2, scale = 0x40; count <= 10; count++, scale *= 0x80) {
      const byte = this.#bytes[this.at++] ?? 0;
      half += (byte & 0x7f) * scale;
      if (byte < 0x80) return count > 8 ? Infinity : first & 1 ? -half - 1 : half;
    }
    return this.#fail();
  }

  /** Moves past the end, where every later read fails too. */
  #fail(): number {
    this.at = this.#bytes.length + 1;
    return 0;
  }
}

/** Gives well-formed records the offset deltas 0, 1, 2 and so on. */
export function renumberRecords(records: Uint8Array): Uint8Array {
  const writer = new ByteWriter("big", records.length);
  const record = new RecordScanner(records);
  for (let index = 0; record.next(); index++) {
    const { sizeBytes, offsetAt, keyAt, at: end } = record;
    writeVarint(writer, sizeBytes - (keyAt - offsetAt) + varintSize(index));
    writer.bytes(records.subarray(end - sizeBytes, offsetAt));
    writeVarint(writer, index);
    writer.bytes(records.subarray(keyAt, end));
  }
  return writer.take();
}
