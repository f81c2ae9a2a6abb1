import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampled } from "../../base/testScale.contract.ts";
import { replayTroubledRun } from "../testing/replayTroubledRun.ts";

/** `npm run bench -- replays` runs 100 of these. */
test.each(sampled([1, 2, 3]))(
  "run %i, with real clients and faults, replays to the same trace",
  async (seed) => {
    const folder = await mkdtemp(join(tmpdir(), "chronik-replay-"));
    const { saved, replayed } = await replayTroubledRun(seed, join(folder, "run.jsonl"));
    expect(replayed.traceHash()).toBe(saved.traceHash);
    await rm(folder, { recursive: true });
  },
);
