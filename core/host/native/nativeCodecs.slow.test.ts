import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { sampled } from "../../base/testScale.contract.ts";
import { joinBytes } from "../../base/bytes.ts";
import { compress, decompress } from "../../wire/codecs.ts";
import { DECOMPRESSED_BYTES_MAX, GZIP, LZ4, ZSTD } from "../../wire/recordBatch.ts";
import { unhex } from "../../wire/testing/hex.ts";
import { NATIVE_CODECS } from "./nativeCodecs.ts";

const SNAPPY = 2;
const MIB = 1024 * 1024;
const LIMIT_BYTES = 24 * MIB;
const ZEROS = new Uint8Array(MIB);

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** The growth of all array buffers during a call, including those that it has already dropped. */
function allocatedBytes(act: () => void): number {
  // The second collection waits until the first has freed its buffers.
  collectGarbage();
  collectGarbage();
  const before = process.memoryUsage().arrayBuffers;
  act();
  return process.memoryUsage().arrayBuffers - before;
}

function times(count: number, part: Uint8Array): Uint8Array {
  return joinBytes(Array.from({ length: count }, () => part));
}

function withTrailerSize(gzip: Uint8Array, sizeBytes: number): Uint8Array {
  const bytes = Buffer.from(gzip);
  bytes.writeUInt32LE(sizeBytes, bytes.length - 4);
  return bytes;
}

const gzip = gzipSync(new Uint8Array(32 * MIB), { level: 1 });
const snappy = compress(SNAPPY, ZEROS);
const lz4 = compress(LZ4, ZEROS);

/** Each expands to 32 MiB, or claims to. */
const OVERSIZED = [
  ["gzip", GZIP, gzip],
  ["snappy blocks", SNAPPY, joinBytes([snappy.subarray(0, 16), times(32, snappy.subarray(16))])],
  ["one snappy block", SNAPPY, unhex(`81808010 0000 ${"fe0100".repeat(MIB / 2)}`)],
  ["lz4 blocks", LZ4, joinBytes([lz4.subarray(0, 7), times(32, lz4.subarray(7, -4))])],
  ["one lz4 match", LZ4, unhex(`04224d18604082 00100200 1f000100 ${"ff".repeat(0x21000 - 4)}`)],
  ["a declared zstd size", ZSTD, unhex("28b52ffd 8058 00000002 010000")],
  ["zstd runs in a 128 MiB window", ZSTD, unhex(`28b52ffd 0088 ${"02001000".repeat(256)}`)],
  ["zstd literals", ZSTD, unhex(`28b52ffd 0058 ${"2c0000 0d002000 00".repeat(256)}`)],
  ["many small zstd frames", ZSTD, times(4_096, compress(ZSTD, ZEROS.subarray(0, 8_192)))],
] as const;

describe.each([
  ["portable", decompress],
  ["native", NATIVE_CODECS.decompress],
])("the %s decoder", (_, decode) => {
  test.each(sampled(OVERSIZED))(
    "rejects %s beyond the limit before it allocates",
    (_name, codec, bytes) => {
      const sizeBytes = allocatedBytes(() => {
        expect(decode(codec, bytes, LIMIT_BYTES)).toMatchObject({ ok: false, isTooLarge: true });
      });
      expect(sizeBytes).toBeLessThan(LIMIT_BYTES / 3);
    },
  );

  test("allocates only for the size in a gzip trailer that is too low", () => {
    const bytes = withTrailerSize(gzip, 100);
    const sizeBytes = allocatedBytes(() => expect(decode(GZIP, bytes).ok).toBe(false));
    expect(sizeBytes).toBeLessThan(LIMIT_BYTES / 3);
  });

  test("does not trust a zstd size within the limit", () => {
    const bytes = unhex("28b52ffd 8058 00000004 010000");
    const sizeBytes = allocatedBytes(() => {
      expect(decode(ZSTD, bytes, DECOMPRESSED_BYTES_MAX).ok).toBe(false);
    });
    expect(sizeBytes).toBeLessThan(MIB);
  });
});

test("zlib allocates no second chunk when the data is longer than its trailer declares", () => {
  const bytes = withTrailerSize(gzip, 8 * MIB);
  const sizeBytes = allocatedBytes(() => {
    expect(NATIVE_CODECS.decompress(GZIP, bytes).ok).toBe(false);
  });
  expect(sizeBytes).toBeLessThan(9 * MIB);
});
