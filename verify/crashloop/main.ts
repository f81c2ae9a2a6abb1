/**
 * `npm run crashloop`: repeatedly crashes the brokers of a cluster under continuous load, then verifies that
 * every acknowledged record survived, that offsets have no gaps, and that all replicas are equal.
 */
import { randomInt } from "node:crypto";
import { crashBrokers } from "./brokers.ts";
import { torment } from "./members.ts";
import { countWithStreams } from "./streams.ts";
import { readOptions, refuse } from "../../scripts/options.mjs";

const STREAMS_ROUNDS = 50;
const USAGE = `Usage: npm run crashloop [-- --minutes M | --rounds N] [--power | --streams | --replicate] [--raft] [--seed S] [--port N]
  Kills and pauses broker processes under load, tears their writes, fills their disks,
and empties, rolls back, moves or deletes their data directories. Proxies silence, limit, cut and misdirect their connections.
  --power    simulate power failures instead, which lose unsynced data
  --streams  instead, kill brokers and Kafka Streams instances that count 20,000 records per round
             with exactly_once_v2, and check every count (needs JDK 17 and Maven)
  --replicate  instead, check that the history of the clients of replicate() is linearizable and has no duplicate.
             For half of the time, harm the directories of three processes; then kill, pause, remove and
             add five, with bursts of slow commands
  --raft     replicate records with Raft groups instead of ISRs
  --seed     repeat the faults of an earlier run; their timing against the nodes differs
Default: a random seed; 1 minute, or ${STREAMS_ROUNDS} rounds with --streams; port 28100.`;

const { values } = readOptions(USAGE, {
  options: {
    minutes: { type: "string" },
    rounds: { type: "string" },
    power: { type: "boolean", default: false },
    streams: { type: "boolean", default: false },
    replicate: { type: "boolean", default: false },
    raft: { type: "boolean", default: false },
    seed: { type: "string" },
    port: { type: "string", default: "28100" },
  },
});

for (const name of ["minutes", "rounds", "seed", "port"] as const) {
  const text = values[name];
  if (text !== undefined && !(Number(text) > 0))
    refuse(`--${name} must be a positive number, not "${text}".`, USAGE);
}

const port = Number(values.port);
const seed = Number(values.seed ?? randomInt(1, 2 ** 30));

if (values.replicate) {
  if (values.power || values.streams || values.raft || values.rounds !== undefined)
    refuse("--replicate can be combined only with --minutes, --seed and --port.", USAGE);
  console.log(`Seed ${seed}`);
  const seconds = 30 * Number(values.minutes ?? 1);
  const halfMs = Date.now() + 1_000 * seconds;
  for (let cluster = 0; Date.now() < halfMs; cluster++)
    console.log(await torment("directories", (halfMs - Date.now()) / 1_000, port, seed + cluster));
  console.log(await torment("processes", seconds, port, seed));
  process.exit(0);
}

const mode = values.raft ? "raft" : "isr";
if (values.streams) {
  if (values.power || values.minutes !== undefined || values.seed !== undefined)
    refuse("--streams cannot be combined with --power, --minutes or --seed.", USAGE);
  // A signal alone would skip the exit handlers that remove the data.
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  try {
    await countWithStreams(Math.ceil(Number(values.rounds ?? STREAMS_ROUNDS)), mode, port);
    process.exit(0);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  }
}

const endsAtMs = Date.now() + Number(values.minutes ?? 1) * 60_000;
console.log(`Seed ${seed}`);
await crashBrokers({
  mode,
  port,
  seed,
  isPowerLoss: values.power,
  isOver: (rounds) =>
    values.rounds === undefined ? Date.now() >= endsAtMs : rounds >= Number(values.rounds),
  report: console.log,
});
process.exit(0);
