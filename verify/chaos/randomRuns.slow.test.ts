import { describe, expect, test } from "vitest";
import { IS_FULL_SCALE, sampled } from "../../core/base/testScale.contract.ts";
import { replay } from "../../core/sim/world/world.ts";
import type { World } from "../../core/sim/world/world.ts";
import { emptyResult, playSeed, RANDOM_RUNS, SERIES, tooRare } from "./randomRuns.ts";
import type { RandomRunsKind } from "./randomRuns.ts";

const KINDS = Object.keys(RANDOM_RUNS) as RandomRunsKind[];
const REPLAYED_COUNT = 2;
/** The quick tier plays one seed of each profile. These give light workloads, where costs vary the most. */
const QUICK_SEEDS: Partial<Record<RandomRunsKind, number>> = {
  clients: 7,
  tampering: 5,
  options: 7,
  cleaning: 5,
  operator: 4,
  transactions: 4,
};

describe.each(KINDS)("chaos profile %s", (kind) => {
  const profile = RANDOM_RUNS[kind];
  const all = SERIES.filter((each) => each.kind === kind);
  const series = IS_FULL_SCALE
    ? all
    : [{ ...all[0]!, firstSeed: QUICK_SEEDS[kind] ?? 1, runCount: 1 }];

  test("defines at least one series of seeds", () => {
    expect(all).not.toEqual([]);
  });

  test.each(series)(
    "upholds all guarantees and replays exactly with $modes topics, starting at seed $firstSeed",
    ({ firstSeed, runCount, modes }) => {
      const result = emptyResult();
      for (let at = 0; at < runCount; at++) {
        const { world } = playSeed(profile, firstSeed + at, modes, result);
        if (at < REPLAYED_COUNT && sampled(KINDS, 2).includes(kind)) expectSameReplay(world);
      }
      expect(result.failures).toEqual([]);
      if (!IS_FULL_SCALE) return;
      expect(tooRare(profile, runCount, result.counts)).toEqual([]);
      // If acks=1 never loses a record under ISR replication, the faults are too weak.
      if (kind === "clients" && modes.includes("isr"))
        expect(result.counts["lostWithAcksOne"]).toBeGreaterThan(0);
    },
  );

  /** The live run emitted events and kept no recent messages or writes. The replay uses the opposite settings. */
  function expectSameReplay(live: World): void {
    const again = replay(structuredClone(live.run), live.nowUs, { keepRecent: true });
    expect(again.traceHash(), `seed ${live.run.seed}`).toBe(live.traceHash());
    expect(again.history.acknowledged).toEqual(live.history.acknowledged);
    expect(again.history.reads).toEqual(live.history.reads);
    expect(again.clients).toEqual(live.clients);
    expect(live.run.actions.length).toBeGreaterThan(5);
    if (kind === "clients") expect(live.history.acknowledged.length).toBeGreaterThan(5);
    if (kind === "tampering")
      expect(live.run.actions.map((each) => each.kind)).toContain("holdMessage");
  }
});
