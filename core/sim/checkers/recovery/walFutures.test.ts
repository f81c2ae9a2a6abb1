import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { WalWriter } from "../../../wal/index.ts";
import { LogScan } from "../../../wal/logScan.ts";
import { WalIndex } from "../../../wal/walIndex.ts";
import { splitChance } from "../../chance.ts";
import { failureOf } from "./scratchDisk.ts";
import { playWal } from "./walFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(futureCount: number): string | null {
  const chance = splitChance(1, "futures", 0, 0);
  let failure: string | null = null;
  for (let left = futureCount; left > 0; left--) failure ??= failureOf(playWal, chance);
  return failure;
}

test("the shipped WAL passes", () => {
  expect(firstFailure(scaled(20))).toBeNull();
});

test.each<[string, () => { mockImplementation(replacement: () => never): unknown }, unknown]>([
  ["the next operation", () => vi.spyOn(WalWriter.prototype, "retry"), null],
  ["writer.isFull", () => vi.spyOn(WalWriter.prototype, "isFull", "get"), false],
  ["the first index", () => vi.spyOn(WalIndex.prototype, "compact"), null],
  ["recovery.report.recordCount", () => vi.spyOn(LogScan.prototype, "recordCount", "get"), 0],
  ["recovery.generation", () => vi.spyOn(LogScan.prototype, "generation", "get"), 5],
])("a broken WAL fails with %s", (text, spy, result) => {
  spy().mockImplementation(() => result as never);
  expect(firstFailure(40)).toContain(text);
});
