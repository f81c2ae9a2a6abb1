import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { crc32c } from "../../base/crc32c.ts";
import { enableSimdCrc32c } from "./simdCrc32c.ts";

test("computes the same checksums as the table-driven algorithm, at every window and vector boundary", () => {
  const bytes = createHash("shake128", { outputLength: 100_000 }).digest();
  const sizes = [1_000, 16_780, 33_160, 99_000].flatMap((from) =>
    Array.from({ length: 50 }, (_, at) => from + at),
  );
  const seedOf = (size: number): number => (size % 3 === 0 ? 0 : bytes.readUInt32BE(size));
  const checksums = (): number[] =>
    sizes.map((size) =>
      crc32c(bytes.subarray(size % 5), size % 7, (size % 7) + size, seedOf(size)),
    );
  const expected = checksums();
  expect(enableSimdCrc32c()).toBe(true);
  expect(checksums()).toEqual(expected);
});
