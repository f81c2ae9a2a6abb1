import { availableParallelism } from "node:os";
import { normalizePath } from "vite";
import { defineConfig } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";
import { IS_FULL_SCALE, TIER } from "./core/base/testScale.contract.ts";
import viteConfig from "./vite.config.ts";
import { shareBuilds } from "./scripts/build/buildOnce.mjs";

/** Node.js loads the code that simulations run, so a test cannot spy on the exports of these modules. */
const SIMULATED = new RegExp(
  `^${normalizePath(import.meta.dirname).replaceAll(/[^\w/]/g, "\\$&")}/` +
    String.raw`(core/(?!host|examples)|verify/(audits|library|explore/profiles)/).*(?<!\.test|\.contract)\.ts$`,
);

/** Vitest starts large files first, but these may be small and run for minutes, with the other cores idle. */
const LONG_TESTS = /\/verify\/.*\.slow\.|\.full\./;

/** Most tests are too short to repay V8's inlining, and leave no idle core for its garbage collector's threads. */
const SHORT_RUN_FLAGS = [
  "--max-inlined-bytecode-size=100",
  "--max-inlined-bytecode-size-cumulative=150",
  "--no-flush-bytecode",
  "--single-threaded-gc",
  "--initial-old-space-size=512",
];

class LongTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (LONG_TESTS.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

shareBuilds();

export default defineConfig({
  ...viteConfig,
  // scripts/testSetup.ts loads the matching build of React.
  oxc: { jsx: { development: IS_FULL_SCALE } },
  test: {
    // scripts/test.mjs selects a tier by file name.
    include: ["{core,scripts,src,ui,verify}/**/*.test.ts"],
    exclude: ["**/node_modules/**", "**/dist/**"],
    // Coverage needs the source maps of Vitest's own loader.
    server: { deps: { external: process.argv.includes("--coverage") ? [] : [SIMULATED] } },
    // A thread that spawns a process briefly duplicates every socket, so another thread cannot reuse its port.
    pool: "forks",
    isolate: false,
    // Simulations allocate many short-lived objects, and a larger young generation saves a fifth of their time.
    execArgv: [
      "--min-semi-space-size=32",
      "--max-semi-space-size=64",
      ...(IS_FULL_SCALE ? [] : SHORT_RUN_FLAGS),
      `--import=${new URL("scripts/stripTypes.mjs", import.meta.url)}`,
    ],
    sequence: { sequencer: LongTestsFirst },
    setupFiles: ["scripts/testSetup.ts"],
    // No unit test measures time, and the longest ones mostly wait for other processes' timeouts.
    maxWorkers: availableParallelism() + (TIER === "quick" ? 0 : 1),
    environment: "node",
    // Property tests and searches are slow on slow machines, so the timeouts only catch hangs.
    testTimeout: 600_000,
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
