/** `npm run chaos`: plays any range of seeds of one chaos profile, with all invariants checked. */
import { playSeed, RANDOM_RUNS, tooRare } from "../../core/sim/chaos/randomRuns.ts";
import type { ChaosResult, RandomRunsKind } from "../../core/sim/chaos/randomRuns.ts";
import { readOptions, refuse } from "../options.mjs";
import { parseSeeds, parseShard } from "./jobOptions.ts";

const PROFILE_LINES = Object.entries(RANDOM_RUNS).map(
  ([name, { description }]) => `${" ".repeat(19)}${name.padEnd(13)}${description}`,
);
const USAGE = `Usage: npm run chaos -- [--kind K] [--seeds A..B] [--modes isr,raft] [--shard I/N]
Runs each seed with all invariants checked. Prints each failure with the command that reproduces it,
followed by the coverage counters. Exits with code 1 if any seed fails.
  --kind K       the profile (default clients):
${PROFILE_LINES.join("\n")}
  --seeds A..B   the first and last seed (default 1..100)
  --modes M,N    the replication modes of topics in the last five profiles (default isr,raft)
  --shard I/N    run only the seeds for which seed % N is I (default 0/1)`;

const MODES = ["isr", "raft"] as const;
type Mode = (typeof MODES)[number];
/** Coverage thresholds are not checked for fewer runs, where the counts vary too much. */
const COVERAGE_RUNS_MIN = 100;

const { kind, first, last, modes, shard } = options();
const profile = RANDOM_RUNS[kind];
const counts: Record<string, number> = {};
const startedAt = process.cpuUsage();
let simulatedUs = 0;
let played = 0;
let failed = 0;
for (let seed = first; seed <= last; seed++) {
  if (seed % shard.of !== shard.index) continue;
  add(playSeed(profile, seed, modes));
}
const { user, system } = process.cpuUsage(startedAt);
const rate = Math.round(simulatedUs / (user + system));
console.log(`${played} seeds of ${kind}, ${rate} simulated seconds per CPU second:`);
for (const name of Object.keys(profile.moreThan)) console.log(`  ${name}: ${counts[name] ?? 0}`);
const rare = played < COVERAGE_RUNS_MIN ? [] : tooRare(profile, played, counts);
for (const message of rare) console.log(`Coverage too low: ${message}`);
console.log(`${played - failed} passed, ${failed} failed`);
process.exitCode = failed + rare.length === 0 ? 0 : 1;

function add(result: ChaosResult): void {
  played++;
  simulatedUs += result.simulatedUs;
  for (const [name, count] of Object.entries(result.counts)) {
    counts[name] = (counts[name] ?? 0) + count;
  }
  for (const { seed, text } of result.failures) {
    failed++;
    console.log(`seed ${seed}: ${text}`);
    console.log(
      `  npm run chaos -- --kind ${kind} --modes ${modes.join()} --seeds ${seed}..${seed}`,
    );
  }
  for (const { seed, text } of result.unhealed) {
    console.log(`seed ${seed} passed, but the cluster did not recover: ${text}`);
  }
}

function options() {
  const { values } = readOptions(USAGE, {
    options: {
      kind: { type: "string", default: "clients" },
      seeds: { type: "string", default: "1..100" },
      modes: { type: "string", default: "isr,raft" },
      shard: { type: "string", default: "0/1" },
    },
  });
  const isKind = (name: string): name is RandomRunsKind => Object.hasOwn(RANDOM_RUNS, name);
  const kind = isKind(values.kind) ? values.kind : fail(`Unknown --kind "${values.kind}".`);
  const range = parseSeeds(values.seeds, USAGE);
  const named = values.modes.split(",");
  const unknown = named.find((name) => !MODES.some((mode) => mode === name));
  if (unknown !== undefined) fail(`Unknown mode "${unknown}": expected isr or raft.`);
  return { kind, ...range, modes: named as Mode[], shard: parseShard(values.shard, USAGE) };
}

function fail(message: string): never {
  return refuse(message, USAGE);
}
