import { readFileSync, writeFileSync } from "node:fs";
import { readOptions, refuse } from "../../scripts/options.mjs";
import { difference, Expectations, listedCases } from "./expectations.ts";
import { DEFINITIONS_FILE } from "./protocol/definitions.ts";
import { extractDefinitions } from "./protocol/extract.ts";
import { readOutcomes, writeOutcomes } from "./recordings.ts";
import {
  appliesToRaft,
  loadCases,
  needsOneController,
  runOnCore,
  runOnTarget,
  runsAlone,
  runsApplications,
} from "./suite.ts";
import type { Case, Outcomes } from "./suite.ts";
import type { Target } from "./targets/target.ts";
import {
  startKafka,
  startKafkaForApplications,
  startKafkaWithOneController,
  startProcesses,
  startTestCluster,
} from "./targets/targets.ts";
import { parsePort } from "../options.ts";

const USAGE = `Usage: npm run oracle -- [options] [PATTERN...]

Records Apache Kafka's responses to the cases in verify/oracle/cases, and compares ours with them.
A PATTERN is a regular expression that matches the start of a case's id, such as fetch/ or fetch/past-end.

  --replay       Compare with the stored recordings, without starting Kafka
  --new          Record only the cases that have no recording
  --check        Fail if Kafka's responses differ from the recordings, instead of storing them
  --pin          Store our outcomes of the cases that docs/compatibility.md lists
  --target NAME  core (default), cluster or processes
  --raft         Create the topics with replication.mode=raft
  --port N       The first of six ports for the brokers (default 19400)
`;

const { values: options, positionals: patterns } = readOptions(USAGE, {
  allowPositionals: true,
  options: {
    replay: { type: "boolean", default: false },
    new: { type: "boolean", default: false },
    check: { type: "boolean", default: false },
    pin: { type: "boolean", default: false },
    target: { type: "string", default: "core" },
    raft: { type: "boolean", default: false },
    port: { type: "string", default: "19400" },
  },
});
const port = parsePort(options.port, USAGE);
if (!["core", "cluster", "processes"].includes(options.target)) {
  refuse(`Invalid --target "${options.target}": expected core, cluster or processes.`, USAGE);
}

const all = await loadCases();
try {
  const selected = select();
  if (!options.replay) await record(selected);
  await compare(selected.filter(isComparable));
} catch (error) {
  console.error((error as Error).message);
  process.exit(1);
}

function select(): Case[] {
  const matchers = patterns.map((pattern) => {
    const file = /(?:^|cases\/)([\w/]+)\.ts$/.exec(pattern)?.[1]?.replace(/.*cases\//, "");
    const matcher = new RegExp(`^(${file === undefined ? pattern : `${file}/`})`);
    if (!all.some(({ id }) => matcher.test(id))) refuse(`No case matches "${pattern}".`, USAGE);
    return matcher;
  });
  return all.filter(({ id }) => patterns.length === 0 || matchers.some((it) => it.test(id)));
}

function isComparable(each: Case): boolean {
  if (options.raft && !appliesToRaft(each)) return false;
  return options.target === "core" || !needsOneController(each);
}

async function record(selected: readonly Case[]): Promise<void> {
  const stored = readOutcomes("recordings", selected);
  const cases = selected.filter(({ id }) => !options.new || !stored.has(id));
  if (cases.length === 0) return;
  if (patterns.length === 0) recordDefinitions();
  const usual = cases.filter((it) => !needsOneController(it) && !runsApplications(it));
  await recordOn(startKafka, usual, stored);
  await recordOn(startKafkaWithOneController, cases.filter(needsOneController), stored);
  await recordOn(startKafkaForApplications, cases.filter(runsApplications), stored);
  if (!options.check) writeOutcomes("recordings", filesOf(cases), all, stored);
  console.log(`Ran ${cases.length} cases on Kafka.`);
}

async function recordOn(
  start: (firstPort: number) => Promise<Target>,
  cases: readonly Case[],
  stored: Outcomes,
): Promise<void> {
  if (cases.length === 0) return;
  const kafka = await start(port);
  // A second run, with other names, exposes values that a case has failed to normalize.
  const again = await runOnTarget(
    cases.filter((it) => !runsAlone(it)),
    kafka,
    { round: 1 },
  );
  const outcomes = await runOnTarget(cases, kafka);
  await kafka.stop();
  for (const [id, outcome] of outcomes) {
    const other = (options.check ? stored : again).get(id) ?? (options.check ? "" : outcome);
    if (other !== outcome) fail(id, `Kafka's outcome varies:\n${difference(other, outcome)}`);
    if (/^aborted: /m.test(outcome)) fail(id, `On Kafka, ${/^aborted: .*/m.exec(outcome)![0]}`);
    stored.set(id, outcome);
  }
}

function recordDefinitions(): void {
  const text = extractDefinitions();
  if (!options.check) writeFileSync(DEFINITIONS_FILE, text);
  else if (text !== readFileSync(DEFINITIONS_FILE, "utf8")) fail("definitions.txt", "Outdated.");
}

async function compare(cases: readonly Case[]): Promise<void> {
  const outcomes = await runOnChronik(cases);
  const listed = new Set(listedCases());
  if (options.pin) {
    const pinned = new Map([...readOutcomes("pinned", cases), ...outcomes]);
    const listedOnly = all.filter(({ id }) => listed.has(id));
    writeOutcomes("pinned", filesOf(cases), listedOnly, pinned);
  }
  const expectations = Expectations.read(cases);
  const counts = { same: 0, listed: 0, wrong: 0 };
  for (const { id } of cases) {
    const problem = expectations.check(id, outcomes.get(id)!, options.raft);
    if (problem !== null) fail(id, problem);
    counts[problem !== null ? "wrong" : listed.has(id) ? "listed" : "same"]++;
  }
  console.log(
    `${cases.length} cases: ${counts.same} match Kafka, ${counts.listed} differ deliberately, ${counts.wrong} fail.`,
  );
}

async function runOnChronik(cases: readonly Case[]): Promise<Outcomes> {
  if (options.target === "core") {
    const outcomes: Outcomes = new Map();
    for (const it of cases) outcomes.set(it.id, await runOnCore(it, options.raft));
    return outcomes;
  }
  const target = await (options.target === "cluster" ? startTestCluster() : startProcesses(port));
  return runOnTarget(cases, target, { isRaft: options.raft }).finally(() => target.stop());
}

function filesOf(cases: readonly Case[]): Set<string> {
  return new Set(cases.map(({ file }) => file));
}

function fail(id: string, problem: string): void {
  console.log(`${id}: ${problem}\n`);
  process.exitCode = 1;
}
