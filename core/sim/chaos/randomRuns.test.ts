import { describe, expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../base/testScale.contract.ts";
import { replay } from "../createWorld.ts";
import type { World } from "../world.ts";
import { emptyResult, playSeed, RANDOM_RUNS, SERIES, tooRare } from "./randomRuns.ts";
import type { RandomRunsKind } from "./randomRuns.ts";

const KINDS = Object.keys(RANDOM_RUNS) as RandomRunsKind[];

describe.each(KINDS)("chaos profile %s", (kind) => {
  const profile = RANDOM_RUNS[kind];
  const series = SERIES.filter((each) => each.kind === kind);

  test("upholds all guarantees, reaches its coverage thresholds and replays exactly", () => {
    const result = emptyResult();
    let played = 0;
    for (const { firstSeed, runCount, modes } of IS_FULL_SCALE ? series : series.slice(0, 1)) {
      for (let at = 0; at < (IS_FULL_SCALE ? runCount : 1); at++, played++) {
        const { world } = playSeed(profile, firstSeed + at, modes, result);
        if (IS_FULL_SCALE ? at === 0 : kind === "power") expectSameReplay(world);
      }
    }
    expect(played).toBeGreaterThan(0);
    expect(result.failures).toEqual([]);
    if (!IS_FULL_SCALE) return;
    expect(tooRare(profile, played, result.counts)).toEqual([]);
    // If acks=1 never loses a record under ISR replication, the faults are too weak.
    if (kind === "clients") expect(result.counts["lostWithAcksOne"]).toBeGreaterThan(0);
  });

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
