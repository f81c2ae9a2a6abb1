// oxlint-disable-next-line typescript/triple-slash-reference -- Ambient types can't be imported.
/// <reference path="../untyped.d.ts" />
import { compress, uncompress } from "snappyjs";
import { ByteWriter } from "../../base/bytes.ts";
import { check, checkSize, Output, TooLarge, viewOf } from "./output.ts";

/**
 * The snappy-java framing used by Java clients: this magic, two version numbers, and length-prefixed blocks.
 */
const XERIAL_MAGIC = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0];
const XERIAL_HEADER_BYTES = 16;
const XERIAL_BLOCK_BYTES = 32_768;

export function compressSnappy(bytes: Uint8Array): Uint8Array {
  const writer = new ByteWriter("big", 256);
  writer.bytes(Uint8Array.from(XERIAL_MAGIC));
  writer.i32(1);
  writer.i32(1);
  for (let at = 0; at < bytes.length; at += XERIAL_BLOCK_BYTES) {
    const block = compress(bytes.subarray(at, at + XERIAL_BLOCK_BYTES));
    writer.i32(block.length);
    writer.bytes(block);
  }
  return writer.take();
}

export function decompressSnappy(bytes: Uint8Array, bytesMax: number): Uint8Array {
  if (!XERIAL_MAGIC.every((byte, at) => bytes[at] === byte)) {
    if (checkSnappyBlock(bytes) > bytesMax) throw new TooLarge();
    return uncompress(bytes, bytesMax);
  }
  let sizeBytes = 0;
  for (const block of xerialBlocks(bytes)) sizeBytes += checkSnappyBlock(block);
  if (sizeBytes > bytesMax) throw new TooLarge();
  const output = new Output(sizeBytes, sizeBytes);
  for (const block of xerialBlocks(bytes)) output.append(uncompress(block, sizeBytes));
  return output.bytes;
}

function* xerialBlocks(bytes: Uint8Array): Generator<Uint8Array> {
  const view = viewOf(bytes);
  check(bytes.length >= XERIAL_HEADER_BYTES, "the header is truncated");
  for (let at = XERIAL_HEADER_BYTES; at < bytes.length;) {
    const start = at + 4;
    at = start + view.getUint32(at);
    check(at <= bytes.length, "a block is truncated");
    yield bytes.subarray(start, at);
  }
}

/**
 * Checks that a block's elements end exactly at its end and add up to its declared size, which is returned.
 * An overflowing length would make the library loop forever.
 */
function checkSnappyBlock(block: Uint8Array): number {
  const view = viewOf(block);
  let declaredBytes = 0;
  let at = 0;
  for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 0x80) {
    byte = view.getUint8(at++);
    declaredBytes += (byte & 0x7f) * scale;
  }
  let producedBytes = 0;
  while (at < block.length) {
    const tag = view.getUint8(at++);
    const kind = tag & 3;
    const code = tag >> 2;
    if (kind !== 0) {
      at += kind === 3 ? 4 : kind;
      producedBytes += kind === 1 ? (code & 7) + 4 : code + 1;
      continue;
    }
    let literalBytes = code + 1;
    if (code >= 60) {
      literalBytes = 1;
      for (let scale = 1, left = code - 59; left > 0; left--, scale *= 0x100) {
        literalBytes += view.getUint8(at++) * scale;
      }
    }
    at += literalBytes;
    producedBytes += literalBytes;
  }
  check(at === block.length, "unexpected end of data");
  checkSize(producedBytes, declaredBytes);
  return producedBytes;
}
