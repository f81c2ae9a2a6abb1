import { expect, test } from "vitest";
import { functionsOf } from "../../scripts/build/workshop/findRegion.ts";
import { SourceFile } from "../../scripts/build/workshop/sourceFile.ts";
import { mutationsOf, neighborsOf } from "./mutations.ts";

const file = new SourceFile(
  "example.ts",
  `function accept(r: Raft, index: Index): boolean {
    assert(index > 0 && r.isUp, "the index is positive");
    if (r.trace !== null) r.trace.event({ isNew: true });
    if (r.isLeader || index <= r.log.last()) return false;
    r.next = index + 1;
  }`,
);
const mutations = mutationsOf(functionsOf(file)[0]!.node, file);

test("finds the edits of all four operators, and none in assertions or events", () => {
  expect(mutations.map((one) => [one.operator, file.textOf(one), one.text])).toEqual([
    ["statement", "if (r.isLeader || index <= r.log.last()) return false;", "{}"],
    ["condition", "r.isLeader || index <= r.log.last()", "r.isLeader"],
    ["condition", "r.isLeader || index <= r.log.last()", "index <= r.log.last()"],
    ["boundary", "index <= r.log.last()", "index < r.log.last()"],
    ["value", "index", null],
    ["value", "r.log.last()", null],
    ["value", "false", "true"],
    ["statement", "r.next = index + 1;", "{}"],
    ["boundary", "index + 1", "index"],
    ["value", "index", null],
  ]);
});

test("a value's neighbors are the function's other values", () => {
  const neighbors = neighborsOf(mutations.at(-1)!, mutations, file);
  expect(neighbors.map((node) => file.textOf(node))).toEqual(["r.log.last()"]);
});
