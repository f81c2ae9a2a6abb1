/** Generates compressed data: valid frames from several encoders, and variations of them. */
import { gzipSync } from "node:zlib";
import { joinBytes } from "../../../core/base/bytes.ts";
import { utf8Encode } from "../../../core/base/utf8.ts";
import { compress } from "../../../core/wire/codecs.ts";
import { xxHash32 } from "../../../core/wire/compression/checksums.ts";
import { CODECS } from "../../../core/wire/compression/codec.ts";
import { unhex } from "../../../core/wire/testing/hex.ts";
import { mutated } from "../../../core/wire/testing/mutation.ts";
import type { Choices } from "../choices.ts";
import { anyLz4Blocks, anyZstdBlocks } from "./oddBlocks.ts";
import { run } from "./references.ts";

export interface ValidFrame {
  readonly bytes: Uint8Array;
  readonly content: Uint8Array;
  readonly isOurs: boolean;
}

/** Mostly small, so that mutations hit the structure, but also around the block sizes. */
const SIZES = [1, 12, 13, 40, 100, 300, 300, 1_000, 1_000, 3_000, 3_000, 9_000];
const LARGE_SIZES = [32_768, 65_535, 65_536, 65_537, 131_072, 131_073, 300_000];
const SKIPPABLE = unhex("502a4d1802000000abcd");

export function anyValidFrame(any: Choices, codec: number): ValidFrame {
  const content = anyContent(any);
  const name = CODECS[codec]?.name;
  if (name === "snappy" || any.oneIn(4)) {
    const level = name === "gzip" ? any.of([-1, 1, 9]) : any.of([1, 3, 9, 17]);
    const bytes = compress(codec, content, level);
    // Without snappy-java's framing, as librdkafka sends it.
    const isBare = name === "snappy" && content.length <= 32_768 && any.maybe();
    return { bytes: isBare ? bytes.subarray(20) : bytes, content, isOurs: true };
  }
  const bytes =
    name === "gzip"
      ? new Uint8Array(gzipSync(content, { level: any.of([0, 1, 9]), strategy: any.of([0, 2, 4]) }))
      : name === "lz4"
        ? run("lz4", lz4Options(any), content)
        : run("zstd", zstdOptions(any, content), content);
  return { bytes, content, isOurs: false };
}

function lz4Options(any: Choices): string[] {
  return [
    "-c",
    any.of(["--fast=9", "-1", "-3", "-9", "-12"]),
    any.of(["-B4", "-B4", "-B5", "-B6", "-B7", "-B100"]),
    ...["-BD", "-BX"].filter(() => any.oneIn(5)),
    ...(any.oneIn(4) ? [] : ["--no-frame-crc"]),
  ];
}

function zstdOptions(any: Choices, { length }: Uint8Array): string[] {
  return [
    "-c",
    any.of(["--fast=5", "-1", "-3", "-5", "-7", "-9", "-13", "-16", "-19"]),
    any.oneIn(4) ? "--check" : "--no-check",
    ...(any.maybe() ? [`--stream-size=${length}`] : []),
    ...(any.oneIn(3) ? [any.of(["--zstd=wlog=10", "--zstd=wlog=12", "--long=24"])] : []),
    ...(any.oneIn(30) ? [any.of(["--long=27", "--long=28"])] : []),
    ...(any.oneIn(4) ? ["--target-compressed-block-size=200"] : []),
  ];
}

/** Mixes noise, runs, repetitions and text, which lead encoders to different kinds of blocks and tables. */
function anyContent(any: Choices): Uint8Array {
  const { chance } = any;
  const content = new Uint8Array(any.of(any.oneIn(8) ? LARGE_SIZES : SIZES));
  const symbolCount = any.of([2, 5, 16, 100, 256]);
  const pieceBytesMax = any.of([8, 40, 400, content.length]);
  for (let at = 0; at < content.length;) {
    const piece = content.subarray(at, at + chance.between(1, pieceBytesMax));
    const kind = chance.below(5);
    if (kind === 0) piece.fill(chance.below(symbolCount));
    else if (kind === 1) piece.set(utf8Encode(`{"id":${at}}`).subarray(0, piece.length));
    else if (kind === 2) content.copyWithin(at, chance.below(at + 1), at);
    else piece.forEach((_, index) => (piece[index] = chance.below(1 + chance.below(symbolCount))));
    at += piece.length;
  }
  return content;
}

/** Returns a variation of a frame, which may or may not be valid. */
export function anyVariation(
  any: Choices,
  codec: number,
  frame: Uint8Array,
  other: Uint8Array,
): Uint8Array {
  const { chance } = any;
  const name = CODECS[codec]?.name;
  if (name === "lz4" && any.oneIn(6)) return anyLz4Blocks(any);
  if (name === "zstd" && any.oneIn(6)) return anyZstdBlocks(any);
  if (any.oneIn(10)) {
    const empty = compress(codec, new Uint8Array(0));
    const extra = any.of([other, frame, empty, SKIPPABLE, other.subarray(0, chance.below(12))]);
    return joinBytes(any.oneIn(4) ? [extra, frame] : [frame, extra]);
  }
  if (any.oneIn(10) && (name === "lz4" || name === "zstd"))
    return withHeaderField(any, name, frame);
  if (any.oneIn(3)) return mutated(chance, frame, other, 0);
  // A single change leaves more frames valid than several do.
  const bytes = frame.slice();
  const at = chance.below(Math.min(bytes.length, any.of([20, 100, Infinity, Infinity])));
  const byte = bytes.at(at) ?? 0;
  bytes[at] = any.of([byte ^ (1 << chance.below(8)), byte + 1, byte - 1, chance.below(256)]);
  return name === "lz4" && !any.oneIn(8) ? withLz4Checksum(bytes) : bytes;
}

/** Inserts a dictionary ID, or for lz4 a content size, which its program omits for a stream. */
function withHeaderField(any: Choices, name: "lz4" | "zstd", frame: Uint8Array): Uint8Array {
  const flags = frame[4] ?? 0;
  const [flag, fieldBytes] = any.of<readonly [number, number]>(
    name === "lz4"
      ? [
          [0x01, 4],
          [0x08, 8],
        ]
      : [
          [1, 1],
          [2, 2],
          [3, 4],
        ],
  );
  const field = new Uint8Array(fieldBytes);
  field[0] = any.of([0, ...SIZES.slice(0, 5)]);
  const at = name === "zstd" && (flags & 0x20) !== 0 ? 5 : 6;
  const bytes = joinBytes([frame.subarray(0, at), field, frame.subarray(at)]);
  bytes[4] = flags | flag;
  return name === "lz4" ? withLz4Checksum(bytes) : bytes;
}

function withLz4Checksum(frame: Uint8Array): Uint8Array {
  const flags = frame[4] ?? 0;
  const at = 6 + (flags & 0x08) + 4 * (flags & 0x01);
  frame[at] = xxHash32(frame.subarray(4, at)) >> 8;
  return frame;
}
