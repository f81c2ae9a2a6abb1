import { expect, test } from "vitest";
import { keyOf, modifierOf } from "./keys.ts";

test.each([
  ["Russian Ctrl+K", { key: "л", code: "KeyK", ctrlKey: true }, "k", "Ctrl"],
  ["Russian ]", { key: "ъ", code: "BracketRight" }, "]", null],
  ["Arabic B", { key: "لا", code: "KeyB" }, "b", null],
  ["Arabic ?", { key: "ظ", code: "Slash", shiftKey: true }, "?", null],
  ["Dvorak K", { key: "k", code: "KeyV" }, "k", null],
  ["German ü", { key: "ü", code: "BracketLeft" }, "ü", null],
  ["German Option+6", { key: "]", code: "Digit6", altKey: true }, "]", null],
  ["German AltGr+9", { key: "]", code: "Digit9", altKey: true, ctrlKey: true }, "]", null],
  ["US Alt+]", { key: "]", code: "BracketRight", altKey: true }, "]", "Alt"],
  ["US Option+P", { key: "π", code: "KeyP", altKey: true }, "p", "Alt"],
  ["Enter during a composition", { key: "Enter", isComposing: true }, "", null],
  ["the same in Safari", { key: "Enter", keyCode: 229 }, "", null],
])("reads %s", (_, fields, key, modifier) => {
  const event = { ctrlKey: false, metaKey: false, altKey: false, shiftKey: false, ...fields };
  expect([keyOf(event), modifierOf(event)]).toEqual([key, modifier]);
});
