import {
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startCluster } from "../../core/host/cluster.ts";
import { CommandError } from "../../core/host/terminal/commandError.ts";
import { root } from "../../scripts/install.mjs";
import { versionIn } from "./javascript.ts";
import { run } from "./run.ts";
import { EXCLUSIONS } from "./suiteExclusions.ts";

const INSTALL_MS = 600_000;
const SUITE_MS = 3_600_000;

/** Test files that hard-code broker addresses, and those that hard-code zero-based broker IDs. */
const WITH_ADDRESSES = [
  "testHelpers/index.js",
  "src/admin/__tests__/createAcls.spec.js",
  "src/broker/__tests__/connect.spec.js",
  "src/broker/__tests__/findGroupCoordinator.spec.js",
  "src/broker/__tests__/metadata.spec.js",
];
const WITH_BROKER_IDS = [
  "src/admin/__tests__/alterPartitionReassignments.spec.js",
  "src/admin/__tests__/createTopics.spec.js",
  "src/admin/__tests__/listPartitionReassignments.spec.js",
  "src/broker/__tests__/alterPartitionReassignments.spec.js",
  "src/broker/__tests__/createTopics.spec.js",
  "src/broker/__tests__/deleteRecords.spec.js",
  "src/broker/__tests__/listPartitionReassignments.spec.js",
  "src/cluster/__tests__/brokerPool.spec.js",
  "src/cluster/__tests__/findBroker.spec.js",
  "src/cluster/__tests__/findGroupCoordinator.spec.js",
  "src/producer/__tests__/idempotentProduceMessages.spec.js",
];
/**
 * Matches broker IDs in "replicas: [2, 0]", "of [0, 1, 2]", "['0', '1', '2'", "Pool.brokers[0]", "nodeId: 2"
 * and "name: '0'".
 */
const BROKER_IDS =
  /(?<=replicas: )\[[\d, ]+\]|(?<= of )\[0, 1, 2\]|'0', '1', '2'|(?<=Pool\.brokers\[)\d|(?<=(nodeId|partitionLeader)(:| ={1,3}) )\d\b|(?<=name: ')0/gi;
/** The tests expect three listeners per broker: plaintext, TLS and SASL. */
const FIRST_PORT = 9092;
const LISTENERS = 3;

/** Replaces the suite's shell script, which needs Kafka's own tools. */
const ADD_PARTITIONS = `#!/usr/bin/env node
const { Kafka } = require("..");
const { TOPIC: topic, PARTITIONS: count } = process.env;
const admin = new Kafka({ brokers: ["ADDRESS"] }).admin();
admin
  .connect()
  .then(() => admin.createPartitions({ topicPartitions: [{ topic, count: Number(count) }] }))
  .then(() => admin.disconnect());
`;

interface JestResults {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly testResults: readonly {
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

/**
 * Runs the test suite of the installed kafkajs version on a clone of its repository, patched to use the test
 * cluster's addresses and broker IDs. Returns whether the tests passed.
 */
export async function runKafkajsSuite(
  repository: string,
  firstPort: number,
  only: string,
): Promise<boolean> {
  // Jest ignores tests under node_modules, so the client cache cannot be used.
  const folder = mkdtempSync(join(realpathSync(tmpdir()), "chronik-kafkajs-"));
  try {
    await checkOut(repository, folder);
    const results = await runAgainstCluster(folder, firstPort, only);
    report(results);
    return results.numPassedTests > 0 && results.numFailedTests === 0;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function runAgainstCluster(
  folder: string,
  firstPort: number,
  only: string,
): Promise<JestResults> {
  // One test commits offsets for an unknown producer, which Kafka 2.4 allowed and later releases verify.
  const cluster = await startCluster({
    firstPort,
    run: { transactionPartitionVerification: false },
  });
  try {
    pointTo(cluster.brokers, folder);
    console.log("Running the kafkajs tests, which takes a few minutes...");
    return await runJest(folder, only);
  } finally {
    await cluster.stop();
  }
}

async function checkOut(repository: string, folder: string): Promise<void> {
  const tag = `v${versionIn(root, "kafkajs")}`;
  const clone = ["clone", "--quiet", "--depth", "1", "--branch", tag];
  try {
    await run({ file: "git", args: [...clone, repository, folder] }, INSTALL_MS);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CommandError(`Cannot clone tag ${tag} of ${repository}: ${reason}`);
  }
  console.log("Installing test dependencies...");
  const flags = ["--ignore-scripts", "--no-package-lock", "--no-audit", "--no-fund"];
  await run({ file: "npm", args: ["install", ...flags], cwd: folder }, INSTALL_MS);
}

function pointTo(brokers: readonly string[], folder: string): void {
  const [host = "", firstPort] = brokers[0]!.split(":");
  const edit = (names: readonly string[], change: (text: string) => string): void => {
    for (const name of names) {
      const file = join(folder, name);
      writeFileSync(file, change(readFileSync(file, "utf8")));
    }
  };
  const portOf = (port: string): string =>
    brokers[Math.floor((Number(port) - FIRST_PORT) / LISTENERS)]!.split(":")[1]!;
  edit(WITH_ADDRESSES, (text) =>
    text
      .replaceAll(/\b(909[2-9]|9100)\b/g, portOf)
      .replaceAll(/(?<=(=>|host:) )'localhost'/g, `'${host}'`),
  );
  edit(WITH_BROKER_IDS, (text) =>
    text.replaceAll(BROKER_IDS, (ids) => ids.replaceAll(/\d/g, (id) => String(Number(id) + 1))),
  );
  const address = `${host}:${firstPort}`;
  edit(["scripts/addPartitions.sh"], () => ADD_PARTITIONS.replace("ADDRESS", address));
}

async function runJest(folder: string, only: string): Promise<JestResults> {
  const file = join(folder, "results.json");
  const excluded = EXCLUSIONS.flatMap(({ tests }) => tests.map(({ source }) => source.slice(1)));
  const args = [
    join(folder, "node_modules/jest/bin/jest.js"),
    `--testNamePattern=^(?!${excluded.join("|")}).*(${only})`,
    "--ci",
    // The tests are mostly idle. kafkajs's own CI uses the same number of workers.
    "--maxWorkers=4",
    "--forceExit",
    "--silent",
    "--reporters=default",
    "--json",
    `--outputFile=${file}`,
  ];
  const env = {
    KAFKA_VERSION: "2.4",
    KAFKAJS_DEBUG_PROTOCOL_BUFFERS: "1",
    // One test lists a reassignment that may already have completed.
    TEST_RETRIES: "5",
  };
  const command = { file: process.execPath, args, cwd: folder, env };
  try {
    await run(command, SUITE_MS);
  } catch (error) {
    // Jest also exits with an error when a test fails, which the results file reports.
    if (!existsSync(file)) throw error;
  }
  return JSON.parse(readFileSync(file, "utf8")) as JestResults;
}

function report({ testResults, numPassedTests, numFailedTests }: JestResults): void {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  for (const { status, fullName, failureMessages } of tests) {
    if (status !== "failed") continue;
    console.log(`failed   ${fullName}`);
    console.log(`         ${failureMessages[0]?.split("\n")[0]}`);
  }
  console.log(`${numPassedTests} passed, ${numFailedTests} failed. Excluded:`);
  for (const { reason, tests: names } of EXCLUSIONS) {
    const { length } = tests.filter(({ fullName }) => names.some((name) => name.test(fullName)));
    console.log(`${String(length).padStart(4)}  ${reason}`);
  }
}
