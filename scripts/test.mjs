/**
 * `npm test` and the other tiers: installs missing packages and browsers, then runs the production build
 * with its size check, the unit tests and the browser tests. CONTRIBUTING.md describes the tiers.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import {
  checkNode,
  ensureChromium,
  ensurePackages,
  fail,
  root,
  say,
  tool,
  withoutShell,
} from "./install.mjs";
import { readOptions } from "./options.mjs";

const USAGE = `Usage: npm run test [-- PATTERN...]
Runs the quick tests. npm run test:integration runs those of processes, the package and Chromium, and
npm run test:full runs all. With patterns, runs only the unit test files whose paths contain one.`;

const BROWSER_TESTS = {
  quick: ["--grep=@quick", "--no-deps"],
  integration: ["--grep-invert=@quick"],
  full: [],
};

const { values, positionals: patterns } = readOptions(USAGE, {
  options: { full: { type: "boolean" }, integration: { type: "boolean" } },
  allowPositionals: true,
});
const scale =
  ["full", "integration"].find((tier) => values[tier]) ?? process.env.CHRONIK_TEST_SCALE ?? "quick";
if (!Object.hasOwn(BROWSER_TESTS, scale))
  fail(
    `Invalid CHRONIK_TEST_SCALE "${scale}". Use one of ${Object.keys(BROWSER_TESTS).join(", ")}.`,
  );

checkNode();
ensurePackages();
const reports = mkdtempSync(join(tmpdir(), "chronik-test-"));
const unitReport = join(reports, "unit.json");
const pageReports = [];
const environment = {
  ...process.env,
  CHRONIK_TEST_SCALE: scale,
  CHRONIK_CHROMIUM: ensureChromium(),
};
const failedSteps = [];

// The build comes first, because the commands that some unit tests start serve the page.
if (patterns.length === 0) {
  step("build", tool("vite"), ["build", "--logLevel", "warn"]);
  step("size check", "node", ["scripts/build/size.mjs"]);
  if (scale !== "quick") step("manual", "node", ["scripts/manual.mjs"]);
}
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${unitReport}`];
step("unit tests", tool("vitest"), ["run", ...reporters, ...patterns]);
if (patterns.length === 0) {
  browserStep("browser tests", BROWSER_TESTS[scale]);
}
if (patterns.length === 0 && scale === "full") {
  // This configuration installs its browsers.
  browserStep("cross-browser tests", ["--config=crossBrowser.config.ts"]);
  // Fixed seeds make the tier repeatable; the nightly soak tries new ones.
  step("soak", "npm", ["run", "soak", "--", "--minutes=3", "--from=1"]);
}
summarize();

function browserStep(name, args) {
  const report = join(reports, `${name}.json`);
  pageReports.push(report);
  step(name, tool("playwright"), ["test", "--reporter=list,json", ...args], {
    PLAYWRIGHT_JSON_OUTPUT_NAME: report,
  });
}

function step(name, command, args, variables = {}) {
  const { status } = spawnSync(...withoutShell(command, args), {
    cwd: root,
    stdio: "inherit",
    env: { ...environment, ...variables },
  });
  if (status !== 0) failedSteps.push(name);
}

function summarize() {
  const unit = readReport(unitReport);
  const pages = pageReports.flatMap((path) => readReport(path) ?? []);
  rmSync(reports, { recursive: true, force: true });
  const passed = pages.reduce((sum, { stats }) => sum + stats.expected, unit?.numPassedTests ?? 0);
  const failures = [
    ...(unit?.testResults.flatMap(failedUnitTests) ?? []),
    ...pages.flatMap(({ suites }) => suites.flatMap(failedPageTests)),
  ];
  const hasFailed = failedSteps.length > 0 || passed === 0;
  for (const line of unit?.testResults.flatMap(skippedChecks) ?? []) say(line);
  if (scale !== "full") say("Not run: the long tests. npm run test:full runs them.");
  else if (process.platform !== "linux") say("Skipped: WebKit, because WebKitGTK needs Linux.");
  if (hasFailed) say(`Failed: ${[failedSteps.join(", "), ...failures].join("\n  ")}`);
  say(`${passed} passed, ${hasFailed ? Math.max(failures.length, 1) : 0} failed`);
  process.exitCode = hasFailed ? 1 : 0;
}

/** Null if the test runner did not run, or exited before writing its report. */
function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return null;
  }
}

/** A file whose shared setup fails reports no failed test, only its own message. */
function failedUnitTests({ name, status, message, assertionResults }) {
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (failed.length === 0 && status !== "failed") return [];
  const file = relative(root, name);
  if (failed.length === 0) return [`${file}: ${firstLine(message)}`];
  return failed.map(
    ({ fullName, failureMessages }) => `${file} › ${fullName}: ${firstLine(failureMessages[0])}`,
  );
}

/** See core/base/externalData.contract.ts. */
function skippedChecks({ assertionResults }) {
  return assertionResults
    .filter(({ meta }) => meta?.skipReason !== undefined)
    .map(({ title, meta }) => `Skipped: ${title}, because ${meta.skipReason}.`);
}

function failedPageTests({ suites = [], specs }) {
  const failed = specs.filter(({ ok }) => !ok);
  return [
    ...failed.map(({ file, line, title, tests: [{ projectName, results }] }) => {
      const message = stripVTControlCharacters(results.at(-1)?.error?.message ?? "");
      return `[${projectName}] e2e/${file}:${line} › ${title}: ${message.replaceAll(/\s+/g, " ").slice(0, 300)}`;
    }),
    ...suites.flatMap(failedPageTests),
  ];
}

function firstLine(text = "") {
  return text.trim().split("\n")[0];
}
