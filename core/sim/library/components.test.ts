import { afterEach, expect, test, vi } from "vitest";
import { JointConfig, MemoryStorage, RawNode } from "../../raft/index.ts";
import { Inflights } from "../../raft/inflights.ts";
import { splitChance } from "../chance.ts";
import { checkComponents } from "./components.ts";

afterEach(() => void vi.restoreAllMocks());

function failures(): string {
  const texts: string[] = [];
  checkComponents(splitChance(1, "test", 0, 0), (_, text) => texts.push(text));
  return texts.join("\n");
}

test("the shipped components pass", () => expect(failures()).toBe(""));

test.each<[string, () => void]>([
  ["the votes of", () => vi.spyOn(JointConfig.prototype, "voteResult").mockReturnValue("pending")],
  ["a window", () => vi.spyOn(Inflights.prototype, "add").mockReturnValue()],
  ["a compaction", () => vi.spyOn(MemoryStorage.prototype, "compact").mockReturnValue("ok")],
  ["an advance without", () => vi.spyOn(RawNode.prototype, "advance").mockReturnValue()],
])('a planted bug fails the check of "%s"', (what, plant) => {
  plant();
  expect(failures()).toContain(what);
});
