import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { IsrKeeper } from "../../../broker/replicas/isr.ts";
import { LedPartition } from "../../../broker/replicas/ledPartition.ts";
import { Partitions } from "../../../broker/replicas/partitions.ts";
import { splitChance } from "../../chance.ts";
import { playReplicaFutures } from "./replicaFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(count: number): string | undefined {
  const texts: string[] = [];
  const chance = splitChance(1, "queries", 0, 0);
  for (let left = count; left > 0 && texts.length === 0; left--)
    playReplicaFutures(chance, (_rule, _key, text) => void texts.push(text));
  return texts[0];
}

test("the shipped replicas pass", () => {
  expect(firstFailure(scaled(10))).toBeUndefined();
});

test.each<[string, () => { mockImplementation(replacement: () => never): unknown }, unknown]>([
  ["a followed partition", () => vi.spyOn(Partitions.prototype, "followedOf"), undefined],
  ["that is due", () => vi.spyOn(Partitions.prototype, "epochsFollowed"), 0],
  ["has lagged for too long", () => vi.spyOn(IsrKeeper.prototype, "tick"), undefined],
  ["tombstones", () => vi.spyOn(LedPartition.prototype, "missesTombstones"), false],
])("broken replicas fail with '%s'", (text, spy, result) => {
  spy().mockImplementation(() => result as never);
  expect(firstFailure(20)).toContain(text);
});
