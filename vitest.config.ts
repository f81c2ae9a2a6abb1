import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";
import { IS_FULL_SCALE } from "./core/base/testScale.contract.ts";
import viteConfig from "./vite.config.ts";

/** Test files that only `npm run test:full` runs. */
const SLOW_TESTS = [
  // These pack the project or start processes.
  "verify/package/{installs,package,readme}.test.ts",
  "verify/{conformance,explore,fuzz}/main.test.ts",
  "verify/fuzz/socketFuzz.test.ts",
  "core/examples/keyValueStore.test.ts",
  "scripts/build/releases.test.ts",
  "scripts/build/workshop/{editedFile,solutions}.test.ts",
  "verify/mutants/mutants.test.ts",
  "verify/nodes/command.test.ts",
  "verify/services/*.test.ts",
  "verify/oracle/sockets.test.ts",
  "core/host/vitest.test.ts",
  "core/host/cluster/{explore/nodeTest,recipe}.test.ts",
  "scripts/{bench/bench,replay}.test.ts",
  "core/host/cli/{clientCommands,commandFailures}.test.ts",
  "core/host/cli/commands/{broker,demo,dev,runbooks,workshop}.test.ts",
  "core/host/broker/{compaction,dataDirectory,net/backPressure,security/security}.test.ts",
  "core/host/storage/disk/directoryLock.test.ts",
  // These enumerate crash points or simulate long runs.
  "core/broker/multiraft/{deletedRecords,segmentCrash}.test.ts",
  "core/broker/{consensus/snapshots,segments/compactionCheckpoint}.test.ts",
  "core/sim/{client/programs,disk/lostDisk,world/growing}.test.ts",
  "verify/explore/profiles/slow.test.ts",
  "core/view/project.test.ts",
  "src/session/time.test.ts",
];

/** Vitest starts large files first. These small ones run for minutes, and would end with the other cores idle. */
const LONG_TESTS =
  /(sockets|baselines|installs|readme|randomRuns|solutions|multiraft\/segmentCrash)\.test\.ts$/;

class LongTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (LONG_TESTS.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  ...viteConfig,
  test: {
    include: [
      "core/**/*.test.ts",
      "ui/**/*.test.ts",
      "src/**/*.test.ts",
      "{scripts,verify}/**/*.test.ts",
    ],
    exclude: ["**/node_modules/**", "**/dist/**", "e2e/**", ...(IS_FULL_SCALE ? [] : SLOW_TESTS)],
    // A thread that spawns a process briefly duplicates every socket, so another thread cannot reuse its port.
    pool: "forks",
    isolate: false,
    // Simulations allocate many short-lived objects, and a larger young generation saves a fifth of their time.
    execArgv: ["--min-semi-space-size=32", "--max-semi-space-size=64"],
    sequence: { sequencer: LongTestsFirst },
    setupFiles: ["scripts/testSetup.ts"],
    // No unit test measures time, and the longest ones mostly wait for other processes' timeouts.
    maxWorkers: availableParallelism() + (IS_FULL_SCALE ? 1 : 0),
    environment: "node",
    // Property and chaos tests are slow on slow machines, so the timeouts only catch hangs.
    testTimeout: IS_FULL_SCALE ? 600_000 : 120_000,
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
