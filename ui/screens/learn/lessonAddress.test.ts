import { expect, test } from "vitest";
import { absoluteUrl, indexAddress, lessonAddress } from "./lessonAddress.ts";

test("builds a URL for each way of opening a lesson", () => {
  const name = "the-old-leader-returns";
  expect(lessonAddress(name)).toBe("?lesson=the-old-leader-returns");
  expect(lessonAddress(name, { view: "projector" })).toBe(
    "?lesson=the-old-leader-returns&projector=1",
  );
  expect(lessonAddress(name, { view: "embed" })).toBe("?lesson=the-old-leader-returns&embed=1");
  expect(lessonAddress("a", { step: "2-result", classList: ["b", "a"] })).toBe(
    "?lesson=a&step=2-result&lessons=b,a",
  );
  expect(indexAddress(null)).toBe("?lessons");
  expect(indexAddress(["b", "a"], "notes")).toBe("?lessons=b,a&view=notes");
});

test("escapes the lesson name", () => {
  expect(lessonAddress("a&embed=1#run=b")).toBe("?lesson=a%26embed%3D1%23run%3Db");
});

test("an absolute URL drops the current page's query and fragment", () => {
  const open = "https://example.org/chronik/?seed=7&paused=1#run=abc";
  expect(absoluteUrl("?lessons", open)).toBe("https://example.org/chronik/?lessons");
});
