import { expect, test } from "vitest";
import { sizeLine } from "./sizeLine.ts";

const box = { maxBytes: 100, width: 200, height: 50 };

test("each size extends to the next sample, and the last one extends to the end", () => {
  const line = { sizesBytes: [0, 100, 20], stepUs: 1_000, ...box };
  expect(sizeLine({ ...line, untilUs: 4_000 })).toBe("M0 50V50H50V0H100V40H150H200");
  // The last step is still in progress.
  expect(sizeLine({ ...line, untilUs: 2_500 })).toBe("M0 50V50H80V0H160V40H200H200");
  expect(sizeLine({ ...line, sizesBytes: [], untilUs: 0 })).toBe("M0 50H200");
});
