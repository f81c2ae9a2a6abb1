/** A worker thread that plays each search that it is sent. */
import { parentPort } from "node:worker_threads";
import { isOfCluster, judge, shrink } from "../../../core/explore/index.ts";
import type { Failure, Finding } from "../../../core/explore/index.ts";
import type { SimRun } from "../../../core/explore/faults/simWorld.ts";
import { changedOptions, formatRun } from "../../../core/run/runText.ts";
import { FINAL_CHECK } from "../profiles/long/long.ts";
import { explorerOf, isLong } from "../profiles/profiles.ts";
import type { Outcome, SearchJob } from "./job.ts";

/** "played" is sent after every run, and "replayed" after every attempt to shrink one. */
export type WorkerMessage = "played" | "replayed" | Outcome;

/** The replay of a long run takes about a second. */
const LONG_REPLAYS_MAX = 100;

const send = (message: WorkerMessage): void => parentPort!.postMessage(message, []);

parentPort!.on("message", (job: SearchJob) => send(search(job)));

function search(job: SearchJob): Outcome {
  const explorer = explorerOf(job);
  let finding: Finding | null = null;
  while (finding === null && explorer.runs < job.runs) {
    finding = explorer.next();
    send("played");
  }
  const { runs, milestones } = explorer;
  const counts = Object.fromEntries(
    Object.entries(milestones).map(([name, isReached]) => [name, Number(isReached)]),
  );
  if (finding === null) return { runs, counts, failure: null };
  let shortest: Failure = finding;
  let replaysLeft = isLong(job.profile) ? LONG_REPLAYS_MAX : Infinity;
  for (shortest of finding.verdict.rule === FINAL_CHECK ? [] : shrink(finding)) {
    send("replayed");
    if (--replaysLeft === 0) break;
  }
  const { verdict } = shortest;
  const failure = `${verdict.rule}: ${verdict.text}\nFound in run ${runs}, and shrunk to ${shortest.run.actions.length} actions.`;
  if (!isOfCluster(shortest))
    return { runs, counts, failure: `${failure}\n${listRun(shortest.run)}` };
  // Otherwise the page would check only the guarantees.
  const run = { ...shortest.run, options: { ...shortest.run.options, checkSteps: true } };
  // The page cannot show the time of an exception, so the file opens just before it.
  const viewAtUs = Math.max(0, verdict.atUs - Number(verdict.kind === "exception"));
  const { traceHash } = judge(run, viewAtUs);
  const runFile = formatRun(run, { viewAtUs, traceHash, caption: verdict.rule });
  return { runs, counts, failure, runFile };
}

/** The page opens only runs of brokers, so other runs are printed instead of written to a file. */
function listRun({ seed, options, actions }: SimRun): string {
  const lines = actions.map(({ atUs, ...body }) => `${atUs} µs: ${listFields(body)}`);
  return [`Seed ${seed}, ${listFields(changedOptions(options))}`, ...lines].join("\n");
}

function listFields(fields: object): string {
  const words = Object.entries(fields).map(([name, value]) =>
    name === "kind" ? String(value) : `${name}=${JSON.stringify(value)}`,
  );
  return words.join(" ");
}
