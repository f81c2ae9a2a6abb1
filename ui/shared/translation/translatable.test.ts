import { expect, test } from "vitest";
import { translatable } from "./translatable.ts";

test("adjacent texts become one, and elements keep their positions", () => {
  const element = {};
  const { children } = translatable("p", { children: [0, " of ", null, 3, element, "."] }, true);
  expect(children).toEqual(["0 of 3", null, null, null, element, "."]);
});

test("names and code are not translated, but prose is", () => {
  const kept = [
    "n1",
    "orders-0",
    "commitIndex",
    "MsgApp",
    "nextIndex[n3] = 11",
    "prevLogTerm 2",
    "NOT_LEADER",
    "min.insync.replicas",
  ];
  const texts = [...kept, "Leader", "n1 lost power.", "re-elected", "Done."];
  expect(texts.filter((children) => translatable("b", { children }, false).translate)).toEqual(
    kept,
  );
  expect(translatable("code", { children: "term" }, false).translate).toBe("no");
  expect(translatable("td", { className: "quiet code" }, false).translate).toBe("no");
  expect(translatable("div", { className: "code-panel" }, false).translate).toBeUndefined();
});
