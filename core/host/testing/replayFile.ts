import { readFile } from "node:fs/promises";
import { replay } from "../../sim/clients.ts";
import type { World } from "../../sim/index.ts";
import { readTrustedRun } from "../../run/readRun.ts";

/** Replays a saved run from its file alone, without the original clients. */
export async function replayFile(file: string): Promise<World> {
  const { run, viewAtUs } = readTrustedRun(await readFile(file, "utf8"));
  return replay(run, viewAtUs);
}
