import { expect, test } from "vitest";
import type { Selection } from "../../ui/page.ts";
import { parseAddress } from "./address.ts";
import { parseSelection, withSelection } from "./selectionParameter.ts";

test.each<Selection>([
  { kind: "admin" },
  { kind: "events" },
  { kind: "ready", node: "n3" },
  { kind: "partition", partition: "a.b-0" },
  { kind: "group", group: "a&b #c: d." },
  { kind: "transaction", transactionalId: "größe@1" },
  { kind: "why", question: { ref: "leader", atUs: 0 } },
  { kind: "why", question: { ref: "replica:orders-1:n2", atUs: 5_450_000 } },
])("a copied link keeps the selection %j", (selection) => {
  const { search } = parseAddress(
    new URL(withSelection("?seed=7#run=abc", selection), "http://localhost"),
  );
  expect(parseSelection(new URLSearchParams(search).get("select") ?? "")).toEqual(selection);
});

test("a new selection replaces the old one, and leaves the rest of the address", () => {
  const address = "?seed=7&select=log:n1#run=abc";
  expect(withSelection(address, { kind: "disk", node: "n2" })).toBe(
    "?select=disk:n2&seed=7#run=abc",
  );
  expect(withSelection(address, null)).toBe("?seed=7#run=abc");
});

test.each(["", "log", "log:", "admin:n1", "why:leader", "why:leader@-1", "constructor"])(
  "%j is not a selection",
  (text) => expect(parseSelection(text)).toBeNull(),
);
