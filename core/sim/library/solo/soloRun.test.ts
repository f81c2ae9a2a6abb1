import { afterEach, expect, test, vi } from "vitest";
import { RawNode } from "../../../raft/index.ts";
import { Progress } from "../../../raft/progress.ts";
import { ReadOnly } from "../../../raft/readOnly.ts";
import { splitChance } from "../../chance.ts";
import { DEFAULT_RUN_OPTIONS } from "../../run/runOptions.ts";
import { SoloRun } from "./soloRun.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(): string | undefined {
  const texts: string[] = [];
  for (let seed = 0; seed < 9 && texts.length === 0; seed++) {
    const storageWrites = (["sync", "async", "pipelined"] as const)[seed % 3]!;
    const options = { ...DEFAULT_RUN_OPTIONS, electionTicks: 4, heartbeatTicks: 2, storageWrites };
    new SoloRun(options, splitChance(seed, "test", 0, 0), (_, text) => texts.push(text)).play();
  }
  return texts[0];
}

test("the shipped node meets its specification", () => expect(firstFailure()).toBeUndefined());

test.each<[string, () => void]>([
  ["the status", () => vi.spyOn(RawNode.prototype, "campaign").mockReturnValue()],
  ["the messages to", () => vi.spyOn(Progress.prototype, "sentCommit").mockReturnValue()],
  ["the pending read", () => vi.spyOn(ReadOnly.prototype, "takeConfirmed").mockReturnValue([])],
])('a planted bug shows in "%s"', (what, plant) => {
  plant();
  expect(firstFailure()).toContain(what);
});
