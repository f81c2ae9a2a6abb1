/**
 * `npm run crashloop`: repeatedly crashes the brokers of a cluster under continuous load, then verifies that
 * every acknowledged record survived and that offsets have no gaps.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crashes } from "./crashes.ts";
import { Load } from "./load.ts";
import { torment } from "./members.ts";
import { powerLosses } from "./powerLosses.ts";
import { countWithStreams } from "./streams.ts";
import { readOptions, refuse } from "../../scripts/options.mjs";
import { showProgress } from "../showProgress.ts";

const STREAMS_ROUNDS = 50;
const USAGE = `Usage: npm run crashloop [-- --minutes M | --rounds N] [--power | --streams | --replicate] [--raft] [--port N]
  Kills and pauses broker processes under load, tears their writes, fills their disks,
and wipes or rolls back their data directories.
  --power    simulate power failures instead, which lose unsynced data
  --streams  instead, kill brokers and Kafka Streams instances that count 20,000 records per round
             with exactly_once_v2, and check every count (needs JDK 17 and Maven)
  --replicate  instead, kill, pause, remove and add five processes of replicate(), and check that the
             clients' history is linearizable and that no command was applied twice
  --raft     replicate records with Raft groups instead of ISRs
Default: 1 minute, or ${STREAMS_ROUNDS} rounds with --streams; port 28100.`;

/** A wiped broker copies all data again, so on a single cluster every round would take longer than the last. */
const ROUNDS_PER_CLUSTER = 36;

const { values } = readOptions(USAGE, {
  options: {
    minutes: { type: "string" },
    rounds: { type: "string" },
    power: { type: "boolean", default: false },
    streams: { type: "boolean", default: false },
    replicate: { type: "boolean", default: false },
    raft: { type: "boolean", default: false },
    port: { type: "string", default: "28100" },
  },
});

for (const name of ["minutes", "rounds", "port"] as const) {
  const text = values[name];
  if (text !== undefined && !(Number(text) > 0))
    refuse(`--${name} must be a positive number, not "${text}".`, USAGE);
}

if (values.replicate) {
  if (values.power || values.streams || values.raft || values.rounds !== undefined)
    refuse("--replicate can be combined only with --minutes and --port.", USAGE);
  console.log(await torment(60 * Number(values.minutes ?? 1), Number(values.port)));
  process.exit(0);
}

const mode = values.raft ? "raft" : "isr";
if (values.streams) {
  if (values.power || values.minutes !== undefined)
    refuse("--streams cannot be combined with --power or --minutes.", USAGE);
  // A signal alone would skip the exit handlers that remove the data.
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  try {
    await countWithStreams(
      Math.ceil(Number(values.rounds ?? STREAMS_ROUNDS)),
      mode,
      Number(values.port),
    );
    process.exit(0);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  }
}

const addresses = [0, 1, 2].map((at) => `127.0.0.1:${Number(values.port) + at}`);
const endsAtMs = Date.now() + Number(values.minutes ?? 1) * 60_000;
let rounds = 0;
let acknowledged = 0;
let lost = 0;
while (!isOver() && lost === 0) {
  await runCluster();
  console.log(`${rounds} rounds, ${acknowledged} acknowledged records, ${lost} lost`);
}
process.exit(lost === 0 ? 0 : 1);

/** Runs rounds on a new cluster, and then reads back every record. */
async function runCluster(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-crashloop-"));
  const cluster = await (values.power ? powerLosses : crashes)(addresses, folder);
  const load = await Load.start(addresses, mode);
  for (const end = rounds + ROUNDS_PER_CLUSTER; rounds < end && !isOver(); rounds++) {
    showProgress(`${rounds} rounds`);
    // Every fourth fault strikes while the cluster is still recovering from the last one.
    if (rounds % 4 !== 3) await load.resumed();
    await cluster.next();
  }
  showProgress("");
  const result = await load.stop();
  acknowledged += result.acknowledged;
  lost += result.lost.length;
  await cluster.stop();
  rmSync(folder, { recursive: true });
}

function isOver(): boolean {
  return values.rounds === undefined ? Date.now() >= endsAtMs : rounds >= Number(values.rounds);
}
