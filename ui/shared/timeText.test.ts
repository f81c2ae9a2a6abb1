import { expect, test } from "vitest";
import { bytesText, formatSeconds, spanText } from "./timeText.ts";

test("formats timestamps as seconds with three decimals", () => {
  expect(formatSeconds(8_676_000)).toBe("8.676 s");
  expect(formatSeconds(0)).toBe("0.000 s");
});

test("formats short durations in milliseconds and long ones in seconds", () => {
  expect(spanText(14_900)).toBe("14.9 ms");
  expect(spanText(324_000)).toBe("324 ms");
  expect(spanText(1_240_000)).toBe("1.240 s");
});

test("formats small byte counts exactly", () => {
  expect(bytesText(126)).toBe("126 B");
  expect(bytesText(12_340)).toBe("12.3 kB");
});
