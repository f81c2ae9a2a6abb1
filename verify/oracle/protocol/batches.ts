import { createRequire } from "node:module";
import { gzipSync } from "fflate";
import { ByteWriter } from "../../../core/base/bytes.ts";
import { crc32c } from "../../../core/base/crc32c.ts";
import { decodeCompressedBatch } from "../../../core/wire/codecs.ts";

type Compressor = { compress(bytes: Uint8Array): Uint8Array };
const require = createRequire(import.meta.url);
const snappy: Compressor = require("snappyjs");
const lz4: Compressor = require("lz4js");

const CODECS = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
/** "xerial" is snappy in the framing of the Java client. */
export type Codec = (typeof CODECS)[number] | "xerial";

type Bytes = string | Uint8Array | null;
/** A number, or a placeholder for one, such as "T+10" or "@producer.producerId". */
type Numeric = number | string;

export interface RecordData {
  /** Default: "T+0" for the first record of a batch, "T+10" for the second, and so on. */
  readonly timestamp?: Numeric;
  /** Default: "k0", "k1" and so on. */
  readonly key?: Bytes;
  /** Default: "v0", "v1" and so on. */
  readonly value?: Bytes;
  readonly headers?: readonly (readonly [key: Bytes, value: Bytes])[];
  readonly offsetDelta?: number;
  readonly attributes?: number;
}

/** A record batch. The header's fields default to the correct values, so set one to get a malformed batch. */
export interface BatchData {
  readonly records: readonly RecordData[];
  readonly codec?: Codec;
  readonly producerId?: Numeric;
  /** Default: 0 with a producer id, otherwise -1. The same applies to `baseSequence`. */
  readonly producerEpoch?: Numeric;
  readonly baseSequence?: number;
  /** Pads the first record's value, so that the uncompressed batch has exactly this size. */
  readonly sizeBytes?: number;
  /** Bits to set besides the codec: 8 is LogAppendTime, 16 transactional and 32 control. */
  readonly attributes?: number;
  readonly baseOffset?: number;
  readonly leaderEpoch?: number;
  readonly magic?: number;
  readonly lastOffsetDelta?: number;
  readonly maxTimestamp?: Numeric;
  readonly recordCount?: number;
  readonly length?: number;
  readonly crc?: number;
  /** Replaces the bytes after the header. They are not compressed. */
  readonly payload?: Bytes;
  /** Removes this many bytes from the end of the finished batch. */
  readonly truncateBytes?: number;
}

export const [TRANSACTIONAL, CONTROL] = [16, 32];

const HEADER_BYTES = 61;
const LENGTH_END = 12;
const ZSTD_BLOCK_BYTES = 1 << 17;

/** `numberOf` resolves times and references. */
export function encodeBatch(batch: BatchData, numberOf: (value: Numeric) => number): Uint8Array {
  const { records, codec = "none", sizeBytes, producerId } = batch;
  const times = records.map(({ timestamp }, at) => numberOf(timestamp ?? `T+${10 * at}`));
  const plain = sizeBytes === undefined ? encodeRecords(records, times) : padded(batch, times);
  const payload = bytesOf(batch.payload ?? null) ?? compress(codec, plain);
  const unset = producerId === undefined ? -1 : 0;
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), payload]);
  bytes.writeBigInt64BE(BigInt(batch.baseOffset ?? 0), 0);
  bytes.writeInt32BE(batch.length ?? bytes.length - LENGTH_END, 8);
  bytes.writeInt32BE(batch.leaderEpoch ?? -1, 12);
  bytes.writeInt8(batch.magic ?? 2, 16);
  const codecBits = CODECS.indexOf(codec === "xerial" ? "snappy" : codec);
  bytes.writeUInt16BE(codecBits | (batch.attributes ?? 0), 21);
  bytes.writeInt32BE(batch.lastOffsetDelta ?? records.length - 1, 23);
  bytes.writeBigInt64BE(BigInt(times[0] ?? -1), 27);
  const maxTimestamp = batch.maxTimestamp ?? times.reduce((a, b) => Math.max(a, b), -1);
  bytes.writeBigInt64BE(BigInt(numberOf(maxTimestamp)), 35);
  bytes.writeBigInt64BE(BigInt(numberOf(producerId ?? -1)), 43);
  bytes.writeInt16BE(numberOf(batch.producerEpoch ?? unset), 51);
  bytes.writeInt32BE(batch.baseSequence ?? unset, 53);
  bytes.writeInt32BE(batch.recordCount ?? records.length, 57);
  bytes.writeUInt32BE(batch.crc ?? crc32c(bytes, 21), 17);
  return bytes.subarray(0, bytes.length - (batch.truncateBytes ?? 0));
}

function padded({ records, sizeBytes = 0 }: BatchData, times: readonly number[]): Uint8Array {
  // The padding must not compress, or a compressed batch would be small.
  let state = 1;
  const noise = new Uint8Array(sizeBytes).map(() => (state = (state * 48_271) % 0x7f_ff_ff_ff));
  // The lengths are varints, so the first estimate may be off by a few bytes.
  for (let tries = 0, length = sizeBytes; tries < 5 && length >= 0; tries++) {
    const first = { ...records[0], value: noise.subarray(0, length) };
    const bytes = encodeRecords([first, ...records.slice(1)], times);
    if (HEADER_BYTES + bytes.length === sizeBytes) return bytes;
    length -= HEADER_BYTES + bytes.length - sizeBytes;
  }
  throw new Error(`These records cannot fill exactly ${sizeBytes} bytes. Choose another size.`);
}

function encodeRecords(records: readonly RecordData[], times: readonly number[]): Uint8Array {
  const all = new ByteWriter("big");
  for (const [at, record] of records.entries()) {
    const { key = `k${at}`, value = `v${at}`, headers = [] } = record;
    const writer = new ByteWriter("big");
    writer.i8(record.attributes ?? 0);
    writeVarlong(writer, times[at]! - times[0]!);
    writeVarlong(writer, record.offsetDelta ?? at);
    writeBytes(writer, key);
    writeBytes(writer, value);
    writeVarlong(writer, headers.length);
    for (const part of headers.flat()) writeBytes(writer, part);
    writeBytes(all, writer.take());
  }
  return all.take();
}

function writeBytes(writer: ByteWriter, value: Bytes): void {
  const bytes = bytesOf(value);
  writeVarlong(writer, bytes?.length ?? -1);
  if (bytes !== null) writer.bytes(bytes);
}

function writeVarlong(writer: ByteWriter, value: number): void {
  let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
  for (; rest >= 0x80n; rest >>= 7n) writer.u8(Number(rest & 0x7fn) | 0x80);
  writer.u8(Number(rest));
}

function bytesOf(value: Bytes): Uint8Array | null {
  return typeof value === "string" ? Buffer.from(value) : value;
}

function compress(codec: Codec, bytes: Uint8Array): Uint8Array {
  switch (codec) {
    case "none":
      return bytes;
    case "gzip":
      return gzipSync(bytes, { mtime: 0 });
    case "snappy":
      return snappy.compress(bytes);
    case "xerial": {
      const block = snappy.compress(bytes);
      const header = Buffer.from("82534e4150505900000000010000000100000000", "hex");
      header.writeInt32BE(block.length, 16);
      return Buffer.concat([header, block]);
    }
    case "lz4": {
      // Kafka accepts only frames with the flag for independent blocks, which lz4js does not set.
      const frame = Uint8Array.from(lz4.compress(bytes));
      frame.set([0x60, 0x70, 0x73], 4);
      return frame;
    }
    case "zstd":
      return zstdFrame(bytes);
  }
}

/** Node.js 20 cannot compress with zstd, so each block is stored raw, or as one repeated byte. */
function zstdFrame(bytes: Uint8Array): Uint8Array {
  const parts: Uint8Array[] = [Buffer.from("28b52ffd0038", "hex")];
  let at = 0;
  do {
    const block = bytes.subarray(at, (at += ZSTD_BLOCK_BYTES));
    const isRepeated = block.length > 1 && block.every((byte) => byte === block[0]);
    const header = Buffer.alloc(3);
    header.writeUIntLE(
      (block.length << 3) | (isRepeated ? 2 : 0) | (at >= bytes.length ? 1 : 0),
      0,
      3,
    );
    parts.push(header, isRepeated ? block.subarray(0, 1) : block);
  } while (at < bytes.length);
  return Buffer.concat(parts);
}

/** Decodes the batches of a response. Like any consumer, it ignores a partial batch at the end. */
export function decodeBatches(bytes: Uint8Array): object[] {
  const batches: object[] = [];
  let rest = Buffer.from(bytes);
  while (rest.length >= LENGTH_END) {
    const sizeBytes = LENGTH_END + rest.readUInt32BE(8);
    if (sizeBytes > rest.length) break;
    batches.push(decodeBatch(rest.subarray(0, sizeBytes)));
    rest = rest.subarray(sizeBytes);
  }
  return batches;
}

function decodeBatch(bytes: Uint8Array): object {
  const decoded = decodeCompressedBatch(bytes);
  if (!decoded.ok) return { unreadable: true };
  const { header, records } = decoded.batch;
  const { baseOffset, lastOffset, leaderEpoch, producerId, producerEpoch, baseSequence } = header;
  const [codec, attributes] = [header.attributes & 7, header.attributes & ~7];
  const hasProducer = producerId !== -1 || producerEpoch !== -1 || baseSequence !== -1;
  return {
    baseOffset,
    lastOffset,
    leaderEpoch,
    maxTimestamp: header.maxTimestampMs,
    ...(codec !== 0 && { codec: CODECS[codec] }),
    ...(attributes !== 0 && { attributes }),
    ...(hasProducer && { producerId, producerEpoch, baseSequence }),
    records: records.map(({ offset, timestampMs, key, value, headers }) => ({
      offset,
      timestamp: timestampMs,
      key,
      // A marker's value ends with the coordinator's epoch, which depends on earlier failovers.
      value: attributes & CONTROL ? value?.subarray(0, -4) : value,
      ...(headers.length > 0 && { headers }),
    })),
  };
}
