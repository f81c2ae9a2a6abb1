/** The page and the test cluster may have other times and sizes than a real broker. Every other difference is named here. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DEFAULT_BROKER_CONFIG } from "../core/broker/config.ts";
import type { BrokerConfig } from "../core/broker/config.ts";
import { CONSUMER_TIMING_DEFAULTS } from "../core/broker/groups/consumerTiming.ts";
import { TRANSACTION_DEFAULTS } from "../core/broker/transactions/transactionConfig.ts";
import { brokerConfigOf, openDirectory } from "../core/host/broker/brokerOptions.ts";
import { runOptionsOf } from "../core/host/cluster/clusterOptions.ts";
import { pageOptions } from "../core/machines/options/presets.ts";
import { RUN_OPTIONS } from "../core/machines/options/runOptions.ts";
import type { RunOptions } from "../core/machines/options/runOptions.ts";
import { METADATA_VERSION } from "../core/metadata/metadataVersion.ts";
import { SCENARIOS } from "../core/scenario/scenarios.ts";
import { scriptedRun } from "../core/scenario/scriptedRun.ts";
import { createWorld } from "../core/world/world.ts";
import { LESSON_NAMES, loadLesson } from "../src/lessons/lessons.ts";
import { FIRST_VISIT } from "../ui/screens/learn/firstVisit.ts";

type Optional = {
  [Name in keyof BrokerConfig]-?: {} extends Pick<BrokerConfig, Name> ? Name : never;
}[keyof BrokerConfig];

/** The name of a time or a size ends with its unit. */
const TIME_OR_SIZE = /(Us|Ms|Ticks|Bytes|Entries)(Min|Max)?$/;
/** Stands for any positive, finite time or size. Zero, a negative number, `Infinity` and none are switches. */
const SOME = "some";

/** The meaning of each absent field. The type checker demands a row for a new one. */
const DEFAULTS: Record<Optional, unknown> = {
  ...CONSUMER_TIMING_DEFAULTS,
  ...TRANSACTION_DEFAULTS,
  transactionPartitionVerification: true,
  deleteTopicEnable: true,
  rackAwareReplicaSelector: false,
  keepElectionTimer: false,
  rejectStaleTerms: false,
  oneEntryPerMessage: false,
  isDiskCopy: false,
  joinGeneration: 0,
  contract: "off",
  topicDefaults: {},
  maxElectionTicks: SOME,
  quiesceTicks: SOME,
  requestTimeoutUs: SOME,
  offsetsCommitTimeoutUs: SOME,
  producerCheckpointBytes: SOME,
  topicSegmentBytesMin: SOME,
  logRetentionMs: SOME,
  offsetsRetentionMs: SOME,
  groupMinSessionTimeoutMs: SOME,
  groupMaxSessionTimeoutMs: SOME,
  ...unset("groupForcedSessionTimeoutMs", "groupForcedRebalanceTimeoutMs", "logRetentionBytes"),
  ...unset("logRetentionCheckIntervalMs", "logCleanerBackoffMs", "reservedDiskBytesMax"),
  ...unset("queuedRequestBytesMax", "unwrittenBytesMax", "uncommittedBytesMax", "responseMemory"),
  ...unset("controllerCount", "partitionVoters", "metadataVersion", "properties", "controls"),
  ...unset("advertised", "clusterName", "rack", "diskId", "diskMarks", "startId", "host"),
  ...unset("decodeBatch", "decompress", "compress", "compilePattern", "wallClockOffsetUs"),
  ...unset("shareBatch", "raftTrace", "onDecisions", "followedGroup"),
};

function unset<Name extends Optional>(...names: Name[]): Record<Name, undefined> {
  return Object.fromEntries(names.map((name) => [name, undefined])) as Record<Name, undefined>;
}

/** These identify a broker, a cluster or a disk, so only their presence is compared. */
const IDENTITIES = ["id", "peers", "rack", "clusterName", "diskId", "diskMarks", "startId"];

/** The fields that a broker reads, after their defaults. Each of its `controls` counts as a field. */
function switchesOf({ controls, ...given }: BrokerConfig): Map<string, string> {
  const { preVote = given.preVote, checkQuorum = given.checkQuorum, ...others } = controls ?? {};
  const known = { ...DEFAULT_BROKER_CONFIG, ...DEFAULTS };
  // A simulated broker gets all run options, and those that are no field of its config cannot affect it.
  const own = Object.entries(given).filter(
    ([name, value]) => value !== undefined && (name in known || !(name in RUN_OPTIONS)),
  );
  const used = Object.entries(others).filter(([, value]) => value !== undefined && !isEmpty(value));
  const fields = {
    ...DEFAULTS,
    ...Object.fromEntries(own),
    ...Object.fromEntries(used.map(([name, value]) => [`controls.${name}`, value])),
    preVote,
    checkQuorum,
  };
  return new Map(Object.entries(fields).map(([name, value]) => [name, shown(name, value)]));
}

const isEmpty = (value: unknown): boolean =>
  value instanceof Set || value instanceof Map
    ? value.size === 0
    : typeof value === "object" && Object.keys(value ?? {}).length === 0;

function shown(name: string, value: unknown): string {
  if (value === undefined) return "unset";
  if (typeof value === "function" || IDENTITIES.includes(name)) return "set";
  if (typeof value === "object") return isEmpty(value) ? "empty" : "set";
  const isAmount = TIME_OR_SIZE.test(name) && typeof value === "number";
  return isAmount && value > 0 && value < Infinity ? SOME : `${value as number | string | boolean}`;
}

/** The process adds only `host`, `responseMemory` and the operator's settings. */
async function realConfig(): Promise<BrokerConfig> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-protocol-"));
  const options = { id: 1, addresses: ["a:1", "b:1", "c:1"], folder, log: () => {} };
  const storage = await openDirectory(options);
  try {
    const hosted = brokerConfigOf(options, storage.directory.identity, () => undefined);
    return (await storage.load(hosted, () => {})).config;
  } finally {
    await storage.close();
    rmSync(folder, { recursive: true });
  }
}

const REAL = switchesOf(await realConfig());

function differencesOf(config: BrokerConfig): string[] {
  const own = switchesOf(config);
  return [...new Set([...own.keys(), ...REAL.keys()])]
    .map((name) => [name, own.get(name) ?? "unset", REAL.get(name) ?? "unset"])
    .filter(([, value, real]) => value !== real)
    .map(([name, value, real]) => `${name}: ${value}, not ${real}`);
}

const simulated = (options: RunOptions): BrokerConfig =>
  createWorld({ seed: 1, options, actions: [] }).processes[0]!.broker!.config;

async function lessonRuns(name: string): Promise<[string, RunOptions][]> {
  const { script, steps, exercise } = await loadLesson(name);
  const restarts = [...steps, exercise]
    .map((part) => part.script ?? "")
    .filter((text) => /^\s*cluster\b/.test(text));
  return [script || "cluster", ...restarts].map((text) => [name, scriptedRun(text).run.options]);
}

const PAGE_RUNS: readonly [string, RunOptions][] = [
  ...SCENARIOS.map(({ name, run, seed }): [string, RunOptions] => [
    name,
    pageOptions(run(seed).options),
  ]),
  ...(await Promise.all([FIRST_VISIT.name, ...LESSON_NAMES].map(lessonRuns))).flat(),
];
const CLUSTER_RUNS: readonly [string, RunOptions][] = [
  ["the test cluster", runOptionsOf({}, [1, 2, 3])],
  ["likeProduction", runOptionsOf({ likeProduction: true }, [1, 2, 3])],
];
const RUNS = [...PAGE_RUNS, ...CLUSTER_RUNS].map(([name, options]) => ({
  name,
  options,
  config: simulated(options),
}));
type Run = (typeof RUNS)[number];

const isOnPage = ({ name }: Run): boolean => PAGE_RUNS.some(([each]) => each === name);
const among =
  (...names: string[]) =>
  ({ name }: Run): boolean =>
    names.includes(name);

/** The differences that are meant, by their reason, with the runs that may have them. */
const NAMED: Record<string, readonly [applies: (run: Run) => boolean, ...differences: string[]]> = {
  "These are addresses, names and functions that arrive in another way.": [
    () => true,
    "advertised: unset, not set",
    "compilePattern: set, not unset",
    "clusterName: set, not unset",
  ],
  "A simulated cluster starts at the version to which a real one raises itself.": [
    () => true,
    `metadataVersion: ${METADATA_VERSION}, not unset`,
  ],
  "Simulated brokers share their batches, and have no page cache that serves the latest ones.": [
    () => true,
    "shareBatch: set, not unset",
    "partitionMemoryBytes: some, not 0",
  ],
  "These five limits apply only where a run sets them, even with likeProduction.": [
    () => true,
    "logCleanerBackoffMs: unset, not some",
    "queuedRequestBytesMax: unset, not some",
    "unwrittenBytesMax: unset, not some",
    "uncommittedBytesMax: unset, not some",
    "reservedDiskBytesMax: unset, not some",
  ],
  "The page also leaves a sixth limit unset, so it keeps all records unless a run is about their removal.":
    [isOnPage, "logRetentionCheckIntervalMs: unset, not some"],
  "A visitor creates topics explicitly.": [isOnPage, "autoCreateTopics: false, not true"],
  "The contract checker only observes.": [isOnPage, "contract: on, not off"],
  "Seven options give the Raft of the paper. The last two rows both come from emptyRaftLogs.": [
    ({ options }) => options.emptyRaftLogs === true,
    "preVote: false, not true",
    "checkQuorum: false, not true",
    "keepElectionTimer: true, not false",
    "rejectStaleTerms: true, not false",
    "oneEntryPerMessage: true, not false",
    "snapshotTrailingEntries: 0, not some",
    "quiesceTicks: Infinity, not some",
    "partitionVoters: set, not unset",
  ],
  "These lessons show what Raft does without its extensions.": [
    among("one-two-or-three-nodes", "ask-before-a-new-term", "a-real-outage"),
    "preVote: false, not true",
    "checkQuorum: false, not true",
  ],
  "An operator chooses the racks and the controllers.": [
    among("three-zones", "losing-a-zone"),
    "rack: set, not unset",
    "controllerCount: 3, not unset",
  ],
  "A new group starts without the wait for more members.": [
    among("partitions-and-keys", "rebalances", "the test cluster"),
    "groupInitialRebalanceDelayMs: 0, not some",
  ],
};

function unnamedDifferences(run: Run): string[] {
  const named = Object.values(NAMED).flatMap(([applies, ...all]) => (applies(run) ? all : []));
  return differencesOf(run.config).filter((difference) => !named.includes(difference));
}

test.each(RUNS)("$name differs from a real broker only as named", (run) => {
  expect(unnamedDifferences(run)).toEqual([]);
});

test.each(Object.entries(NAMED))(
  "some run still has each difference of: %s",
  (_, [applies, ...all]) => {
    const found = RUNS.filter(applies).flatMap(({ config }) => differencesOf(config));
    expect(all.filter((difference) => !found.includes(difference))).toEqual([]);
  },
);

const FIRST = RUNS[0]!;
const withControls = (controls: object): object => ({
  controls: { ...FIRST.config.controls, ...controls },
});

test.each<[string, object]>([
  [
    "transactionPartitionVerification: false, not true",
    { transactionPartitionVerification: false },
  ],
  ["deleteTopicEnable: false, not true", { deleteTopicEnable: false }],
  ["quiesceTicks: Infinity, not some", { quiesceTicks: Infinity }],
  ["snapshotEntries: 0, not some", { snapshotEntries: 0 }],
  ["logRetentionMs: -1, not some", { logRetentionMs: -1 }],
  ["groupForcedSessionTimeoutMs: some, not unset", { groupForcedSessionTimeoutMs: 5 }],
  ["fasterReads: true, not unset", { fasterReads: true }],
  ["preVote: false, not true", withControls({ preVote: false })],
  ["checkQuorum: false, not true", withControls({ checkQuorum: false })],
  ["controls.heldLearners: set, not unset", withControls({ heldLearners: new Set([4]) })],
  ["controls.skipsSyncs: true, not unset", withControls({ skipsSyncs: true })],
])("the difference %s is found", (difference, change) => {
  expect(unnamedDifferences({ ...FIRST, config: { ...FIRST.config, ...change } })).toEqual([
    difference,
  ]);
});
