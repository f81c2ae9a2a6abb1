import { afterEach, expect, test, vi } from "vitest";
import { ShardLog } from "../../../broker/coordinator/shardLog.ts";
import { splitChance } from "../../chance.ts";
import { wrongShard } from "./shardFutures.ts";

afterEach(() => void vi.restoreAllMocks());

const play = (): string | null => wrongShard(splitChance(1, "coordinator", 0, 0));

test("the shipped shards pass", () => {
  expect(play()).toBeNull();
});

test.each([
  ["timeOutWrites", /instead of .*\d with COORDINATOR_NOT_AVAILABLE/],
  ["unload", /instead of .*\d with NOT_COORDINATOR/],
] as const)("finds a log whose %s does nothing", (method, text) => {
  vi.spyOn(ShardLog.prototype, method).mockReturnValue();
  expect(play()).toMatch(text);
});
