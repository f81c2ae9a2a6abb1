import { availableParallelism } from "node:os";
import { defineConfig } from "@playwright/test";
import type { ClusterOptions } from "./e2e/cluster.ts";
import { ensureChromium } from "./scripts/install.mjs";
import { shareBuilds } from "./scripts/build/buildOnce.mjs";

const executablePath = ensureChromium();
// Worker processes load this file too, and need not search again.
process.env["CHRONIK_CHROMIUM"] = executablePath;

shareBuilds();

const PORT = Number(process.env["CHRONIK_PORT"] ?? 4199);

const BROWSER_FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/** A test's page closes before V8's last compiler repays its work, and no core is idle for the collector's threads. */
const SHORT_VISIT_FLAG =
  "--js-flags=--invocation-count-for-turbofan=30000 --single-threaded-gc --min-semi-space-size=16";

/** Browser tests against the production build, which `npm test` creates. */
export default defineConfig<ClusterOptions>({
  testDir: "e2e",
  // The timeout only catches hangs: auditing a lesson takes over a minute on a slow machine.
  timeout: 240_000,
  expect: { timeout: 15_000 },
  fullyParallel: true,
  // A playing page keeps a core busy, so more workers than cores only draw more frames per test.
  workers: Math.min(3, availableParallelism()),
  retries: 0,
  reporter: "list",
  // Timing tests run first, with no other tests competing for the CPU.
  projects: [
    { name: "measured", testMatch: "measured.spec.ts" },
    {
      name: "page",
      testIgnore: ["measured.spec.ts", "crossBrowser/**"],
      dependencies: ["measured"],
      // The other tests need neither smooth animation nor an offline cache.
      use: {
        framesPerSecond: 10,
        serviceWorkers: "block",
        // The server would compress every script again for every test.
        extraHTTPHeaders: { "Accept-Encoding": "identity" },
        launchOptions: { executablePath, args: [...BROWSER_FLAGS, SHORT_VISIT_FLAG] },
      },
    },
  ],
  use: {
    baseURL: `http://localhost:${PORT}`,
    viewport: { width: 1440, height: 900 },
    // No traces: they snapshot the DOM at every step, and this page changes every frame.
    screenshot: "only-on-failure",
    launchOptions: { executablePath, args: BROWSER_FLAGS },
  },
  webServer: {
    command: `node node_modules/vite/bin/vite.js preview --port ${PORT} --strictPort --host localhost`,
    url: `http://localhost:${PORT}`,
    reuseExistingServer: false,
  },
});
