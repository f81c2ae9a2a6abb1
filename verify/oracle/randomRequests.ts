/** `npm run oracle:random`: searches for sequences of requests to which Kafka and the core respond differently. */
import { readOptions, refuse } from "../../scripts/options.mjs";
import { difference, responsesOf } from "./expectations.ts";
import { caseText, Search } from "./generator/search.ts";
import type { Difference } from "./generator/search.ts";
import { sequenceOf, stepsOf } from "./generator/sequence.ts";
import { startKafkaForSequences } from "./targets/targets.ts";
import { parsePort, parseSeeds } from "../options.ts";
import { showProgress } from "../showProgress.ts";

const USAGE = `Usage: npm run oracle:random -- [--seeds A..B] [--brokers N] [--raft] [--port N]
Sends a random sequence of valid requests for each seed to Apache Kafka and to the core. Shrinks the first
difference of each kind, and prints it as a case for verify/oracle/cases. Exits with code 1 if any is found.
  --seeds A..B   the first and last seed (default 1..1000)
  --brokers N    1 or 3 (default 1)
  --raft         give Chronik's topics replication.mode=raft
  --port N       the first of six ports for Kafka (default 19400)`;

const CONCURRENT_SEQUENCES = 48;

const { values } = readOptions(USAGE, {
  options: {
    seeds: { type: "string", default: "1..1000" },
    brokers: { type: "string", default: "1" },
    raft: { type: "boolean", default: false },
    port: { type: "string", default: "19400" },
  },
});
const { first, last } = parseSeeds(values.seeds, USAGE);
if (!["1", "3"].includes(values.brokers)) {
  refuse(`Invalid --brokers "${values.brokers}": expected 1 or 3.`, USAGE);
}
const setting = { brokers: Number(values.brokers), isRaft: values.raft };
const port = parsePort(values.port, USAGE);

const startMs = Date.now();
const kafka = await startKafkaForSequences(port, setting.brokers).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
const search = new Search(kafka, setting);
const seedsByKind = new Map<string, number[]>();
let [nextSeed, requests, varying] = [first, 0, 0];
await Promise.all(Array.from({ length: CONCURRENT_SEQUENCES }, work));
await kafka.stop();

showProgress("");
for (const [kind, seeds] of seedsByKind) {
  console.log(`${seeds.length} x ${kind} (seeds ${seeds.slice(0, 5).join(", ")})`);
}
const differing = [...seedsByKind.values()].flat().length;
const seconds = Math.round((Date.now() - startMs) / 1_000);
console.log(
  `${last - first + 1} sequences with ${requests} requests in ${seconds} s: ${differing} differ. ` +
    `Kafka's own outcome varied in ${varying}.`,
);
process.exitCode = differing === 0 ? 0 : 1;

async function work(): Promise<void> {
  for (let seed = nextSeed++; seed <= last; seed = nextSeed++) {
    showProgress(`Seed ${seed}`);
    const sequence = sequenceOf(seed);
    requests += stepsOf(sequence, setting).filter(({ kind }) => kind === "send").length;
    const found = await search.differenceIn(sequence);
    if (found === null) continue;
    // Kafka has races of its own, and either of its outcomes is correct.
    if (!seedsByKind.has(found.kind) && (await search.differenceIn(sequence)) === null) {
      varying++;
      console.log(`Seed ${seed}: Kafka agreed only in its second run (${found.kind}).`);
      continue;
    }
    const seeds = seedsByKind.get(found.kind) ?? [];
    seedsByKind.set(found.kind, [...seeds, seed]);
    if (seeds.length === 0) report(seed, await search.shrink(found));
  }
}

function report(seed: number, { kind, sequence, kafka, chronik }: Difference): void {
  showProgress("");
  const details = difference(kafka, chronik) || responsesOf(kafka).join("\n");
  console.log(`Seed ${seed}: ${kind} [-Kafka-]{+Chronik+}\n${details}`);
  console.log(`${caseText(`seed-${seed}`, stepsOf(sequence, setting))}\n`);
}
