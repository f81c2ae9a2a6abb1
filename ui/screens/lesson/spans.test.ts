import { expect, test } from "vitest";
import { parseSpans, withoutMarkup } from "./spans.ts";

test("splits text at code and record chips", () => {
  expect(parseSpans("[a] needs `acks=all`.")).toEqual([
    { kind: "record", text: "a" },
    { kind: "plain", text: " needs " },
    { kind: "code", text: "acks=all" },
    { kind: "plain", text: "." },
  ]);
});

test("leaves brackets inside code, longer brackets and a lone backtick alone", () => {
  expect(parseSpans("`log[i]`")).toEqual([{ kind: "code", text: "log[i]" }]);
  expect(parseSpans("[1, 2] and `")).toEqual([{ kind: "plain", text: "[1, 2] and `" }]);
});

test("keeps a number on the same line as its unit or noun", () => {
  const [span] = parseSpans("Entry 12 waits 30 s for 2 servers.");
  expect(span?.text.replaceAll("\u{a0}", "~")).toBe("Entry~12 waits 30~s for 2 servers.");
});

test("removes markup for labels", () => {
  expect(withoutMarkup("Send [a] with `acks=1`")).toBe("Send a with acks=1");
});
