import { availableParallelism } from "node:os";
import { normalizePath } from "vite";
import { defineConfig } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";
import { TIER } from "./core/base/testScale.contract.ts";
import viteConfig from "./vite.config.ts";
import { shareBuilds } from "./scripts/build/testBundle.ts";

const ALL_TESTS = ["{core,scripts,src,ui,verify}/**/*.test.ts"];

/** These build the core, start processes, search for bugs or read external data. `npm run test:integration` runs them. */
const INTEGRATION_TESTS = [
  "core/examples/keyValueStore.test.ts",
  "core/host/vitest.test.ts",
  "core/host/cluster/{explore/nodeTest,recipe}.test.ts",
  "core/host/cli/{clientCommands,commandFailures}.test.ts",
  "core/host/cli/commands/{broker,demo,dev,runbooks,workshop}.test.ts",
  "core/host/broker/{compaction,dataDirectory,net/backPressure,security/security}.test.ts",
  "core/host/storage/disk/directoryLock.test.ts",
  "scripts/{build/releases,replay}.test.ts",
  "scripts/build/workshop/*.test.ts",
  "verify/{chaos,explore,fuzz,library,nodes,services}/**/*.test.ts",
  "verify/{compat/baselines,conformance/etcd,conformance/main,oracle/sockets}.test.ts",
  "verify/package/{installs,package}.test.ts",
  "verify/mutants/recordQueries.test.ts",
];

/** Only `npm run test:full` runs these. */
const FULL_TESTS = [
  // This installs fresh clones.
  "verify/package/readme.test.ts",
  // These run benchmarks, or search edited copies of the core.
  "verify/bench/bench.test.ts",
  "scripts/build/workshop/{editedFile,solutions}.test.ts",
  "verify/mutants/mutants.test.ts",
  // These enumerate crash points or simulate long runs.
  "core/broker/multiraft/{deletedRecords,segmentCrash}.test.ts",
  "core/broker/{consensus/snapshots,segments/compactionCheckpoint}.test.ts",
  "core/sim/{client/programs,disk/lostDisk,world/growing}.test.ts",
  "verify/explore/profiles/slow.test.ts",
  "core/view/project.test.ts",
  "src/session/time.test.ts",
];

const FILES = {
  quick: { include: ALL_TESTS, exclude: [...INTEGRATION_TESTS, ...FULL_TESTS] },
  integration: { include: INTEGRATION_TESTS, exclude: FULL_TESTS },
  full: { include: ALL_TESTS, exclude: [] },
}[TIER];

/** Node.js loads the code that simulations run, so a test cannot spy on the exports of these modules. */
const SIMULATED = new RegExp(
  `^${normalizePath(import.meta.dirname).replaceAll(/[^\w/]/g, "\\$&")}/` +
    String.raw`(core/(?!host|examples)|verify/(chaos|library|explore/profiles)/).*(?<!\.test|\.contract)\.ts$`,
);

/** Vitest starts large files first. These small ones run for minutes, and would end with the other cores idle. */
const LONG_TESTS =
  /(sockets|baselines|readme|randomRuns|solutions|multiraft\/segmentCrash)\.test\.ts$/;

class LongTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (LONG_TESTS.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

shareBuilds();

export default defineConfig({
  ...viteConfig,
  test: {
    include: FILES.include,
    exclude: ["**/node_modules/**", "**/dist/**", ...FILES.exclude],
    // Coverage needs the source maps of Vitest's own loader.
    server: { deps: { external: process.argv.includes("--coverage") ? [] : [SIMULATED] } },
    // A thread that spawns a process briefly duplicates every socket, so another thread cannot reuse its port.
    pool: "forks",
    isolate: false,
    // Simulations allocate many short-lived objects, and a larger young generation saves a fifth of their time.
    execArgv: [
      "--min-semi-space-size=32",
      "--max-semi-space-size=64",
      `--import=${new URL("scripts/stripTypes.mjs", import.meta.url)}`,
    ],
    sequence: { sequencer: LongTestsFirst },
    globalSetup: ["verify/package/packFolder.ts"],
    setupFiles: ["scripts/testSetup.ts"],
    // No unit test measures time, and the longest ones mostly wait for other processes' timeouts.
    maxWorkers: availableParallelism() + (TIER === "quick" ? 0 : 1),
    environment: "node",
    // Property and chaos tests are slow on slow machines, so the timeouts only catch hangs.
    testTimeout: TIER === "quick" ? 120_000 : 600_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 100_000 } },
    // `npm run coverage` enforces thresholds for the Raft core only.
    coverage: {
      provider: "v8",
      include: ["core/raft/**/*.ts"],
      exclude: ["core/raft/{testing,contract,example}/**", "**/*.test.ts", "**/*.contract.ts"],
      thresholds: { lines: 95, branches: 95 },
      reporter: ["text"],
    },
  },
});
