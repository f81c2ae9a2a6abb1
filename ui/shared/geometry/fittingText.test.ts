import { expect, test } from "vitest";
import { fittingText } from "./fittingText.ts";

test("truncates text only if it does not fit", () => {
  expect(fittingText("on disk", 40)).toBe("on disk");
  expect(fittingText("writing entry 12", 56)).toBe("writing e…");
  expect(fittingText("down", 0)).toBe("…");
});
