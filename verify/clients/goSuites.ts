import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { startCluster } from "../../core/host/cluster.ts";
import { cacheFolder } from "./cache.ts";
import { go, GO_MODULES, goModule, whyGoIsMissing } from "./go.ts";
import { parseGoResults } from "./goResults.ts";
import type { GoResults } from "./goResults.ts";
import { GO_SUITES } from "./goSuiteTable.ts";
import type { GoSuite } from "./goSuiteTable.ts";
import { spawnProgram } from "./run.ts";

/** Go stops a suite at this limit, and names the tests that were still running. */
const SUITE_MS = 900_000;

/** Runs a Go client's own tests on a copy of its module that dials only this process. Returns whether they passed. */
export async function runGoSuite(
  name: keyof typeof GO_SUITES,
  firstPort: number,
  only: string,
): Promise<boolean> {
  const reason = await whyGoIsMissing();
  if (reason !== null) {
    console.log(`Skipped the tests of ${name}: ${reason}.`);
    return true;
  }
  const suite = GO_SUITES[name];
  const module = await goModule(GO_MODULES[name]);
  const cluster = await startCluster({ ...suite.cluster, firstPort });
  // Some tests need an unreachable broker, and a port that is merely unused could be taken by another program.
  const deadBroker = createServer((socket) => socket.resetAndDestroy()).listen(0, "127.0.0.1");
  const folder = mkdtempSync(join(tmpdir(), `chronik-${name}-`));
  try {
    await once(deadBroker, "listening");
    const ports = {
      broker: Number(cluster.brokers[0]!.split(":")[1]),
      dead: (deadBroker.address() as AddressInfo).port,
    };
    copyModule(module.folder, folder, (text) => suite.patch(text, ports));
    const cwd = join(folder, suite.folder);
    await go(["test", "-c", "-mod=mod", "-vet=off", "-o", "suite"], cwd);
    const env = suite.env(cluster.brokers);
    const command = { file: join(cwd, "suite"), args: argumentsOf(suite, only), cwd, env };
    console.log(`Running the tests of ${name} ${module.version}, which takes a few minutes...`);
    const { out, err } = await spawnProgram(command, 2 * SUITE_MS);
    const log = join(cacheFolder("logs"), `${name}.log`);
    writeFileSync(log, out + err);
    const results = parseGoResults(out, err);
    report(suite, results);
    console.log(`The full output is in ${log}.`);
    const { passedCount, crash, failed, skipped } = results;
    return passedCount > 0 && crash === null && failed.length + skipped.length === 0;
  } finally {
    deadBroker.close();
    rmSync(folder, { recursive: true, force: true });
    await cluster.stop();
  }
}

/** Leaves out the examples, which dial other hosts. */
function copyModule(from: string, to: string, patch: (source: string) => string): void {
  for (const entry of readdirSync(from, { recursive: true, withFileTypes: true })) {
    const source = join(entry.parentPath, entry.name);
    const path = relative(from, source);
    if (!entry.isFile() || path.includes("example")) continue;
    const bytes = readFileSync(source);
    mkdirSync(dirname(join(to, path)), { recursive: true });
    writeFileSync(join(to, path), path.endsWith(".go") ? patch(bytes.toString()) : bytes);
  }
}

function argumentsOf({ exclusions }: GoSuite, only: string): string[] {
  // Go matches each level of a subtest's name separately.
  const excluded = exclusions
    .flatMap(({ tests }) => tests)
    .map((test) => `^${test.replaceAll("/", () => "$/^")}$`);
  return [
    "-test.v",
    `-test.run=${only || "^Test"}`,
    `-test.skip=${excluded.join("|")}`,
    // The tests are mostly idle.
    "-test.parallel=8",
    `-test.timeout=${SUITE_MS}ms`,
  ];
}

function report({ exclusions }: GoSuite, { passedCount, failed, skipped, crash }: GoResults): void {
  for (const { reason, tests } of exclusions) {
    console.log(`Excluded because they ${reason}: ${tests.join(", ")}`);
  }
  for (const { name, output } of skipped) console.log([`SKIPPED: ${name}`, ...output].join("\n"));
  for (const { name, output } of failed) console.log([`FAILED: ${name}`, ...output].join("\n"));
  if (crash !== null) console.log(`The tests ended early.\n${crash}`);
  console.log(
    `${passedCount} passed, ${failed.length} failed, ${skipped.length} skipped unexpectedly.`,
  );
}
