/** Runs before every test file. */
import * as fc from "fast-check";
import { afterAll, chai, vi } from "vitest";
import { IS_FULL_SCALE, scaled } from "../core/base/testScale.contract.ts";

// A fixed seed makes property tests repeatable; the soak overrides it.
fc.configureGlobal({
  numRuns: scaled(100),
  seed: Number(process.env["CHRONIK_SEED"] ?? 20_260_820),
});

// React's production build renders a quarter faster, but prints no warnings, so the full tier keeps the other.
if (!IS_FULL_SCALE) {
  vi.stubEnv("NODE_ENV", "production");
  await Promise.all([import("react/jsx-runtime"), import("react-dom/server")]);
  // A child process must not inherit it, because npm would omit development dependencies.
  vi.unstubAllEnvs();
}

// Chai's proxy detects misspelled matchers at run time, which the type checker already does.
chai.config.useProxy = false;

// Test files share globals, because isolating them doubles the run time.
afterAll(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});
