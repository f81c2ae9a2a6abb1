import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SharedBytes } from "./sharedBytes.ts";

/**
 * Long enough to have a checksum, with few distinct values so that both duplicates and hash collisions occur.
 */
const batch = fc
  .array(fc.integer({ min: 0, max: 1 }), { minLength: 21, maxLength: 24 })
  .map((bytes) => Uint8Array.from(bytes));

test("equal batches share one object, and distinct batches are left unchanged", () => {
  fc.assert(
    fc.property(fc.array(batch), (batches) => {
      const shared = new SharedBytes();
      for (const bytes of batches) {
        const own = shared.share(bytes);
        expect(own).toEqual(bytes);
        expect(shared.share(bytes.slice())).toBe(own);
      }
    }),
  );
});

test("a shared batch does not retain the larger buffer that it came from", () => {
  const answer = new Uint8Array(1_000);
  const own = new SharedBytes().share(answer.subarray(100, 200));
  expect(own.buffer.byteLength).toBe(100);
});

test("old entries are evicted when the total size exceeds the limit", () => {
  const shared = new SharedBytes();
  const numbered = (number: number): Uint8Array => {
    const bytes = new Uint8Array(65_536);
    new DataView(bytes.buffer).setUint32(17, number);
    return bytes;
  };
  const first = shared.share(numbered(0));
  expect(shared.share(numbered(0))).toBe(first);
  for (let number = 1; number <= 80; number++) shared.share(numbered(number));
  expect(shared.share(numbered(0))).not.toBe(first);
});

test("arrays that differ in any one byte are not shared", () => {
  for (let at = 0; at < 70; at++) {
    const shared = new SharedBytes();
    shared.share(new Uint8Array(70));
    const other = new Uint8Array(70).fill(1, at, at + 1);
    expect(shared.share(other)).toBe(other);
  }
});
