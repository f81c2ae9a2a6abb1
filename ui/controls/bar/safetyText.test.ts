import { expect, test } from "vitest";
import { safetyStatus, safetyText } from "./safetyText.ts";

const holds = { name: "Election Safety", meaning: "" };
const waived = { name: "Acknowledged records are kept", meaning: "", waivedFor: ["orders-0"] };

test("a waived invariant is not counted as holding", () => {
  const safety = { rules: [holds, holds, holds, waived, waived], violation: null };
  expect(safetyText(safety, false)).toBe("2 invariants waived, 3 hold");
  expect(safetyText(safety, true)).toBe("2 waived, 3 hold");
  expect(safetyStatus(safety)).toBe("warn");
});

test("the only checked invariant is named", () => {
  const safety = { rules: [holds], violation: null };
  expect(safetyText(safety, false)).toBe("Election Safety holds");
  expect(safetyText(safety, true)).toBe("1 checked, holds");
});

test("a violation takes precedence over a waiver", () => {
  const safety = { rules: [holds, waived], violation: { rule: holds.name, atUs: 1, text: "" } };
  expect(safetyText(safety, false)).toBe("Violated: Election Safety");
  expect(safetyStatus(safety)).toBe("bad");
});
