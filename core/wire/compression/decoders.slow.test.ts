import { createRequire } from "node:module";
import * as fc from "fast-check";
import { decompress as fzstd } from "fzstd";
import { describe, expect, test } from "vitest";
import { utf8Encode } from "../../base/utf8.ts";
import { joinBytes } from "../../base/bytes.ts";
import { compress, decompress } from "../codecs.ts";
import { LZ4, ZSTD } from "../recordBatch.ts";
import { unhex } from "../testing/hex.ts";

type Convert = (bytes: Uint8Array) => Uint8Array;
const lz4js: { compress: Convert; decompress: Convert } = createRequire(import.meta.url)("lz4js");

function lines(count: number, step: number = 7_919): Uint8Array {
  const line = (at: number): string =>
    `{"id":${(at * step) % 10_007},"n":"${"ab".repeat(at % 9)}"}`;
  return utf8Encode(Array.from({ length: count }, (_, at) => line(at)).join("\n"));
}

const TEXT = lines(150);
/**
 * `TEXT` from the reference encoder at level 19, with the Huffman codes and described state tables that our
 * encoder never writes.
 */
const REFERENCE_ZSTD = new Uint8Array(
  Buffer.from(
    `KLUv/WCtDp0OABYlShWwJ8MBSKwteFgpImWSKSXp6WciFwNJAEIAQQAT5W6kcEJX9K8W3ZsZ1reUHqzaQqqip40vNGZbEboh
     MxSnov8kniodX1ciEiOpONT3LnvGniNZIKBWJxwMQ2EoGACiMAwQDAYB89dNc4tkzGQkIVEidHamU5vMoVw2ahXNqYgmNh5b
     sZAPaS28IvMfe36aqqyJRGMbqlFdPhS7ZT3jkOwRJETUeU0DE1EatcZyT90PSdRJBKPC9H1G6qVZUuxtXjUV9NEQx+U2yDJO
     ZMEWcf4S2dOR8hWhiRWt6sHPbMtZVqWTmRFjonlbsbaRsIa+e9c1MutOCXIUnV5VDnlXU4ZCalSqEuTSzIxPJ1lKuPBiL1rF
     ZWRyWpe+yBTjW5118qdOHU4qUhkDgJ6oQQQMh9/fcC1JsRoRKAQMQkAQInAIFECBEzjBEQsXPLxcSBBelsAuECvCxMVCXqco
     n2QviGokG413LmaZUCnS00KB6MIlF08KQCxQRgUxW7SJZHq4zdVOZHRvChBZodRIkJcXTXXzAkgDonHEvEyuG+JSBC5cdiR+
     aVKe04lPOUg9VoiX7IvxtApFFsg6xat6gUhX+QEs4CKwSjOwKmwBa4BhgFYF`,
    "base64",
  ),
);

const contents = fc.oneof(
  fc.uint8Array({ minLength: 1, maxLength: 2_000, size: "max" }),
  fc.tuple(fc.integer({ min: 1, max: 400 }), fc.nat(10_000)).map((args) => lines(...args)),
);

function expectDecoded(codec: number, frame: Uint8Array, expected: Uint8Array): void {
  const result = decompress(codec, frame);
  expect(result.ok ? Buffer.compare(result.bytes, expected) : result.message).toBe(0);
}

test("a frame of the reference zstd encoder is decoded, alone and repeated", () => {
  expectDecoded(ZSTD, REFERENCE_ZSTD, TEXT);
  expectDecoded(ZSTD, Buffer.concat([REFERENCE_ZSTD, REFERENCE_ZSTD]), Buffer.concat([TEXT, TEXT]));
});

test("valid frames are decoded as by fzstd and lz4js, which earlier releases used", () => {
  const property = fc.property(contents, (bytes) => {
    for (const [codec, frame, library] of [
      [ZSTD, compress(ZSTD, bytes), fzstd],
      [LZ4, compress(LZ4, bytes), lz4js.decompress],
      [LZ4, lz4js.compress(bytes), lz4js.decompress],
    ] as const) {
      expect(Buffer.compare(library(frame), bytes)).toBe(0);
      expectDecoded(codec, frame, bytes);
    }
  });
  fc.assert(property, { seed: 1, numRuns: 40, examples: [[lines(6_000)]] });
});

test.each([
  ["a zstd block that is larger than its window", ZSTD, "28b52ffd 2001 1d0000 0807 00"],
  [
    "four zstd streams for four literals",
    ZSTD,
    "28b52ffd 0000 850000 460003 8010 010001000100 02020202 00",
  ],
  [
    "an lz4 block that ends with one literal",
    LZ4,
    "04224d18604082 0a000000 5c7ce87fb4470100 1015 00000000",
  ],
  [
    "an lz4 match in the last 12 bytes of a full block",
    LZ4,
    `04224d18604082 1a010000 8f0102030405060708 0100 ${"ff".repeat(256)}d5 500102030405 0100 500102030405 00000000`,
  ],
  ["lz4 content after an empty stored block", LZ4, "04224d18604082 00000080 01000080 07 00000000"],
  [
    "lz4 content after an empty compressed block",
    LZ4,
    "04224d18604082 01000000 00 01000080 07 00000000",
  ],
])("%s is rejected, because Kafka's consumers cannot read it", (_, codec, frame) => {
  expect(decompress(codec, unhex(frame))).toMatchObject({
    ok: false,
    message: expect.stringMatching(/maximum block size|four streams|too close|empty block/),
  });
});

test("an lz4 frame may end with an empty block", () => {
  expectDecoded(LZ4, unhex("04224d18604082 01000080 07 00000080 00000000"), Uint8Array.of(7));
});

describe("content that is large enough to be measured first", () => {
  const content = new Uint8Array(5 * 1024 * 1024).fill(7);
  const lz4Blocks = compress(LZ4, content).subarray(7);

  test.each([
    [ZSTD, unhex(`28b52ffd 0458 ${"02001007".repeat(39)} 03001007 60d66770`)],
    [LZ4, joinBytes([unhex("04224d18 6440a7"), lz4Blocks, unhex("f4eb8e60")])],
  ])("is decoded, and its checksum is verified (codec %i)", (codec, frame) => {
    expectDecoded(codec, frame, content);
    expect(decompress(codec, frame.with(frame.length - 1, 0))).toMatchObject({
      message: expect.stringContaining("checksum mismatch"),
    });
  });
});

describe.each([
  { name: "our lz4", codec: LZ4, frame: compress(LZ4, TEXT) },
  { name: "our zstd", codec: ZSTD, frame: compress(ZSTD, TEXT) },
  { name: "reference zstd", codec: ZSTD, frame: REFERENCE_ZSTD },
])("a frame of $name", ({ codec, frame }) => {
  test("is rejected when truncated", () => {
    for (let size = 0; size < frame.length; size++) {
      expect(decompress(codec, frame.subarray(0, size)).ok, `${size} bytes`).toBe(false);
    }
  });

  test("is rejected with a reason or decoded within the limit when mutated", () => {
    const edit = fc.tuple(fc.nat(frame.length - 1), fc.nat(0xff));
    const property = fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), (edits) => {
      const mutated = frame.slice();
      for (const [at, byte] of edits) mutated[at] = byte;
      const result = decompress(codec, mutated, TEXT.length);
      if (result.ok) expect(result.bytes.length).toBeLessThanOrEqual(TEXT.length);
      // `decompress` would also report a TypeError of the decoder as malformed data.
      else expect(result.message).not.toMatch(/undefined|null/);
    });
    fc.assert(property, { seed: 1, numRuns: 1_000 });
  });
});
