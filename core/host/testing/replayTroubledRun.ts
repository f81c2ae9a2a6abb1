import { spawnSync } from "node:child_process";
import type { World } from "../../sim/index.ts";
import type { SavedRun } from "../cluster.ts";
import { replayFile } from "./replayFile.ts";
import { bundled } from "../../../scripts/build/testBundle.ts";

/** Saves a run with real clients and injected faults to `file`, then replays it without the clients. */
export async function replayTroubledRun(
  seed: number,
  file: string,
): Promise<{ readonly saved: SavedRun; readonly replayed: World }> {
  const command = [await bundled("testing/troubledRun"), `${seed}`, file];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: "utf8" });
  if (status !== 0) throw new Error(stderr);
  return { saved: JSON.parse(stdout) as SavedRun, replayed: await replayFile(file) };
}
