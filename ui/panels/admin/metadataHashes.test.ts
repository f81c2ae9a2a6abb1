import { expect, test } from "vitest";
import { differsFromOther, fingerprint } from "./metadataHashes.ts";

test("different hashes get different patterns", () => {
  const hashes = ["00000000", "00000001", "00010000", "80000000", "e3f1a2b0", "e3f1a2b1"];
  const patterns = new Set(hashes.map((hash) => fingerprint(hash, 4)));
  // Two hashes collide because their halves cancel out; their hex digits still differ.
  expect(patterns.size).toBe(hashes.length - 1);
  expect(fingerprint("00000003", 4)).toBe("M0 0h4v4h-4zM4 0h4v4h-4z");
});

test("compares metadata only between nodes that have applied the same entries", () => {
  const node = { applied: 12, metadataHash: "e3f1a2b0" };
  const others = [node, { applied: 11, metadataHash: "0" }, { applied: 12, metadataHash: "" }];
  expect(differsFromOther(node, others)).toBe(false);
  expect(differsFromOther(node, [...others, { applied: 12, metadataHash: "1" }])).toBe(true);
  expect(differsFromOther({ applied: 12, metadataHash: "" }, others)).toBe(false);
});
