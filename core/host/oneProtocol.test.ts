import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { nodeId, PRODUCTION_BROKER_CONFIG } from "../broker/index.ts";
import { pageOptions } from "../machines/options/presets.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { SCENARIOS } from "../scenario/scenarios.ts";
import { createWorld } from "../world/world.ts";
import { runOptionsOf } from "./cluster/clusterOptions.ts";
import { NATIVE_CODECS } from "./native.ts";
import { openBrokerStorage } from "./storage.ts";

type Config = Readonly<Record<string, unknown>>;

/** The name of a time or a size ends with its unit. */
const TIME_OR_SIZE = /(Us|Ms|Ticks|Bytes|Entries)(Min|Max)?$/;
/** Every other difference, with the reason why it is no fork of the protocol. */
const REASONS = {
  autoCreateTopics: "Kafka's auto.create.topics.enable, which a user chooses",
  metadataVersion: "a simulated cluster starts at the version to which a real one raises itself",
  controls: "the user's switches, such as Manual mode",
  contract: "a checker, which only observes",
  shareBatch: "saves memory among the brokers of one process",
  compilePattern: "the default, which a real broker gets when it is constructed",
  advertisedAddresses: "identifies a broker",
  clusterName: "identifies a cluster",
  diskId: "identifies a disk, which a real broker does just before its first write",
  startId: "identifies a start, likewise",
  nodeCount: "read only by the simulator",
  tornTails: "read only by the simulated disk",
  slowDiskFactor: "read only by the simulated disk",
};

function simulated(options: RunOptions): Config {
  return { ...createWorld({ seed: 1, options, actions: [] }).processes[0]!.broker!.config };
}

async function hosted(): Promise<Config> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-protocol-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const storage = await openBrokerStorage(folder, {
    id: nodeId(1),
    initialVoters: [1, 2, 3].map(nodeId),
  });
  const given = { ...PRODUCTION_BROKER_CONFIG, ...NATIVE_CODECS, random: () => 0 };
  const { config } = await storage.load(given, () => {});
  await storage.close();
  return { ...config };
}

function unexplainedDifferences(one: Config, other: Config): string[] {
  const shown = (value: unknown): string =>
    typeof value === "function" ? "function" : JSON.stringify(value || null);
  return Object.keys({ ...one, ...other }).filter(
    (name) =>
      !TIME_OR_SIZE.test(name) && !(name in REASONS) && shown(one[name]) !== shown(other[name]),
  );
}

const PORTS = [1, 2, 3];

test.each<[string, RunOptions]>([
  ["the page", pageOptions(SCENARIOS[0]!.run(1).options)],
  ["the test cluster", runOptionsOf({}, PORTS)],
  ["the test cluster with likeProduction", runOptionsOf({ likeProduction: true }, PORTS)],
])("%s differs from a real broker only in times, sizes and choices", async (_, options) => {
  expect(unexplainedDifferences(simulated(options), await hosted())).toEqual([]);
});

test("a switch that only one of them sets is reported", async () => {
  const broker = await hosted();
  expect(unexplainedDifferences(broker, { ...broker, preVote: false, fasterReads: true })).toEqual([
    "preVote",
    "fasterReads",
  ]);
});
