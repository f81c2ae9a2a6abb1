/** Finds, shrinks and stores the shortest run of each famous bug. */
import { changedOptions } from "../../core/run/runText.ts";
import { isOfCluster } from "../../core/explore/search.ts";
import type { Finding } from "../../core/explore/search.ts";
import type { Run } from "../../core/run/run.ts";
import { editOf, regionsOf } from "../../core/workshop/index.ts";
import type { Counterexample, Edit, FamousBug } from "../../core/workshop/index.ts";
import { loadEngine } from "../../scripts/build/workshop/loadEngine.ts";
import { sourcesOf } from "../../scripts/build/workshop/regionSources.ts";
import {
  PLAYABLE_BUGS,
  readStoredRun,
  STORED_ACTIONS_MAX,
  writeStoredRun,
} from "../../scripts/build/workshop/storedRuns.ts";
import { readOptions, refuse } from "../../scripts/options.mjs";

const USAGE = `Usage: npm run bugs -- [BUG...] [options]
Searches for runs in which a famous bug violates its invariant, shrinks them, and stores the shortest in
core/workshop/bugs/runs (default: all bugs). The stored run competes too, so a hand-written one is shrunk.

  --seeds N    number of searches per bug; 0 only shrinks the stored run (default 3)
  --seconds N  CPU time after which a search gives up (default 15)
  --broken     skip the bugs whose stored run still violates their invariant
  --help       print this help
`;
/** A change to the core's timing may delay the violation in a stored run. */
const STORED_EXTRA_US = 5_000_000;

const { values, positionals } = readOptions(USAGE, {
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "3" },
    seconds: { type: "string", default: "15" },
    broken: { type: "boolean", default: false },
  },
});
const seeds = countOf("--seeds", values.seeds);
const secondsMax = countOf("--seconds", values.seconds);
const bugs = positionals.length === 0 ? PLAYABLE_BUGS : positionals.map(bugOf);
const engine = await loadEngine();

for (const bug of bugs) {
  try {
    await regenerate(bug);
  } catch (error) {
    console.error(`${bug.id}: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}

async function regenerate(bug: FamousBug): Promise<void> {
  const edit = editOf(bug.hunks, sourcesOf(regionsOf(bug)));
  const invalid = engine.applyEdit(edit);
  if (invalid !== null) throw new Error(`${invalid.region}:${invalid.line}: ${invalid.message}`);
  const notes: string[] = [];
  const stored = await replayStored(bug, notes);
  if (stored !== null && values.broken) return writeStoredRun(bug.id, stored);
  const found = Array.from({ length: seeds }, (_, at) => search(bug, at + 1, notes));
  const [best] = [stored, ...found]
    .filter((finding) => finding !== null)
    .map((finding): Counterexample => [...engine.shrink(finding)].at(-1) ?? finding)
    .filter((counterexample) => passesWithout(edit, counterexample, notes))
    .toSorted(byLength);
  const details = notes.map((note) => `\n    ${note}`).join("");
  if (best === undefined) throw new Error(`No run violates "${bug.rule}".${details}`);
  writeStoredRun(bug.id, best);
  const { run, verdict } = best;
  const actions = run.actions.map(({ kind }) => kind).join(", ");
  console.log(`${bug.id}: ${run.actions.length} actions (${actions}). ${verdict.text}${details}`);
  if (run.actions.length > STORED_ACTIONS_MAX) {
    throw new Error(`The run has more than ${STORED_ACTIONS_MAX} actions. Try more --seeds.`);
  }
}

async function replayStored(bug: FamousBug, notes: string[]): Promise<Finding<Run> | null> {
  const stored = await readStoredRun(bug.id);
  if (stored === null) return null;
  const { run, untilUs } = stored;
  const { verdict } = engine.judge(run, untilUs + STORED_EXTRA_US);
  if (verdict?.rule === bug.rule) {
    return { run, verdict, steps: [], search: { ...bug.check, seed: run.seed } };
  }
  notes.push(`stored run: ${verdict === null ? "passes" : `${verdict.rule}: ${verdict.text}`}`);
  return null;
}

/** Continues past violations of other invariants, and notes the first of each. */
function search({ check, rule }: FamousBug, seed: number, notes: string[]): Finding<Run> | null {
  const explorer = new engine.Explorer({ ...check, seed });
  const start = process.cpuUsage();
  const seconds = (): number => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  };
  const seen = new Set<string>();
  while (seconds() < secondsMax) {
    const finding = explorer.next();
    if (finding === null || seen.has(finding.verdict.rule)) continue;
    const { verdict } = finding;
    const when = `seed ${seed}, run ${explorer.runs}, ${seconds().toFixed(1)} s`;
    notes.push(`${when}: ${verdict.rule}${verdict.rule === rule ? "" : `: ${verdict.text}`}`);
    if (verdict.rule === rule && isOfCluster(finding)) return finding;
    seen.add(verdict.rule);
  }
  notes.push(`seed ${seed}: gave up after ${explorer.runs} runs`);
  return null;
}

function passesWithout(edit: Edit, { run, verdict }: Counterexample, notes: string[]): boolean {
  engine.applyEdit({});
  const shipped = engine.judge(run, verdict.atUs).verdict;
  engine.applyEdit(edit);
  if (shipped !== null) notes.push(`The shipped code fails too: ${shipped.text}`);
  return shipped === null;
}

function byLength(a: Counterexample, b: Counterexample): number {
  const options = ({ run }: Counterexample): number =>
    Object.keys(changedOptions(run.options)).length;
  return (
    a.run.actions.length - b.run.actions.length ||
    options(a) - options(b) ||
    a.verdict.atUs - b.verdict.atUs
  );
}

function bugOf(id: string): FamousBug {
  const ids = PLAYABLE_BUGS.map((bug) => bug.id).join(", ");
  const bug = PLAYABLE_BUGS.find((one) => one.id === id);
  return bug ?? refuse(`Unknown bug "${id}". Use one of: ${ids}.`, USAGE);
}

function countOf(option: string, text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  return refuse(`${option} must be a whole number, got "${text}".`, USAGE);
}
