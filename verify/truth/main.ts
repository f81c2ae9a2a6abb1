/** `npm run truth`: judges the headlines and answers of any range of random runs. */
import { parseArgs } from "node:util";
import { parseSeeds } from "../options.ts";
import { Findings } from "./oracle.ts";
import { consumerVisit, laneVisit, rackVisit, randomVisit, waitVisit } from "./visit.ts";
import type { Played } from "./visit.ts";
import { waitScript } from "./waitScripts.ts";

const USAGE = `Usage: npm run truth -- --seeds A..B [--racks | --lanes | --waits | --consumers] [--unchecked]
Checks the headlines and answers of random runs against the nodes and the network. Exit code 1 if one is false.
With --racks, the clusters have racks, which fail as one.
With --lanes, shorter runs with racks also compare the lanes of the Writes scene with real writes.
With --waits, each run has one request among a few faults, and replays check the cause that an answer names for its wait.
With --consumers, groups of consumers work, crash and restart, and their counts and lines are checked too.
With --unchecked, also lists the sentences that have no checked claim, the most frequent first.`;

const { values } = parseArgs({
  options: {
    seeds: { type: "string" },
    racks: { type: "boolean" },
    lanes: { type: "boolean" },
    waits: { type: "boolean" },
    consumers: { type: "boolean" },
    unchecked: { type: "boolean" },
    help: { type: "boolean" },
  },
});
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
const { first, last } = parseSeeds(values.seeds ?? "", USAGE);
const withWait = (seed: number): Played => waitVisit(`seed ${seed}`, waitScript(seed));
const withRacks = values.lanes ? laneVisit : values.racks ? rackVisit : null;
const visitOf = values.waits
  ? withWait
  : (withRacks ?? (values.consumers ? consumerVisit : randomVisit));
const findings = new Findings();
for (let seed = first; seed <= last; seed++) {
  const known = findings.flags.length;
  findings.add(visitOf(seed));
  for (const { where, text, problem } of findings.flags.slice(known))
    console.log(`${where}: ${text}\n    ${problem}`);
}
const { tallies, unchecked, sentenceCount } = findings;
if (values.unchecked)
  for (const [shape, count] of [...unchecked].sort((a, b) => b[1] - a[1]))
    console.log(count, shape);
console.table(tallies);
if (values.lanes) console.log("Writes that were compared with a lane:", findings.laneCounts);
if (values.waits) console.log("Causes of a wait that were replayed:", findings.waitCount);
const percent = (part: number, all: number): string => `${((100 * part) / all).toFixed(1)}%`;
const { headline, answer } = tallies;
const uncheckedCount = [...unchecked.values()].reduce((sum, count) => sum + count, 0);
console.log(
  `A claim was checked in ${percent(headline.checked + answer.checked, headline.shown + answer.shown)} of the headlines and answers,` +
    ` and in ${percent(sentenceCount - uncheckedCount, sentenceCount)} of their sentences.`,
);
process.exitCode = findings.flags.length === 0 ? 0 : 1;
