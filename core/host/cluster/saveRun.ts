import { writeFile } from "node:fs/promises";
import { oversizedRunMessage } from "../../base/runFileLimits.ts";
import type { ActionBody, Run, World } from "../../sim/index.ts";
import { formatRun } from "../../run/runText.ts";
import { checkFields, STRING } from "../arguments.ts";

/** Identifies the state that `save` wrote, so that a replay can be compared with it. */
export interface SavedRun {
  /** The simulated time of the save. Replaying the run up to this time yields `traceHash`. */
  readonly atUs: number;
  readonly traceHash: string;
}

/** Selects how the page presents a saved run when it opens the file. */
export interface SaveOptions {
  /** A one-line caption that the page shows above the cluster. */
  readonly caption?: string;
  /**
   * A method name, such as "kill": the page opens the run at the test's last call to that method. Default:
   * the time that best explains why a client had to wait.
   */
  readonly at?: ActName;
}

/** The name of a method that acts on a cluster, such as "kill" or "injectFault". */
export type ActName = ActionBody["kind"] | keyof typeof OTHER_KINDS | "seed" | "reset";

/** Methods whose name differs from their action's kind. */
const OTHER_KINDS = { slowDisk: "diskFault", loseMessages: "setNetwork" } as const;

/** Writes the world's run to a run file. `calledAtUs` has the time of each method's last successful call. */
export async function saveRun(
  world: Pick<World, "run" | "nowUs" | "traceHash">,
  file: string,
  options: SaveOptions = {},
  calledAtUs: ReadonlyMap<string, number> = new Map(),
): Promise<SavedRun> {
  checkFields("save()", options, { optional: { caption: STRING, at: STRING } });
  const { caption, at } = options;
  const { run, nowUs } = world;
  const saved = { atUs: nowUs, traceHash: world.traceHash() };
  const fullCaption =
    at === undefined
      ? caption
      : `${formatTimePrefix(at, run, calledAtUs.get(at))}: ${caption ?? at}`;
  const text = formatRun(run, {
    ...(fullCaption !== undefined && { caption: fullCaption }),
    viewAtUs: nowUs,
    traceHash: saved.traceHash,
  });
  // The run holds every record that the clients sent.
  await writeFile(file, text, { mode: 0o600 });
  // The file is still good for a report.
  const warning = oversizedRunMessage(file, Buffer.byteLength(text), run.actions.length);
  if (warning !== null) process.emitWarning(warning);
  return saved;
}

/** The caption prefix that the page parses as the time to open: "At 1.847 s". */
function formatTimePrefix(at: ActName, { actions }: Run, calledAtUs = -1): string {
  const kind = Object.hasOwn(OTHER_KINDS, at) ? OTHER_KINDS[at as keyof typeof OTHER_KINDS] : at;
  const atUs = Math.max(calledAtUs, actions.findLast((one) => one.kind === kind)?.atUs ?? -1);
  if (atUs < 0) throw new Error(`This run has no "${at}" action.`);
  // Round up, so that the action's effect is visible.
  return `At ${(Math.ceil(atUs / 1_000) / 1_000).toFixed(3)} s`;
}
