/**
 * `npm test` and the other tiers: installs missing packages and browsers, then runs the production build
 * with its size check, the unit tests and the browser tests. CONTRIBUTING.md describes the tiers.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { shareBuilds } from "./build/buildOnce.mjs";
import { changedFiles } from "./changed/changedFiles.mjs";
import { areaOf, selectTests } from "./changed/selection.mjs";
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
import { readOptions, refuse } from "./options.mjs";

const USAGE = `Usage: npm run test [-- PATTERN...] [--shard N/COUNT]
       npm run test:changed [-- COMMIT]
Runs the quick tests. npm run test:integration runs the slow ones, and npm run test:full runs all at full size.
With patterns, runs the test files of any tier whose paths contain one. With --shard, runs one part of the tests.
test:changed runs npm run check, the quick tests, and the slow tests near the changes since COMMIT. The default is
the upstream branch, or the latest release if there is none.`;

/** The variables that name data from outside the repository, with the folders that are used if they exist. */
const EXTERNAL_DATA = {
  CHRONIK_ETCD_DATA: "../shared/reference",
  CHRONIK_BASELINES: "../shared/released",
};

/** The arguments with which Vitest and Playwright select each tier. */
const TIERS = {
  quick: {
    unit: ["--exclude=**/*.{slow,full}.test.ts", "--testTimeout=120000"],
    browser: ["--grep=@quick", "--no-deps"],
  },
  integration: { unit: [".slow.test.ts"], browser: ["--grep-invert=@quick"] },
  full: { unit: [], browser: [] },
};

/** The length of the list of costliest files that ends a tier. */
const COSTLIEST_FILES = 30;

const { values, positionals } = readOptions(USAGE, {
  options: {
    changed: { type: "boolean" },
    full: { type: "boolean" },
    integration: { type: "boolean" },
    shard: { type: "string" },
  },
  allowPositionals: true,
});
if (values.changed && (positionals.length > 1 || Object.keys(values).length > 1))
  refuse("test:changed takes one commit at most, and no options.", USAGE);
const tier = values.changed ? "integration" : ["full", "integration"].find((name) => values[name]);
const scale = tier ?? process.env.CHRONIK_TEST_SCALE ?? "quick";
if (!Object.hasOwn(TIERS, scale))
  fail(`Invalid CHRONIK_TEST_SCALE "${scale}". Use one of ${Object.keys(TIERS).join(", ")}.`);
const shard = values.shard === undefined ? [] : [`--shard=${checkedShard(values.shard)}`];
const isWholeTier = positionals.length === 0 && !values.changed;

checkNode();
ensurePackages();
shareBuilds();
const selected = select();
const reports = mkdtempSync(join(tmpdir(), "chronik-test-"));
const unitReport = join(reports, "unit.json");
const pageReports = [];
const environment = { ...process.env, CHRONIK_TEST_SCALE: scale };
for (const [variable, folder] of Object.entries(EXTERNAL_DATA)) {
  if (existsSync(join(root, folder))) environment[variable] ??= join(root, folder);
}
if (selected.browser !== null) environment.CHRONIK_CHROMIUM = ensureChromium();
const failedSteps = [];

if (values.changed) step("check", "node", ["scripts/check.mjs"]);
// The build comes first, because the commands that some unit tests start serve the page.
if (selected.browser !== null || !existsSync(join(root, "dist", "index.html"))) {
  step("build", "node", ["scripts/build/buildPage.mjs", "dist"]);
  step("size check", "node", ["scripts/build/size.mjs"]);
}
if (selected.browser !== null && selected !== TIERS.quick)
  step("manual", "node", ["scripts/manual.mjs"]);
if (selected.unit !== null) {
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${unitReport}`];
  step("unit tests", tool("vitest"), ["run", ...reporters, ...shard, ...selected.unit]);
}
if (selected.browser !== null) browserStep("browser tests", selected.browser);
if (selected === TIERS.full) {
  // This configuration installs its browsers.
  browserStep("cross-browser tests", ["--config=crossBrowser.config.ts"]);
  // Fixed seeds make the tier repeatable; the nightly soak tries new ones.
  step("soak", "npm", ["run", "soak", "--", "--minutes=3", "--from=1"]);
}
summarize();

/** @param {string} text */
function checkedShard(text) {
  const [, part, count] = /^([1-9]\d*)\/(\d+)$/.exec(text) ?? [];
  if (Number(part) <= Number(count)) return text;
  fail(`Invalid shard "${text}". Use N/COUNT, with N from 1 to COUNT, such as 1/4.`);
}

function select() {
  if (values.changed) return nearChanges(positionals[0]);
  return isWholeTier ? TIERS[scale] : matching(positionals);
}

/**
 * Like a row of `TIERS`, with the slow test files that are left out.
 *
 * @param {string | undefined} commit
 */
function nearChanges(commit) {
  const { since, paths } = changedFiles(commit);
  const { units, specs } = testFiles();
  const slow = [...units.filter((path) => path.endsWith(".slow.test.ts")), ...specs];
  const { selected: near, leftOut } = selectTests(paths, slow);
  say(`Changed files since ${since}: ${paths.length}.`);
  say(`Running ${near.length} of ${slow.length} slow test files:\n${byArea(near)}`);
  const excluded = ["**/*.full.test.ts", ...leftOut.filter((path) => units.includes(path))];
  // Playwright matches this against a test's file name, as well as its title and tags.
  const names = near.filter((path) => specs.includes(path)).map((path) => ` ${basename(path)} `);
  const grep = `--grep=${["@quick", ...names].join("|")}`;
  return {
    unit: excluded.map((path) => `--exclude=${path}`),
    // The timing tests must run before the others.
    browser: near.includes("e2e/measured.spec.ts") ? [grep] : [grep, "--no-deps"],
    leftOut,
  };
}

/**
 * A line for each area, with the names of its test files.
 *
 * @param {string[]} paths
 */
function byArea(paths) {
  const lines = [...new Set(paths.map(areaOf))].toSorted().map((area) => {
    const files = paths.filter((path) => areaOf(path) === area);
    const names = files.map((path) => basename(path).replace(/\.(slow\.test|spec)\.ts$/, ""));
    return `  ${area}: ${names.toSorted().join(", ")}`;
  });
  return lines.join("\n");
}

/** The test files of all tiers, for Vitest and for Chromium. */
function testFiles() {
  const list = withoutShell(tool("vitest"), ["list", "--filesOnly"]);
  const units = execFileSync(...list, { cwd: root, encoding: "utf8" }).split("\n");
  const specs = readdirSync(join(root, "e2e"))
    .filter((name) => name.endsWith(".spec.ts"))
    .map((name) => `e2e/${name}`);
  return { units, specs };
}

/**
 * Like a row of `TIERS`, with null for a runner that has no matching file.
 *
 * @param {string[]} patterns
 */
function matching(patterns) {
  const { units, specs } = testFiles();
  const parts = patterns.map((pattern) =>
    relative(root, resolve(root, pattern)).replaceAll("\\", "/").toLowerCase(),
  );
  const within = (files) => (part) => files.some((file) => file.toLowerCase().includes(part));
  const unmatched = patterns.find((_, at) => !within([...units, ...specs])(parts[at]));
  if (unmatched !== undefined)
    fail(`No test file matches "${unmatched}". Use a part of its path, such as core/raft.`);
  const browser = specs.filter((spec) => parts.some(within([spec])));
  return {
    unit: parts.some(within(units)) ? parts : null,
    browser: browser.length > 0 ? ["--no-deps", ...browser] : null,
  };
}

function browserStep(name, args) {
  const report = join(reports, `${name}.json`);
  pageReports.push(report);
  step(name, tool("playwright"), ["test", "--reporter=list,json", ...shard, ...args], {
    PLAYWRIGHT_JSON_OUTPUT_NAME: report,
  });
}

function step(name, command, args, variables = {}) {
  const { status, signal, error } = spawnSync(...withoutShell(command, args), {
    cwd: root,
    stdio: "inherit",
    env: { ...environment, ...variables },
  });
  // A tool that could not start, or was killed, has printed no error.
  if (status !== 0) failedSteps.push(status === null ? `${name} (${signal ?? error})` : name);
}

function summarize() {
  const unit = readReport(unitReport);
  const pages = pageReports.flatMap((path) => readReport(path) ?? []);
  rmSync(reports, { recursive: true, force: true });
  const specs = pages.flatMap(specsIn);
  // `.ci/run` repeats only the last lines of a failed step, so the failures must come after this list.
  if (isWholeTier) say(costliestFiles(unit?.testResults ?? [], specs));
  const passed = pages.reduce((sum, { stats }) => sum + stats.expected, unit?.numPassedTests ?? 0);
  const failures = [
    ...(unit?.testResults.flatMap(failedUnitTests) ?? []),
    ...specs.filter(({ ok }) => !ok).map(failedPageTest),
  ];
  const hasFailed = failedSteps.length > 0 || passed === 0;
  for (const line of unit?.testResults.flatMap(skippedChecks) ?? []) say(line);
  if (selected === TIERS.quick) say("Not run: the slow tests. npm run test:integration runs them.");
  if (selected.leftOut?.length > 0)
    say(
      `Not run: these slow tests. npm run test:integration runs them.\n${byArea(selected.leftOut)}`,
    );
  if ((isWholeTier || values.changed) && scale !== "full")
    say("Not run: the long tests. npm run test:full runs them.");
  if (selected === TIERS.full && process.platform !== "linux")
    say("Skipped: WebKit, because WebKitGTK needs Linux.");
  if (hasFailed) say(`Failed: ${[failedSteps.join(", "), ...failures].join("\n  ")}`);
  say(`${passed} passed, ${hasFailed ? Math.max(failures.length, 1) : 0} failed`);
  process.exitCode = hasFailed ? 1 : 0;
}

/**
 * The reports omit the time that a file takes to load, and to set up before its first test.
 *
 * @param {{ name: string, startTime: number, endTime: number }[]} unitFiles
 * @param {{ file: string, tests: { results: { duration: number }[] }[] }[]} specs
 */
function costliestFiles(unitFiles, specs) {
  const costs = new Map(
    unitFiles.map(({ name, startTime, endTime }) => [relative(root, name), endTime - startTime]),
  );
  for (const { file, tests } of specs) {
    const path = join("e2e", file);
    for (const { duration } of tests.flatMap(({ results }) => results))
      costs.set(path, (costs.get(path) ?? 0) + duration);
  }
  const lines = [...costs]
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, COSTLIEST_FILES)
    .map(([path, ms]) => `${(ms / 1_000).toFixed(1).padStart(8)} s  ${path}`);
  return ["Costliest files, by the elapsed time of their tests:", ...lines].join("\n");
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

/** The tests of a Playwright report or suite. */
function specsIn({ suites = [], specs = [] }) {
  return [...specs, ...suites.flatMap(specsIn)];
}

function failedPageTest({ file, line, title, tests: [{ projectName, results }] }) {
  const message = stripVTControlCharacters(results.at(-1)?.error?.message ?? "");
  return `[${projectName}] e2e/${file}:${line} › ${title}: ${message.replaceAll(/\s+/g, " ").slice(0, 300)}`;
}

function firstLine(text = "") {
  return text.trim().split("\n")[0];
}
