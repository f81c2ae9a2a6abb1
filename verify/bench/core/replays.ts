/** `npm run bench -- replays`: see `USAGE`. */
import { mkdtempSync, rmdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replayTroubledRun } from "../../../core/host/testing/replayTroubledRun.ts";
import { readOptions } from "../../../scripts/options.mjs";

const RUNS_DEFAULT = "100";

const USAGE = `Usage: npm run bench -- replays [--runs N]
Records N runs (default ${RUNS_DEFAULT}) in which real clients work through broker failures and network partitions, and
checks that each replays to the same trace.`;

export async function measureReplays(args: readonly string[]): Promise<void> {
  const options = { runs: { type: "string" } } as const;
  const { runs = RUNS_DEFAULT } = readOptions(USAGE, { args: [...args], options }).values;
  const folder = mkdtempSync(join(tmpdir(), "chronik-replays-"));
  let equalCount = 0;
  let actionCount = 0;
  for (let seed = 1; seed <= Number(runs); seed++) {
    const file = join(folder, `${seed}.jsonl`);
    const { saved, replayed } = await replayTroubledRun(seed, file);
    actionCount += replayed.run.actions.length;
    if (replayed.traceHash() === saved.traceHash) {
      equalCount++;
      rmSync(file);
    } else {
      console.log(`${file}: trace ${replayed.traceHash()} instead of ${saved.traceHash}`);
    }
  }
  console.log(`${equalCount} of ${runs} runs replayed to the same trace (${actionCount} actions)`);
  if (equalCount < Number(runs)) process.exitCode = 1;
  else rmdirSync(folder);
}
